// A correction changes only what it corrects: a wording, a forgotten or an absent member, and a dissent.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { foundCommittee, hasCopy, laptop } from "./committee.mjs";
import { agree } from "./console.mjs";
import { inspect, photograph } from "./screens.mjs";
import { becomes, startBrowser, startTavolo, until } from "./tavolo.mjs";

let tavolo, browser, committee, call, meeting, lead, ids;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  committee = await foundCommittee(tavolo, browser);
  ({ call } = committee);
  ids = Object.fromEntries((await committee.members()).map(({ name, participant }) => [name, participant]));
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const press = (where, name) => where.getByRole("button", { name, exact: true }).click();
const sheet = () => lead.getByRole("dialog");
const attendance = () => lead.locator(".attendance");
const question = (name) => sheet().getByRole("group", { name, exact: true });
const answer = (name, choice) => question(name).getByRole("radio", { name: choice, exact: true }).check();
const row = (wording) => lead.locator(".topic-outcomes > li", { hasText: wording }).first();
const nameOf = (id) => Object.keys(ids).find((name) => ids[name] === id);

// record describes each outcome by its wording, its people and, of a show of hands, who was against.
async function record() {
  const decisions = (await meeting.view()).items.flatMap((item) => item.decisions ?? []);
  return decisions.map(({ summary, electors, ballots = [] }) => {
    const there = electors.filter((e) => e.present).map((e) => nameOf(e.participant)[0]);
    const against = ballots.filter((b) => b.choice === "CHOICE_AGAINST").map((b) => nameOf(b.participant)[0]);
    return [summary.wording, summary.label, there.sort().join(""), against.sort().join("")].join(" ").trim();
  });
}
const shows = (...outcomes) => becomes(async () => (await record()).join(" | "), outcomes.join(" | "));

async function hold(...present) {
  if (meeting) await call("SessionService/CloseSession", { session: meeting.session });
  meeting = await committee.prepare(["Gita", "Orto"]);
  const { session, items } = meeting;
  await call("SessionService/OpenSession", { session });
  await call("SessionService/SeatParticipants", {
    session,
    seats: present.map((name) => ({ participant: ids[name] })),
  });
  await call("SessionService/SetCurrentItem", { session, item: items[0] });
  await lead?.close();
  lead = await meeting.show(committee.marta);
}

async function showOfHands(id, wording, against, terms) {
  const decision = `${meeting.session}:${id}`;
  const hands = { against: against.map((name) => ids[name]), byMajority: true };
  const outcome = { item: meeting.items[0], wording: { clear: wording }, matter: "MATTER_GROUP", ...terms };
  await call("DecisionService/RecordAgreement", { decision, hands, ...outcome });
  await row(wording).waitFor();
  return decision;
}

const taskFor = (decision, clear) =>
  call("InitiativeService/TakeTask", {
    initiative: committee.initiative,
    session: meeting.session,
    item: meeting.items[0],
    decision,
    text: { clear },
  });

const openTasks = async () =>
  (await meeting.view()).tasks.filter(({ end }) => end === "TASK_END_UNSPECIFIED").map(({ text }) => text);

async function save() {
  await press(sheet(), "Salva");
  await sheet().waitFor({ state: "detached" });
}

async function look(name) {
  await inspect(lead, "it");
  await photograph(lead, name);
  await lead.setViewportSize(laptop);
}

test("A typo is corrected for those who agreed, and the dissenter who left can be named", async () => {
  await hold("Marta", "Ada", "Bruno", "Enzo");
  await agree(lead, { wording: "Andiamo al lgo." });
  await press(attendance(), "Enzo");
  await press(attendance(), "Sì, ma ora non c'è più");
  await press(attendance(), "Irene");

  await press(lead, "Cambia: Andiamo al lgo.");
  await sheet().getByLabel("Su che cosa?").fill("Andiamo al lago.");
  await look("corrections-change");
  await save();
  await shows("Andiamo al lago. decided ABEM");

  await press(lead, "Cambia: Andiamo al lago.");
  assert.equal(await question("Chi è contrario?").getByRole("button", { name: "Irene" }).count(), 0);
  await press(question("Chi è contrario?"), "Enzo");
  await sheet().getByLabel("In quale punto?").selectOption({ label: "Orto" });
  await press(sheet(), "Salva");
  await sheet()
    .getByRole("link", { name: /^Spunta la casella/ })
    .waitFor();
  await sheet().getByLabel("Questa volta ha deciso la maggioranza").check();
  await save();
  await shows("Andiamo al lago. decided ABEM E");
  assert.equal((await meeting.view()).items[1].decisions.length, 1);
});

test("A forgotten member joins the outcomes that he was there for, without a connection", async () => {
  await hold("Marta", "Ada", "Bruno", "Enzo", "Franca");
  await agree(lead, { wording: "Compriamo i semi." });
  await shows("Compriamo i semi. decided ABEFM");
  await taskFor(await showOfHands("fave", "Piantiamo le fave.", ["Ada"]), "Vangare");
  await until("the copy", () => hasCopy(lead, "Vangare"));
  await lead.context().setOffline(true);
  await lead.reload();

  await press(attendance(), "Giorgio");
  await press(attendance(), "Giorgio c'era già prima");
  assert.equal(await sheet().locator(".by-outcome input:checked").count(), 0, "nothing is assumed about him");
  await answer("Compriamo i semi.", "C'era");
  await press(sheet(), "Salva");
  await sheet().getByRole("link", { name: "Scegli una risposta per «Piantiamo le fave.»." }).waitFor();
  await answer("Piantiamo le fave.", "Contro");
  await look("corrections-forgotten");
  await save();
  await row("Piantiamo le fave.")
    .getByText(/Favorevoli 4, contrari 2/)
    .waitFor();

  await lead.context().setOffline(false);
  await shows("Compriamo i semi. decided ABEFGM", "Piantiamo le fave. decided ABEFGM AG");
  assert.deepEqual(await openTasks(), ["Vangare"]);
});

test("A member who never came leaves the vote, and the sheet says that it then fails", async () => {
  await hold("Marta", "Ada", "Bruno", "Enzo", "Franca");
  await taskFor(await showOfHands("mare", "Andiamo al mare.", ["Ada", "Bruno"]), "Il pullman");
  await row("Il pullman").waitFor();

  await press(attendance(), "Franca");
  await press(attendance(), "No, non c'era");
  await sheet()
    .getByText(/la proposta non è più approvata.*impegni aperti vengono tolti/)
    .waitFor();
  await look("corrections-never-came");
  await save();

  await shows("Andiamo al mare. rejected ABEM AB");
  const { seats } = await meeting.view();
  assert.equal(seats.find(({ name }) => name === "Franca").absent, true);
  assert.equal((await openTasks()).includes("Il pullman"), false);
});

test("A member who stepped out for one outcome stays in the room", async () => {
  await hold("Marta", "Ada", "Bruno", "Enzo");
  await showOfHands("rose", "Piantiamo le rose.", ["Ada"]);

  await press(attendance(), "Enzo");
  await press(attendance(), "Solo per alcune");
  await answer("Piantiamo le rose.", "Non c'era");
  await press(sheet(), "Salva");
  await sheet().getByRole("link", { name: "Scegli se questa persona è qui adesso." }).waitFor();
  await answer("Enzo è qui adesso?", "Sì");
  await look("corrections-stepped-out");
  await save();

  await shows("Piantiamo le rose. decided ABM A");
  assert.equal((await meeting.view()).seats.find(({ name }) => name === "Enzo").present, true);
});

test("A sent request keeps its letter and its deadline, and its result can no longer turn", async () => {
  await hold("Marta", "Ada", "Bruno", "Enzo", "Franca");
  const decision = await showOfHands("sala", "Una sala piu grande.", ["Ada"], { lastWord: "LAST_WORD_MANAGEMENT" });
  await call("SessionService/CloseSession", { session: meeting.session });
  await call("InitiativeService/SendLetter", { initiative: committee.initiative, letter: "l1", requests: [decision] });
  const request = async () => (await call("DecisionService/GetDecision", { decision })).summary.request;
  const sent = await request();
  await lead.goto(`${tavolo.base}${meeting.path}?notes`);

  await press(lead, "Cambia: Una sala piu grande.");
  await sheet().getByText("Se cambi il testo, devi inviarla di nuovo.").waitFor();
  await sheet().getByLabel("Su che cosa?").fill("Una sala più grande.");
  for (const name of ["Bruno", "Enzo"]) await press(question("Chi è contrario?"), name);
  await press(sheet(), "Salva");
  await sheet()
    .getByRole("link", { name: /Il gruppo deve votare di nuovo/ })
    .waitFor();
  await look("corrections-sent");
  await press(question("Chi è contrario?"), "Enzo");
  await save();

  await shows("Una sala più grande. waiting ABEFM AB");
  assert.deepEqual(await request(), { ...sent, sendAgain: true });
  await lead.goto(`${tavolo.base}${meeting.path.replace(/\/s\/.*/, `/i/${committee.initiative}`)}/letters/l1`);
  await lead.getByRole("heading", { name: "1. Una sala piu grande." }).waitFor();
  await photograph(lead, "corrections-first-letter");
});

test("A sent request gets another addressee, and a blocked decision says why its kind stays", async () => {
  meeting = undefined; // the last one is closed
  await hold("Marta", "Ada", "Bruno", "Enzo", "Franca");
  const bus = await showOfHands("bus", "Una fermata del bus.", ["Ada"], { lastWord: "LAST_WORD_MANAGEMENT" });
  const decision = await showOfHands("festa", "Una festa.", ["Ada"]);
  await call("SessionService/CloseSession", { session: meeting.session });
  await call("DecisionService/RecordFollowUp", { decision: bus, step: "FOLLOW_UP_STEP_SENT" });
  const otherBody = { clear: "La direzione" };
  await call("DecisionService/RecordFollowUp", { decision, step: "FOLLOW_UP_STEP_BLOCKED", otherBody });
  await lead.goto(`${tavolo.base}${meeting.path}?notes`);

  await press(lead, "Cambia: Una fermata del bus.");
  await sheet().locator(".over-fact", { hasText: "direzione" }).getByRole("button").click();
  await sheet().locator('input[value="others"]').check();
  await sheet().locator('[id$="-body"]').fill("Il Comune");
  await sheet().getByText("Il giorno dell'invio resta.").waitFor();
  await look("corrections-addressee");
  await save();

  await press(lead, "Cambia: Una festa.");
  await sheet().getByText("Altri hanno bloccato questa cosa.").waitFor();
  await look("corrections-blocked");
  await shows("Una fermata del bus. unsent ABEFM A", "Una festa. not_done ABEFM A");

  meeting = undefined;
  await hold("Marta", "Ada", "Bruno");
  await lead.getByText(/Una fermata del bus.*Era una richiesta alla direzione/).waitFor();
  await call("SessionService/CloseSession", { session: meeting.session });
});

test("A typo that is mended offline keeps the dissent that another facilitator added", async () => {
  meeting = undefined; // the last one is closed
  await hold("Marta", "Ada", "Bruno", "Enzo", "Franca");
  const decision = await showOfHands("pizza", "Una piza.", ["Ada"]);
  await until("the copy", () => hasCopy(lead, "Una piza."));
  await lead.context().setOffline(true);
  await lead.reload();

  await press(lead, "Cambia: Una piza.");
  await sheet().getByLabel("Su che cosa?").fill("Una pizza.");
  await save();
  await row("Una pizza.").getByText("contrari 1").waitFor();
  const hands = { against: [ids.Ada, ids.Bruno] };
  await call("DecisionService/RecordAgreement", { decision, item: meeting.items[0], corrects: true, hands });

  await lead.context().setOffline(false);
  await shows("Una pizza. decided ABEFM AB");
  await call("SessionService/CloseSession", { session: meeting.session });
});
