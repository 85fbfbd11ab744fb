// Three monthly meetings in a room without a connection, on a laptop that has none in between either. A twin group
// holds the same meetings online, through the API, and must get the same minutes and roles.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { day, flagsFor, now, setClock } from "./clock.mjs";
import { foundCommittee, hasCopy, laptop } from "./committee.mjs";
import { activeItem, agree, notesOf, readNotes, writeNotes } from "./console.mjs";
import { inspect, photograph } from "./screens.mjs";
import { holds, open, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const today = new Date(now()).setUTCHours(15, 0, 0, 0);
const [first, second, third] = [59, 31, 3].map((days) => today - days * day);

const [trip, hours, coffee, party] = [
  "Gita di primavera",
  "Orari del sabato",
  "La macchina del caffè",
  "Festa d'estate",
];
const lake = (date) => `Andiamo al lago il ${date} aprile.`;
const saturday = "Il Centro aperto il sabato.";
const machine = "Compriamo una macchina nuova.";
const garden = "La festa si fa in giardino.";
const prices = "Chiedere i prezzi del treno";
const notes = { [trip]: "Ada propone il lago, Mino il mare.", [coffee]: "Enzo vuole ripararla.", [party]: "Fa caldo." };

const flags = [];
let tavolo, browser, room, twin, page;

// comeTo sets the clocks of Tavolo and of the laptop's next page.
async function comeTo(moment) {
  flags.splice(0, 2, ...flagsFor(moment));
  await tavolo.stop();
  // A tab that is closing is no longer offline, and would date an entry by the old clock.
  await page?.close();
  await tavolo.start();
  await setClock(room.marta.context, tavolo.base, moment);
}

// found prepares the first meeting of a committee, and nothing else.
async function found(name) {
  const committee = await foundCommittee(tavolo, browser, name);
  const send = (method, request) => tavolo.callAs(committee.marta.context, method, { workspace, ...request });
  const details = { place: { clear: "Sala grande" }, minutes: 90 };
  const plan = (session, clear, at) =>
    send("SessionService/PrepareSession", {
      session,
      ...(clear && { title: { clear } }),
      startsAt: new Date(at).toISOString(),
      ...details,
    });

  const items = [`${name}:gita`, `${name}:orari`];
  await plan(`${name}:1`, "Primo incontro", first);
  for (const [n, clear] of [trip, hours].entries())
    await send("ItemService/ProposeItem", { item: items[n], title: { clear } });
  await send("SessionService/SetAgenda", { session: `${name}:1`, items });
  return { ...committee, send, plan, items };
}

before(async () => {
  flags.push(...flagsFor(first - 2 * day));
  [tavolo, browser] = await Promise.all([startTavolo({ demo: false, more: flags }), startBrowser()]);
  await tavolo.call("WorkspaceService/FoundWorkspace", { workspace, name: { clear: "DSM di prova" } });
  [room, twin] = [await found("room"), await found("twin")];
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const press = (where, name) => where.getByRole("button", { name, exact: true }).click();
const sheet = () => page.getByRole("dialog");
const since = (text) => page.locator(".since-rows > li", { hasText: text });

// liftLid opens an address in a new tab. The last one goes without a word, as when a laptop is shut.
async function liftLid(address) {
  await page?.close();
  page = await room.marta.context.newPage();
  await page.setViewportSize(laptop);
  if (process.env.PATIENCE) page.setDefaultTimeout(Number(process.env.PATIENCE));
  await page.goto(tavolo.base + address);
}

async function addItem(title) {
  await page.getByLabel("Scrivi un altro punto").fill(title);
  await page.keyboard.press("Enter");
  await writeNotes(page, title, `${notes[title]}\n`);
}

async function end(nextMeeting) {
  await page.locator("#console-end").click();
  if (nextMeeting) await sheet().locator("#closing-next").selectOption({ index: nextMeeting.inWeeks });
  await press(sheet(), "Chiudi e leggi il verbale");
  await page.getByText("L'incontro è chiuso, ma per ora solo qui.").waitFor();
}

// beginTwin opens a meeting of the twin with everyone present, and returns what sends its commands.
async function beginTwin(number) {
  const session = `twin:${number}`;
  const send = (method, request) => twin.send(method, { session, ...request });
  await send("SessionService/OpenSession");
  const seats = (await twin.members()).map(({ participant }) => ({ participant }));
  const seated = await send("SessionService/SeatParticipants", { seats });

  const note = async (item, title) => {
    await send("SessionService/SetCurrentItem", { item });
    await send("SessionService/TakeNotes", { item, edits: [{ paragraph: "p", text: { clear: notes[title] } }] });
  };
  const addItem = async (title) => {
    const item = `twin:item-${number}`;
    await twin.send("ItemService/ProposeItem", { item, title: { clear: title } });
    await twin.send("ItemService/AdmitItem", { item, reason: { clear: "Aggiunto durante l'incontro" } });
    await send("SessionService/SetAgenda", { items: [item], append: true });
    await note(item, title);
    return item;
  };
  const agree = (id, item, clear, terms) => {
    const usual = { lastWord: "LAST_WORD_GROUP", matter: "MATTER_GROUP" };
    return twin.send("DecisionService/RecordAgreement", { decision: id, item, wording: { clear }, ...usual, ...terms });
  };
  const approve = ({ sequence } = seated) =>
    send("SessionService/AdoptMinutes", { session: `twin:${number - 1}`, inSession: session, read: { sequence } });
  return { session, send, note, addItem, agree, approve };
}

// The first meeting is on the laptop without having been opened, and has a guest.
async function holdFirst() {
  await setClock(room.marta.context, tavolo.base, first - day);
  page = await open(room.marta.context, tavolo.base, "/", "it");
  await until("the copy", () => hasCopy(page, trip));
  await room.marta.context.setOffline(true);
  await comeTo(first);

  await liftLid("/");
  await page.getByText("Puoi fare l'incontro lo stesso.").waitFor();
  await inspect(page, "it");
  await photograph(page, "offline-plan");
  await page.setViewportSize(laptop);
  await press(page, "Apri l'incontro");
  await press(page, "Ci sono tutti");
  await page.locator("#here-add").click();
  await page.getByRole("button", { name: "Un ospite" }).click();
  await sheet().getByLabel("Nome", { exact: true }).fill("Elena Sarti");
  await page.keyboard.press("Enter");

  await notesOf(page, trip).click();
  await writeNotes(page, trip, `${notes[trip]}\n`);
  await agree(page, { wording: lake(10) });
  await press(activeItem(page), "Impegno");
  await sheet().getByRole("textbox").first().fill(prices);
  await press(sheet(), "Bruno");
  await press(sheet(), "Scrivi l'impegno");

  // The way home leads back to the meeting.
  await page.locator("a.brand").click();
  await holds(page, () => location.pathname.endsWith("/room:1") && document.querySelector(".notes p"));

  await notesOf(page, hours).click();
  await press(activeItem(page), "Siamo d'accordo");
  await sheet().getByLabel("Su che cosa?").fill(saturday);
  await sheet()
    .getByRole("radio", { name: /^Lo chiediamo/ })
    .check();
  await sheet().getByRole("radio", { name: "Un servizio" }).check();
  await press(sheet(), "Nessuno è contrario");
  await end({ inWeeks: 4 });
  await photograph(page, "offline-ended");
  await page.getByRole("link", { name: /^Vai a «/ }).waitFor();

  const online = await beginTwin(1);
  const guest = { name: { clear: "Elena Sarti" }, guest: true };
  await twin.send("InitiativeService/EnrolParticipants", { initiative: "twin", byName: true, enrolments: [guest] });
  const { guests } = await twin.call("InitiativeService/GetInitiative", { initiative: "twin" });
  await online.send("SessionService/SeatParticipants", { seats: [{ participant: guests[0].participant }] });
  await online.note(twin.items[0], trip);
  await online.agree("twin:1:lake", twin.items[0], lake(10));
  const { participant } = (await twin.members()).find(({ name }) => name === "Bruno");
  const task = { initiative: "twin", item: twin.items[0], text: { clear: prices }, participant };
  await online.send("InitiativeService/TakeTask", task);
  await online.send("SessionService/SetCurrentItem", { item: twin.items[1] });
  await online.agree("twin:1:saturday", twin.items[1], saturday, {
    lastWord: "LAST_WORD_MANAGEMENT",
    matter: "MATTER_SERVICE",
  });
  await twin.plan("twin:2", "", second);
  await online.send("SessionService/CloseSession");
}

// The second corrects and approves minutes that were never sent, has a dissenter, and is not ended.
async function holdSecond() {
  await comeTo(second);
  await liftLid(`/w/${workspace}/i/room/decisions?label=waiting`);
  await press(page, "Apri l'incontro");
  await press(page, "Ci sono tutti");

  await since("Verbale").getByRole("link", { name: "Correggi" }).click();
  await press(page, `Cambia: ${lake(10)}`);
  await sheet().getByLabel("Su che cosa?").fill(lake(17));
  await press(sheet(), "Salva");
  await page.getByText(lake(17)).first().waitFor();
  assert.match(await readNotes(page, trip), /^Ada propone il lago/);
  await photograph(page, "offline-correcting");
  await page.setViewportSize(laptop);
  await page.goBack();

  await press(since("Verbale"), "Lo approviamo");
  await press(since(saturday), "No");
  await press(since(prices), "Fatto");
  await addItem(coffee);
  await press(activeItem(page), "Siamo d'accordo");
  await sheet().getByLabel("Su che cosa?").fill(machine);
  await press(sheet(), "Qualcuno non è d'accordo");
  await press(sheet().getByRole("group", { name: "Chi è contrario?" }), "Enzo");
  await press(sheet(), "Sì, decide la maggioranza");
  await press(sheet(), "Scrivi che è approvata");
  await page.locator(".topic-outcomes").getByText(machine).waitFor();
  await photograph(page, "offline-second");

  const online = await beginTwin(2);
  const inSession = online.session;
  const corrected = await online.agree("twin:1:lake", twin.items[0], lake(17), { corrects: true });
  await online.approve(corrected);
  await twin.send("DecisionService/RecordFollowUp", {
    decision: "twin:1:saturday",
    inSession,
    step: "FOLLOW_UP_STEP_NO",
  });
  await twin.send("InitiativeService/ReviewTask", {
    initiative: "twin",
    number: 1,
    inSession,
    step: "FOLLOW_UP_STEP_DONE",
  });
  const { participant } = (await twin.members()).find(({ name }) => name === "Enzo");
  const hands = { against: [participant], byMajority: true };
  await online.agree("twin:2:machine", await online.addItem(coffee), machine, { hands });
}

// The third begins although nobody planned it.
async function holdThird() {
  await comeTo(third);
  await liftLid("/help");
  await press(page, "Inizia un nuovo incontro");
  await since("Verbale").getByRole("button", { name: "Lo approviamo", pressed: false }).waitFor();
  await press(since("Verbale"), "Lo approviamo");
  await press(page, "Ci sono tutti");
  assert.equal(await page.locator(".since-rows > li").count(), 1, "the request and the task are finished");
  await addItem(party);
  await agree(page, { wording: garden });
  await end();

  // As the clerk does, ten minutes after a start.
  await twin.send("SessionService/CloseSession", { session: "twin:2", ifIdle: true });
  await twin.send("SessionService/CloseSession", { session: "twin:2" });
  await twin.plan("twin:3", "", third);
  const online = await beginTwin(3);
  await online.approve();
  await online.agree("twin:3:garden", await online.addItem(party), garden);
  await online.send("SessionService/CloseSession");
}

// recordOf returns the minutes and the roles of a committee's meetings, without the hours.
async function recordOf({ initiative, call }, reader) {
  const { sessions } = await call("InitiativeService/GetInitiative", { initiative });
  const record = [];
  await reader.setViewportSize(laptop);
  for (const { id, approval } of sessions.sort((a, b) => a.openedAt.localeCompare(b.openedAt))) {
    await reader.goto(`${tavolo.base}/w/${workspace}/s/${id}/minutes`);
    const minutes = (await reader.locator("main").innerText()).replace(/\d\d:\d\d/g, "").split(/\n+/);
    const roles = [];
    for (const who of ["users:strict", "users:broad"]) {
      const { decisions } = await call("RoleService/ListRoles", { session: id, who });
      roles.push(decisions.map((decision) => decision.roles.map(({ role }) => role)));
    }
    record.push({ state: approval.state, minutes, roles });
  }
  return record;
}

// At home the list of decisions sends all three.
async function sendFromHome() {
  await comeTo(now());
  await page.close();
  await room.marta.context.setOffline(false);
  await liftLid(`/w/${workspace}/i/room/decisions`);
  await holds(page, () => document.querySelector("main")?.textContent.includes("in giardino"));
  await page.getByText("È partito tutto").waitFor();
}

test("Three meetings without a connection have the minutes and roles of the same story online", async () => {
  await holdFirst();
  await holdSecond();
  await holdThird();
  await sendFromHome();

  const got = await recordOf(room, page);
  const states = got.map(({ state }) => state.slice("MINUTES_STATE_".length));
  assert.deepEqual(states, ["APPROVED", "APPROVED", "DRAFT"]);
  assert.deepEqual(got[0].roles[0][0], ["decisive"]);
  assert.match(got[0].minutes.join(), /ospit.*lago il 17 aprile/i);
  assert.deepEqual(got, await recordOf(twin, await open(twin.marta.context, tavolo.base, "/help", "it")));
});
