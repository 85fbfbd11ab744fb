// A group from its first link to its end, on an empty installation.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { dayIn, timeIn } from "./clock.mjs";
import { hasCopy } from "./committee.mjs";
import { beginElection } from "./console.mjs";
import { admitByName, handOver } from "./entering.mjs";
import { endGroup, found } from "./founding.mjs";
import { inspect, inspectInEachLanguage, listen, settled, tidy, turn } from "./screens.mjs";
import { countTaps, tapsIn } from "./taps.mjs";
import { becomes, enterAs, open, startBrowser, startTavolo, until } from "./tavolo.mjs";

const names = ["Ada", "Bruno", "Enzo", "Franca", "Giorgio", "Hanna", "Irene", "Mino"];
const press = (name, where = page) => where.getByRole("button", { name, exact: true }).click();
const call = (method, request) => tavolo.call(method, { workspace: ids.workspace, ...request });
const group = () => call("InitiativeService/GetInitiative", { initiative: ids.initiative });
const meeting = () => call("SessionService/GetSession", { session: ids.session });
const visit = (path, where = page) => turn(where, path);

let tavolo;
let browser;
let page;
let complaints;
let ids;
let lia;
let liaId;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo({ demo: false }), startBrowser()]);
  const context = await browser.newContext({ permissions: ["clipboard-read", "clipboard-write"] });
  await countTaps(context);
  page = await open(context, tavolo.link, "", "it", []);
  complaints = listen(page);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

async function look(name) {
  await tidy(page, `founding-${name}`);
  await (name === "rule" ? inspectInEachLanguage(page) : inspect(page, "it"));
}

test("From the first link to a meeting of nine named members in at most 15 taps", async (t) => {
  const taps = await tapsIn(page, async () => {
    ids = await found(page, { names, day: "2099-01-07", place: "Sala grande", look });
  });
  t.diagnostic(`${taps} taps`);
  assert.ok(taps >= 7 && taps <= 15, `got ${taps} taps, want 7 to 15`);
  const { participants, standingRules, sessions } = await group();
  assert.deepEqual(
    participants.map((p) => p.name),
    ["Marta", ...names],
  );
  assert.deepEqual([standingRules[0].rule.method, standingRules[0].lastWord], ["METHOD_AGREEMENT", "LAST_WORD_GROUP"]);
  assert.deepEqual([sessions[0].startsAt, sessions[0].place], ["2099-01-07T14:00:00Z", "Sala grande"]);
});

test("Preparing saves by itself, and its next step is the invitation", async () => {
  await page.getByLabel("Luogo").fill("Giardino");
  await page.getByLabel("Chi l'ha proposto?").selectOption({ label: "Ada" });
  for (const title of ["Turni in cucina", "Festa di primavera"]) {
    await page.getByLabel("Scrivi un altro punto").fill(title);
    await page.keyboard.press("Enter");
    await page.locator(".announcer", { hasText: `Proposto: ${title}` }).waitFor();
    await page.locator("ol.items").getByRole("heading", { name: title }).waitFor();
  }
  await page.getByText("Proposto da Ada").waitFor();
  assert.equal((await meeting()).items[1].proposedBy, "", "the facilitator only typed the second item");
  await becomes(async () => (await meeting()).session.place, "Giardino");
  await page.getByText("Senza telefono: Ada, Bruno").waitFor();
  await tidy(page, "founding-prepare");

  await page.locator(".btn-primary", { hasText: "Copia l'invito" }).click();
  await page.getByLabel("Il testo dell'invito").waitFor();
  const message = await until("the clipboard", () => page.evaluate(() => navigator.clipboard.readText()));
  assert.match(message, /7 gennaio.*Giardino\n1\. Turni in cucina\n2\. Festa di primavera\n/);

  const phone = await browser.newContext({ viewport: { width: 360, height: 740 } });
  await enterAs(phone, tavolo.base, message.split("#")[1], "Lia", { constituency: "user" });
  await admitByName(tavolo, { workspace: ids.workspace, initiative: ids.initiative }, "Lia");
  const me = await phone.request.post(`${tavolo.base}/tavolo.api.v1.AccountService/GetMe`, {
    headers: { Origin: tavolo.base },
    data: {},
  });
  liaId = (await me.json()).memberships[0].participant;
  lia = await open(phone, tavolo.base, "/", "it", []);
});

test("Each setting opens one question and returns to the list", async () => {
  await visit(`${ids.group}/settings`);
  await page.getByRole("link", { name: "Cambia: Nome" }).click();
  await page.getByLabel("Nome del gruppo").fill("Comitato del Centro diurno");
  await press("Salva");
  await page.locator(".summary-list").getByText("Comitato del Centro diurno").waitFor();

  await page.getByRole("link", { name: "Cambia: Come decidete" }).click();
  for (const name of ["La direzione", "Un numero fisso"]) await page.getByRole("radio", { name }).check();
  await page.getByLabel("Quante persone?").fill("2");
  await page.locator("details.more > summary").click();
  await page.getByLabel("Da quando vale?").fill(dayIn(1));
  await press("Salva");
  await page.locator(".is-wrong", { hasText: "Scegli oggi o un giorno passato." }).waitFor();
  await page.getByLabel("Da quando vale?").fill(dayIn(0));
  await press("Salva");
  await page.getByText("Devono esserci almeno 2 persone.").waitFor();
  await page.locator(".place", { hasText: "Comitato del Centro diurno" }).waitFor();
  assert.equal((await group()).standingRules.length, 2, "the earlier rule stays for earlier decisions");
});

test("The room reads an election before it opens, and the group's quorum applies", async () => {
  const { participants } = await group();
  const { items } = await meeting();
  await call("SessionService/OpenSession", { session: ids.session });
  const seats = [participants[0].participant, liaId].map((participant) => ({ participant }));
  await call("SessionService/SeatParticipants", { session: ids.session, seats });
  await call("SessionService/SetCurrentItem", { session: ids.session, item: items[0].id });
  await visit(ids.path, lia);
  const wall = await open(page.context(), tavolo.base, `${ids.path}/projector`, "it", []);

  await visit(ids.path);
  await beginElection(page);
  await page.getByLabel("La domanda").fill("Chi va in cucina?");
  for (const [i, name] of ["Ada", "Bruno"].entries()) await page.getByLabel(`Opzione ${i + 1}`).fill(name);
  await press("Avanti");
  for (const screen of [lia, wall]) {
    for (const text of ["Chi va in cucina?", /Alla fine decide la direzione/, "Si può ancora cambiare."]) {
      await screen.getByText(text).first().waitFor();
    }
  }
  await page.getByRole("radio", { name: "Lo decidiamo noi", exact: true }).check();
  await lia.getByText(/Alla fine decide il gruppo/).waitFor();
  await page.getByRole("radio", { name: "Lo chiediamo" }).check();
  await page.getByRole("radio", { name: "Un servizio" }).check();
  await press("Apri la votazione");

  const vote = await until("the vote", async () => (await meeting()).items[0].decisions.find((d) => d.openedAt));
  assert.deepEqual([vote.charter.rule.quorum.count, vote.electors.length], [2, 10]);
  ids.decision = vote.id;
  await wall.close();
});

test("A request reads as not sent until the facilitator has sent it", async () => {
  const { decision, session } = ids;
  const selection = { marks: [{ option: "o1", number: 1 }] };
  await call("QuestionnaireService/OpenInfluencePeriod", { closesAt: timeIn(9e9) });
  await call("DecisionService/CastBallots", { decision, ballots: [{ participant: liaId, selection }] });
  await call("DecisionService/CloseVoting", { decision });
  await call("SessionService/CloseSession", { session });
  await visit("/", lia);
  await lia.getByText("Non risulta inviata").waitFor();

  await page.getByRole("link", { name: "Apri la lettera" }).click();
  await page.getByRole("heading", { name: /Chi va in cucina\? – / }).waitFor();
  await look("request");
  const summary = async () => (await call("DecisionService/GetDecision", { decision })).summary;
  const { unsent, until: deadline } = await summary();
  assert.ok(unsent && !deadline, `got unsent ${unsent} and the deadline ${deadline}`);
  await press("Stampa");
  await lia.getByText("In attesa della direzione").waitFor();
});

test("Entries of the start page lead to their action, and answered questions leave it", async () => {
  await call("DecisionService/ContestMinutes", { decision: ids.decision, by: liaId, text: { clear: "Non è così." } });
  await visit("/");
  await page.getByRole("link", { name: "Chiarisci il verbale contestato" }).click();
  await page.getByText(/Proponi a .*Lia.* come chiarire/).waitFor();

  await visit("/", lia);
  const entry = lia.getByRole("link", { name: "Di' quanto ha contato chi usa i servizi" });
  await entry.click();
  for (const field of ["role", "extent", "same"]) await lia.locator(`button[name=${field}]`).first().click();
  await lia.locator("[data-answered]").waitFor({ state: "attached" });
  await settled(lia);
  await visit("/", lia);
  assert.equal(await entry.count(), 0);
});

test("The last facilitator leaves only after a handover, and reads what she keeps", async () => {
  const participant = (await group()).participants[0].participant;
  const leave = { workspace: ids.workspace, initiative: ids.initiative, participant };
  await assert.rejects(tavolo.callAs(page.context(), "InitiativeService/EndMembership", leave), /last-facilitator/);
  await visit(`${ids.group}/membership/${participant}`);
  await page.getByText("Solo tu faciliti questo gruppo.").waitFor();

  await handOver(page, ids.group, "Lia");
  await page.getByText("puoi ancora aprire il gruppo").waitFor();
  await until("her leaving", async () => (await group()).participants[0].membershipEnd);

  const { account } = await tavolo.callAs(lia.context(), "AccountService/GetMe", {});
  const stepDown = { workspace: ids.workspace, initiative: ids.initiative, account, grant: "GRANT_TAKE_PART" };
  await assert.rejects(tavolo.callAs(lia.context(), "AccountService/SetGrant", stepDown), /last-facilitator/);
});

test("An ended group is read-only and asks nothing, until it is reopened", async () => {
  const planned = `${ids.initiative}:dopo`;
  await call("SessionService/PrepareSession", { session: planned, startsAt: "2099-02-04T14:00:00Z" });
  const { secret } = await call("AccountService/Invite", { initiative: ids.initiative });
  await endGroup(lia, ids.group, "Il progetto è finito.");
  await lia.getByText("Lo ha chiuso Lia.").waitFor();
  await lia.getByText("Il progetto è finito.").waitFor();
  await tidy(lia, "founding-ended");

  assert.equal(
    (await call("SessionService/GetSession", { session: planned })).session.phase,
    "SESSION_PHASE_CALLED_OFF",
  );
  await assert.rejects(call("SessionService/PrepareSession", { session: `${planned}2` }), /initiative\/ended/);
  await assert.rejects(enterAs(await browser.newContext(), tavolo.base, secret, "Olga"), /account\//);
  const home = () => tavolo.callAs(lia.context(), "WorkspaceService/GetHome", {});
  const { waiting, meetings, news } = await home();
  assert.deepEqual([...waiting, ...meetings, ...news], []);

  const decision = `/w/${ids.workspace}/d/${ids.decision}`;
  // The screens of the client come first, so that it is loaded once.
  const pages = [
    ids.path,
    `${decision}/live`,
    ...["/meetings/new", "/past", "/people/new", "/questions/new", "/tasks/new"].map((page) => ids.group + page),
    ...["/approval", "/influence"].map((page) => ids.path + page),
    ...["", "/change", "/request", "/happened"].map((page) => decision + page),
  ];
  for (const path of pages) {
    await visit(path, lia);
    await lia.getByText("Il gruppo è chiuso").first().waitFor();
    assert.equal(await lia.locator("main :is(form, .btn-primary):visible").count(), 0, `${path} offers an action`);
  }
  await visit(`${ids.group}/membership/${liaId}`, lia);
  await lia.getByRole("button", { name: "Lascia il gruppo" }).waitFor();

  await visit(ids.group, lia);
  await lia.getByRole("link", { name: "Riapri il gruppo" }).click();
  await press("Riapri il gruppo", lia);
  await until("what waited before", async () => (await home()).waiting.length > 0);
  assert.deepEqual(complaints, []);
});

test("A laptop without a network that runs Tavolo itself goes to the meeting that was just prepared", async (t) => {
  const local = await startTavolo({ demo: false });
  t.after(() => local.end());
  const context = await browser.newContext({ offlineCopy: true });
  await context.addInitScript(() => Object.defineProperty(navigator, "onLine", { value: false }));
  const laptop = await open(context, local.link, "", "it", []);
  const first = await found(laptop, { day: "2099-01-07" });
  await until("the copy", () => hasCopy(laptop));

  await laptop.goto(`${local.base}${first.group}/meetings/new`);
  await laptop.getByLabel("Titolo").fill("Secondo incontro");
  await press("Prepara l'incontro", laptop);
  await laptop.getByRole("heading", { level: 1, name: "Secondo incontro" }).waitFor();
  await context.close();
});
