// The second evening, which begins with what the first left open.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { dayIn } from "./clock.mjs";
import { foundCommittee, hasCopy, laptop, phone, withoutOfflineCopy } from "./committee.mjs";
import { activeItem, notesOf } from "./console.mjs";
import { inspect, inspectInItalian, photograph, tidy } from "./screens.mjs";
import { unsentOn } from "./stored.mjs";
import { becomes, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const maxTaps = 22;
const shuttle = "Una navetta per il Centro diurno, il sabato.";
const lockers = "Un armadietto per ogni persona.";
const prices = "Chiedere i prezzi del treno.";
const reason = "Un sabato al mese, da aprile.";

let tavolo, browser;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const button = (where, name) => where.getByRole("button", { name, exact: true });
const block = (page) => page.getByRole("region", { name: "Dall'ultima volta" });
const row = (page, text) => block(page).getByRole("listitem").filter({ hasText: text });
const pressed = (page) => block(page).getByRole("button", { pressed: true }).allInnerTexts();

// firstEvening leaves a draft, a request that waits, one that is not sent, and a task. `more` adds to it.
async function firstEvening(name, more = async () => {}) {
  const committee = await foundCommittee(tavolo, browser, name);
  const { call, initiative, marta } = committee;
  const { session, items } = await committee.hold(["Richieste"]);
  const asMarta = (method, request) => tavolo.callAs(marta.context, method, { workspace, ...request });
  const ask = async (id, clear, terms) => {
    const decision = `${session}:${id}`;
    const request = { decision, item: items[0], wording: { clear }, lastWord: "LAST_WORD_ADVICE", ...terms };
    await asMarta("DecisionService/RecordAgreement", request);
    return decision;
  };

  const decision = await ask("shuttle", shuttle);
  await asMarta("DecisionService/RecordFollowUp", { decision, inSession: session, step: "FOLLOW_UP_STEP_SENT" });
  await ask("lockers", lockers);
  const { participant } = (await committee.members()).find((member) => member.name === "Bruno");
  const due = dayIn(-3);
  await call("InitiativeService/TakeTask", { initiative, session, participant, due, text: { clear: prices } });

  await more({ committee, ask, session });
  await call("SessionService/CloseSession", { session });
  return committee;
}

// written returns the steps that the server has, by the words of their row.
async function written(meeting) {
  const { openPoints = [] } = await meeting.view();
  const describe = ({ step, reason }) => [step.replace("FOLLOW_UP_STEP_", ""), reason].filter(Boolean).join(" ");
  const rows = openPoints.filter(({ steps }) => steps?.length).map((p) => [p.task?.text ?? p.summary.wording, p.steps]);
  return Object.fromEntries(rows.map(([words, steps]) => [words, steps.map(describe).join(", ")]));
}

async function expectWritten(meeting, want) {
  const sorted = (steps) => JSON.stringify(Object.entries(steps).sort());
  await becomes(async () => sorted(await written(meeting)), sorted(want));
}

test("The second evening takes at most 22 taps, and its minutes say what came of the first", async (t) => {
  const committee = await firstEvening("taps");
  const meeting = await committee.prepare(["La festa"]);
  await withoutOfflineCopy(committee.marta.context);
  const page = await meeting.show(committee.marta, laptop);
  const sheet = page.getByRole("dialog");

  let taps = 0;
  const tap = async (control) => {
    taps++;
    await control.click();
  };
  const type = (text) => page.keyboard.insertText(text);

  await tap(button(page, "Apri l'incontro"));
  await block(page).waitFor();
  await tidy(page, "since-start");
  await page.setViewportSize(laptop);
  await tap(button(page, "Ci sono tutti"));
  await tap(button(page, "Franca"));

  await tap(button(block(page), "Lo approviamo"));
  await tap(button(row(page, shuttle), "In parte"));
  await tap(row(page, shuttle).getByLabel("Che cosa ha detto?"));
  await type(reason);
  await tap(button(row(page, lockers), "No"));
  await tap(button(row(page, prices), "Fatto"));
  await inspectInItalian(page);
  await tidy(page, "since-done");
  await page.setViewportSize(laptop);

  await tap(notesOf(page, "La festa"));
  await type("Per la festa spendiamo al massimo 150 euro.");
  await tap(button(activeItem(page), "Siamo d'accordo"));
  await tap(button(sheet, "Nessuno è contrario"));

  await tap(button(activeItem(page), "Impegno"));
  await type("Comprare le bibite");
  await tap(button(sheet, "Ada"));
  await tap(button(sheet, "Scrivi l'impegno"));

  await tap(page.getByLabel("Scrivi un altro punto"));
  await type("Orari del sabato");
  await page.keyboard.press("Enter");
  await type("Il Centro aperto il sabato, dalle 14 alle 18.");
  await tap(button(activeItem(page), "Siamo d'accordo"));
  await tap(sheet.getByRole("radio", { name: /^Lo chiediamo/ }));
  await tap(sheet.getByRole("radio", { name: "Un servizio" }));
  await tap(button(sheet, "Nessuno è contrario"));

  await tap(button(page, "Chiudi l'incontro"));
  await tap(button(sheet, "Chiudi e leggi il verbale"));
  await page.waitForURL(/\/minutes$/);

  t.diagnostic(`${taps} taps`);
  assert.ok(taps <= maxTaps, `got ${taps} taps, want at most ${maxTaps}`);
  const { items } = await meeting.view();
  assert.deepEqual(
    items.map((item) => item.decisions[0].summary.kind),
    ["decision", "request"],
  );

  const lines = await page.locator("dl", { hasText: "Dall'ultima volta" }).locator("dd").allInnerTexts();
  assert.equal(lines.length, 4, lines.join("\n"));
  for (const want of [
    /^Il verbale del .* è approvato/,
    /^Accolta in parte\. Una navetta.*«Un sabato al mese, da aprile\.»$/,
    /^Non accolta\. Un armadietto.* Destinatario: la direzione\./,
    /^Fatto\. Chiedere i prezzi del treno\. Bruno, entro .* \d{4}\.$/,
  ]) {
    assert.match(lines.join("\n"), new RegExp(want, "m"));
  }
  await photograph(page, "since-minutes");
  await page.context().close();
});

test("A stand-in without a connection takes slips back, and loses nothing in a reload", async () => {
  const [question, bench] = ["Quando riapre la palestra?", "Una panchina in cortile."];
  const committee = await firstEvening("slips", async ({ ask }) => {
    await ask("question", question, { openQuestion: true });
    await ask("bench", bench, { otherBody: { clear: "il Comune" } });
  });
  const olga = await committee.join("Olga");
  const meeting = await committee.hold(["Varie"]);
  await committee.call("SessionService/HandOverLead", { session: meeting.session, participant: olga.participant });
  const page = await meeting.show(olga, phone);
  const press = (text, name) => button(row(page, text), name).click();

  await block(page).getByText("Un'altra cosa").waitFor();
  assert.equal(await block(page).getByRole("listitem").count(), 5);
  await until("the copy of the page", () => hasCopy(page, bench));
  await page.context().setOffline(true);

  for (const _ of ["a slip", "its undoing"]) {
    await press("Verbale", "Lo approviamo");
    await press(prices, "Fatto");
    await press(lockers, "Sì");
  }
  assert.deepEqual(await pressed(page), []);

  await press(lockers, "Consegnata");
  await press(question, "Ha risposto");
  await block(page).getByText("Un'altra cosa").click();
  await press(bench, "Non ancora");
  await press(bench, "Non aspettiamo più");
  await press(shuttle, "No");
  await press(shuttle, "Non ancora");
  await row(page, shuttle).getByLabel("Ci sono novità?").fill("Ci guarda lei.");
  await page.reload();
  await until(
    "the words",
    async () => (await row(page, shuttle).getByRole("textbox").inputValue()) === "Ci guarda lei.",
  );
  assert.deepEqual(await pressed(page), ["Non ancora", "Consegnata", "Ha risposto"]);
  await inspect(page, "it");
  await photograph(page, "since-offline");

  await page.context().setOffline(false);
  await expectWritten(meeting, {
    [shuttle]: "NOT_YET Ci guarda lei.",
    [lockers]: "SENT",
    [question]: "ANSWERED",
    [bench]: "STOPPED_WAITING",
  });
  assert.equal((await meeting.view()).previousMinutes.approval.state, "MINUTES_STATE_DRAFT");
  assert.equal(await page.locator(".refused-entry").count(), 0);
  await page.context().close();

  const nora = await committee.join("Nora");
  const reader = await meeting.show(nora, phone);
  await row(reader, shuttle).getByText("Non ancora. «Ci guarda lei.»").waitFor();
  assert.equal(await block(reader).getByRole("button").count(), 0);
  await inspect(reader, "it");
  await photograph(reader, "since-member");
  await reader.context().close();

  const wall = await meeting.show(committee.marta, laptop, `${meeting.path}/projector`);
  await row(wall, shuttle).waitFor();
  await photograph(wall, "since-wall");
  await wall.context().close();
});

test("A stand-in's answers arrive after the close, and a refused one says what it was", async () => {
  const committee = await firstEvening("late");
  const olga = await committee.join("Olga");
  const meeting = await committee.hold(["Varie"]);
  const { session } = meeting;
  const handOver = (participant) => committee.call("SessionService/HandOverLead", { session, participant });
  await handOver(olga.participant);
  const page = await meeting.show(olga, phone);
  const press = (text, name) => button(row(page, text), name).click();
  const answerOffline = async () => {
    await row(page, shuttle).getByRole("button").first().waitFor();
    await page.context().setOffline(true);
    for (const name of ["No", "In parte"]) await press(shuttle, name);
    await row(page, shuttle).getByRole("textbox").fill(reason);
    await press(prices, "Fatto");
    // Only an entry that has failed once is sent as one from before the close.
    await until("both entries to wait", async () => (await unsentOn(page)).every(({ state }) => state !== "sending"));
  };

  await until("the copy of the page", () => hasCopy(page, shuttle));
  await answerOffline();
  await handOver("");
  await page.context().setOffline(false);
  const cards = page.locator(".refused-entry");
  await cards.filter({ hasText: prices }).getByText("Non guidi più questo incontro").waitFor();
  assert.deepEqual(await cards.locator(".text").allInnerTexts(), [
    `${shuttle}\nHai scelto: In parte. «${reason}»`,
    `${prices}\nHai scelto: Fatto.`,
  ]);
  await photograph(page, "since-refused");
  for (const text of [shuttle, prices]) await button(cards.filter({ hasText: text }), "Togli").click();

  await handOver(olga.participant);
  await answerOffline();
  await committee.call("SessionService/CloseSession", { session });
  await page.context().setOffline(false);
  await expectWritten(meeting, { [shuttle]: `IN_PART ${reason}`, [prices]: "DONE" });
  await page.context().close();
});

test("Without a connection, a decision's last task asks about it, and a second tap takes the yes back", async () => {
  const [bench, order] = ["Compriamo una panchina.", "Ordinarla"];
  const committee = await foundCommittee(tavolo, browser, "bench");
  const { session, items } = await committee.hold(["Giardino"]);
  const decision = `${session}:bench`;
  const agreement = { decision, item: items[0], wording: { clear: bench }, lastWord: "LAST_WORD_GROUP" };
  await committee.call("DecisionService/RecordAgreement", agreement);
  for (const clear of [prices, order]) {
    await committee.call("InitiativeService/TakeTask", { initiative: "bench", session, decision, text: { clear } });
  }
  await committee.call("SessionService/CloseSession", { session });
  const label = async () => (await committee.call("DecisionService/GetDecision", { decision })).summary.label;

  const page = await (await committee.hold(["Varie"])).show(committee.marta, phone);
  const yes = button(block(page), "Anche la decisione è attuata");
  await until("the copy of the page", () => hasCopy(page, order));
  await page.context().setOffline(true);
  await button(row(page, order), "Fatto").click();
  await becomes(async () => `${await pressed(page)}`, "Fatto");
  assert.equal(await yes.count(), 0, "another task is open");

  await button(row(page, prices), "Fatto").click();
  await row(page, prices).getByText(bench).waitFor();
  await yes.click();
  await page.context().setOffline(false);
  await becomes(label, "done");
  await inspect(page, "it");
  await photograph(page, "since-decision");

  await yes.click();
  await becomes(label, "decided");
  await becomes(async () => `${await pressed(page)}`, "Fatto,Fatto");
  await page.context().close();
});
