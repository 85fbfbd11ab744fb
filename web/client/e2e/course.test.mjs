// A meeting that goes as meetings really go, in a real browser against the real program: a vote is cancelled and begun again with other words, the meeting ends
// while people vote, somebody votes too late, the minutes are contested and whoever led cannot close that, the next meeting is moved and called off.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { day, timeIn } from "./clock.mjs";
import { fromMenu } from "./console.mjs";
import { gather } from "./group.mjs";
import { inspect, photograph, turn } from "./screens.mjs";
import { becomes, initiative, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

let tavolo, browser, group, lead, ada;
const card = (page, question) => page.locator(".decided", { hasText: question });
const press = (where, name) => where.getByRole("button", { name, exact: true }).click();
const call = (method, request) => tavolo.call(method, { workspace, ...request });
const decided = async (question) => (await call("SessionService/GetSession", { session: group.session })).items.flatMap((i) => i.decisions ?? []).find((d) => d.question === question);

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser);
  [lead, ada] = await Promise.all([group.at("giulia", "it", group.path, ["agenda", "more", "lead", "when"]), group.at("ada", "it", group.path, ["agenda", "more", "decisions"])]);
  for (const page of [lead, ada]) page.setDefaultTimeout(60_000);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// openVote opens a vote on the item of the meeting, as the guide would.
async function openVote(own, question, ...away) {
  const decision = `${group.session}:${own}`, electors = ["giulia", "ada", "bruno", "dario"].map((k) => ({ participant: group.of[k], standing: "STANDING_BINDING_VOTE", weight: "1", present: true })).concat(away);
  await call("DecisionService/PoseDecision", { decision, item: group.item, question: { clear: question } });
  await call("DecisionService/WriteCharter", { decision, charter: { rule: { method: "METHOD_MAJORITY", base: "BASE_CAST" } }, electors });
  await call("DecisionService/OpenVoting", { decision, electors });
  return decision;
}

async function vote(where, choice) {
  await press(where, "Vota");
  await where.getByRole("radio", { name: choice, exact: true }).check();
  await press(where, "Conferma il voto");
}

test("A vote opened by mistake is cancelled, and begun again with other words", async () => {
  const wrong = "Chiudere il giardino?", right = "Aprire il giardino la domenica?";
  const first = await openVote("d1", wrong, { participant: group.of.carla, standing: "STANDING_BINDING_VOTE", weight: "1", proxy: { to: group.of.ada } });
  await vote(card(ada, wrong).locator(".ballot").first(), "A favore");
  await card(lead, wrong).getByText("Voti dati: 1").waitFor();
  await fromMenu(lead, "Annulla la votazione");
  await lead.getByLabel("Perché lo annulli?").fill("La domanda era scritta al contrario.");
  await inspect(lead, "it");
  await press(lead, "Sì, annulla la votazione");
  await card(ada, wrong).getByText("Votazione annullata: La domanda era scritta al contrario.").waitFor();
  assert.equal(await card(ada, wrong).getByText("Puoi votare di nuovo").count(), 0, "there is no other vote yet");
  const was = await call("DecisionService/GetDecision", { decision: first });
  assert.deepEqual([was.phase, was.outcome, was.ballots], ["DECISION_PHASE_CANCELLED", "OUTCOME_UNSPECIFIED", []]); // nobody reads how Ada voted
  await press(card(lead, wrong), "Ricomincia con questa domanda");
  await card(lead, wrong).locator("textarea").fill(right);
  await press(card(lead, wrong), "Ricomincia");
  await card(ada, right).waitFor();
  await becomes(() => lead.getByRole("button", { name: "Ricomincia con questa domanda" }).count(), 0, "it is begun again once");
  assert.equal(await card(ada, wrong).getByText("Puoi votare di nuovo.").count(), 0, "the vote is not open yet");
  const again = await until("the charter is there again", async () => { const d = await decided(right); return d?.charter && d; });
  assert.equal(again.repeats, first);
  assert.equal(again.plannedElectors.length, 5);
  assert.ok(!again.plannedElectors.some((e) => e.proxy), "Carla gave her proxy for the first question only");
  await press(card(lead, right), "Butta via questa domanda");
  await card(lead, right).waitFor({ state: "detached" });
  const third = "Aprire il giardino il sabato?";
  await press(card(lead, wrong), "Ricomincia con questa domanda");
  await card(lead, wrong).locator("textarea").fill(third);
  await press(card(lead, wrong), "Ricomincia");
  await press(card(lead, third), "Apri la votazione");
  await press(card(lead, third), "Sì, apri la votazione");
  await card(lead, third).getByText("Voti dati:").waitFor();
  await call("DecisionService/CancelVoting", { decision: (await decided(third)).id, reason: { clear: "Basta così." } });
  const { decisions = [] } = await call("RoleService/ListRoles", { initiative, session: group.session.split(":")[1] });
  assert.ok(!decisions.some((d) => d.decision === first), "nobody had a role in it");
  const { findings = [] } = await call("EvidenceService/ListFindings", {});
  assert.ok(findings.some((f) => f.code === "vote_cancelled" && f.decisions[0] === first), "evaluators see that there was one");
});

test("Whoever ends the meeting while people vote is asked what becomes of the vote; a ballot that comes later is refused in words", async () => {
  const counted = "Comprare due panchine?", late = "Piantare un albero?";
  await openVote("d3", counted);
  await openVote("d4", late);
  await vote(card(ada, counted), "A favore");
  await card(ada, counted).getByText("Il tuo voto è registrato").waitFor();
  await group.contexts.ada.setOffline(true);
  await vote(card(ada, late), "Contro"); // she votes in time, and her phone has no line
  await press(lead, "Chiudi l'incontro");
  const ending = lead.locator("form", { hasText: "Si sta ancora votando" });
  await press(ending, "Chiudi e leggi il verbale");
  await ending.getByText(/^Scegli che cosa fare della votazione/).first().waitFor();
  await inspect(lead, "it");
  await ending.getByRole("group", { name: counted }).getByRole("radio", { name: "Chiudi la votazione e conta" }).check();
  await ending.getByRole("group", { name: late }).getByRole("radio", { name: "Annulla la votazione" }).check();
  await press(ending, "Chiudi e leggi il verbale");
  await lead.waitForURL(/\/minutes$/);
  await lead.goto(tavolo.base + group.path);
  await until("the meeting is closed", async () => (await call("SessionService/GetSession", { session: group.session })).session.phase === "SESSION_PHASE_CLOSED");
  assert.equal((await decided(counted)).outcome, "OUTCOME_ADOPTED");
  assert.equal((await decided(late)).phase, "DECISION_PHASE_CANCELLED");
  await group.contexts.ada.setOffline(false);
  await ada.locator(".refused", { hasText: late }).getByText("Questa votazione è stata annullata").waitFor();
  for (const [method, request] of [["PoseDecision", { decision: `${group.session}:d9`, item: group.item, question: { clear: "Ancora una?" } }]]) {
    await assert.rejects(call(`DecisionService/${method}`, request), /meeting-over/);
  }
});

test("A vote that a program leaves open when it ends the meeting takes no ballot, and says so", async () => {
  await call("SessionService/ReopenSession", { session: group.session });
  const question = "Dipingere il cancello?", decision = await openVote("d5", question);
  await card(ada, question).getByRole("button", { name: "Vota", exact: true }).waitFor();
  await call("SessionService/CloseSession", { session: group.session });
  await card(ada, question).getByText("L'incontro è finito con questa votazione aperta.").waitFor();
  await assert.rejects(call("DecisionService/CastBallots", { decision, ballots: [{ participant: group.of.bruno, choice: "CHOICE_FOR" }] }), /L'incontro è finito|meeting is over/);
  await press(card(lead, question), "Annulla la votazione");
  await card(lead, question).getByLabel("Perché lo annulli?").fill("L'incontro era finito.");
  await press(card(lead, question), "Sì, annulla la votazione");
  await card(ada, question).getByText("Votazione annullata: L'incontro era finito.").waitFor();
});

test("Whoever leads cannot close a dispute; whoever raised it can", async () => {
  const question = "Comprare due panchine?", of = card(ada, question);
  const everyoneReads = "leggono subito quello che scrivi";
  // It opens a form while its writer refuses to be quoted, and then takes the refusal back.
  const readsWhileRefusing = async (who, where, opens, line) => {
    const participant = group.of[who];
    const allowWords = (given) => call("InitiativeService/StateConsents", { initiative, participant, consents: [{ consent: "words_in_minutes", version: 1, given }] });
    await allowWords(false);
    const consents = where.page().waitForResponse((response) => response.url().includes("GetReaders"));
    await press(where, opens);
    await (await consents).finished();
    await where.getByRole("textbox").fill("Una prova.");
    await where.getByRole("textbox").clear();
    await where.getByText(line).waitFor();
    await press(where, opens);
    await allowWords(true);
  };
  await readsWhileRefusing("ada", of, "Contesta il verbale di questa decisione", /che tu contesti.*Solo chi amministra/);
  await press(of, "Contesta il verbale di questa decisione");
  await of.getByText(everyoneReads).waitFor();
  await press(of, "Contesta");
  await of.getByText("Manca che cosa non è vero.").first().waitFor();
  await of.getByLabel("Che cosa non è vero nel verbale?").fill("Manca quello che ho detto.");
  await press(of, "Contesta");
  await card(lead, question).getByText("Manca quello che ho detto.").waitFor();
  await of.locator(".own-role", { hasText: "per ora il ruolo non si può dire" }).waitFor(); // no role can be stated until it is settled
  await readsWhileRefusing("giulia", card(lead, question), "Proponi a Ada come chiarire", everyoneReads);
  await press(card(lead, question), "Proponi a Ada come chiarire");
  await card(lead, question).getByLabel("Che cosa proponi?").fill("Ada era a favore: l'ha detto a voce.");
  await press(card(lead, question), "Invia la proposta");
  await of.getByText("Ada era a favore: l'ha detto a voce.").waitFor(); // both texts stand side by side
  await inspect(ada, "it");
  const { id } = await decided(question);
  assert.equal((await call("DecisionService/GetDecision", { decision: id })).contested, true);
  assert.equal(await card(lead, question).getByRole("button", { name: "Sì, ora va bene" }).count(), 0);
  const refused = await group.contexts.giulia.request.post(`${tavolo.base}/tavolo.api.v1.DecisionService/AnswerSettlement`, { headers: { Origin: tavolo.base }, data: { workspace, decision: id, by: group.of.ada, agreed: true } });
  assert.equal(refused.headers()["tavolo-code"], "decision/not-your-dispute");
  await press(of, "Sì, ora va bene");
  await of.locator(".note", { hasText: "Ada ha contestato il verbale: Manca quello che ho detto. Si è chiarito così: Ada era a favore: l'ha detto a voce." }).waitFor();
  await of.locator(".own-role", { hasText: "per ora il ruolo non si può dire" }).waitFor({ state: "detached" });
  assert.equal((await call("DecisionService/GetDecision", { decision: id })).contested, false);
});

test("A counted vote that is wrong is corrected when somebody who was there confirms it, and both counts stay readable", async () => {
  const question = "Comprare due panchine?", of = card(ada, question), { id } = await decided(question);
  await of.getByText("Hai votato: A favore.").waitFor();
  await press(of, "Non hai votato così?");
  await inspect(ada, "it");
  await press(of, "Contro");
  await of.getByText("Hai chiesto di correggere il tuo voto.").waitFor();
  await turn(lead, "/");
  await lead.getByText("Di' se un voto è scritto male").waitFor();
  await turn(lead, group.path);
  await press(card(lead, question), "Sì, Ada ha votato «Contro»");
  for (const page of [ada, lead]) await card(page, question).getByText("Ada aveva votato «Contro», non «A favore».").waitFor();
  await card(ada, question).getByText("Conto di prima: Approvata").waitFor();
  await inspect(ada, "it");
  const now = await call("DecisionService/GetDecision", { decision: id });
  assert.deepEqual([now.outcome, now.ballots[0].choice, now.contested], ["OUTCOME_REJECTED", "CHOICE_AGAINST", false]);
});

test("A meeting is moved, called off, and announced again", async () => {
  const session = `${initiative}:ottobre`, path = `/w/${workspace}/s/${session}`;
  await call("SessionService/PrepareSession", { session, title: { clear: "Incontro di ottobre" }, kind: "SESSION_KIND_MEETING", startsAt: "2099-10-03T15:00:00Z", minutes: 90 });
  await call("SessionService/SeatParticipants", { session, seats: [{ participant: group.of.ada, absent: true, excused: true }] });
  await Promise.all([turn(lead, path), turn(ada, path)]);
  await ada.getByText("Hai avvisato").waitFor();
  await lead.getByLabel("Giorno", { exact: true }).fill("2099-10-10");
  await ada.getByRole("button", { name: "Non posso venire" }).waitFor();
  await lead.getByText("non può venire").waitFor({ state: "detached" });
  await lead.getByText(/L'incontro è spostato. Prima era: .*3 ottobre/).waitFor();
  await ada.getByText(/L'incontro è spostato\. Prima era: 3 ottobre 2099/).waitFor();
  await ada.getByText(/10 ottobre 2099/).waitFor();
  assert.equal(await ada.getByRole("button", { name: "Sono qui" }).count(), 0, "nobody is there days before");
  await press(lead, "Annulla l'incontro");
  await lead.getByLabel("Perché non si fa?").fill("La sala è allagata.");
  await press(lead, "Sì, annulla l'incontro");
  assert.match(await lead.getByLabel("Il testo del messaggio").inputValue(), /^Incontro di ottobre · .*10 ottobre.*\n.*annullato.*\nhttp\S+$/);
  await lead.getByText("Chiama queste persone").waitFor();
  await inspect(lead, "it");
  await photograph(lead, "called-off");
  await ada.getByText("Questo incontro è annullato: non si fa.").waitFor();
  await ada.getByText("La sala è allagata.").waitFor();
  await inspect(ada, "it");
  const calendar = await group.contexts.ada.request.get(`${tavolo.base}/v1/workspaces/${workspace}/sessions/${session}.ics`);
  assert.match(await calendar.text(), /STATUS:CANCELLED/);
  await press(lead, "Si fa lo stesso: rimetti l'incontro in programma");
  await lead.getByRole("button", { name: "Annulla l'incontro", exact: true }).waitFor();
});

test("A message covers no button, wherever the page is scrolled", async () => {
  await lead.setViewportSize({ width: 360, height: 600 });
  await press(lead, "Copia l'invito");
  await lead.locator(".announcer p").waitFor();
  const { covered, shown } = await lead.evaluate(async () => {
    const found = { covered: [], shown: 0 };
    for (let y = 0; y < document.body.scrollHeight; y += 120) {
      scrollTo({ top: y, behavior: "instant" });
      await new Promise(requestAnimationFrame);
      const message = document.querySelector(".announcer p")?.getBoundingClientRect();
      if (message?.top >= 0) found.shown++;
      for (const control of document.querySelectorAll("main :is(a, button)")) {
        const { top, bottom } = control.getBoundingClientRect();
        if (control.checkVisibility() && top < message?.bottom && bottom > message?.top) found.covered.push(control.textContent);
      }
    }
    return found;
  });
  assert.deepEqual(covered, []);
  assert.ok(shown > 3, `the message was in view at ${shown} places, want more than 3`);
});

test("A meeting of weeks ago that nobody began is no next meeting; whoever leads is asked what became of it", async () => {
  const session = `${initiative}:dimenticato`;
  await call("SessionService/PrepareSession", { session, title: { clear: "Incontro dimenticato" }, kind: "SESSION_KIND_MEETING", startsAt: timeIn(-21 * day), minutes: 90 });
  await turn(lead, "/");
  await lead.getByRole("link", { name: "Di' com'è finito l'incontro Incontro dimenticato" }).waitFor();
  assert.equal(await lead.locator("#next ~ .row", { hasText: "Incontro dimenticato" }).count(), 0);
  await turn(ada, "/");
  assert.equal(await ada.locator("#next ~ .row", { hasText: "Incontro dimenticato" }).count(), 0);
});
