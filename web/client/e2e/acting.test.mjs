// Everything besides voting that works on a phone without JavaScript: correcting and withdrawing contributions,
// rewording and discarding a question, cancelling a vote, disputing minutes, and moving, cancelling and reopening a
// meeting.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { gather } from "./group.mjs";
import { accessible, photograph } from "./screens.mjs";
import { becomes, initiative, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

let tavolo, browser, group, page, looks;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser);
  // People take turns on one page without JavaScript, and on one with it, which axe needs.
  const newPage = async (options) => (await browser.newContext(options)).newPage();
  [page, looks] = await Promise.all([
    newPage({ javaScriptEnabled: false, viewport: { width: 360, height: 740 } }),
    newPage({}),
  ]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// go opens an address as one person. With a name it also checks the width and the accessibility of the page, and takes
// a screenshot. Without EVERY_CHECK, axe runs only at the width of a phone.
async function go(who, path, name) {
  const cookies = await group.contexts[who].cookies();
  for (const tab of name ? [page, looks] : [page]) {
    await tab.context().clearCookies();
    await tab.context().addCookies(cookies);
    await tab.goto(`${tavolo.base}${path}${tab === looks ? "?lang=it" : ""}`);
  }
  if (!name) return;

  for (const width of [1280, 320]) {
    await looks.setViewportSize({ width, height: 900 });
    assert.equal(
      await looks.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth),
      0,
      `${name} scrolls sideways at ${width} px`,
    );
    if (width === 320 || process.env.EVERY_CHECK) await accessible(looks, `${name} at ${width} px`);
  }
  await photograph(page, `acting-${name}`);
}
const form = (heading) => page.locator("form", { has: page.getByRole("heading", { name: heading }) });
const ask = (method, request) => tavolo.call(method, { workspace, ...request });

test("Contributions are corrected and withdrawn without JavaScript", async () => {
  const { session, item, of } = group,
    said = async () => (await ask("SessionService/GetSession", { session })).items[0].contributions[0];
  await ask("ItemService/RecordContributions", {
    item,
    session,
    contributions: [{ by: of.ada, kind: "CONTRIBUTION_KIND_STATEMENT", text: { clear: "Il giardino e chiuso" } }],
  });
  await go("ada", `${group.path}/minutes`);
  await page.getByRole("link", { name: "Qualcosa non va?" }).click();
  await go("ada", `${group.path}/minutes/wrong`, "wrong");
  await page.getByRole("link", { name: "Correggi le tue parole" }).click();
  await go("ada", `${group.path}/words`, "words");
  const correct = form("Il giardino, numero 1: correggi");
  await correct.getByLabel("Le parole").fill("Il giardino è chiuso <b>il sabato</b>.\nSempre.");
  await correct.getByRole("button", { name: "Salva le parole" }).click();
  await becomes(() => page.getByLabel("Le parole").inputValue(), "Il giardino è chiuso <b>il sabato</b>.\nSempre.");
  assert.equal((await said()).text, "Il giardino è chiuso <b>il sabato</b>.\nSempre.");
  await page.getByRole("button", { name: "Sì, ritira le parole" }).click();
  await page.getByText("Qui adesso non puoi cambiare nulla.").waitFor();
  assert.deepEqual([(await said()).text, (await said()).wordsGone], ["", "WORDS_GONE_WITHDRAWN"]);
});

test("The facilitator rewords, cancels and discards votes without JavaScript", async () => {
  const { session, item, of } = group,
    [first, second] = ["d-primo", "d-altro"].map((d) => `${session}:${d}`);
  const phase = async (decision) => (await ask("DecisionService/GetDecision", { decision })).phase;
  for (const decision of [first, second]) {
    await ask("DecisionService/PoseDecision", { decision, item, question: { clear: "Aprire il giardno?" } });
    await ask("DecisionService/WriteCharter", {
      decision,
      charter: { rule: { method: "METHOD_MAJORITY", base: "BASE_CAST" } },
    });
  }
  await go("ada", `/w/${workspace}/d/${first}/change`);
  assert.equal(await page.locator("form").count(), 0, "who does not lead is offered nothing");
  await go("giulia", `/w/${workspace}/d/${first}/change`, "draft");
  await page.getByLabel("La domanda", { exact: true }).fill("Aprire il giardino?");
  await page.getByRole("button", { name: "Salva la domanda" }).click();
  await becomes(() => page.getByRole("heading", { level: 1 }).textContent(), "Aprire il giardino?");
  const reworded = await ask("DecisionService/GetDecision", { decision: first });
  assert.deepEqual(
    [reworded.question, reworded.charter.rule.method],
    ["Aprire il giardino?", "METHOD_MAJORITY"],
    "the rule stays",
  );
  await ask("DecisionService/OpenVoting", {
    decision: first,
    electors: [of.ada, of.bruno, of.dario].map((participant) => ({
      participant,
      standing: "STANDING_BINDING_VOTE",
      weight: "1",
      present: true,
    })),
  });

  // The vote opened after this form was loaded: the form reports it and keeps the typed text.
  await page.getByLabel("La domanda", { exact: true }).fill("Aprire sempre il giardino?");
  await page.getByRole("button", { name: "Salva la domanda" }).click();
  assert.match(await page.getByRole("alert").textContent(), /votazione/);
  await go("giulia", `/w/${workspace}/d/${first}/change`, "vote");
  await page.getByLabel("Perché lo annulli?").fill("Aperto per errore");
  await page.getByRole("button", { name: "Sì, annulla la votazione" }).click();
  await page.getByText("Qui adesso non puoi cambiare nulla.").waitFor();
  assert.equal(await phase(first), "DECISION_PHASE_CANCELLED");

  await go("giulia", `/w/${workspace}/d/${second}/change`);
  await page.getByRole("button", { name: "Sì, butta via la domanda" }).click();
  await becomes(() => phase(second), "DECISION_PHASE_STRUCK");
});

test("Only the participant who disputed minutes ends the dispute", async () => {
  const decision = `${group.session}:d-voto`,
    address = `/w/${workspace}/d/${decision}/change`,
    { item, of } = group;
  await ask("DecisionService/PoseDecision", { decision, item, question: { clear: "Comprare due panchine?" } });
  await ask("DecisionService/WriteCharter", {
    decision,
    charter: { rule: { method: "METHOD_MAJORITY", base: "BASE_CAST" } },
  });
  await ask("DecisionService/OpenVoting", {
    decision,
    electors: [of.ada, of.bruno].map((participant) => ({
      participant,
      standing: "STANDING_BINDING_VOTE",
      weight: "1",
      present: true,
    })),
  });
  await ask("DecisionService/CastBallots", {
    decision,
    ballots: [{ participant: of.ada, choice: "CHOICE_FOR", enteredBy: of.giulia }],
  });
  await ask("DecisionService/CloseVoting", { decision });
  await go("ada", address, "closed");
  await page.getByLabel("Che cosa non è vero nel verbale?").fill("Quel voto non è il mio.");
  await page.getByRole("button", { name: "Contesta", exact: true }).click();
  await page.getByRole("heading", { name: "Hai contestato questo verbale" }).waitFor();
  await go("giulia", address, "settle");
  assert.match(await page.locator("main").textContent(), /Quel voto non è il mio\./);
  await page.getByLabel("Che cosa proponi?").fill("Lo togliamo.");
  await page.getByRole("button", { name: "Invia la proposta" }).click();
  await becomes(
    async () => (await ask("DecisionService/GetDecision", { decision })).openDisputes?.[0].proposal,
    "Lo togliamo.",
  );
  assert.equal(
    (await ask("DecisionService/GetDecision", { decision })).contested,
    true,
    "whom it concerns does not end it",
  );
  await go("ada", address, "answer");
  await page.getByLabel("Che cosa non va ancora?").fill("Va tolto adesso.");
  await page.getByRole("button", { name: "Rispondi di no" }).click();
  await becomes(async () => (await ask("DecisionService/GetDecision", { decision })).openDisputes?.[0].declined, true);
  await page.getByRole("button", { name: "Ritira la contestazione" }).click();
  await becomes(async () => (await ask("DecisionService/GetDecision", { decision })).contested ?? false, false);
});

test("A meeting is moved, cancelled, restored and reopened", async () => {
  const session = `${initiative}:s-altro`,
    address = `/w/${workspace}/s/${session}/change`,
    of = async () => (await ask("SessionService/GetSession", { session })).session;
  await ask("SessionService/PrepareSession", {
    session,
    title: { clear: "Incontro di agosto" },
    kind: "SESSION_KIND_WORKING_GROUP",
    startsAt: "2097-08-05T15:00:00Z",
    minutes: 90,
    place: { clear: "Sala verde" },
  });
  await go("giulia", address, "prepared");
  assert.equal(await page.getByLabel("Il nuovo giorno e l'ora, in Italia").inputValue(), "2097-08-05T17:00");
  await page.getByLabel("Il nuovo giorno e l'ora, in Italia").fill("2097-08-06T18:30");
  await page.getByRole("button", { name: "Sposta l'incontro" }).click();
  await becomes(async () => (await of()).startsAt, "2097-08-06T16:30:00Z");
  const moved = await of();
  assert.deepEqual(
    [moved.title, moved.place, moved.minutes, moved.movedFrom],
    ["Incontro di agosto", "Sala verde", 90, ["2097-08-05T15:00:00Z"]],
  );
  await page.getByLabel("Perché non si fa?").fill("La sala è chiusa");
  await page.getByRole("button", { name: "Sì, annulla l'incontro" }).click();
  await page.getByRole("button", { name: "Rimetti l'incontro in programma" }).click();
  await becomes(async () => (await of()).phase, "SESSION_PHASE_PREPARED");
  await ask("SessionService/OpenSession", { session });
  await go("giulia", address, "begun");
  await page.getByRole("button", { name: "Torna a prima dell'inizio" }).click();
  await becomes(async () => (await of()).phase, "SESSION_PHASE_PREPARED");
  await ask("SessionService/OpenSession", { session });
  await ask("SessionService/CloseSession", { session });
  await go("giulia", address);
  await page.getByRole("button", { name: "Riapri l'incontro" }).click();
  await becomes(async () => (await of()).phase, "SESSION_PHASE_OPEN");
});
