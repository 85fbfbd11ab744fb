// An evening of talk and agreement on one laptop: eight of nine people, two items, two agreements and one task.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { now } from "./clock.mjs";
import { foundCommittee, hasCopy, laptop, phone, withoutOfflineCopy } from "./committee.mjs";
import { activeItem, notesOf, readNotes } from "./console.mjs";
import { byKeyboard } from "./keyboard.mjs";
import { everyCheck, inspect, inspectInEachLanguage, photograph, tidy } from "./screens.mjs";
import { startBrowser, startTavolo, until } from "./tavolo.mjs";
import { watch } from "./typed.mjs";

const maxTaps = 15;
const [trip, coffee] = ["Gita di primavera", "La macchina del caffè"];
const notes = {
  [trip]: [
    "Ada propone il lago, Giorgio il mare.",
    "Per Hanna il viaggio in pullman è troppo lungo.",
    "Il treno costa meno. Andiamo al lago sabato 10 aprile, in treno.",
  ],
  [coffee]: [
    "È rotta da un mese. Enzo dice che ripararla costa 90 euro.",
    "Mino ne ha vista una nuova a 120.",
    "Compriamo una macchina nuova con la cassa comune.",
  ],
};
const agreed = ["Andiamo al lago sabato 10 aprile, in treno.", "Compriamo una macchina nuova con la cassa comune."];
const task = "Chiedere i prezzi del treno";

let tavolo, browser;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const button = (where, name) => where.getByRole("button", { name, exact: true });

const byFinger = (control) => control.click();

// noteIfNotebookGoes runs in the page. The closed meeting must not show between the notebook and the minutes.
function noteIfNotebookGoes() {
  const note = () => {
    if (!document.querySelector(".console")) sessionStorage.notebookWent = "before the minutes";
  };
  new MutationObserver(note).observe(document.body, { childList: true, subtree: true });
}

// holdEvening does everything from opening the meeting to its minutes. `pause` runs between the steps, by their names.
async function holdEvening(t, name, { size, use = byFinger, pause = {}, offline = false }) {
  const committee = await foundCommittee(tavolo, browser, name);
  const meeting = await committee.prepare([trip]);
  await watch(committee.marta.context);
  if (!offline) await withoutOfflineCopy(committee.marta.context);
  const page = await meeting.show(committee.marta, size);
  const sheet = page.getByRole("dialog");

  let taps = 0;
  const tap = async (control) => {
    taps++;
    await use(control);
  };
  const reached = async (step) => {
    if (!pause[step]) return;
    await pause[step](page);
    await page.setViewportSize(size);
  };
  const type = async (lines) => {
    for (const [n, line] of lines.entries()) {
      if (n > 0) await page.keyboard.press("Enter");
      await page.keyboard.insertText(line);
    }
  };

  await tap(button(page, "Apri l'incontro"));
  await button(page, "Ci sono tutti").waitFor();
  await reached("opened");
  await tap(button(page, "Ci sono tutti"));
  await tap(button(page, "Franca"));

  await tap(notesOf(page, trip));
  await type(notes[trip]);
  await tap(button(activeItem(page), "Siamo d'accordo"));
  await reached("agreement");
  await tap(button(sheet, "Nessuno è contrario"));

  await tap(button(activeItem(page), "Impegno"));
  await type([task]);
  await tap(button(sheet, "Bruno"));
  await reached("task");
  await tap(button(sheet, "Scrivi l'impegno"));

  await tap(page.getByLabel("Scrivi un altro punto"));
  await type([coffee, ...notes[coffee]]);
  await reached("typed");
  await tap(button(activeItem(page), "Siamo d'accordo"));
  await tap(button(sheet, "Nessuno è contrario"));
  await reached("agreed");

  await tap(button(page, "Chiudi l'incontro"));
  await sheet.getByText("8 presenti, 2 decisioni, 1 impegno.").waitFor();
  await reached("closing");
  await page.evaluate(noteIfNotebookGoes);
  await tap(button(sheet, "Chiudi e leggi il verbale"));
  await pause.closed?.(page);
  await page.waitForURL(/\/minutes$/);
  if (!pause.closed) assert.equal(await page.evaluate(() => sessionStorage.notebookWent), undefined);

  t.diagnostic(`${taps} taps`);
  assert.ok(taps <= maxTaps, `got ${taps} taps, want at most ${maxTaps}`);
  await checkRecord(committee, meeting);
  return { page, meeting, committee };
}

async function checkRecord({ call }, meeting) {
  const { items, seats, tasks } = await meeting.view();
  const nameOf = (who) => seats.find((seat) => seat.participant === who).name;
  const { decisions } = await call("RoleService/ListRoles", { session: meeting.session, who: "users:strict" });

  assert.deepEqual(await Promise.all(items.map(({ id }) => meeting.notes(id))), Object.values(notes));
  assert.deepEqual(
    items.map((item) => [item.title, ...item.decisions.map((d) => d.summary.wording)]),
    [
      [trip, agreed[0]],
      [coffee, agreed[1]],
    ],
  );
  assert.deepEqual(
    tasks.map(({ text, participant, item }) => [text, nameOf(participant), item]),
    [[task, "Bruno", items[0].id]],
  );
  assert.deepEqual(
    seats.filter((seat) => seat.absent).map((seat) => seat.name),
    ["Franca"],
  );
  assert.deepEqual(
    decisions.map((d) => [d.roles[0].role, d.origin]),
    agreed.map(() => ["decisive", "ORIGIN_HELD_HERE"]),
  );
}

const looksAt = (name) => async (page) => {
  await inspect(page, "it");
  await tidy(page, `notebook-${name}`);
};

test("On a laptop the evening takes at most 15 taps, and prints on one page", async (t) => {
  const pause = {
    opened: looksAt("start"),
    agreement: looksAt("agree"),
    task: looksAt("task"),
    closing: looksAt("close"),
    typed: async (page) => {
      assert.deepEqual(await activeItem(page).locator(".notes .name").allTextContents(), ["Enzo", "Mino"]);
      await page.getByRole("link", { name: agreed[0] }).waitFor();
      await looksAt("typing")(page);
    },
    agreed: everyCheck && inspectInEachLanguage,
  };
  const { page } = await holdEvening(t, "laptop", { size: laptop, pause });

  const minutes = await page.locator("main").innerText();
  for (const text of [...agreed, task, notes[trip][0], notes[trip][1], "ne ha vista una nuova a 120."]) {
    assert.ok(minutes.includes(text), `the minutes lack "${text}":\n${minutes}`);
  }
  assert.doesNotMatch(minutes, /Mino/);
  await photograph(page, "notebook-minutes");

  const pdf = (await page.pdf({ format: "A4" })).toString("latin1");
  assert.equal(pdf.match(/\/Type\s*\/Page\b/g).length, 1, "pages of the printed minutes");
  await page.context().close();
});

test("The evening can be held by keyboard alone", async (t) => {
  const { page } = await holdEvening(t, "keyboard", { size: laptop, use: byKeyboard });
  await page.context().close();
});

test("On a phone without a connection the evening takes at most 15 taps, survives a reload, and keeps its times", async (t) => {
  let reconnectedAt;
  const pause = {
    opened: async (page) => {
      await until("the copy of the page", () => hasCopy(page));
      await page.context().setOffline(true);
    },
    typed: async (page) => {
      await page.getByText("Salvato qui").waitFor();
      await page.reload();
      await page.getByText(task).waitFor();
      assert.equal(await readNotes(page, coffee), notes[coffee].join("\n"));
      await photograph(page, "notebook-offline");
    },
    closed: async (page) => {
      const meeting = page.url();
      await page.getByText("L'incontro è chiuso, ma per ora solo qui.").waitFor();
      await button(page, "Chiudi e leggi il verbale").waitFor({ state: "detached" });

      reconnectedAt = now();
      await page.context().setOffline(false);
      await page.getByText("L'incontro è chiuso, ma per ora solo qui.").waitFor({ state: "detached" });
      await page.goto(`${meeting}/minutes`);
    },
  };
  const { page, meeting } = await holdEvening(t, "offline", { size: phone, pause, offline: true });

  const { session, items, tasks } = await meeting.view();
  for (const at of [items[0].decisions[0].closedAt, tasks[0].takenAt, session.closedAt]) {
    assert.ok(Date.parse(at) < reconnectedAt, `got ${at}, want a time before the connection returned`);
  }
  await page.context().close();
});
