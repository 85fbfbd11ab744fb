// Whose a ballot is, and who may vote, on the phones of a group: whoever comes late votes, whoever leads cannot change a vote that was cast, what was written
// down for somebody is theirs to confirm or to change, and whoever holds a proxy sees after a reload what they cast with it.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { now } from "./clock.mjs";
import { becomes, initiative, open, startBrowser, startTavolo, workspace } from "./tavolo.mjs";
import { gather } from "./group.mjs";
import { photograph, turn } from "./screens.mjs";
import { recordTimers, showsLater } from "./timers.mjs";

let tavolo, browser, group, lead, ada;
// The folds that show the decisions of the current item to a participant.
const cards = ["more", "decisions"];
// Each vote has an item of its own, because a page renders every decision of the current item at each change.
const agenda = Array.from({ length: 9 }, (_, i) => `${initiative}:punto-${i + 1}`);
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser, { away: ["carla", "elena"] });
  for (const item of agenda) {
    await tavolo.call("ItemService/ProposeItem", { workspace, item, title: { clear: "Un altro punto" }, proposedBy: group.of.ada });
    await tavolo.call("ItemService/AdmitItem", { workspace, item, reason: { clear: "Riguarda tutti." } });
  }
  await tavolo.call("SessionService/SetAgenda", { workspace, session: group.session, items: [group.item, ...agenda] });
  [lead, ada] = await Promise.all([group.at("giulia", "it", group.path, []), group.at("ada", "it", group.path, cards)]);
  for (const page of [lead, ada]) page.setDefaultTimeout(60_000);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const press = (where, name) => where.getByRole("button", { name, exact: true }).click();
const card = (page, question) => page.locator(".decided", { hasText: question });
const call = (method, request) => tavolo.call(`DecisionService/${method}`, { workspace, ...request });

// asked opens a vote to whoever is here, as the guide does when nothing else is chosen.
async function asked(own, question, electors = []) {
  const decision = `${group.session}:${own}`;
  group.item = agenda.shift();
  await tavolo.call("SessionService/SetCurrentItem", { workspace, session: group.session, item: group.item });
  await call("PoseDecision", { decision, item: group.item, question: { clear: question } });
  await call("WriteCharter", { decision, electors, charter: { rule: { method: "METHOD_MAJORITY", threshold: { majority: true }, base: "BASE_CAST", tie: "TIE_STATUS_QUO", quorum: { fraction: { numerator: 1, denominator: 2 } } }, ratification: "RATIFICATION_NONE", electorate: { rule: "ELECTORATE_RULE_HERE" } } });
  const seats = electors.filter((e) => !e.present).map(({ participant }) => ({ participant, absent: true }));
  if (seats.length > 0) await tavolo.call("SessionService/SeatParticipants", { workspace, session: group.session, seats });
  await call("OpenVoting", { decision });
  await card(lead, question).getByText("Voti dati:").waitFor();
  return decision;
}

// closed closes a vote and gives what is recorded then.
async function closed(decision) {
  const { sequence } = await call("CloseVoting", { decision });
  return call("GetDecision", { decision, atLeastSequence: sequence });
}

async function vote(where, choice) {
  await press(where, "Vota");
  await where.getByRole("radio", { name: choice, exact: true }).check();
  await press(where, "Conferma il voto");
}

test("Whoever comes late votes on her phone, without anybody doing anything", async () => {
  const question = "Aprire anche la sera?", decision = await asked("sera", question);
  const carla = await group.at("carla", "it", group.path, cards);
  carla.setDefaultTimeout(60_000);
  await card(carla, question).getByText(/^Per votare, vai all'incontro e tocca «Sono qui»\./).waitFor();
  await carla.getByRole("button", { name: "Sono qui", exact: true }).first().click();
  await card(lead, question).getByText("Carla è qui: può votare.").waitFor();
  await vote(card(carla, question), "A favore");
  await card(carla, question).getByText("Il tuo voto è registrato: A favore.").waitFor();
  await becomes(() => card(lead, question).getByText("Carla è qui: può votare.").count(), 0, "she has voted");
  const recorded = await closed(decision);
  assert.deepEqual(recorded.ballots.map((b) => [b.participant, b.choice, b.origin]), [[group.of.carla, "CHOICE_FOR", "BALLOT_ORIGIN_OWN"]]);
  assert.equal(recorded.electors.length, 6, "five were there, and she came");
  // The quorum is read at the opening and at the close, and the lower counts: the rule and the count on the page say the same.
  const page = carla;
  await turn(page, `/w/${workspace}/d/${decision}/live`);
  await page.getByText("Come si è contato").first().click();
  const figures = [...(await page.locator("main").innerText()).matchAll(/ne servivano (\d+), ce n'erano (\d+)/g)].map(([, needed, there]) => `${needed} ${there}`);
  assert.deepEqual(figures, ["3 5"]);
  await turn(page, `/w/${workspace}/d/${decision}`);
  assert.match(await page.locator("main").textContent(), /con diritto di voto: 5\. Ne servivano 3\./);
  await page.close();
});

test("A vote that ends without a decision says why", async () => {
  const question = "Cambiare il nome?", decision = await asked("nome", question);
  await closed(decision);
  await card(ada, question).getByText("Non ha votato nessuno.").first().waitFor();
  assert.equal(await card(ada, question).getByText("Non si è deciso").count(), 0, "that there is no decision is said once");
});

test("Who had not confirmed a choice when the vote closed reads that it was not counted, and what to do", async () => {
  const question = "Cambiare la luce?", decision = await asked("luce", question), of = card(ada, question);
  await press(of, "Vota");
  await of.getByRole("radio", { name: "A favore", exact: true }).check();
  const { ballots = [] } = await closed(decision);
  assert.deepEqual(ballots, []);
  await of.getByText("La tua scelta non è stata contata.").waitFor();
  await of.getByText("Se vuoi, dillo a Giulia: il gruppo può votare di nuovo.").waitFor();
  await ada.reload();
  await of.getByText("La tua scelta non è stata contata.").waitFor(); // until she has read it
  await press(of, "Ho capito");
  await becomes(() => of.getByText("La tua scelta non è stata contata.").count(), 0);
});

test("Nobody changes a vote that somebody cast: whoever leads is told in words", async () => {
  const question = "Comprare una panca?", decision = await asked("panca", question);
  // The lead has the show of hands open already when Ada votes on her phone.
  await press(card(lead, question), "Per alzata di mano");
  const hands = card(lead, question).getByRole("group", { name: /^Ada/ });
  await hands.getByRole("radio", { name: "Contro" }).check();
  await lead.route(/DecisionService\/CastBallots/, async (route) => { // it is on its way when she votes
    await vote(card(ada, question), "A favore");
    await card(ada, question).getByText("Il tuo voto è registrato: A favore.").waitFor();
    await route.continue();
  }, { times: 1 });
  await press(card(lead, question), "Registra i voti");
  await card(lead, question).getByText(/^Ada ha già votato da sé, e solo quella persona può cambiare il suo voto\./).waitFor();
  await becomes(() => hands.getByRole("radio").count(), 0, "she is no longer offered");
  await card(ada, question).getByText("Il tuo voto è registrato: A favore.").waitFor();
  assert.equal((await closed(decision)).ballots.find((b) => b.participant === group.of.ada).choice, "CHOICE_FOR");
});

test("What was written down for somebody stands in their room, to confirm or to change", async () => {
  const question = "Dipingere la porta?", decision = await asked("porta", question);
  const [dario, bruno] = await Promise.all([group.at("dario"), group.at("bruno")]);
  for (const page of [dario, bruno]) page.setDefaultTimeout(60_000);
  for (const page of [dario, bruno]) await page.getByRole("button", { name: "Vota", exact: true }).waitFor();
  const entered = ["dario", "bruno"].map((who) => ({ participant: group.of[who], choice: "CHOICE_FOR" }));
  await tavolo.callAs(group.contexts.giulia, "DecisionService/CastBallots", { workspace, decision, ballots: entered });
  const notice = (page) => page.locator(".stage").getByText("Questo voto lo ha scritto per te Giulia. A favore");
  for (const page of [dario, bruno]) await notice(page).waitFor();
  await photograph(dario, "entered-vote");
  assert.equal(await dario.getByText("Hai votato").count(), 0, "he did not");
  await press(dario, "È giusto");
  await notice(dario).waitFor({ state: "detached" });
  await dario.getByRole("button", { name: "Hai votato: A favore. Cambia" }).waitFor();
  await dario.close();
  await press(bruno, "Cambia il voto");
  await bruno.getByRole("radio", { name: "Contro", exact: true }).check();
  await press(bruno, "Conferma il voto");
  await bruno.getByRole("button", { name: "Hai votato: Contro. Cambia" }).waitFor();
  const { ballots } = await closed(decision), of = (who) => ballots.find((b) => b.participant === group.of[who]);
  assert.deepEqual([of("dario").choice, of("dario").origin, of("bruno").choice, of("bruno").origin], ["CHOICE_FOR", "BALLOT_ORIGIN_CONFIRMED", "CHOICE_AGAINST", "BALLOT_ORIGIN_OWN"]);
  await bruno.close();
});

test("A program's ballot is put down to no person, and an agreement to no vote", async () => {
  const question = "Cambiare le sedie?", decision = await asked("sedie", question);
  const expiresAt = new Date(now() + 3_600_000).toISOString();
  const { secret } = await tavolo.call("AccountService/CreateToken", { workspace, initiative, name: "Registratore", right: "TOKEN_RIGHT_FACILITATE", expiresAt });
  await fetch(`${tavolo.base}/tavolo.api.v1.DecisionService/CastBallots`, {
    method: "POST",
    headers: { "Content-Type": "application/json", Authorization: `Bearer ${secret}` },
    body: JSON.stringify({ workspace, decision, ballots: [{ participant: group.of.ada, choice: "CHOICE_FOR" }] }),
  });
  await card(ada, question).getByText("Questo voto lo ha scritto per te chi facilita o un programma.").waitFor();
  await closed(decision);
  await card(ada, question).getByText("Chi facilita o un programma ha scritto per te: A favore.").waitFor();
  await card(ada, question).getByText("Votazione chiusa").waitFor();

  const wording = "Le scegliamo insieme.";
  await call("RecordAgreement", { decision: `${group.session}:insieme`, item: group.item, wording: { clear: wording }, lastWord: "LAST_WORD_GROUP" });
  await card(ada, wording).getByText("Approvata").waitFor();
  assert.equal(await card(ada, wording).getByText("Votazione chiusa").count(), 0);
});

test("Whoever holds a proxy sees after a reload what they cast with it, until the vote is taken back", async () => {
  const question = "Invitare i vicini?", elena = { participant: group.of.elena, standing: "STANDING_BINDING_VOTE", weight: "1", proxy: { to: group.of.ada } };
  const decision = await asked("vicini", question, [{ participant: group.of.ada, standing: "STANDING_BINDING_VOTE", weight: "1", present: true }, elena]);
  const carried = card(ada, question).locator(".ballot.for-another");
  await vote(carried, "Contro");
  await carried.getByText("Il voto di Elena è registrato: Contro.").waitFor();
  await ada.reload();
  await carried.getByText("Il voto di Elena è registrato: Contro.").waitFor();
  const herself = await group.at("elena", "it", group.path, cards);
  herself.setDefaultTimeout(60_000);
  await card(herself, question).getByText("Per te vota Ada: lo ha scritto").waitFor();
  assert.equal((await call("GetDecision", { decision })).ballots[0].origin, "BALLOT_ORIGIN_PROXY");
  await press(card(herself, question), "Cambia il voto");
  await card(herself, question).getByRole("radio", { name: "A favore", exact: true }).check();
  await press(card(herself, question), "Conferma il voto");
  await card(herself, question).getByText("Il tuo voto è registrato: A favore.").waitFor();
  await becomes(() => carried.count(), 0, "nobody carries her vote any more");
  const { ballots } = await closed(decision);
  assert.deepEqual(ballots.map((b) => [b.participant, b.choice, b.origin]), [[group.of.elena, "CHOICE_FOR", "BALLOT_ORIGIN_OWN"]]);

  // She can also end the proxy without voting, and then the ballot that was cast for her is out.
  const again = "Invitare anche i parenti?", other = await asked("parenti", again, [{ participant: group.of.ada, standing: "STANDING_BINDING_VOTE", weight: "1", present: true }, elena]);
  const second = card(ada, again).locator(".ballot.for-another");
  await tavolo.callAs(group.contexts.ada, "DecisionService/CastBallots", { workspace, decision: other, ballots: [{ participant: group.of.elena, choice: "CHOICE_AGAINST" }] });
  await second.waitFor();
  await photograph(herself, "proxy-given");
  await press(card(herself, again), "Togli la delega");
  await becomes(() => second.count(), 0, "nobody carries her vote any more");
  assert.deepEqual((await closed(other)).ballots ?? [], []);

  // In a vote of the whole group she gives a proxy on her own phone.
  const third = "Invitare anche gli amici?", whole = `${group.session}:amici`, charter = { rule: { method: "METHOD_MAJORITY" }, electorate: { rule: "ELECTORATE_RULE_GROUP" } };
  await call("PoseDecision", { decision: whole, item: group.item, question: { clear: third } });
  await call("WriteCharter", { decision: whole, charter });
  await call("OpenVoting", { decision: whole });
  await press(card(herself, third), "Non ci sei? Fai votare un'altra persona");
  await photograph(herself, "proxy-give");
  await card(herself, third).getByLabel("Chi vota per te").selectOption({ label: "Ada" });
  await press(card(herself, third), "Dai la delega");
  await card(herself, third).getByText("Per te vota Ada, come hai chiesto.").waitFor();
  await card(ada, third).getByText("Elena ti ha chiesto di votare al posto suo. Scegli tu.").waitFor();
  await vote(card(ada, third).locator(".ballot.for-another"), "A favore");
  await card(ada, third).getByText("Il voto di Elena è registrato: A favore.").waitFor();
  await herself.locator(".own-hand").getByRole("button", { name: "Cambia il voto" }).waitFor();
  assert.equal(await herself.locator(".stage").getByText("se sei presente, tocca «Sono qui»").count(), 0, "no such button is there");
  assert.deepEqual((await closed(whole)).ballots.map((b) => [b.participant, b.origin]), [[group.of.elena, "BALLOT_ORIGIN_PROXY"]]);
  await card(herself, third).getByText("Chi ha la tua delega ha votato: A favore.").waitFor();
  await herself.locator(".stage").getByText("se sei presente, tocca «Sono qui»").waitFor();
  await herself.close();
});

test("A person with two browsers has one vote and one answer about a day, and says which ballot counts", async () => {
  const question = "Cambiare le tende?", decision = await asked("tende", question);
  // Ada is there with WhatsApp's browser. Now she reads the QR code on the wall.
  const { secret } = await tavolo.call("AccountService/Invite", { workspace, initiative, session: group.session });
  const phone = await browser.newContext({ viewport: { width: 360, height: 740 }, reducedMotion: "reduce" });
  await recordTimers(phone);
  const wall = await open(phone, tavolo.base, `/enter#${secret}`, "it", cards);
  wall.setDefaultTimeout(60_000);
  await wall.getByLabel("Come ti chiami?").fill("ada");
  await press(wall, "Entra");
  await wall.getByRole("heading", { name: "Nel gruppo c'è già ada. Sei tu?" }).waitFor();
  await press(wall, "No, sono un'altra persona");
  await wall.getByRole("button", { name: "Sono qui", exact: true }).first().click();
  await vote(card(wall, question), "Contro");
  await card(wall, question).getByText("Il tuo voto è registrato: Contro.").waitFor();
  await vote(card(ada, question), "A favore");
  await card(ada, question).getByText("Il tuo voto è registrato: A favore.").waitFor();

  const twice = lead.getByRole("listitem").filter({ hasText: /«ada.*» è Ada.*\?/ });
  await press(twice, "Sì, unisci");
  await becomes(async () => (await call("GetDecision", { decision })).ballots.length, 1, "one person has one vote");
  await press(wall, "Sì, ero io"); // until then Ada's first browser does not read this one's ballot
  await press(ada, "Sì, ero io");
  await press(card(ada, question), "Vale «Contro»");
  await card(ada, question).getByText("Il tuo voto è registrato: Contro.").waitFor();
  await showsLater(card(wall, question).getByText("Il tuo voto è registrato: Contro.")); // the other browser shows the same vote
  const { ballots, tally } = await closed(decision);
  assert.deepEqual([ballots.map((b) => [b.participant, b.choice]), tally], [[[group.of.ada, "CHOICE_AGAINST"]], { for: "0", against: "1", abstain: "0", abstainUnknown: false }]);
  await phone.close();

  // A day for the next meeting: two browsers without a seat answer under one name.
  const session = `${initiative}:tende`, days = [2, 3].map((n) => new Date(Math.ceil(now() / 3_600_000) * 3_600_000 + n * 86_400_000).toISOString());
  await tavolo.call("SessionService/PrepareSession", { workspace, session, title: { clear: "Le tende" }, kind: "SESSION_KIND_MEETING" });
  await tavolo.call("SessionService/AskDates", { workspace, session, startsAt: days });
  const { dates } = await tavolo.call("SessionService/GetSession", { workspace, session });
  const other = await browser.newContext({ viewport: { width: 360, height: 740 } }), page = await other.newPage();
  for (const day of [0, 1]) {
    await other.clearCookies(); // the other browser
    await page.goto(`${tavolo.base}/when/${workspace}/${session}/${dates.link}`);
    await page.getByRole("checkbox").nth(day).check();
    await page.getByLabel("Il tuo nome").fill("Zoe");
    await press(page, "Manda la risposta");
    await page.getByText("La tua risposta è registrata, Zoe.").waitFor();
  }
  await other.close();
  const table = lead;
  await turn(table, `/w/${workspace}/s/${session}`);
  await table.getByText("Due risposte hanno quasi lo stesso nome, e contano tutte e due.").waitFor();
  await press(table, "È la stessa persona di prima");
  await table.getByText("Conta una volta, con la risposta più recente.").waitFor();
  const counted = (await tavolo.call("SessionService/GetSession", { workspace, session })).dates;
  assert.deepEqual([counted.answered, counted.dates.map((d) => d.can ?? 0)], [1, [0, 1]]);
});
