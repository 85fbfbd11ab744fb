// Tasks that people take on in a meeting: they are returned, completed, listed in the minutes and shown at the next
// meeting. Also the number of taps that the frequent steps of a meeting take.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { activeItem, beginVote, finishVote } from "./console.mjs";
import { gather } from "./group.mjs";
import { accessible, photograph, turn } from "./screens.mjs";
import { becomes, enterAs, initiative, open, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

let tavolo, browser, group;
const pages = {};

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const phone = { width: 360, height: 740 };
const call = (method, request) => tavolo.call(method, { workspace, ...request });
const meeting = () => call("SessionService/GetSession", { session: group.session });

// taps counts the taps on a page while `what` runs.
async function taps(page, what) {
  await page.evaluate(() => {
    window.taps = 0;
    window.tapped ??= addEventListener("pointerdown", () => window.taps++, true) ?? true;
  });
  await what();
  return page.evaluate(() => window.taps);
}

const press = (page, name) => page.getByRole("button", { name }).first().click();

// show gives a person's page with the room or another screen, and with the named folds open. Each person keeps one page
// for all tests.
async function show(who, path = group.path, folds = []) {
  if (!pages[who]) pages[who] = await group.at(who, "it", path, folds);
  else {
    await pages[who].evaluate((open) => localStorage.setItem("tavolo-open", JSON.stringify(open)), folds);
    await pages[who].setViewportSize(phone);
    await turn(pages[who], path);
  }
  return pages[who];
}

// lead shows the room as the facilitator first sees it.
async function lead(size) {
  const page = await show("giulia");
  await page.setViewportSize(size);
  return page;
}

test("accepting an agenda item takes one tap, and postponing it one", async () => {
  const page = await lead({ width: 1280, height: 800 }),
    item = `${initiative}:panchina`,
    agenda = async () => (await meeting()).items.map((i) => i.id);
  await call("ItemService/ProposeItem", { item, title: { clear: "Una panchina" }, proposedBy: group.of.ada });
  await page.getByText("Una proposta aspetta la tua risposta: «Una panchina».").waitFor();
  const accepted = await taps(page, async () => {
    await press(page, /^Accogli e parlatene ora/);
    await activeItem(page).getByRole("heading", { level: 2, name: "Una panchina" }).waitFor();
  });
  assert.equal(accepted, 1);
  assert.deepEqual(await agenda(), [group.item, item], "it follows the item that the group was at");
  await photograph(page, "proposal-accepted");
  await page.setViewportSize({ width: 1280, height: 800 });

  const postponed = await taps(page, async () => {
    await press(activeItem(page), "Ne riparliamo");
    await becomes(async () => (await meeting()).items[1].postponed, true);
  });
  assert.equal(postponed, 1);
  await call("SessionService/SetCurrentItem", { session: group.session, item: group.item });

  // On a phone one tap is enough too.
  await page.setViewportSize(phone);
  const lamp = `${initiative}:lampada`;
  await call("ItemService/ProposeItem", { item: lamp, title: { clear: "Una lampada" }, proposedBy: group.of.ada });
  const accept = page.getByRole("button", { name: "Accogli e parlatene ora Una lampada" });
  await accept.waitFor();
  await photograph(page, "proposal-phone");
  await page.setViewportSize(phone);
  const onPhone = await taps(page, async () => {
    await accept.click();
    await activeItem(page).getByRole("heading", { level: 2, name: "Una lampada" }).waitFor();
  });
  assert.equal(onPhone, 1);
  await call("SessionService/PostponeItem", { session: group.session, item, undo: true });
  await call("SessionService/SetAgenda", { session: group.session, items: [group.item] });
  await call("SessionService/SetCurrentItem", { session: group.session, item: group.item });
});

test("opening a vote under the group's rule takes four taps", async () => {
  const rule = {
    method: "METHOD_MAJORITY",
    threshold: { majority: true },
    base: "BASE_CAST",
    tie: "TIE_STATUS_QUO",
    quorum: { count: 5 },
  };
  await call("InitiativeService/SetStandingRule", { initiative, rule, source: { clear: "Regolamento, art. 4" } });
  const page = await lead(phone);
  const needed = await taps(page, async () => {
    await beginVote(page);
    await finishVote(page);
    await becomes(async () => (await meeting()).items[0].decisions?.[0]?.phase, "DECISION_PHASE_OPEN");
  });
  assert.ok(needed <= 4, `${needed} taps`);
  const { charter } = (await meeting()).items[0].decisions[0];
  assert.equal(charter.rule.quorum.count, 5);
  assert.equal(charter.electorate.rule, "ELECTORATE_RULE_GROUP", "a quorum is a part of the group, not of who came");
});

test("handing over a shared tablet hides the last vote", async () => {
  const context = await browser.newContext({ viewport: phone, reducedMotion: "reduce" });
  for (const name of ["Lia", "Mino"]) {
    const { secret } = await call("AccountService/Invite", { initiative, grant: "GRANT_TAKE_PART" }),
      me = await enterAs(context, tavolo.base, secret, name, { shared: true, constituency: "user" }),
      { participant } = me.memberships.find((m) => m.initiative === initiative);
    await call("SessionService/SeatParticipants", { session: group.session, seats: [{ participant }] });
  }
  const page = await open(context, tavolo.base, group.path, "it", []);
  await page.locator(".dock").getByText("Vota").click();
  await page.getByText("Contro", { exact: true }).click();
  await press(page, "Conferma il voto");
  await page.locator(".dock").getByText("Cambia il voto").waitFor();
  assert.doesNotMatch(await page.locator("main").innerText(), /Contro/);
  await photograph(page, "shared-voted");
  await page.setViewportSize(phone);
  const handed = await taps(page, async () => {
    await press(page, "Passa a…");
    await photograph(page, "shared-pass");
    await page.setViewportSize(phone);
    await accessible(page, "handing a tablet over");
    await page.getByRole("button", { name: "Lia", exact: true }).click();
    await page.locator(".dock").getByText("Vota", { exact: true }).waitFor();
  });
  assert.equal(handed, 2);
  assert.doesNotMatch(await page.locator("main").innerText(), /Contro/);
  await context.close();
});

test("the facilitator adds a person without a device in one step", async () => {
  const page = await lead(phone),
    there = (await meeting()).seats.length;
  await press(page, "Mostra i nomi");
  await page.locator("#here-add").click();
  await page.getByRole("button", { name: "Una persona nuova" }).click();
  await page.getByRole("textbox", { name: "Nome", exact: true }).fill("Elvira");
  await page.keyboard.press("Enter");
  await page.getByText("Elvira è presente.").waitFor();
  await becomes(async () => (await meeting()).seats.length, there + 1);
});

test("reporting a wrong vote takes two taps", async () => {
  const decision = (await meeting()).items[0].decisions[0].id,
    ballots = ["ada", "bruno", "dario", "elena"].map((who) => ({ participant: group.of[who], choice: "CHOICE_FOR" }));
  await call("DecisionService/CastBallots", { decision, ballots });
  await call("DecisionService/CloseVoting", { decision });
  const ada = await show("ada");
  await ada.getByText("Hai votato: A favore.").waitFor();
  const wrong = ada.getByRole("button", { name: "Non hai votato così?" }),
    { y, height } = await wrong.boundingBox();
  assert.ok(y + height < phone.height, `the button ends at ${y + height} px`);
  const reported = await taps(ada, async () => {
    await wrong.click();
    await photograph(ada, "vote-wrong");
    await ada.setViewportSize(phone);
    await ada
      .getByRole("group", { name: "Che cosa hai votato davvero?" })
      .getByRole("button", { name: "Contro" })
      .click();
    await ada.getByText("Hai chiesto di correggere il tuo voto.").waitFor();
  });
  assert.equal(reported, 2);
  // A person who was present answers in the same part of the screen.
  const bruno = await show("bruno");
  const answered = await taps(bruno, async () => {
    await press(bruno, "Sì, Ada ha votato «Contro»");
    await ada.getByText("Hai votato: Contro.").waitFor();
  });
  assert.equal(answered, 1);
  await photograph(bruno, "vote-answered");

  const page = await lead(phone);
  const opened = await taps(page, async () => {
    await press(activeItem(page), "Impegno");
    await page.getByLabel("Che cosa c'è da fare?").waitFor();
  });
  assert.equal(opened, 1);
  await photograph(page, "task-after");
  await press(page, "Annulla");
});

test("tasks appear in the minutes and at the next meeting", async () => {
  const folds = ["more", "tasks"],
    ada = await show("ada", group.path, folds),
    giulia = await show("giulia", group.path, folds);
  await ada.getByRole("link", { name: "Aggiungi un impegno" }).click();
  await ada.getByLabel("Che cosa c'è da fare?").fill("Telefonare al Comune <per la sala>");
  await ada.getByLabel("Entro quando?").fill("2031-04-01");
  await photograph(ada, "task-form");
  await ada.getByRole("button", { name: "Salva" }).click();
  await ada.getByText("Lo fai tu · entro il 1° aprile 2031").waitFor();

  // The facilitator records a task for Bruno that he never accepted, and he returns it.
  await giulia.getByText("Telefonare al Comune <per la sala>").waitFor();
  await giulia.getByRole("link", { name: "Aggiungi un impegno" }).click();
  await giulia.getByLabel("Che cosa c'è da fare?").fill("Portare le sedie");
  await giulia.getByRole("group").getByText("Bruno").last().click();
  await giulia.getByRole("button", { name: "Salva" }).click();
  await photograph(giulia, "tasks-leader");
  const bruno = await show("bruno", group.path, folds);
  await bruno.getByRole("button", { name: "Non posso farlo" }).click();
  await ada.getByText("Serve un volontario").waitFor();
  await becomes(() => ada.getByRole("button", { name: "Lo faccio io" }).count(), 1);
  await photograph(ada, "tasks");

  // Only the person who has a task can complete it.
  const { status } = await bruno.evaluate(
    async ([workspace, initiative]) => {
      const answer = await fetch("/tavolo.api.v1.InitiativeService/EndTask", {
        method: "POST",
        headers: { "Content-Type": "application/json", "Tavolo-Command-Id": crypto.randomUUID() },
        body: JSON.stringify({ workspace, initiative, number: 1, end: "TASK_END_DONE" }),
      });
      return { status: answer.status };
    },
    [workspace, initiative],
  );
  assert.ok(status >= 400 && status < 500, `ending another's task answered ${status}`);
  await bruno.close();
  await turn(giulia, "/enter"); // out of the room, her page renders nothing until the next meeting

  // Bruno has a task but does not attend the next meeting, which must still name him.
  await tavolo.call("InitiativeService/TakeTask", {
    workspace,
    initiative,
    participant: group.of.bruno,
    text: { clear: "Aprire la sala" },
    session: group.session,
  });
  const invitation = await call("AccountService/Invite", {
    initiative,
    session: group.session,
    grant: "GRANT_TAKE_PART",
    hours: 168,
  });
  await ada.evaluate(() => scrollTo(0, document.body.scrollHeight));
  await tavolo.call("SessionService/CloseSession", { workspace, session: group.session });
  const decided = ada.getByRole("heading", { name: "Decisioni e richieste", exact: true });
  await decided.waitFor();
  await becomes(async () => (await decided.boundingBox())?.y > 0, true, "the summary is where the eyes are");
  assert.ok((await decided.boundingBox()).y < phone.height);
  const over = await show("ada"),
    own = over.locator(".own-tasks").getByText("Telefonare al Comune <per la sala>");
  await own.waitFor();
  await photograph(over, "meeting-over");
  await over.setViewportSize(phone);
  const place = await own.boundingBox();
  assert.ok(place.y + place.height < phone.height, `one's own task ends at ${place.y + place.height} px`);
  const minutes = await group.contexts.ada.newPage();
  await minutes.goto(`${tavolo.base}${group.path}/minutes`);
  assert.match(
    await minutes.getByRole("article").innerText(),
    /Impegno\s+Telefonare al Comune <per la sala>\. Ada \(2\), entro il 1° aprile 2031\./,
  );
  await photograph(minutes, "minutes-first-page");
  await minutes.getByRole("link", { name: /^Allegato/ }).click();
  await minutes.getByRole("heading", { name: "Ordine del giorno" }).waitFor();
  await minutes.close();

  const next = `${initiative}:2026-07-09`;
  await tavolo.call("SessionService/PrepareSession", { workspace, session: next, title: { clear: "Incontro dopo" } });

  // Between meetings the start page has her tasks and the date poll.
  await call("SessionService/AskDates", { session: next, startsAt: ["2099-08-01T15:00:00Z", "2099-08-02T15:00:00Z"] });
  const home = await show("ada", "/");
  await home.getByRole("link", { name: /^Telefonare al Comune.*1° aprile 2031/ }).waitFor();
  await home.getByRole("link", { name: /^Scegli le date Incontro dopo/ }).waitFor();
  await accessible(home, "the start page between meetings");
  await photograph(home, "home-between");
  await home.setViewportSize(phone);
  await home.evaluate(() => {
    document.documentElement.style.fontSize = "200%";
  });
  assert.equal(await home.evaluate(() => document.documentElement.scrollWidth), phone.width, "text at 200 %");
  await home.evaluate(() => {
    document.documentElement.style.fontSize = "";
  });

  const then = await show("ada", `/w/${workspace}/s/${next}`, folds);
  await then.getByText("Telefonare al Comune <per la sala>").waitFor();
  await then.locator(".task", { hasText: "Aprire la sala" }).getByText("Bruno").waitFor();

  // The next meeting opens with the open tasks, and an invitation that still runs leads to it.
  await tavolo.call("SessionService/OpenSession", { workspace, session: next });
  const begins = await show("giulia", `/w/${workspace}/s/${next}`),
    last = begins.getByRole("region", { name: "Dall'ultima volta" });
  await last.getByText("Telefonare al Comune <per la sala>").waitFor();
  await photograph(begins, "last-time");
  const late = await browser.newContext({ viewport: phone, reducedMotion: "reduce" }),
    door = await open(late, tavolo.base, `/enter#${invitation.secret}`, "it", []);
  await door.getByLabel("Come ti chiami?").fill("Zoe");
  await door.getByRole("button", { name: "Entra", exact: true }).click();
  await door.waitForURL(`**${next}`);
  await door.locator(".dock").getByText("Sono qui").waitFor();
  await late.close();

  await then.getByRole("button", { name: "Fatto", exact: true }).click();
  await then.getByText("Per ora nessuno ha preso impegni.").or(then.getByText("Portare le sedie")).first().waitFor();
  await becomes(() => then.getByRole("button", { name: "Non posso farlo" }).count(), 0, "what is done has no buttons");
  await then.close();

  for (const end of ["docx", "odt"]) {
    const file = await group.contexts.ada.request.get(
      `${tavolo.base}/v1/workspaces/${workspace}/sessions/${encodeURIComponent(group.session)}/minutes.${end}?lang=it`,
    );
    assert.equal(file.status(), 200);
    const data = await file.body();
    assert.equal(data.subarray(0, 2).toString(), "PK");
    if (process.env.SHOTS) writeFileSync(`${process.env.SHOTS}/minutes.${end}`, data);
  }
  const calendar = await group.contexts.ada.request.get(
    `${tavolo.base}/v1/workspaces/${workspace}/initiatives/${initiative}/tasks.ics`,
  );
  assert.match(await calendar.text(), /DTSTART;VALUE=DATE:20310401/);
});

test("a facilitator plans several meetings at once", async () => {
  const page = await show("giulia", `/w/${workspace}/i/${initiative}/meetings`);
  await page.getByRole("link", { name: "Nuovo incontro" }).click();
  await page.getByLabel("Titolo", { exact: true }).fill("Il gruppo del martedì");
  await page.getByLabel("Giorno", { exact: true }).fill("2099-03-10");
  await page.getByLabel("Ora di inizio").fill("17:30");
  await page.getByLabel("Si ripete?").selectOption({ label: "Ogni mese, nello stesso giorno della settimana" });
  await page.getByLabel(/^Quanti incontri\?/).fill("3");
  await photograph(page, "several-meetings");
  await page.setViewportSize(phone);
  await page.getByRole("button", { name: "Prepara l'incontro" }).click();
  await page.getByRole("heading", { level: 1, name: "Il gruppo del martedì" }).waitFor();
  const { sessions } = await call("InitiativeService/GetInitiative", { initiative }),
    days = sessions.filter((s) => s.title === "Il gruppo del martedì").map((s) => s.startsAt);
  assert.deepEqual(days.sort(), ["2099-03-10T16:30:00Z", "2099-04-14T15:30:00Z", "2099-05-12T15:30:00Z"]);

  // The facilitator's own proposal needs no acceptance, also if it is sent late.
  await page.getByLabel("Scrivi un altro punto").waitFor(); // its part of the client is loaded when it is needed
  await group.contexts.giulia.setOffline(true);
  await page.getByLabel("Scrivi un altro punto").fill("La festa di primavera");
  await page.getByRole("button", { name: "Aggiungi il punto", exact: true }).click();
  await page.locator(".unsent").getByText("La festa di primavera").waitFor();
  await group.contexts.giulia.setOffline(false);
  const session = decodeURIComponent(new URL(page.url()).pathname.split("/").at(-1));
  await becomes(
    async () => (await call("SessionService/GetSession", { session })).items?.map((i) => i.title).join(),
    "La festa di primavera",
  );
});
