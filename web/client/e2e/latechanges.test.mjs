// One notebook from the close to the approval: what is corrected is marked, announced, and asked of the members again.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { foundCommittee, hasCopy, laptop, phone } from "./committee.mjs";
import { fromMenu, notesOf, readNotes, writeNotes } from "./console.mjs";
import { inspect, photograph, tidy } from "./screens.mjs";
import { becomes, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const titles = ["Comunicazioni", "Gita di primavera", "Orari del sabato", "Turni in cucina", "Doppione"];
const [news, trip, saturday, kitchen, duplicate] = titles;
const lake = (day) => `Andiamo al lago il ${day} aprile.`;

let tavolo, browser, committee, call, march, lead, olga;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  committee = await foundCommittee(tavolo, browser);
  ({ call } = committee);
  olga = await committee.join("Olga");
  march = await committee.hold(titles);

  const { session, items } = march;
  const note = (item, clear) =>
    call("SessionService/TakeNotes", { session, item, edits: [{ paragraph: `p${item.at(-1)}`, text: { clear } }] });
  const agree = (id, item, clear, terms) =>
    call("DecisionService/RecordAgreement", { decision: `${session}:${id}`, item, wording: { clear }, ...terms });
  await note(items[0], "Il trasloco è lunedì.");
  await note(items[3], "Mino propone due turni.");
  await note(items[4], "Arrivano due educatori.");
  await agree("gita", items[1], lake(10), { matter: "MATTER_GROUP" });
  await agree("orari", items[2], "Il Centro aperto il sabato.", {
    lastWord: "LAST_WORD_MANAGEMENT",
    matter: "MATTER_SERVICE",
  });
  await call("DecisionService/AnswerConfirmation", { decision: `${session}:orari`, step: "FOLLOW_UP_STEP_YES" });
  await call("SessionService/PostponeItem", { session, item: items[3] });
  await call("SessionService/CloseSession", { session });
  lead = await march.show(committee.marta, laptop, march.path);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const press = (where, name) => where.getByRole("button", { name, exact: true }).click();
const sheet = () => lead.getByRole("dialog");
const topic = (title) => lead.locator(".topic", { has: lead.getByRole("heading", { name: title, exact: true }) });
const asOlga = (method, request) =>
  tavolo.callAs(olga.context, method, { workspace, participant: olga.participant, ...request });
const olgasAnswers = async () =>
  (await asOlga("DecisionService/ListOwnAgreements", { session: march.session })).agreements;

async function reword(button, wording) {
  await press(lead, button);
  await sheet().getByLabel("Su che cosa?").fill(wording);
  await press(sheet(), /^(Cambia|Sostituisci)/.test(button) ? "Salva" : "Nessuno era contrario");
  await sheet().waitFor({ state: "detached" });
}

test("The closed notebook marks what is corrected and added", async () => {
  await lead.getByText("Bozza: si può correggere fino all'approvazione").waitFor();
  await asOlga("DecisionService/AnswerAgreement", { decision: `${march.session}:gita`, confirmed: true });

  await reword(`Cambia: ${lake(10)}`, lake(17));
  await topic(trip)
    .getByText(/^Corretto da Marta (il |l').*, dopo l'incontro/)
    .waitFor();
  await press(topic(trip), "Com'era prima");
  await topic(trip).getByText(lake(10)).waitFor();
  assert.equal((await olgasAnswers()).find(({ wording }) => wording === lake(17)).confirmed, undefined);

  await reword("Sostituisci: Il Centro aperto il sabato.", "Il Centro aperto il sabato pomeriggio.");
  await topic(saturday).getByText("Aggiunto da Marta").waitFor();

  await writeNotes(lead, news, "\nLa sala resta chiusa.\n");
  await topic(news).getByText("Corretto da Marta").waitFor();
  await reword("Siamo d'accordo", "Compriamo degli scatoloni.");
  await topic(news).getByText("Aggiunto da Marta").waitFor();

  await press(lead.locator(".attendance"), "Irene");
  await sheet().getByRole("radio", { name: "No", exact: true }).check();
  await sheet().getByLabel("Perché le correggi?").waitFor();
  await inspect(lead, "it");
  await photograph(lead, "notebook-closed-attendance");
  await sheet().getByLabel("Perché le correggi?").fill("Era in viaggio.");
  await press(sheet(), "Salva");
  await lead.getByText(/Irene non c.era\. Lo ha corretto Marta.*Era in viaggio/).waitFor();

  const { decisions } = await call("RoleService/ListRoles", { session: march.session, who: "users:strict" });
  const origins = decisions.map(({ origin }) => origin.slice("ORIGIN_".length)).sort();
  const withAnsweredRequest = ["HELD_HERE", "HELD_HERE", "WRITTEN_LATER", "WRITTEN_LATER"];
  assert.deepEqual(origins, withAnsweredRequest, "a corrected wording counts once, and answered words stay");

  await inspect(lead, "it");
  await photograph(lead, "notebook-closed");
  await lead.setViewportSize(phone);
  await tidy(lead, "notebook-closed");
  await lead.setViewportSize(laptop);
});

test("An item leaves the meeting only after its notes have moved", async () => {
  const agenda = { session: march.session, items: march.items.slice(0, 4) };
  await assert.rejects(call("SessionService/SetAgenda", agenda), /item-has-notes/);

  await notesOf(lead, duplicate).click();
  await fromMenu(lead, "Sposta gli appunti in un altro punto");
  await inspect(lead, "it");
  await press(sheet(), news);
  await until("the moved notes", async () => (await march.notes(march.items[0])).includes("Arrivano due educatori."));
  await becomes(async () => (await readNotes(lead, news)).trim().split("\n").at(-1), "Arrivano due educatori.");
  await call("SessionService/SetAgenda", agenda);

  const unfinished = (await march.view()).items.filter((item) => item.unfinished);
  assert.deepEqual(
    unfinished.map(({ title }) => title),
    [kitchen],
  );
});

test("The next meeting hears the changes, corrects once more and approves, without a connection", async () => {
  const april = await committee.hold([]);
  await call("SessionService/SetAgenda", { session: april.session, items: [march.items[3]] });
  await until("the count", async () => (await april.view()).previousAgreements.every(({ answers }) => answers));
  await lead.goto(tavolo.base + april.path);
  await topic(kitchen).getByText("Una persona propone due turni.").waitFor();
  await lead.locator(".late-changes").getByText(lake(10)).waitFor();
  await inspect(lead, "it");
  await photograph(lead, "notebook-announces");

  await until("the copy", () => hasCopy(lead, lake(17)));
  await lead.context().setOffline(true);
  await lead.getByRole("link", { name: "Correggi", exact: true }).click();
  await reword(`Cambia: ${lake(17)}`, lake(24));
  await lead.goBack();
  await lead.locator(".late-changes").getByText(lake(24)).waitFor();
  await topic(kitchen).getByText("Una persona propone due turni.").waitFor();
  await press(lead, "Lo approviamo");

  await lead.context().setOffline(false);
  await until("the approval", async () => (await march.view()).session.approval.approvedAt);
  await until("a new question to Olga", async () => (await olgasAnswers())?.some((a) => a.wording === lake(24)));

  await lead.goto(`${tavolo.base}${march.path}/minutes`);
  const minutes = await lead.locator("main").innerText();
  await photograph(lead, "minutes-corrected");
  assert.match(minutes, /Andiamo al lago il 24 aprile\./);
  assert.match(minutes, /Correzioni dopo l.incontro \([^)]+\): [^.]*appunti/);
  assert.doesNotMatch(minutes, /il 1[07] aprile\./);
});

test("The marks of a reopened meeting reach its notebook and the next meeting", async () => {
  const may = await committee.hold([trip]);
  const { session, items } = may;
  const record = (method, id, clear, terms) =>
    call(`DecisionService/${method}`, { decision: `${session}:${id}`, item: items[0], wording: { clear }, ...terms });
  const heard = (terms) =>
    record("RecordOutsideDecision", "pulmino", "Niente pulmino.", { hearing: "HEARING_HEARD_FIRST", ...terms });
  await heard({ followed: "FOLLOWED_NO" });
  await call("SessionService/CloseSession", { session });
  await heard({ followed: "FOLLOWED_YES", corrects: true });
  await record("RecordAgreement", "treno", "Andiamo in treno.");
  await call("SessionService/ReopenSession", { session });
  await record("RecordAgreement", "pranzo", "Pranzo al sacco.");
  await call("SessionService/CloseSession", { session });

  await lead.goto(tavolo.base + may.path);
  await topic(trip).getByText("Esito registrato dopo la riapertura").waitFor();
  await photograph(lead, "notebook-reopened");

  const june = await committee.hold([news]);
  await lead.goto(`${tavolo.base}${june.path}`);
  await becomes(() => lead.locator(".late-changes").innerText(), /non seguito.*treno.*Aggiunto.*sacco.*riapertura/s);
  await photograph(lead, "notebook-announces-reopened");
});

test("A reopened notebook says that a change to an earlier outcome is marked", async () => {
  const july = await committee.hold([trip]);
  const { session, items } = july;
  const wording = { clear: lake(17) };
  await call("DecisionService/RecordAgreement", { decision: `${session}:gita`, item: items[0], wording });
  await call("SessionService/CloseSession", { session });
  await call("SessionService/ReopenSession", { session });

  await lead.goto(tavolo.base + july.path);
  await topic(trip)
    .getByRole("button", { name: /^Cambia/ })
    .click();
  await lead.getByText("Il verbale dirà che lo hai corretto dopo l'incontro.").waitFor();
  await lead.getByRole("button", { name: "Togli dal verbale" }).waitFor();
});

test("A member is not offered the role of a side", async () => {
  const page = await march.show(olga, phone, march.path);
  await page.getByRole("heading", { name: "Chi c'era" }).waitFor();
  assert.equal(await page.getByText("Il ruolo di chi usa i servizi").count(), 0);
});
