// A group of nine from its founding to its end, played twice. Without any member's phone, the facilitators tap through
// the screens. With nine phones, everybody sends their own requests directly.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { agree, endMeeting, notesOf, openVote } from "./console.mjs";
import { askInPrivate, found, handOver } from "./founding.mjs";
import { turn } from "./screens.mjs";
import { becomes, enterAs, open, startBrowser, startTavolo } from "./tavolo.mjs";

const sideAnswers = { user: "Uso i servizi", family: "Sono un familiare", professional: "Lavoro nei servizi" };
const sides = {
  Ada: "user",
  Bruno: "user",
  Enzo: "user",
  Franca: "user",
  Giorgio: "family",
  Hanna: "professional",
  Irene: "family",
  Luca: "professional",
  Mino: "user",
};
const names = Object.keys(sides);
const against = ["Enzo", "Luca"];

let tavolo, browser;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo({ demo: false }), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const press = (where, name) => where.getByRole("button", { name, exact: true }).click();
const newLaptop = () => browser.newContext({ viewport: { width: 1280, height: 800 } });

async function recordAnswers(lead, group) {
  await lead.goto(tavolo.base + group);
  await lead.getByRole("link", { name: "Chiedi in privato" }).click();
  const answers = Object.entries({ ...sides, Marta: "professional" }).map(([name, side]) => [
    name,
    [sideAnswers[side], name === "Mino" ? "No" : "Sì"],
  ]);
  await askInPrivate(lead, Object.fromEntries(answers));
  await lead.waitForURL((url) => url.pathname.endsWith("/people"));
}

// signInByCard prints a member's card, with which she signs in on the centre's laptop.
async function signInByCard(lead, { workspace, initiative, group }, name) {
  const { participants } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative });
  await lead.goto(`${tavolo.base}${group}/people/${participants.find((p) => p.name === name).participant}`);
  await press(lead, "Stampa la sua tessera");
  const words = await lead.locator(".card-words").innerText();

  const page = await open(await newLaptop(), tavolo.base, "/enter", "it");
  await page.locator("main summary").first().click();
  await page.locator("#words").fill(words.replaceAll("·", ""));
  await page.locator("form:has(#words) [type=submit]").click();
  await page.getByText("Marta ha stampato la tua tessera").waitFor();
  return page;
}

async function playWithoutPhones() {
  const marta = await open(await newLaptop(), tavolo.link, "", "it");
  const ids = await found(marta, { names, day: "now" });
  const view = (session) => tavolo.call("SessionService/GetSession", { workspace: ids.workspace, session });

  const begin = async (lead, session, item) => {
    await press(lead, "Ci sono tutti");
    await becomes(async () => (await view(session)).seats.filter((s) => !s.absent).length, names.length + 1);
    await lead.getByLabel("Scrivi un altro punto").fill(item);
    await lead.keyboard.press("Enter");
    await notesOf(lead, item).waitFor();
  };
  const hold = async (lead, session, item) => {
    const meeting = { workspace: ids.workspace, session };
    await tavolo.callAs(lead.context(), "SessionService/PrepareSession", { ...meeting, title: { clear: "Incontro" } });
    await turn(lead, `/w/${ids.workspace}/s/${session}`);
    await press(lead, "Apri l'incontro");
    await becomes(async () => (await view(session)).session.phase, "SESSION_PHASE_OPEN");
    await begin(lead, session, item);
  };

  await recordAnswers(marta, ids.group);
  await marta.goto(tavolo.base + ids.path);
  await begin(marta, ids.session, "Gita di primavera");
  await agree(marta, { wording: "Si va al lago." });
  await endMeeting(marta);

  const second = `${ids.initiative}:s2`;
  const phase = async () => (await view(second)).items[0].decisions?.[0].phase;
  await hold(marta, second, "Navetta del sabato");
  await openVote(marta, { question: "Chiedere una navetta?" });
  await becomes(phase, "DECISION_PHASE_OPEN");
  await press(marta, "Per alzata di mano");
  for (const name of against)
    await marta.getByRole("group", { name, exact: true }).getByRole("radio", { name: "Contro" }).check();
  await press(marta, "Tutti a favore");
  await press(marta, "Registra e chiudi il voto");
  await becomes(phase, "DECISION_PHASE_CLOSED");
  await endMeeting(marta);

  const hanna = await signInByCard(marta, ids, "Hanna");
  await handOver(marta, ids.group, "Hanna");
  await marta.close();
  await hanna.reload();
  await hold(hanna, `${ids.initiative}:s3`, "Orari estivi");
  await press(hanna.locator(".console-stage"), "Siamo d'accordo");
  await hanna.getByLabel("Su che cosa?").fill("Aprire anche ad agosto.");
  await hanna.getByRole("radio", { name: "Lo chiediamo" }).check();
  await hanna.getByRole("radio", { name: "Un servizio" }).check();
  await press(hanna, "Nessuno è contrario");
  await endMeeting(hanna);
  const end = { workspace: ids.workspace, initiative: ids.initiative, reason: { clear: "Il lavoro è finito." } };
  await tavolo.callAs(hanna.context(), "InitiativeService/EndInitiative", end);
  return ids;
}

async function playWithPhones(workspace) {
  const initiative = "telefoni";
  const call = (method, request) => tavolo.call(method, { workspace, initiative, ...request });
  await call("InitiativeService/OpenInitiative", { title: { clear: "Comitato con i telefoni" } });
  await call("InitiativeService/SetStandingRule", {
    rule: { method: "METHOD_AGREEMENT" },
    lastWord: "LAST_WORD_GROUP",
  });

  const phones = {};
  for (const [name, constituency] of Object.entries({ Marta: "professional", ...sides })) {
    const grant = name === "Marta" ? "GRANT_FACILITATE" : "GRANT_TAKE_PART";
    const { secret } = await call("AccountService/Invite", { grant });
    const context = await browser.newContext();
    const answers = { constituency, consentsGiven: ["name_in_minutes", "words_in_minutes"], consentsVersion: 3 };
    const { account, memberships } = await enterAs(context, tavolo.base, secret, name, answers);
    phones[name] = { context, account, participant: memberships[0].participant };
  }
  const send = (name, method, request) => tavolo.callAs(phones[name].context, method, { workspace, ...request });

  const hold = async (lead, number, decide) => {
    const [session, item] = [`${initiative}:s${number}`, `${initiative}:i${number}`];
    await send(lead, "SessionService/PrepareSession", { session, title: { clear: "Incontro" } });
    await send(lead, "SessionService/OpenSession", { session });
    for (const [name, { participant }] of Object.entries(phones))
      await send(name, "SessionService/SeatParticipants", { session, seats: [{ participant }] });
    await send(lead, "ItemService/ProposeItem", { item, title: { clear: "Un punto" } });
    await send(lead, "SessionService/SetAgenda", { session, items: [item] });
    await decide(lead, `${session}:d1`, item);
    await send(lead, "SessionService/CloseSession", { session });
  };
  const agreement = (clear, lastWord) => (lead, decision, item) =>
    send(lead, "DecisionService/RecordAgreement", { decision, item, wording: { clear }, lastWord });
  const vote = async (lead, decision, item) => {
    const charter = { rule: { method: "METHOD_MAJORITY" }, ratification: "RATIFICATION_NONE" };
    await send(lead, "DecisionService/PoseDecision", { decision, item, question: { clear: "Chiedere una navetta?" } });
    await send(lead, "DecisionService/WriteCharter", { decision, charter, withGroupTerms: true });
    await send(lead, "DecisionService/OpenVoting", { decision });
    for (const [name, { participant }] of Object.entries(phones)) {
      const choice = against.includes(name) ? "CHOICE_AGAINST" : "CHOICE_FOR";
      await send(name, "DecisionService/CastBallots", { decision, ballots: [{ participant, choice }] });
    }
    await send(lead, "DecisionService/CloseVoting", { decision });
  };

  await hold("Marta", 1, agreement("Si va al lago.", "LAST_WORD_GROUP"));
  await hold("Marta", 2, vote);
  await send("Marta", "AccountService/SetGrant", {
    initiative,
    account: phones.Hanna.account,
    grant: "GRANT_FACILITATE",
  });
  await hold("Hanna", 3, agreement("Aprire anche ad agosto.", "LAST_WORD_ADVICE"));
  await send("Hanna", "InitiativeService/EndInitiative", { initiative, reason: { clear: "Il lavoro è finito." } });
  return { workspace, initiative };
}

// rolesIn returns the outcome of each decision, with the role of the service users and of each member.
async function rolesIn({ workspace, initiative }) {
  const roles = {};
  const { participants } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative });
  for (const [name, who] of [["users", "users:strict"], ...participants.map((p) => [p.name, p.participant])]) {
    const { decisions } = await tavolo.call("RoleService/ListRoles", { workspace, initiative, who });
    roles[name] = decisions.map(({ outcome, roles: [{ role, reason }] }) => ({ outcome, role, reason }));
  }
  return roles;
}

async function usersForEvaluator({ workspace }) {
  const { secret } = await tavolo.call("AccountService/Invite", { workspace, grant: "GRANT_READ" });
  const context = await browser.newContext();
  await enterAs(context, tavolo.base, secret, "Paola");
  return (await tavolo.callAs(context, "RoleService/ListPersonRoles", { workspace })).users ?? [];
}

test("Nine members without phones have the same roles as nine with phones", { timeout: 600_000 }, async () => {
  const group = await playWithoutPhones();
  const recorded = await rolesIn(group);
  assert.deepEqual(recorded.users.map(({ role }) => role).sort(), ["consultative", "decisive", "decisive"]);
  assert.equal((await usersForEvaluator(group)).length, 4, "rows of five service users, of whom one said no");
  assert.deepEqual(recorded, await rolesIn(await playWithPhones(group.workspace)));
});
