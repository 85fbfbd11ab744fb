// Deciding in a real browser against the real program: the guide, proxy, a line that breaks in mid-vote, a late ballot, two
// tabs, consent in two rounds, what became of it; and the roles on the screen are those of the exported minutes.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { beginVote } from "./console.mjs";
import { inspect, inspectInEachLanguage, photograph, turn } from "./screens.mjs";
import { audit, becomes, initiative, open, read, signIn, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";
import { gather } from "./group.mjs";
import { recordTimers, showsLater } from "./timers.mjs";

let tavolo, browser, group, lead, ada;
const complaints = [];

const everyCheck = Boolean(process.env.EVERY_CHECK);

// The folds that show the decisions of the current item to a participant.
const cards = ["more", "decisions"];
const agenda = Array.from({ length: everyCheck ? 18 : 13 }, (_, i) => ({ item: `${initiative}:punto-${i + 1}`, title: `Punto ${i + 1}` }));

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser, { shown: ["ada", "bruno", "carla"] });
  for (const { item, title } of agenda) {
    await tavolo.call("ItemService/ProposeItem", { workspace, item, title: { clear: title }, proposedBy: group.of.ada });
    await tavolo.call("ItemService/AdmitItem", { workspace, item, reason: { clear: "Riguarda tutti." } });
  }
  await tavolo.call("SessionService/SetAgenda", { workspace, session: group.session, items: [group.item, ...agenda.map((a) => a.item)] });
  [lead, ada] = await Promise.all([group.at("giulia", "it", group.path, []), group.at("ada", "it", group.path, cards)]);
  for (const page of [lead, ada]) listen(page);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// begin opens a meeting of the people with one item.
async function begin({ session, item }, people) {
  await tavolo.call("SessionService/PrepareSession", { workspace, session, title: { clear: "Un altro incontro" }, kind: "SESSION_KIND_WORKING_GROUP" });
  await tavolo.call("SessionService/OpenSession", { workspace, session });
  await tavolo.call("SessionService/SeatParticipants", { workspace, session, seats: people.map((participant) => ({ participant, ...(participant === group.of.giulia ? { offices: ["OFFICE_FACILITATOR"] } : {}) })) });
  await tavolo.call("ItemService/ProposeItem", { workspace, item, title: { clear: "Un altro punto" }, proposedBy: people[0] });
  await tavolo.call("ItemService/AdmitItem", { workspace, item, reason: { clear: "Riguarda tutti." } });
  await tavolo.call("SessionService/SetAgenda", { workspace, session, items: [item] });
  await tavolo.call("SessionService/SetCurrentItem", { workspace, session, item });
}

// turnToNewItem moves the meeting to an item without decisions. A page renders every decision of the current item at each change.
async function turnToNewItem() {
  const { item, title } = agenda.shift();
  await tavolo.call("SessionService/SetCurrentItem", { workspace, session: group.session, item });
  group.item = item;
  await lead.locator(".console-stage > header").getByText(title, { exact: true }).waitFor();
}

function listen(page) {
  page.setDefaultTimeout(60_000);
  page.on("pageerror", (e) => complaints.push(e.message));
  page.on("console", (m) => { if (m.type() === "error" && !/ERR_FAILED|ERR_INTERNET|WebSocket|status of 4/.test(m.text())) complaints.push(m.text()); });
}

const card = (page, question) => page.locator(".decided", { hasText: question });
const press = (where, name, exact = true) => where.getByRole("button", { name, exact }).click();
const call = (method, request) => tavolo.call(`DecisionService/${method}`, { workspace, ...request });

// pose writes a charter with the guide and stops before the vote. first, rule, people and rest are called at their steps.
async function pose(question, { choice, first = async () => {}, rule = async () => {}, people = async () => {}, rest = async () => {}, text = "", sameItem = false }) {
  if (!sameItem) await turnToNewItem();
  await beginVote(lead);
  await first(lead);
  await press(lead, "Altre regole");
  await lead.getByLabel("La domanda").fill(question);
  if (text) await lead.getByLabel("Il testo da decidere").fill(text);
  await press(lead, "Salva e vai avanti");
  await lead.getByText("Passo 2 di 4").first().waitFor();
  await lead.getByRole("radio", { name: choice, exact: true }).check();
  await rule(lead);
  await press(lead, "Salva e vai avanti");
  await lead.getByText("Passo 3 di 4").first().waitFor();
  await people(lead);
  await press(lead, "Salva e vai avanti");
  await lead.getByText("Passo 4 di 4").first().waitFor();
  await rest(lead);
  await press(lead, "Salva la regola");
  await lead.locator(".wizard").waitFor({ state: "detached" });
  const decision = await idOf(question);
  return decision;
}

// look inspects the facilitator's page in Italian, or in each language, and leaves it as it was.
async function look(t, name, eachLanguage = everyCheck) {
  const size = lead.viewportSize(), report = (text) => t.diagnostic(`${name}: ${text}`);
  await read(lead);
  await (eachLanguage ? inspectInEachLanguage(lead, report) : inspect(lead, "it", report));
  await lead.setViewportSize(size);
}

const simple = { method: "METHOD_MAJORITY", threshold: { majority: true }, base: "BASE_CAST", tie: "TIE_STATUS_QUO" };

// prepare writes a charter through the API, on a new item: by default a simple majority of those in the room.
async function prepare(own, question, charter = {}) {
  await turnToNewItem();
  const decision = `${group.session}:${own}`;
  await call("PoseDecision", { decision, item: group.item, question: { clear: question } });
  await call("WriteCharter", { decision, charter: { rule: simple, electorate: { rule: "ELECTORATE_RULE_HERE" }, ratification: "RATIFICATION_NONE", ...charter } });
  return decision;
}

// asLead sends the request behind the facilitator's "Apri la votazione" or "Chiudi la votazione", and waits until reads show its effect.
async function asLead(method, decision) {
  const { sequence } = await tavolo.callAs(group.contexts.giulia, `DecisionService/${method}`, { workspace, decision });
  return call("GetDecision", { decision, atLeastSequence: sequence });
}

async function idOf(question) {
  const { items } = await tavolo.call("SessionService/GetSession", { workspace, session: group.session });
  return items.flatMap((i) => i.decisions ?? []).find((d) => d.question === question).id;
}

async function openVote(question, wording = question) {
  await press(card(lead, question), "Apri la votazione");
  await press(card(lead, question), "Sì, apri la votazione");
  await card(lead, question).getByText("Voti dati:").waitFor();
  await becomes(() => lead.locator(".console-stage .decided > h3").first().textContent(), wording, "the open vote stands first");
}

// vote is three taps on a phone, and reading that it is recorded.
async function vote(where, choice, says = `Il tuo voto è registrato: ${choice}.`) {
  await press(where, "Vota");
  await where.getByRole("radio", { name: choice, exact: true }).check();
  await press(where, "Conferma il voto");
  await where.getByText(says).waitFor();
}

const ballots = (decision, choices) => call("CastBallots", { decision, ballots: Object.entries(choices).map(([who, choice]) => ({ participant: group.of[who], choice: `CHOICE_${choice}` })) });

// ballotsDuringTap presses the button that closes a vote, and releases it after ballots have moved the page.
async function ballotsDuringTap(decision, question, choices) {
  const button = card(lead, question).getByRole("button", { name: "Chiudi la votazione", exact: true }), own = /DecisionService.GetOwnBallots/;
  let answer;
  const answered = new Promise((go) => { answer = go; });
  await lead.route(own, async (route) => { await answered; await route.continue(); }); // the card is lower once it shows the facilitator's own ballot
  await button.scrollIntoViewIfNeeded();
  const { x, y, height } = await button.boundingBox();
  await lead.mouse.move(x + 20, y + height - 4);
  await lead.mouse.down();
  await ballots(decision, choices);
  await card(lead, question).getByText("Voti dati: 2 su 6.").waitFor();
  await lead.mouse.up();
  await card(lead, question).getByText("Chiudere la votazione?").waitFor();
  answer();
  await lead.unroute(own, { behavior: "wait" });
}

// Without EVERY_CHECK only one of these rules is tried: the tests below write four others with the guide, and test/deciding.test.ts has the rule behind each
// choice. Where ada chooses, she votes with three taps and reads the result and her role.
const rules = {
  "Maggioranza di tutti": { votes: { giulia: "FOR", bruno: "FOR", dario: "FOR", elena: "FOR" }, outcome: "ADOPTED", rule: async (p) => { await p.getByRole("radio", { name: "Almeno metà di chi ha il voto" }).check(); } },
  "Maggioranza ampia": { votes: { giulia: "FOR", ada: "FOR", bruno: "FOR", dario: "FOR", elena: "AGAINST", franco: "FOR" }, outcome: "ADOPTED", rule: async (p) => { await p.getByRole("radio", { name: "Almeno tre quarti" }).check(); } },
  "Unanimità": { votes: { giulia: "FOR", ada: "FOR", bruno: "FOR", dario: "AGAINST" }, outcome: "REJECTED" },
  "Accordo di tutti": { votes: { giulia: "FOR", bruno: "FOR", dario: "FOR", elena: "ABSTAIN", franco: "FOR" }, outcome: "ADOPTED", ada: "Va bene per me" },
  "Doppia maggioranza": { votes: { giulia: "FOR", ada: "AGAINST", bruno: "AGAINST", dario: "FOR", elena: "FOR", franco: "FOR" }, outcome: "REJECTED" },
  "Decide chi usa i servizi": { votes: { bruno: "FOR" }, outcome: "ADOPTED", ada: "A favore" },
};
const tried = Object.entries(rules).filter(([choice]) => everyCheck || choice === "Accordo di tutti");

for (const [choice, { votes, outcome, ada: own, rule }] of tried) {
  test(`A vote through the guide: ${choice}`, async () => {
    const question = `Si prova: ${choice}?`, decision = await pose(question, { choice, rule });
    await card(ada, question).waitFor();
    await asLead("OpenVoting", decision);
    if (own) await vote(card(ada, question), own);
    await ballots(decision, votes);
    assert.equal((await asLead("CloseVoting", decision)).outcome, `OUTCOME_${outcome}`);
    if (!own) return;
    await card(ada, question).getByText("Approvata", { exact: true }).waitFor();
    await card(ada, question).locator(".own-role").waitFor();
    const answer = card(ada, question).locator(".own-role", { hasText: /Hai partecipato|Hai avuto il potere/ });
    assert.match(await answer.getByRole("link", { name: "Perché questo ruolo" }).getAttribute("href"), /\/d\/.+\/why$/);
    assert.doesNotMatch(await answer.innerText(), /R\d+:|[a-z]_[a-z]/, "a participant's reason shows a code");
    await card(ada, question).getByText("Come si è contato").click();
    assert.deepEqual(complaints, []);
  });
}

test("Everyone advises, one person decides: advice is given, changed and counted apart; the panel warns", async () => {
  const question = "Chi decide sul budget?";
  const decision = await pose(question, { choice: "Parere di tutti, decide una persona", rule: async (p) => { await p.getByLabel("Chi decide", { exact: true }).selectOption({ label: "Franco" }); await p.getByText("Qui chi usa i servizi dà solo un parere.").waitFor(); }, rest: (p) => p.getByRole("radio", { name: "I piani del dipartimento" }).check() });
  await asLead("OpenVoting", decision);
  const where = card(ada, question);
  await press(where, "Dai un parere");
  await where.getByRole("radio", { name: "A favore" }).check();
  await press(where, "Conferma il parere");
  await where.getByText("Il tuo parere è registrato: A favore.").waitFor();
  await where.getByText("Pareri dati: 1 su 5.").waitFor();
  await ballots(decision, { franco: "AGAINST" });
  await asLead("CloseVoting", decision);
  await where.locator(".own-role", { hasText: "Consultivo" }).waitFor();
});

test("The guide can be read by everybody, and a proposal of its power panel becomes the rule of the charter", async (t) => {
  const question = "Con quale regola?";
  await pose(question, {
    choice: "Maggioranza semplice", first: () => look(t, "the first step of a vote"), people: () => look(t, "guide, people"), rest: () => look(t, "guide, rest"), rule: async (p) => {
      await p.locator(".power-says", { hasText: "2 partecipanti su 6, con la regola «Maggioranza semplice»" }).waitFor();
      await look(t, "guide, rule");
      await p.locator(".proposals li", { hasText: "Maggioranza di tutti, e di chi usa i servizi" }).getByRole("button").click();
      await until("the rule to change", () => p.getByRole("radio", { name: "Maggioranza di tutti, e di chi usa i servizi" }).isChecked());
      await p.locator(".power-says", { hasText: "Può sempre fermare la proposta." }).waitFor();
      const size = p.viewportSize();
      await p.setViewportSize({ width: 360, height: 740 });
      const lines = await p.locator(".power-picture td").evaluateAll((all) => all.map((e) => Math.round(e.getBoundingClientRect().height / parseFloat(getComputedStyle(e).lineHeight))));
      assert.ok(lines.length >= 4 && lines.every((n) => n === 1), `on a phone each figure stands on a line with its name: ${lines}`);
      assert.match(await p.locator(".power-picture td").first().innerText(), /^Gli altri a caso\s*\d+$/);
      await p.setViewportSize(size);
    },
  });
  const decision = await idOf(question), { charter } = await call("GetDecision", { decision });
  assert.deepEqual(charter.rule.constituencies.map((c) => [c.of, c.threshold, c.base]), [[["user"], { majority: true }, "BASE_CAST"]]);
  await asLead("OpenVoting", decision);
  await ballots(decision, { giulia: "FOR", dario: "FOR", elena: "FOR", franco: "FOR", ada: "AGAINST", bruno: "AGAINST" });
  await asLead("CloseVoting", decision);
  await card(ada, question).getByText("Respinta", { exact: true }).waitFor();
});

test("A broken line and a reload in mid-vote: the ballot goes out once, and two tabs agree; a tie is explained", async () => {
  const question = "Comprare le sedie nuove?";
  const decision = await prepare("sedie", question);
  await asLead("OpenVoting", decision);
  const where = card(ada, question), own = where.locator(".ballot");
  await own.getByRole("button", { name: "Vota", exact: true }).waitFor();

  const cast = /DecisionService\/CastBallots/, ids = [];
  ada.on("request", (r) => { if (cast.test(r.url())) ids.push(r.headers()["tavolo-command-id"]); });
  await group.contexts.ada.setOffline(true);
  await press(own, "Vota");
  await own.getByRole("radio", { name: "A favore" }).check();
  await press(own, "Conferma il voto");
  await own.getByText("Non ancora inviato").waitFor();
  await becomes(() => ada.locator(".dock").getByRole("button", { name: /^Vota/ }).count(), 0, "a ballot that waits for the line is not asked for again");
  await group.contexts.ada.route(cast, (r) => r.abort());
  await group.contexts.ada.setOffline(false);
  await recordTimers(group.contexts.ada);
  await ada.reload();
  await own.getByText("Non ancora inviato").waitFor(); // it survives a reload
  await own.getByText("La tua scelta è: A favore.").waitFor();
  await group.contexts.ada.unroute(cast);
  await own.getByText("Il tuo voto è registrato: A favore.").waitFor();
  assert.equal(new Set(ids).size, 1, "one command, tried again with the same id");
  assert.ok(ids.length >= 2);

  const second = await group.at("ada", "it", group.path, cards);
  listen(second);
  const there = card(second, question).locator(".ballot");
  await there.getByText("Il tuo voto è registrato: A favore.").waitFor();
  await press(there, "Cambia il voto");
  await there.getByRole("radio", { name: "Mi astengo" }).check();
  await press(there, "Conferma il voto");
  await there.getByText("Il tuo voto è registrato: Astensione.").waitFor();
  await showsLater(own.getByText("Il tuo voto è registrato: Astensione.")); // the first tab says the same
  await second.close();
  const { ballots: seen } = await call("GetDecision", { decision });
  assert.ok(seen.every((b) => !b.choice || b.choice === "CHOICE_UNSPECIFIED"), "nobody sees choices before the close");

  await ballots(decision, { bruno: "FOR", dario: "AGAINST" });
  const closed = await asLead("CloseVoting", decision);
  assert.equal(closed.ballots.find((b) => b.participant === group.of.ada).choice, "CHOICE_ABSTAIN");
  await where.getByText("Come si è contato").click();
  await where.getByText(/I voti erano pari/).waitFor();
});

test("A ballot that comes too late is refused in plain words", async () => {
  const question = "Chiudere prima?", cast = /DecisionService\/CastBallots/;
  const decision = await prepare("prima", question);
  await asLead("OpenVoting", decision);
  const where = card(ada, question);
  await where.getByRole("button", { name: "Vota", exact: true }).waitFor();
  await group.contexts.ada.route(cast, (r) => r.abort());
  await press(where, "Vota");
  await where.getByRole("radio", { name: "A favore" }).check();
  await press(where, "Conferma il voto");
  await where.getByText("Non ancora inviato").waitFor();
  await asLead("CloseVoting", decision);
  await group.contexts.ada.unroute(cast);
  await ada.getByText("La votazione era già chiusa.").waitFor();
  await press(ada.locator(".unsent"), "Ho capito");
  await ada.getByText("La votazione era già chiusa.").waitFor({ state: "detached" });
});

test("Consent: the steps, an objection with its reason, integrated, and everyone asked again", async () => {
  const question = "Provare l'orto per tre mesi?";
  const decision = await prepare("orto", question, { rule: { method: "METHOD_CONSENT" } });
  await call("AmendProposal", { decision, text: { clear: "Si prova un orto nel cortile." } });
  for (const [step, says] of [["Comincia: presentare la proposta", "Chi propone spiega la proposta."], ["Avanti: chiarire", "Si fanno domande per capire."], ["Avanti: ognuno dice la sua", "Ognuno dice che cosa ne pensa"], ["Avanti: cambiare il testo", "Si cambia il testo, se serve."]]) {
    await press(card(lead, question), step);
    await card(ada, question).getByText(says).waitFor();
  }
  await openVote(question, "Si prova un orto nel cortile.");
  const where = card(ada, question);
  await press(where, "Vota");
  await becomes(() => where.getByRole("radio").count(), 2, "in consent nobody stands aside");
  await where.getByText("il gruppo legge subito anche il motivo").waitFor(); // before the choice is confirmed
  await where.getByRole("radio", { name: "Ho un'obiezione" }).check();
  await press(where, "Conferma il voto");
  await where.getByText("Manca il motivo.").waitFor();
  await where.getByLabel("Perché? Che cosa non funziona?").fill("Nel cortile non c'è acqua.");
  await press(where, "Conferma il voto");
  await where.getByText("Il tuo voto è registrato: Ho un'obiezione.").waitFor();
  await ballots(decision, { giulia: "FOR", bruno: "FOR", dario: "FOR", elena: "FOR", franco: "FOR" });
  const desk = card(lead, question);
  await desk.getByText("Nel cortile non c'è acqua.").waitFor();
  // Bruno's phone has no connection when he consents, and gets it back after the text has changed.
  const bruno = await group.at("bruno", "it", group.path, cards);
  await card(bruno, question).getByRole("button", { name: "Cambia il voto", exact: true }).waitFor(); // the card's scripts load on demand
  await group.contexts.bruno.setOffline(true);
  await press(card(bruno, question), "Cambia il voto");
  await card(bruno, question).getByRole("radio", { name: "Va bene per me" }).check();
  await press(card(bruno, question), "Conferma il voto");
  await card(bruno, question).getByText("Non ancora inviato").first().waitFor();
  await press(desk, "Accoglila: cambia il testo");
  await press(desk, "Salva il testo");
  await desk.getByText("Il testo è uguale a prima. Cambialo, poi salva.").waitFor(); // an objection is not met by the same text
  await desk.getByLabel("Il testo nuovo, che accoglie l'obiezione di Ada").fill("Si prova un orto nel giardino, vicino al rubinetto.");
  await press(desk, "Salva il testo");
  await where.getByText("Si prova un orto nel giardino, vicino al rubinetto.").first().waitFor();
  await where.getByText("accolta nel testo").waitFor();
  await where.getByText("Il testo è cambiato. Tra poco si chiede di nuovo a tutti.").waitFor(); // her ballot was about the earlier text
  await press(desk, "Nuovo giro di consenso");
  await where.getByText("È il giro di consenso numero 2.").waitFor();
  for (const says of ["Il testo è cambiato, perciò tutti rispondono di nuovo.", "Ada aveva un'obiezione.", "Nel cortile non c'è acqua.", "giardino, vicino al rubinetto."]) await where.locator(".asked-again").getByText(says).first().waitFor();
  await where.getByText("Manca ancora il voto.").waitFor();
  await group.contexts.bruno.setOffline(false);
  await card(bruno, question).getByText("È cominciato un nuovo giro di consenso: il testo può essere cambiato.").first().waitFor();
  await becomes(async () => (await call("GetDecision", { decision })).ballots?.length ?? 0, 0, "nobody consents to a text they have not read");
  await bruno.close();
  await vote(where, "Va bene per me");
  await ballots(decision, { giulia: "FOR", bruno: "FOR", dario: "FOR", elena: "FOR", franco: "FOR" });
  await asLead("CloseVoting", decision);
  await where.getByText("Approvata", { exact: true }).waitFor();
  await where.locator(".own-role", { hasText: "Decisionale" }).waitFor();
  const listed = await group.contexts.ada.request.get(`${tavolo.base}/w/${workspace}/i/${initiative}/decisions`);
  assert.match(await listed.text(), /<a [^>]*>(?:(?!<\/a>).)*Si prova un orto nel giardino, vicino al rubinetto\./s);
});

test("Going back in the guide changes the question and the text of the same decision", async (t) => {
  const question = "Approviamo gli orari?";
  const decision = await pose(question, {
    choice: "Maggioranza semplice",
    text: "Apriamo alle nove.",
    sameItem: true,
    rule: async (p) => {
      for (const text of ["Apriamo alle nove.", "Apriamo alle dieci."]) {
        await press(p, "Torna al passo prima");
        await p.getByLabel("Il testo da decidere").fill(text);
        await p.getByLabel("La domanda").fill(text.includes("nove") ? "Approviamo?" : question);
        await press(p, "Salva e vai avanti");
        await p.getByText("Passo 2 di 4").first().waitFor();
      }
    },
  });

  const d = await call("GetDecision", { decision });
  assert.deepEqual([d.question, d.summary.wording, d.amendments.length], [question, "Apriamo alle dieci.", 2]);
  await card(ada, question).getByRole("heading", { name: "Apriamo alle dieci." }).waitFor();
  await look(t, "text-to-be-decided");
  await asLead("StrikeDecision", decision);
});

test("Who holds a proxy gives the reason of an objection; the charter names who ratifies and who carries it out; one vote at a time on an item", async () => {
  const question = "Chiudere il laboratorio di cucina?";
  const decision = await pose(question, {
    choice: "Consenso",
    text: "Il laboratorio chiude a giugno.",
    people: async (p) => {
      await p.getByText("Deleghe di chi è assente").click();
      await p.getByLabel("Chi dà una delega").selectOption({ value: group.of.carla });
      await p.locator(`#proxy-${group.of.carla}`).selectOption({ value: group.of.ada });
      await p.getByLabel("Ha detto come votare").check();
    },
    rest: async (p) => {
      await p.locator("#plan-ratification-RATIFICATION_MERIT").check();
      await p.getByLabel("Di chi?").fill("La direzione del dipartimento");
      await p.getByRole("radio", { name: "Un servizio" }).check();
    },
  });
  await card(ada, question).getByText("La direzione del dipartimento").waitFor();
  await card(ada, question).getByText("Il laboratorio chiude a giugno.").first().waitFor();
  await openVote(question, "Il laboratorio chiude a giugno."); // this gives Carla her place in the minutes
  assert.equal(await lead.locator(".console-stage").getByRole("button", { name: "Metti ai voti" }).count(), 0, "another vote is offered while one is open");
  const other = card(ada, question).locator(".ballot.for-another");
  await other.getByText("Voti per Carla, che ha detto come votare: lo ha scritto").waitFor();
  await press(other, "Vota");
  await other.getByRole("radio", { name: "Ho un'obiezione" }).check();
  await press(other, "Conferma il voto");
  await other.getByText("Manca il motivo.").waitFor();
  await other.getByLabel("Perché Carla non è d'accordo?").fill("Lì impara un mestiere.");
  await press(other, "Conferma il voto");
  const objection = card(lead, question).locator("li", { hasText: "Lì impara un mestiere." });
  await objection.getByText("Carla", { exact: true }).waitFor();
  await ada.locator(".on-table .notice", { hasText: "Lì impara un mestiere." }).waitFor();
  await objection.getByText("L'ha detta per conto suo Ada.").waitFor();
  await asLead("CloseVoting", decision);
  await lead.locator(".console-stage").getByRole("button", { name: "Metti ai voti" }).waitFor();
});

test("Whoever carries a decision out says what became of it", async () => {
  const question = "Dipingere la sala?";
  const decision = await prepare("dipingere", question, { implementer: group.of.ada, due: "2099-01-31" });
  await openVote(question);
  await ballotsDuringTap(decision, question, { giulia: "FOR", bruno: "FOR" });
  await press(card(lead, question), "Sì, chiudi la votazione");
  const where = card(ada, question);
  await where.getByText("Da attuare entro il 31 gennaio 2099.").waitFor();
  const path = await where.getByRole("link", { name: "Vedi che cosa è successo" }).getAttribute("href");
  const form = await group.at("ada", "it", `${path}/happened`, []);
  assert.equal(await form.getByRole("radio").count(), 2, "she can say that it is done, or why it is late");
  await form.getByRole("radio", { name: "È attuata" }).check();
  await press(form, "Salva");
  await card(lead, question).locator(".came-out", { hasText: "Attuata" }).waitFor();

  const seen = { name: "Sì, l'ho visto" };
  await form.getByText("scritto da te").waitFor();
  assert.equal(await form.getByRole("button", seen).count(), 0, "she has reported it herself");
  const bruno = await group.at("bruno", "it", path, []);
  await bruno.getByRole("button", seen).click();
  await bruno.getByText("l'ha vista attuata").waitFor();
  await Promise.all([form.close(), bruno.close()]);
});

test("A request says on top that it is not sent yet, and then that the management refused it", async () => {
  const question = "Aprire la domenica?";
  const decision = await prepare("domenica", question, { ratification: "RATIFICATION_MERIT" });
  await call("OpenVoting", { decision });
  await ballots(decision, { giulia: "FOR", bruno: "FOR" });
  await asLead("CloseVoting", decision);
  const result = card(ada, question).locator(".came-out");
  await result.getByText("Non risulta inviata").waitFor();
  await call("RecordAct", { decision, act: { kind: "ACT_KIND_FINAL_ACT", by: group.of.franco }, reason: { clear: "Manca il personale." } });
  await result.getByText("Non accolta").waitFor();
  await result.getByText("Manca il personale.").waitFor();
  assert.doesNotMatch(await result.innerText(), /Approvata|è stata approvata/);
});

test("Closing a vote by consent says that silence is no agreement", async () => {
  const question = "Cambiare la sala?";
  const decision = await prepare("silenzio", question, { rule: { method: "METHOD_CONSENT" } });
  await call("OpenVoting", { decision });
  await ballots(decision, { giulia: "FOR", bruno: "FOR" });
  const desk = card(lead, question);
  await desk.locator(".tally", { hasText: /\b2\b/ }).waitFor();
  await press(desk, "Chiudi la votazione");
  await desk.getByText("Se si chiude ora, non c'è accordo").waitFor();
  await photograph(lead, "close-silence");
  await asLead("CloseVoting", decision);
  await desk.getByText("Sì: 2. Obiezioni: 0.").waitFor({ state: "attached" });
});

test("The roles on the screen are those of the exported minutes", async () => {
  const { file } = await tavolo.call("MinutesService/ExportMinutes", { workspace, session: group.session });
  const audited = await audit(Buffer.from(file, "base64"));
  const { decisions } = await tavolo.call("RoleService/ListRoles", { workspace, initiative, session: group.session, caughtUp: true });
  const plain = (list, session) => Object.fromEntries(list.map((d) => [d.id, Object.fromEntries(d.roles.map((r) => [r.who, [r.role, r.reason, r.power ?? "", [...(r.flags ?? [])].sort().join()].join(" ")]))]));
  const [shown, told] = [plain(decisions), plain(audited.decisions)];
  assert.ok(Object.keys(shown).length >= 9 + tried.length, `${Object.keys(shown).length} decisions`);
  // The file lists whoever any decision is about. Of somebody without a seat the record has nothing to say in the other decisions, and the audit says just that.
  for (const [id, roles] of Object.entries(told)) {
    for (const [who, role] of Object.entries(roles)) if (!(who in shown[id])) { assert.match(role, /^(none not_invited|other no_decision) /, `${who} in ${id}`); delete roles[who]; }
  }
  assert.deepEqual(shown, told);
  // And on the page of a decision. Under a rule that counts sides, only a facilitator reads everyone's role.
  const id = decisions.find((d) => d.question === "Con quale regola?"), names = { none: "Senza voce", consultative: "Consultivo", decisive: "Decisionale", other: "Altro" };
  const page = lead;
  await turn(page, `/w/${workspace}/d/${initiative}:${id.session}:${id.id}`);
  await page.getByRole("link", { name: "Perché questi ruoli?" }).click();
  await page.locator("#everyone").waitFor();
  const listed = await page.locator("section:has(#everyone) li").allTextContents();
  assert.deepEqual(listed.map((line) => line.split(": ").at(-1).trim()).sort(), id.roles.map((r) => names[r.role]).sort());
  await photograph(page, "decision-people");
  await page.setViewportSize({ width: 360, height: 740 });
  await turn(page, group.path);
});

test("Ballot and result can be read by everybody, in each language", async (t) => {
  const question = "Leggere insieme?", where = lead.locator(`section[aria-labelledby="d-${group.session}:leggere"]`);
  const decision = await prepare("leggere", question, { rule: { method: "METHOD_CONSENT" } });
  await asLead("OpenVoting", decision);
  const unfold = async (folds) => {
    await lead.evaluate((names) => localStorage.setItem("tavolo-open", JSON.stringify(names)), folds);
    await turn(lead, group.path);
  };
  await unfold(["decisions"]);
  t.after(() => unfold([]));
  await where.locator(".ballot button").first().click();
  await where.locator(".big-choice").last().click();
  await look(t, "ballot", true);
  await ballots(decision, { giulia: "FOR", ada: "FOR", bruno: "FOR", dario: "FOR", elena: "FOR", franco: "FOR" });
  await asLead("CloseVoting", decision);
  await where.locator(".own-role").waitFor();
  await where.locator(".counted summary").click();
  await look(t, "result", true);
  assert.deepEqual(complaints, []);
});

test("By keyboard alone one votes, where the decision is left to users", async () => {
  const question = "Con la tastiera?";
  const decision = await prepare("tastiera", question, { electorate: { rule: "ELECTORATE_RULE_HERE", standing: "STANDING_DELEGATED", constituencies: ["user"], othersAdvise: true } });
  await asLead("OpenVoting", decision);
  const button = card(ada, question).getByRole("button", { name: "Vota", exact: true });
  await button.focus();
  await ada.keyboard.press("Enter");
  await until("the first choice to have the focus", () => ada.evaluate(() => document.activeElement?.getAttribute("type") === "radio"));
  await ada.keyboard.press("Space");
  await ada.keyboard.press("Tab");
  await ada.keyboard.press("Enter");
  await card(ada, question).getByText("Il tuo voto è registrato: A favore.").waitFor();
  await until("what is recorded to have the focus", () => ada.evaluate(() => document.activeElement?.classList.contains("given")));
  await call("CloseVoting", { decision }); // while it is open no other is offered
  await card(ada, question).locator(".own-role").waitFor();
  await ada.close(); // no later test reads her page
});

test("In a vote of all who are enrolled, whoever comes in can vote, and whoever leads sees it", async () => {
  const question = "Cominciare alle dieci?";
  const rule = async (p) => { for (const name of ["Almeno tre quarti", "Almeno metà di chi ha il voto"]) await p.getByRole("radio", { name }).check(); };
  const decision = await pose(question, { choice: "Maggioranza ampia", sameItem: true, rule, people: (p) => p.getByText(/^Tutte le persone iscritte/).click() });
  const { threshold, quorum } = (await call("GetDecision", { decision })).charter.rule;
  assert.deepEqual([threshold.fraction, quorum.fraction], [{ numerator: 3, denominator: 4 }, { numerator: 1, denominator: 2 }]);
  await becomes(() => card(lead, question).count(), 1, "the card is there again after the guide");
  await openVote(question);
  const carla = await group.at("carla", "it", group.path, cards);
  carla.setDefaultTimeout(60_000);
  const where = card(carla, question);
  await where.getByText("Non risulti presente.").waitFor();
  await carla.getByRole("button", { name: "Sono qui", exact: true }).first().click();
  await card(lead, question).getByText(/Carla( \(\d\))? è qui: può votare\./).waitFor();
  await vote(where, "A favore");
  await card(lead, question).getByText(/Carla( \(\d\))? è qui: può votare\./).waitFor({ state: "detached" });
  await carla.close();
  await asLead("CloseVoting", decision);
});

test("A ballot sent when nobody is signed in any more waits on the device, is said at the way in, and goes out when the same person is back", async () => {
  const context = await browser.newContext({ viewport: { width: 360, height: 740 }, reducedMotion: "reduce" });
  const me = await signIn(context, tavolo, { name: "Lia", grant: "GRANT_TAKE_PART", constituency: "user", shared: true });
  const lia = me.memberships.find((m) => m.initiative === initiative).participant;
  const session = `${initiative}:2026-08-06`, item = `${initiative}:tenda`, decision = `${session}:tenda`, question = "Mettere una tenda?";
  await begin({ session, item }, [lia]);
  await call("PoseDecision", { decision, item, question: { clear: question } });
  await call("WriteCharter", { decision, charter: { rule: simple, ratification: "RATIFICATION_NONE" } });
  await call("OpenVoting", { decision, electors: [{ participant: lia, standing: "STANDING_BINDING_VOTE", weight: "1", present: true }] });
  const page = await open(context, tavolo.base, `/w/${workspace}/s/${session}`, "it", cards), where = card(page, question);
  const pass = async (account) => {
    const r = await context.request.post(`${tavolo.base}/tavolo.api.v1.AccountService/SwitchPerson`, { headers: { Origin: tavolo.base }, data: { account } });
    assert.ok(r.ok(), await r.text());
  };
  // Handed on in another tab, in the moment in which the vote is on its way.
  let first = true;
  await context.route(/DecisionService\/CastBallots/, async (route) => {
    if (first) await pass("");
    first = false;
    await route.continue();
  });
  await press(where, "Vota");
  await where.getByRole("radio", { name: "A favore" }).check();
  await press(where, "Conferma il voto");
  await page.waitForURL(/\/enter/);
  await page.getByText("Su questo dispositivo resta una cosa non inviata.").waitFor();
  assert.equal(await page.getByText("A favore").count(), 0, "what it is stays with whoever wrote it");
  assert.equal((await call("GetDecision", { decision })).ballots?.length ?? 0, 0);
  await page.getByRole("button", { name: "Passa a…" }).click();
  await page.getByRole("button", { name: "Lia", exact: true }).click();
  await until("the ballot to be in the record", async () => (await call("GetDecision", { decision })).ballots?.length === 1);
  await page.goto(`${tavolo.base}/w/${workspace}/s/${session}`);
  await where.getByText("Il tuo voto è registrato.").waitFor(); // what it is stays hidden from the next person
  await context.close();
});

test("In a full hall names come when whoever leads opens them, and everything can be done", async () => {
  const question = "Aprire la sala grande?", decision = `${group.session}:sala`, refs = Array.from({ length: 41 }, (_, i) => `h${i + 1}`);
  await turnToNewItem();
  await tavolo.call("InitiativeService/EnrolParticipants", { workspace, initiative, enrolments: refs.map((ref, i) => ({ ref: { clear: ref }, name: { clear: `Persona ${i + 1}` }, constituency: "family" })) });
  const { participants } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative });
  await tavolo.call("SessionService/SeatParticipants", { workspace, session: group.session, seats: participants.filter((p) => refs.includes(p.ref)).map(({ participant }) => ({ participant })) });
  await call("PoseDecision", { decision, item: group.item, question: { clear: question } });
  await call("WriteCharter", { decision, charter: { rule: simple, electorate: { rule: "ELECTORATE_RULE_HERE" }, ratification: "RATIFICATION_NONE" } });
  const where = card(lead, question), voted = () => where.locator(".tally").innerText();
  await where.getByText("La regola di questa decisione").click();
  await where.locator(".power-says").waitFor();
  await openVote(question);
  await becomes(voted, /^Voti dati: 0 su 4\d/);
  const missing = where.locator("details", { hasText: "Chi deve ancora votare" });
  assert.equal(await missing.getByText("Persona 2").count(), 0);
  await missing.locator("summary").click();
  await missing.getByText(/Persona 2,/).waitFor();
  await press(where, "Per alzata di mano");
  await where.getByRole("group", { name: "Persona 2", exact: true }).getByRole("radio", { name: "A favore" }).check();
  await press(where, "Registra i voti");
  await becomes(voted, /^Voti dati: 1 su 4\d/);
  await missing.getByText(/Persona 2,/).waitFor({ state: "detached" });
  await press(where, "Chiudi la votazione");
  await where.getByText(/^Mancano ancora 4\d voti: /).waitFor();
  // While others vote the names above go, and what is about to be pressed stays where it is.
  const yes = where.getByRole("button", { name: "Sì, chiudi la votazione", exact: true }), [place, height] = [() => yes.evaluate((e) => Math.round(e.getBoundingClientRect().top)), () => where.evaluate((e) => e.offsetHeight)];
  await yes.scrollIntoViewIfNeeded();
  const [was, tall] = [await place(), await height()];
  await call("CastBallots", { decision, ballots: participants.filter((p) => refs.slice(2).includes(p.ref)).map(({ participant }) => ({ participant, choice: "CHOICE_FOR" })) });
  await becomes(voted, /^Voti dati: 40 su 4\d/);
  assert.ok(await height() < tall);
  assert.equal(await place(), was);
  await press(where, "Sì, chiudi la votazione");
  await where.locator(".came-out").waitFor();
  assert.deepEqual(complaints, []);
});
