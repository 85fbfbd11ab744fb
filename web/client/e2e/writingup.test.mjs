// A secretary writes on paper, and types the meeting weeks later.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { day, dayIn, timeIn } from "./clock.mjs";
import { foundCommittee, laptop } from "./committee.mjs";
import { inspect, photograph } from "./screens.mjs";
import { becomes, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

let tavolo, browser;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const press = (where, name) => where.getByRole("button", { name, exact: true }).click();

test("A moved meeting is written up from paper, five weeks late", async () => {
  const { call, initiative, marta, members, prepare } = await foundCommittee(tavolo, browser);
  const { participant } = (await members()).find(({ name }) => name === "Hanna");
  await call("InitiativeService/NameManagement", { initiative, participant });

  // The group met before it, and has met since.
  for (const days of [-50, -8]) {
    const session = `${initiative}:other${days}`;
    await call("SessionService/PrepareSession", { session, startsAt: timeIn(days * day) });
    await call("SessionService/OpenSession", { session, onPlannedDay: true });
    await call("SessionService/CloseSession", { session });
  }
  const meeting = await prepare(["Varie"]);
  const { session } = meeting;
  await call("SessionService/DescribeSession", { session, startsAt: timeIn(-40 * day) });

  const page = await meeting.show(marta);
  const sheet = page.getByRole("dialog");
  const row = (wording) => page.locator(".topic-outcomes > li", { hasText: wording });
  const look = async (name) => {
    await inspect(page, "it");
    await photograph(page, `writingup-${name}`);
    await page.setViewportSize(laptop);
  };

  // A start on the wrong day can be taken back.
  await press(page, "Apri l'incontro");
  await press(page, "Si fa oggi");
  await page.locator("#console-end").click();
  await press(sheet, "Non è ancora cominciato");

  await press(page, "Apri l'incontro");
  await press(page, "Si è fatto un altro giorno: cambia la data");
  await page.locator("#plan-day:focus").fill(dayIn(-51));
  await page
    .locator(".plan-when")
    .getByText(/prima dell'incontro precedente/)
    .waitFor();
  await look("which-day");
  for (const days of [-3, -36]) {
    await page.locator("#plan-day").fill(dayIn(days));
    await page.locator("#plan-day").blur();
    await becomes(async () => (await meeting.view()).session.startsAt.slice(0, 10), dayIn(days));
    await page
      .locator("#plan-state")
      .getByText(/^Salvato/)
      .waitFor();
  }
  await page.getByRole("button", { name: /^Si è fatto in questo giorno/ }).click();
  await page.locator(".attendance .everyone").click();

  const beginVote = async (wording) => {
    await press(page, "Siamo d'accordo");
    await sheet.getByLabel("Su che cosa?").fill(wording);
    await press(sheet, "Una votazione senza nomi, o un'elezione");
  };
  const type = (choice, votes) => sheet.locator(`.over-totals [id$="-${choice}"]`).fill(votes);
  const save = async () => {
    await press(sheet, "Salva");
    await sheet.waitFor({ state: "detached" });
  };

  await beginVote("Andiamo al lago.");
  assert.equal(await page.getByRole("button", { name: "Metti ai voti" }).count(), 0);
  await type("for", "5");
  await press(sheet, "Salva");
  await sheet
    .getByText(/sia i favorevoli sia i contrari/)
    .first()
    .waitFor();
  await type("against", "30");
  await press(sheet, "Salva");
  await sheet
    .getByText(/Voti: 35. Presenti: 9./)
    .first()
    .waitFor();
  await type("against", "3");
  await save();

  // She has swapped the two numbers.
  await row("Andiamo al lago.").getByRole("button").click();
  await type("for", "3");
  await type("against", "5");
  await sheet.getByText("Così è respinta.").waitFor();
  await look("totals");
  await save();
  await row("Andiamo al lago.").getByText("Favorevoli 3, contrari 5, astenuti non si sa.").waitFor();

  await beginVote("Il gruppo elegge un portavoce.");
  await look("election");
  await save();
  await row("Il gruppo elegge un portavoce.").getByText("I totali non sono scritti.").waitFor();

  await beginVote("Chiediamo una sala più grande.");
  await type("for", "7");
  await type("against", "2");
  await sheet.getByRole("radio", { name: /chied/i }).check();
  await sheet.getByRole("radio", { name: /^Un servizio/ }).check();
  await save();

  await page.locator("#console-end").click();
  const suggested = await sheet.locator("#closing-next option").nth(1).getAttribute("value");
  assert.equal(suggested.slice(0, 10), dayIn(-36 + 6 * 7));
  await press(sheet, "Chiudi e leggi il verbale");
  await page.waitForURL(/\/minutes$/);
  assert.match(
    await page.locator("main").innerText(),
    /Respinta\nAndiamo al lago.\nFavorevoli 3, contrari 5, astenuti non indicati.*I totali non sono scritti/s,
  );
  await photograph(page, "writingup-minutes");

  const view = await meeting.view();
  const [lake, , room] = view.items[0].decisions;
  assert.deepEqual(
    [lake.outcome, room.summary.request.answerDue, view.session.mayReopen],
    ["OUTCOME_REJECTED", dayIn(30), true],
  );

  const { decisions } = await call("RoleService/ListRoles", { session, who: "users:strict" });
  assert.deepEqual(
    decisions.map(({ closedAt, origin }) => [closedAt.slice(0, 10), origin]),
    Array(3).fill([dayIn(-36), "ORIGIN_WRITTEN_LATER"]),
  );
  assert.equal(decisions.filter(({ roles }) => roles[0].reason === "participation_unknown").length, 1);

  await page.goto(`${tavolo.base}/w/${workspace}/d/${lake.id}`);
  assert.match(await page.locator("tr", { hasText: "Ada" }).textContent(), /non si sa/);
});

test("A meeting that is weeks away asks which day is true", async () => {
  const { call, marta, prepare } = await foundCommittee(tavolo, browser, "orto");
  const meeting = await prepare(["Varie"]);
  await call("SessionService/DescribeSession", { session: meeting.session, startsAt: timeIn(21 * day) });
  const page = await meeting.show(marta);

  await press(page, "Apri l'incontro");
  await page.getByRole("group", { name: /previsto per l'8 dicembre 2026/ }).waitFor();
  await inspect(page, "it");
  await photograph(page, "writingup-early");
  await page.getByRole("button", { name: /non aprirlo ora$/ }).click();
  await page.locator("#meeting-begin:focus").waitFor();
  assert.equal((await meeting.view()).session.phase, "SESSION_PHASE_PREPARED");

  await press(page, "Apri l'incontro");
  await press(page, "Si fa oggi");
  await becomes(async () => (await meeting.view()).session.openedAt?.slice(0, 10), dayIn(0));
});
