// A whole meeting in the browser, from the first link to the approved minutes: fourteen people, five items, every rule
// once, a proxy, a tie, a line that breaks in mid-vote, two people on one tablet, a contested minute. Five people follow
// it on four devices. The others sign in without a screen, and their ballots are entered as a show of hands: each open
// page costs time at each vote. deciding.test.mjs writes each rule with the guide, and course.test.mjs has the
// forms of a dispute. At the end the roles on record are those that `tavolo audit` finds in the exported minutes.
//
// Other files test each of these steps by itself, so this one runs only with EVERY_CHECK=1.
import assert from "node:assert/strict";
import { after, before, test as always } from "node:test";
import { found } from "./founding.mjs";
import { request } from "playwright-core";
import { endMeeting, markPresent } from "./console.mjs";
import { admitByName } from "./entering.mjs";
import { timesSpoken } from "./screenreader.mjs";
import { turn } from "./screens.mjs";
import { audit, becomes, enterAs, open, startBrowser, startTavolo, until } from "./tavolo.mjs";

const test = process.env.EVERY_CHECK ? always : () => {};
const user = "user", professional = "professional";
// Giulia runs the meeting. Dina and Elio share a tablet. Carla is not there and gives Bruno her proxy.
const everyone = {
  Giulia: professional, Ada: user, Bruno: user, Carla: user, Dina: user, Elio: user, Fede: "family", Gino: "psw",
  Hanna: professional, Ivo: professional, Lia: professional, Mino: professional, Nora: "director", Olmo: "citizen",
};
const onScreen = ["Giulia", "Ada", "Bruno", "Dina", "Elio"];
const items = ["La porta sul retro", "Il pranzo insieme", "Una gita a giugno", "Gli orari del sabato", "Il bilancio del centro"];

let tavolo, browser, at, workspace, initiative, session, code;
const pages = {}, of = {}, complaints = [];

before(async () => { if (process.env.EVERY_CHECK) [tavolo, browser] = await Promise.all([startTavolo({ demo: false }), startBrowser()]); });
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const choose = (page, group, answer) => page.getByRole("group", { name: group }).getByText(answer, { exact: true }).click();
const press = (where, name, exact = true) => where.getByRole("button", { name, exact }).first().click();
const card = (page, question) => page.locator(".decided", { hasText: question });
const room = () => tavolo.call("SessionService/GetSession", { workspace, session });
const decisionOf = async (question) => (await room()).items.flatMap((i) => i.decisions ?? []).find((d) => d.question === question);

async function browse(name) {
  const context = await browser.newContext({ viewport: name === "Giulia" ? { width: 1280, height: 900 } : { width: 360, height: 740 }, reducedMotion: "reduce" });
  context.on("page", (page) => {
    page.setDefaultTimeout(60_000);
    page.on("pageerror", (e) => /localStorage/.test(e.message) || complaints.push(`${name}: ${e.message}`)); // an empty page may keep nothing
  });
  return context;
}

async function enters(page, name) {
  await page.getByLabel("Come ti chiami?").fill(name);
  await press(page, "Entra");
  await admitByName(tavolo, { workspace, initiative }, name);
  await page.getByLabel(`${name}: la tua pagina`).waitFor();
  await answers(page.request, name);
}

// answers says of somebody what is asked later, as their own page would.
async function answers(device, name) {
  const post = async (method, data) => {
    const r = await device.post(`${tavolo.base}/tavolo.api.v1.${method}`, { headers: { Origin: tavolo.base }, data });
    assert.ok(r.ok(), await r.text());
    return r.json();
  };
  const { memberships } = await post("AccountService/GetMe", {}), { participant } = memberships.find((m) => m.initiative === initiative && m.participant), of = { workspace, initiative, participant };
  await post("InitiativeService/DeclareCapacity", { ...of, constituency: everyone[name], employedByDepartment: everyone[name] === professional || name === "Nora" });
  const codes = ["name_in_minutes", "words_in_minutes", "research", "capacity_beside_name"];
  await post("InitiativeService/StateConsents", { ...of, consents: codes.map((consent) => ({ participant, consent, given: consent === "capacity_beside_name" ? everyone[name] === user : name !== "Lia", version: 3 })) });
}

test("Giulia prepares the meeting by the first link", async () => {
  const page = pages.Giulia = await open(await browse("Giulia"), tavolo.base, tavolo.link.slice(tavolo.base.length), "it", ["agenda", "more", "lead"]);
  const names = { founder: "Giulia", group: "Un centro per tutti", department: "Salute mentale di Vallechiara" };
  ({ workspace, initiative, session, path: at } = await found(page, { ...names, rule: "Votiamo", lastWord: "Dipende" }));
  await answers(page.request, "Giulia");
  await turn(page, `/w/${workspace}/i/${initiative}/settings/invitations`);
  await press(page, "Invita");
  await page.getByLabel("A che cosa inviti").selectOption({ label: "Incontro" });
  await press(page, "Crea l'invito");
  code = (await page.locator(".big-code").innerText()).replace(/\s/g, "");
  await turn(page, "/me"); // her page does not follow each arrival
});

test("Thirteen others come in by the code, two of them on one tablet", async () => {
  const comeIn = async (name) => {
    const page = pages[name] = await open(await browse(name), tavolo.base, "/", "it", name === "Ada" ? ["more", "said", "decisions"] : ["more", "decisions"]);
    await page.getByLabel("Il tuo codice").fill(code);
    await press(page, "Avanti");
    if (name === "Dina") await page.getByLabel("Questo dispositivo lo usano più persone").check();
    await enters(page, name);
  };
  for (const name of Object.keys(everyone).filter((n) => !onScreen.includes(n))) {
    const device = await request.newContext();
    await enterAs({ request: device }, tavolo.base, code, name);
    await admitByName(tavolo, { workspace, initiative }, name);
    await answers(device, name);
    await device.dispose();
  }
  await Promise.all(["Ada", "Bruno", "Dina"].map(comeIn));
  const tablet = pages.Dina;
  await turn(tablet, "/enter");
  await tablet.getByLabel("Il tuo codice").fill(code);
  await press(tablet, "Avanti");
  await enters(tablet, "Elio");
  const enrolled = async () => (await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative })).participants;
  await becomes(async () => (await enrolled()).length, 14);
  const participants = await enrolled();
  for (const p of participants) of[p.name] = p.participant;
  assert.deepEqual(Object.keys(of).sort(), Object.keys(everyone).sort());
});

test("Five items are proposed, admitted, and the meeting begins", async () => {
  const propose = async (page, title) => {
    await page.getByLabel("Di che cosa vuoi parlare?").fill(title);
    await press(page, "Proponi");
    await page.locator(".announcer", { hasText: `Proposto: ${title}` }).waitFor();
  };
  for (const [i, name] of ["Ada", "Bruno", "Ada", "Bruno"].entries()) await propose(pages[name], items[i]);
  const page = pages.Giulia;
  await turn(page, at);
  for (const title of items.slice(0, 4)) {
    await press(page, `Accogli: ${title}`);
    await page.getByRole("textbox", { name: "Motivo" }).fill("Riguarda tutti.");
    await press(page, "Accogli in questo incontro");
    await page.locator(".announcer", { hasText: `Accolto: ${title}` }).waitFor();
  }
  await page.getByLabel("Scrivi un altro punto").fill(items[4]);
  await press(page, "Aggiungi il punto"); // a facilitator's own proposal needs no acceptance
  await until("five items on the agenda", async () => (await room()).items?.length === items.length);
  await press(page, "Apri l'incontro");
  await until("the start to be spoken", () => timesSpoken(page, "L'incontro è cominciato."));
  await markPresent(page, "Giulia");
  for (const name of ["Ada", "Bruno", "Elio"]) await sitDown(name);
  await handOver("Dina");
  await sitDown("Dina");
  const others = here.filter((n) => !onScreen.includes(n));
  await tavolo.call("SessionService/SeatParticipants", { workspace, session, seats: others.map((n) => ({ participant: of[n] })) });
  await until("thirteen to be there", async () => (await room()).seats.filter((s) => s.present).length === 13);
});

const device = (name) => pages[name === "Elio" ? "Dina" : name];
const sitDown = async (name) => {
  await press(device(name), "Sono qui");
  await until(`${name} to be there`, async () => await device(name).getByRole("button", { name: "Sono qui", exact: true }).count() === 0);
};

// handOver passes the tablet on.
async function handOver(name) {
  if (await pages.Dina.getByLabel(`${name}: la tua pagina`).count() > 0) return;
  await press(pages.Dina, "Passa a…");
  await press(pages.Dina, name);
  await pages.Dina.getByLabel(`${name}: la tua pagina`).waitFor();
}

// turnTo has the meeting turn to an item, and lets somebody speak to it.
async function turnTo(title, speaker, words) {
  await press(pages.Giulia, `Passa al punto: ${title}`);
  if (speaker === "Dina" || speaker === "Elio") await handOver(speaker);
  const page = device(speaker);
  await page.getByRole("heading", { level: 2, name: title }).waitFor();
  await press(page, "Alza la mano");
  await press(pages.Giulia, new RegExp(`^Dai la parola a ${speaker}`), false);
  await page.getByText("Ora parli tu").first().waitFor();
  if (words) {
    await press(page, "Scrivi le parole");
    await page.getByLabel("Che cosa si sta dicendo").fill(words);
  }
  await press(page, "Fine intervento");
  await page.getByRole("button", { name: "Alza la mano", exact: true }).waitFor();
}

async function openVote(question) {
  await press(card(pages.Giulia, question), "Apri la votazione");
  await press(card(pages.Giulia, question), "Sì, apri la votazione");
  await card(pages.Giulia, question).getByText(/^(Voti|Pareri) dati:/).first().waitFor();
}

async function closeVote(question, outcome) {
  await press(card(pages.Giulia, question), "Chiudi la votazione");
  await press(card(pages.Giulia, question), "Sì, chiudi la votazione");
  await card(pages.Giulia, question).locator(".came-out", { hasText: outcome }).waitFor();
}

// vote is three taps, and reading that it is recorded. A shared tablet does not show the choice.
async function vote(name, question, choice, where = card(device(name), question).locator(".ballot:not(.for-another)"), says = name === "Dina" || name === "Elio" ? "Il tuo voto è registrato." : `Il tuo voto è registrato: ${choice}.`) {
  if (name === "Dina" || name === "Elio") await handOver(name);
  await press(where, "Vota");
  await where.getByRole("radio", { name: choice, exact: true }).check();
  await press(where, "Conferma il voto");
  await where.getByText(says).waitFor().catch(async (e) => { throw new Error(`${name}, ${question}: ${await where.innerText().catch(() => "")} — ${e.message}`); });
  assert.equal(await where.getByText("Hai votato da due dispositivi").count(), 0);
}

const here = Object.keys(everyone).filter((n) => n !== "Carla");
const yes = "A favore", no = "Contro";
const call = (method, decision, more) => tavolo.call(`DecisionService/${method}`, { workspace, decision, ...more });

// showOfHands enters the ballots of the people who are here: for, but for those named.
const showOfHands = (decision, { against = [], abstain = [] } = {}, who = here) =>
  call("CastBallots", decision, { ballots: who.map((n) => ({ participant: of[n], choice: against.includes(n) ? "CHOICE_AGAINST" : abstain.includes(n) ? "CHOICE_ABSTAIN" : "CHOICE_FOR" })) });

test("Item 1: a simple majority that ends in a tie, with a proxy", async () => {
  await turnTo(items[0], "Ada", "La porta chiusa fa paura.");
  const question = "Tenere aperta la porta sul retro?";
  const id = `${session}:porta`, voter = (name) => ({ participant: of[name], constituency: everyone[name], standing: "STANDING_BINDING_VOTE", weight: "1" });
  await call("PoseDecision", id, { item: (await room()).currentItem, question: { clear: question } });
  await call("WriteCharter", id, {
    charter: { rule: { method: "METHOD_MAJORITY", threshold: { majority: true }, base: "BASE_CAST", tie: "TIE_STATUS_QUO" }, electorate: { rule: "ELECTORATE_RULE_HERE" }, ratification: "RATIFICATION_NONE" },
    electors: [...here.map((name) => ({ ...voter(name), present: true })), { ...voter("Carla"), proxy: { to: of.Bruno } }],
  });
  await openVote(question);
  await vote("Bruno", question, yes, card(pages.Bruno, question).locator(".ballot.for-another"), `Il voto di Carla è registrato: ${yes}.`);
  await Promise.all(["Ada", "Bruno"].map((name) => vote(name, question, yes)));
  await vote("Giulia", question, no);
  for (const name of ["Dina", "Elio"]) await vote(name, question, yes);
  await Promise.all([pages.Bruno.close(), pages.Dina.close()]); // they have no more to tap
  await showOfHands(id, { against: ["Hanna", "Ivo", "Lia", "Mino", "Nora", "Olmo"] }, here.filter((n) => !onScreen.includes(n))); // 7 with Carla's, against 7
  await closeVote(question, "Respinta");
  const d = await decisionOf(question);
  assert.deepEqual([d.tally.for, d.tally.against, d.count.tie, d.outcomeReason], ["7", "7", true, "OUTCOME_REASON_TIE_STATUS_QUO"]);
  await card(pages.Ada, question).getByText("Come si è contato").click();
  await card(pages.Ada, question).getByText(/I voti erano pari/).waitFor();
});

test("Items 2 to 5: nine other rules, by show of hands", async () => {
  await Promise.all(["Giulia", "Ada"].map((name) => turn(pages[name], "/me"))); // no page follows these votes
  const majority = { majority: true }, base = "BASE_CAST", cast = { threshold: majority, base };
  const users = ["Ada", "Bruno", "Dina", "Elio"];
  const others = ["family", "psw", professional, "director", "citizen"];
  const votes = [
    ["Mettere un campanello?", { method: "METHOD_MAJORITY", threshold: majority, base: "BASE_MEMBERS", tie: "TIE_STATUS_QUO" }, { against: ["Hanna", "Ivo"], abstain: ["Nora"] }, "ADOPTED"],
    ["Mangiare insieme il giovedì?", { method: "METHOD_MAJORITY", threshold: { fraction: { numerator: 2, denominator: 3 } }, base }, { against: ["Ivo", "Lia", "Mino", "Nora"] }, "ADOPTED"],
    ["Cucinare a turno?", { method: "METHOD_UNANIMITY", base }, { against: ["Olmo"], abstain: ["Dina"] }, "REJECTED"],
    ["Fare una gita a giugno?", { method: "METHOD_CONSENSUS" }, {}, "ADOPTED"],
    ["Dove andare in gita?", { method: "METHOD_CONSENT" }, {}, "ADOPTED"],
    ["Chiudere il sabato?", { method: "METHOD_CONSTITUENCIES", constituencies: [{ of: [user], ...cast }, { of: others, ...cast }], tie: "TIE_STATUS_QUO" }, { against: users }, "REJECTED"],
    ["Aprire la domenica?", { method: "METHOD_CONSTITUENCIES", ...cast, constituencies: [{ of: [user], ...cast }], tie: "TIE_STATUS_QUO" }, {}, "ADOPTED"],
    ["Come spendere il resto?", { method: "METHOD_SOLE", holder: of.Nora }, { against: ["Nora"] }, "REJECTED"],
    ["Che musica mettere?", { method: "METHOD_MAJORITY", ...cast, tie: "TIE_STATUS_QUO" }, {}, "ADOPTED"],
  ];
  const { items: agenda } = await room();
  for (const [i, [question, rule, ballots, outcome]] of votes.entries()) {
    const decision = `${session}:d${i}`, advice = rule.method === "METHOD_SOLE", alone = question === "Che musica mettere?";
    const standing = (name) => /CONSENT|CONSENSUS/.test(rule.method) ? "CONSENT" : advice && name !== "Nora" ? "CONSULTED" : alone ? users.includes(name) ? "DELEGATED" : "CONSULTED" : "BINDING_VOTE";
    await call("PoseDecision", decision, { item: agenda[1 + i % 4].id, question: { clear: question } });
    await call("WriteCharter", decision, { charter: { rule, ratification: "RATIFICATION_NONE" } });
    await call("OpenVoting", decision, { electors: here.map((name) => ({ participant: of[name], constituency: everyone[name], standing: `STANDING_${standing(name)}`, weight: "1", present: true })) });
    if (advice) await call("GiveAdvice", decision, { advice: here.filter((n) => n !== "Nora").map((n) => ({ participant: of[n], advice: "CHOICE_FOR" })) });
    await showOfHands(decision, ballots, advice ? ["Nora"] : alone ? users : here);
    await call("CloseVoting", decision);
    assert.equal((await decisionOf(question)).outcome, `OUTCOME_${outcome}`, question);
  }
});

test("The meeting is closed, a decision is contested, and the minutes are approved", async () => {
  const unfold = (page, folds) => page.evaluate((names) => localStorage.setItem("tavolo-open", JSON.stringify(names)), folds);
  await unfold(pages.Giulia, ["more", "lead"]);
  await turn(pages.Giulia, at);
  await endMeeting(pages.Giulia);
  await pages.Giulia.goto(tavolo.base + at);
  await unfold(pages.Ada, ["agenda"]);
  await turn(pages.Ada, at);
  await card(pages.Ada, "Che musica mettere?").locator(".own-role", { hasText: "Decisionale" }).waitFor();
  await card(pages.Ada, "Come spendere il resto?").locator(".own-role", { hasText: "Consultivo" }).waitFor();

  const { id: decision } = await decisionOf("Cucinare a turno?"), other = card(pages.Ada, "Cucinare a turno?").locator(".own-role", { hasText: "per ora il ruolo non si può dire" });
  const as = (name, method, more) => tavolo.callAs(pages[name].context(), `DecisionService/${method}`, { workspace, decision, by: of[name], ...more });
  await as("Bruno", "ContestMinutes", { text: { clear: "Volevo astenermi." } });
  await other.waitFor();
  const contested = await rolesOf(decision);
  assert.ok(contested.every((r) => r.role === "other" && r.reason === "minutes_disputed"), JSON.stringify(contested[0]));
  await as("Giulia", "SettleDispute", { contestedBy: of.Bruno, text: { clear: "Bruno ha riletto: il voto era a favore." } });
  await as("Bruno", "AnswerSettlement", { agreed: true }); // it ends when the person who raised it agrees
  await other.waitFor({ state: "detached" });
  await tavolo.callAs(pages.Ada.context(), "SessionService/ApproveMinutes", { workspace, session, participant: of.Ada });
});

const roles = async () => (await tavolo.call("RoleService/ListRoles", { workspace, initiative, session, caughtUp: true })).decisions;
const rolesOf = async (id) => (await roles()).find((d) => id.endsWith(`:${d.id}`)).roles;

test("The roles on record are those of the exported minutes", async () => {
  const { file } = await tavolo.call("MinutesService/ExportMinutes", { workspace, session });
  const audited = (await audit(Buffer.from(file, "base64"))).decisions;
  const exported = JSON.parse(Buffer.from(file, "base64").toString("utf8"));
  const plain = (list) => Object.fromEntries(list.map((d) => [d.id, { outcome: d.outcome?.replace("OUTCOME_", "").toLowerCase(), roles: Object.fromEntries(d.roles.map((r) => [r.who, [r.role, r.rule, r.reason, r.roleAtDecision ?? r.role_at_decision, r.power ?? "", r.shapley ?? "", String(r.pivotal ?? ""), [...r.flags ?? []].sort().join()].join(" ")])) }]));
  const onRecord = plain(await roles());
  assert.equal(Object.keys(onRecord).length, 10, "ten decisions");
  assert.ok(Object.values(onRecord).every((d) => Object.keys(d.roles).length >= 14 + 2), "everyone, and the groups");
  assert.deepEqual(onRecord, plain(audited));
  const methods = exported.items.flatMap((i) => i.decisions ?? [i.decision]).map((d) => d.charter.rule.method);
  assert.deepEqual([...new Set(methods)].sort(), ["consensus", "consent", "constituencies", "majority", "sole", "unanimity"]);
  const lia = exported.participants.find((p) => p.id === (exported.participants.find((q) => q.name === "Mino") && p.id) && !p.name);
  assert.ok(lia && !JSON.stringify(exported).includes("Lia"), "Lia refused that her name stands in the minutes");
  assert.deepEqual(complaints, []);
});
