// Who is at a meeting: guests, apologies, coming late and leaving early, and the question to the room.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { foundCommittee, hasCopy, laptop } from "./committee.mjs";
import { agree, fromMenu, writeNotes } from "./console.mjs";
import { inspect, photograph } from "./screens.mjs";
import { becomes, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

let tavolo, browser, committee, call, meeting, lead;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  committee = await foundCommittee(tavolo, browser);
  ({ call } = committee);
  meeting = await committee.prepare(["Gita di primavera"]);
  await call("SessionService/OpenSession", { session: meeting.session });
  lead = await meeting.show(committee.marta);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const press = (where, name) => where.getByRole("button", { name, exact: true }).click();
const sheet = () => lead.getByRole("dialog");
const attendance = () => lead.locator(".attendance");
const group = () => call("InitiativeService/GetInitiative", { initiative: committee.initiative });
const names = (people = []) => people.map(({ name }) => name).sort();

async function add(what, name) {
  await lead.locator("#here-add").click();
  await attendance().getByRole("button", { name: what }).click();
  if (!name) return;
  await sheet().getByLabel("Nome", { exact: true }).fill(name);
  await lead.keyboard.press("Enter");
  await sheet().waitFor({ state: "detached" });
}

async function nameConsentOf(name) {
  const { participants, guests } = await group();
  const { consents } = [...participants, ...guests].find((person) => person.name === name);
  const { given, unasked, inRoom } = consents.find(({ consent }) => consent === "name_in_minutes");
  return unasked ? "unasked" : `${given ? "yes" : "no"} ${inRoom}`;
}

async function holdMeeting(title) {
  meeting = await committee.hold([title]);
  await call("SessionService/SetCurrentItem", { session: meeting.session, item: meeting.items[0] });
  lead = await meeting.show(committee.marta);
}

const whoLeft = async () => names((await meeting.view()).seats.filter((s) => s.leftAt && !s.absent)).join();
const outcomes = async () => (await meeting.view()).items[0].decisions ?? [];

async function leaveBeforeTheClose(name) {
  await press(attendance(), name);
  await press(attendance(), "Sì, ma ora non c'è più");
  await becomes(whoLeft, name);
  await call("SessionService/CloseSession", { session: meeting.session });
  await lead.goto(`${tavolo.base}${meeting.path}?notes`);
}

async function look(name) {
  await inspect(lead, "it");
  await photograph(lead, name);
  await lead.setViewportSize(laptop);
}

test("A guest, a new member and apologies are written without a connection", async () => {
  await attendance().waitFor();
  await committee.marta.context.setOffline(true);
  await add("Chi manca e ha avvisato");
  for (const name of ["Franca", "Irene", "Irene"]) await press(sheet(), name);
  await press(sheet(), "Fatto");
  await press(attendance(), "Ci sono tutti");
  await press(attendance(), "Giorgio");
  await add("Un ospite", "Elena Sarti");
  await add("Una persona nuova", "Luigi");
  await add("Chi arriva tardi");
  await press(sheet(), "Giorgio");
  await press(sheet(), "Fatto");
  await attendance().getByText("9 su 10, e 1 ospite").waitFor();
  await lead.locator("#here-add").click();
  await look("attendance-guest");
  await lead.keyboard.press("Escape");

  await press(attendance(), "Fai la domanda");
  assert.deepEqual(await sheet().locator(".pill[aria-pressed=false]").allInnerTexts(), ["Luigi", "Elena Sarti"]);
  await press(sheet(), "Elena Sarti");
  await look("attendance-question");
  await press(sheet(), "Salva");
  await lead.locator(".room-question").waitFor({ state: "detached" });
  await writeNotes(lead, "Gita di primavera", "Elena presenta le novità.\n");

  await committee.marta.context.setOffline(false);
  await becomes(async () => (await group()).guests.length && nameConsentOf("Elena Sarti"), "yes ROOM_ANSWER_SAID");
  assert.equal(await nameConsentOf("Luigi"), "unasked");
  const { seats, guests } = await meeting.view();
  assert.deepEqual(
    [names(guests), names(seats.filter((s) => s.excused)), names(seats.filter((s) => s.cameAt))],
    [["Elena Sarti"], ["Franca"], ["Giorgio"]],
  );
});

test("The guest has no part in an agreement, and one who leaves was there", async () => {
  await call("SessionService/SetCurrentItem", { session: meeting.session, item: meeting.items[0] });
  await agree(lead, { wording: "Andiamo al lago con Elena." });
  await press(attendance(), "Enzo");
  await press(attendance(), "Sì, ma ora non c'è più");
  await becomes(whoLeft, "Enzo");

  const { items, guests } = await meeting.view();
  const decision = await call("DecisionService/GetDecision", { decision: items[0].decisions[0].id });
  assert.ok(!JSON.stringify(decision).includes(guests[0].participant));
  assert.match(decision.summary.wording, /Elena/);
  await call("SessionService/CloseSession", { session: meeting.session });

  await lead.goto(`${tavolo.base}${meeting.path}?notes`);
  await press(attendance(), "Irene");
  await sheet().getByRole("radio", { name: "No", exact: true }).check();
  await press(sheet(), "Salva");
  await add("Chi manca e ha avvisato");
  await press(sheet(), "Irene");
  await press(sheet(), "Fatto");
  await becomes(async () => names((await meeting.view()).seats.filter((s) => s.excused)).join(), "Franca,Irene");

  await lead.goto(`${tavolo.base}${meeting.path}/minutes`);
  const minutes = await lead.locator("main").innerText();
  for (const words of [/Elena Sarti/, /Elena presenta/, /Franca/, /Enzo/]) assert.match(minutes, words);
  await photograph(lead, "attendance-minutes");
});

test("A returning guest is entered once, and another legal basis needs one tap", async () => {
  const { initiative } = committee;
  await call("WorkspaceService/WriteNotice", {
    entries: [{ part: "NOTICE_PART_MINUTES_BASIS", value: { clear: "Articolo 9, lettera h" } }],
  });
  await call("InitiativeService/EnrolParticipants", {
    initiative,
    byName: true,
    enrolments: [{ name: { clear: "Nadia" } }],
  });
  meeting = await committee.hold(["Varie"]);
  lead = await meeting.show(committee.marta);
  await attendance().waitFor();
  assert.doesNotMatch(await attendance().innerText(), /Elena/);

  await add("Un ospite", "elena sarti");
  await press(attendance(), "Fai la domanda");
  await look("attendance-told");
  await press(sheet(), "Qualcuno non vuole");
  assert.match(await sheet().innerText(), /Mino/, "his private refusal must not show");
  assert.doesNotMatch(await sheet().innerText(), /Luigi|Elena/, "they have heard the question");
  await press(sheet(), "Indietro");
  await press(sheet(), "Nessuno");

  await becomes(() => nameConsentOf("Nadia"), "yes ROOM_ANSWER_NOT_OBJECTED");
  assert.equal(await nameConsentOf("Mino"), "no ROOM_ANSWER_UNSPECIFIED");
  assert.deepEqual(
    [names((await group()).guests), names((await meeting.view()).guests)],
    [["Elena Sarti"], ["Elena Sarti"]],
  );
});

test("The room is asked again after a wrong tap, and a private refusal still wins", async () => {
  await fromMenu(lead, "Chiedi dei nomi nel verbale");
  await press(sheet(), "Qualcuno non vuole");
  await press(sheet(), "Nadia");
  await press(sheet(), "Salva");

  await becomes(() => nameConsentOf("Nadia"), "no ROOM_ANSWER_SAID");
  assert.equal(await nameConsentOf("Mino"), "no ROOM_ANSWER_UNSPECIFIED");
});

test("A guest can refuse in private, and be erased", async () => {
  const { initiative } = committee;
  const [{ participant }] = (await group()).guests;
  await lead.goto(`${tavolo.base}/w/${workspace}/i/${initiative}/people`);
  await lead.getByRole("link", { name: "Elena Sarti" }).click();
  await lead.getByText("Detto in un incontro").waitFor();
  await photograph(lead, "attendance-guest-page");
  await lead.getByRole("link", { name: /Cambia.*Nome nel verbale/ }).click();
  await lead.locator("input[value=nothing]").check();
  await press(lead, "Salva");
  await becomes(() => nameConsentOf("Elena Sarti"), "no ROOM_ANSWER_UNSPECIFIED");

  await call("AccountService/ForgetPerson", { initiative, participant, reason: "Lo ha chiesto", atOnce: true });
  await becomes(async () => (await meeting.view()).guests[0].forgotten, true);
  await lead.goto(`${tavolo.base}/w/${workspace}/s/${initiative}:s1/minutes`);
  assert.doesNotMatch(await lead.locator("main").innerText(), /Elena/);
});

test("Replacing an answered request keeps the member who left early", async () => {
  await call("SessionService/CloseSession", { session: meeting.session });
  await holdMeeting("Sala");
  const decision = `${meeting.session}:sala`;
  const request = { item: meeting.items[0], wording: { clear: "Una sala piu grande." }, matter: "MATTER_SERVICE" };
  await call("DecisionService/RecordAgreement", { decision, ...request, lastWord: "LAST_WORD_MANAGEMENT" });
  await call("DecisionService/RecordFollowUp", { decision, inSession: meeting.session, step: "FOLLOW_UP_STEP_YES" });
  await lead.getByRole("link", { name: "Una sala piu grande.", exact: true }).waitFor();
  await leaveBeforeTheClose("Ada");

  await press(lead, "Sostituisci: Una sala piu grande.");
  await sheet().getByLabel("Su che cosa?").fill("Una sala più grande.");
  await press(sheet(), "Salva");
  await becomes(async () => (await outcomes()).length, 2);
  const [old, corrected] = (await outcomes()).map((d) => d.electors.filter((e) => e.present).map((e) => e.participant));
  assert.deepEqual(corrected, old);
});

test("The notebook says how many people it takes to decide, also without a connection", async () => {
  const rule = { method: "METHOD_AGREEMENT", quorum: { fraction: { numerator: 1, denominator: 2 } } };
  await call("InitiativeService/SetStandingRule", {
    initiative: committee.initiative,
    rule,
    lastWord: "LAST_WORD_GROUP",
  });
  await holdMeeting("Coro");
  const needed = attendance().getByText(/^Per decidere servono almeno \d+ persone\.$/);
  const half = Math.ceil((await group()).participants.filter((p) => !p.membershipEnd).length / 2);
  assert.match(await needed.innerText(), new RegExp(` ${half} `));
  await look("attendance-needed");

  await until("the device has the meeting", () => hasCopy(lead));
  await committee.marta.context.setOffline(true);
  await lead.reload();
  assert.match(await needed.innerText(), new RegExp(` ${half} `));
  await committee.marta.context.setOffline(false);
});

test("Below the quorum the sheet does not ask the room, also without a connection", async () => {
  const setRule = (quorum) =>
    call("InitiativeService/SetStandingRule", {
      initiative: committee.initiative,
      rule: { method: "METHOD_AGREEMENT", quorum },
      lastWord: "LAST_WORD_GROUP",
    });
  const present = (await meeting.view()).seats.filter((seat) => seat.present);
  await setRule({ count: present.length });
  await attendance().getByText(`Per decidere servono almeno ${present.length} persone.`).waitFor();
  await press(attendance(), "Ada");
  await becomes(async () => (await meeting.view()).seats.filter((seat) => seat.present).length, present.length - 1);

  await press(lead, "Siamo d'accordo");
  await sheet().getByLabel("Su che cosa?").fill("Cantiamo a Natale.");
  await committee.marta.context.setOffline(true);
  const tooFew = sheet().getByText(`servono ${present.length} persone, e siete in ${present.length - 1}.`);
  const question = sheet().getByText("Qualcuno è contrario, o vuole pensarci ancora?");
  await tooFew.waitFor();
  assert.equal(await question.count(), 0);
  await look("sheet-below-quorum");
  await press(sheet(), "Nessuno è contrario");
  await becomes(() => tooFew.count(), 2, "the form repeats why it saves nothing");

  await press(sheet(), "Ada");
  await question.waitFor();
  await press(sheet(), "Nessuno è contrario");
  await committee.marta.context.setOffline(false);
  await until("the agreement", async () => (await meeting.view()).items[0].decisions?.length === 1);
  await setRule(undefined);
});

test("A start can be undone after an agreement was taken back", async () => {
  await holdMeeting("Prova");
  await agree(lead, { wording: "Una prova." });
  await becomes(async () => (await outcomes()).length, 1);
  await press(lead, "Cambia: Una prova.");
  await press(sheet(), "Togli dal verbale");

  await lead.locator("#console-end").click();
  await press(sheet(), "Non è ancora cominciato");
  await becomes(async () => (await meeting.view()).session.phase, "SESSION_PHASE_PREPARED");
  assert.deepEqual((await meeting.view()).seats ?? [], []);
});

test("A latecomer who is tapped on her name is listed from then on", async () => {
  meeting = await committee.prepare(["Orto"]);
  const { session } = meeting;
  const [{ participant }] = (await group()).participants.filter(({ name }) => name === "Ada");
  await call("SessionService/OpenSession", { session });
  await call("SessionService/SeatParticipants", { session, seats: [{ participant }] });
  lead = await meeting.show(committee.marta);
  await writeNotes(lead, "Orto", "Si parla dei semi.\n");
  const whoCameLate = async () => names((await meeting.view()).seats.filter((s) => s.cameAt)).join();

  await press(attendance(), "Bruno");
  await press(attendance(), "Giorgio");
  await becomes(whoCameLate, "Bruno,Giorgio");
  await look("attendance-latecomer");
  await press(attendance(), "Giorgio c'era già prima");
  await becomes(whoCameLate, "Bruno");
});
