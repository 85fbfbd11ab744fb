// What a group decides stays true afterwards: the wording, the management's last word, who is a member, and approved minutes.
// One group lives through two meetings. Ada's phone has JavaScript; the other pages share one tab without it.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { after, before, test } from "node:test";
import { gather } from "./group.mjs";
import { inspect, photograph, plainReader, turn } from "./screens.mjs";
import { becomes, enterAs, initiative, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

let tavolo, browser, group, phone, tab, readable;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser, { away: [] });
  await tavolo.call("InitiativeService/SetPublication", { workspace, initiative, public: true, withPast: true });
  phone = await group.at("ada", "it", group.path, []);
  const plain = await browser.newContext({
    javaScriptEnabled: false,
    locale: "it",
    viewport: { width: 360, height: 740 },
  });
  tab = await plain.newPage();
  if (process.env.PATIENCE) tab.setDefaultTimeout(Number(process.env.PATIENCE));
  readable = plainReader(browser);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const root = `/w/${workspace}`;
const membership = `${root}/i/${initiative}/membership`;
const text = (page) => page.locator("main").innerText();
const press = (name) => tab.getByRole("button", { name, exact: true }).click();

// visit opens a page without JavaScript as a member of the group, or as a stranger if who is undefined.
async function visit(who, path) {
  await tab.context().clearCookies();
  if (who) await tab.context().addCookies(await group.contexts[who].cookies());
  await tab.goto(path.startsWith("http") ? path : tavolo.base + path);
  return text(tab);
}

// homeLink returns where a link on the start page of a person leads.
async function homeLink(who, name) {
  const home = await group.at(who, "it", "/", []);
  const address = await home.getByRole("link", { name }).getAttribute("href");
  await photograph(home, `home-${who}`);
  await home.close();
  return address;
}

// openVote opens a vote on the current item, and returns how to send further commands about it.
async function openVote(id, question, charter, more = {}) {
  const decision = `${group.session}:${id}`;
  const send = (method, request) => tavolo.call(`DecisionService/${method}`, { workspace, decision, ...request });
  await send("PoseDecision", { item: more.item ?? group.item, question: { clear: question } });
  await send("WriteCharter", {
    charter: { rule: { method: "METHOD_MAJORITY" }, electorate: { rule: "ELECTORATE_RULE_HERE" }, ...charter },
    ratifier: more.ratifier,
  });
  await send("OpenVoting");

  const cast = (choice, people = Object.keys(group.of)) =>
    send("CastBallots", { ballots: people.map((who) => ({ participant: group.of[who], choice })) });
  return { path: `${root}/d/${decision}`, decision, send, cast };
}

const feed = () => fetch(`${tavolo.base}/public/${workspace}/feed.atom?lang=it`).then((r) => r.text());

test("The ballot and the wall state rule and last word, and the director refuses with a reason", async () => {
  const charter = { ratification: "RATIFICATION_MERIT", confirmer: group.of.franco, confirmWithinDays: 20 };
  const vote = await openVote("sabato", "Aprire il sabato?", charter, { ratifier: { clear: "la direttrice" } });
  const terms = /Alla fine decide la direttrice/;

  await phone.locator(".dock .btn-primary").click();
  const choice = phone.locator(".sheet").getByRole("radio", { name: "A favore" });
  await choice.waitFor();
  const [rule, button] = [await phone.getByText(terms).boundingBox(), await choice.boundingBox()];
  assert.ok(rule.y < button.y, "the rule stands below the choices");
  await photograph(phone, "terms");
  assert.match(await visit("bruno", `${vote.path}/ballot`), terms);
  await turn(phone, `${group.path}/projector`);
  await becomes(() => text(phone), terms);

  await vote.cast("CHOICE_FOR");
  await vote.send("CloseVoting");
  await turn(phone, group.path);
  await becomes(() => text(phone), /In attesa della direzione/);
  assert.doesNotMatch(await visit("bruno", `${vote.path}/confirm`), /Invia la risposta/);

  await readable(group.contexts.franco, `${tavolo.base}${vote.path}/confirm`, "confirm");
  assert.match(
    await visit("franco", await homeLink("franco", "Rispondi a 1 richiesta")),
    /in attesa di risposta.*Risposta attesa entro (il |l')/is,
  );
  await tab.getByRole("radio", { name: "No", exact: true }).check();
  await tab.getByRole("textbox", { name: "Motivazione" }).fill("Manca un operatore.");
  await press("Invia la risposta");
  assert.match(await text(tab), /Non accolta.*Manca un operatore/s);
  await becomes(() => text(phone), /Non accolta/);
});

test("A director without a seat confirms by one request's link, until it is revoked", async () => {
  const vote = await openVote("orto", "Fare un orto?", { ratification: "RATIFICATION_MERIT" });
  await vote.cast("CHOICE_FOR");
  await vote.send("CloseVoting");

  await vote.send("RequestConfirmation", {
    linkHash: createHash("sha256").update("secret").digest("base64"),
    sent: true,
  });
  const link = `/confirm/${workspace}/${vote.decision}/secret`;
  const request = await visit(undefined, link);
  assert.match(request, /Fare un orto\?.*Risposta attesa entro (il |l')/s);
  assert.doesNotMatch(request, /Ada|Giulia|Favorevoli 7/);
  await tab.getByRole("radio", { name: "Sì", exact: true }).check();
  await tab.getByLabel("Data da definire").check();
  await press("Invia la risposta");

  await visit("giulia", `${root}/i/${initiative}/management`);
  await tab.getByText("Link per una richiesta: Fare un orto?").click();
  await press("Chiudi il link");
  assert.match(await visit(undefined, link), /non funziona/);
  assert.match(await visit("bruno", `${group.path}/minutes?all`), /Accolta\. Ha risposto la direzione/);
});

test("An objection appears in the room, and the feed waits for the close", async () => {
  const vote = await openVote("giorno", "Lunedì alle 9?", { rule: { method: "METHOD_CONSENT" } });
  await vote.cast("CHOICE_AGAINST", ["bruno"]);
  const act = { kind: "ACT_KIND_OBJECTION_RAISED", objector: group.of.bruno };
  await vote.send("RecordAct", { act, reason: { clear: "Non passa il bus." } });
  await becomes(() => text(phone), /Non passa il bus/);

  // A person amends it, because a program's own wording would not wait.
  await tavolo.callAs(group.contexts.giulia, "DecisionService/AmendProposal", {
    workspace,
    decision: vote.decision,
    text: { clear: "Giovedì alle 15" },
    objector: group.of.bruno,
  });
  await vote.send("BeginRound", { round: "ROUND_CONSENT" });
  await vote.cast("CHOICE_FOR");
  await vote.send("CloseVoting");
  assert.doesNotMatch(await feed(), /Giovedì alle 15/);
});

test("A version of a joint document leaves out the passage that was voted down", async () => {
  const document = { workspace, jointdocument: `${initiative}:casa` };
  const item = `${initiative}:fumo`;
  const send = (method, request) => tavolo.call(`JointDocumentService/${method}`, { ...document, ...request });
  await send("CreateJointDocument", { title: { clear: "Regole della casa" } });
  await send("WritePassage", { by: group.of.ada, text: { clear: "Dopo le 22 si fa silenzio." } });
  await send("WritePassage", { by: group.of.ada, text: { clear: "In cucina si fuma." }, after: 1 });
  await tavolo.call("ItemService/ProposeItem", { workspace, item, title: { clear: "Il fumo" } });
  await send("TablePassage", { by: group.of.ada, passage: 2, item });

  const vote = await openVote("fumo", "Va bene il passo 2?", {}, { item });
  await vote.cast("CHOICE_AGAINST");
  await vote.send("CloseVoting");

  await visit("giulia", `${root}/t/${document.jointdocument}`);
  await press("Pubblica");
  const version = await visit("bruno", `${root}/t/${document.jointdocument}/1`);
  assert.match(version, /si fa silenzio/);
  assert.doesNotMatch(version, /si fuma/);
});

test("Who leaves or is removed has no vote, and the group sees it", async () => {
  await visit("carla", membership);
  await tab.getByRole("link", { name: "Lascia il gruppo" }).last().click();
  await press("Lascia il gruppo");
  assert.match(await text(tab), /Hai lasciato il gruppo/);

  const removal = `${membership}/${group.of.dario}`;
  await visit("giulia", removal);
  await tab.getByLabel("Motivo").fill("Lavora in un altro centro.");
  await tab.locator("[value=end-invitations]").check();
  await press("Togli dal gruppo");
  assert.match(
    await visit("dario", await homeLink("dario", "Non fai più parte")),
    /Non fai più parte.*Lavora in un altro centro/s,
  );
  assert.doesNotMatch(await visit("dario", `${group.path}/minutes`), /Aprire il sabato/);

  const grants = await tavolo.call("AccountService/ListGrants", { workspace, initiative });
  const { account } = grants.grants.find((line) => line.participant === group.of.elena);
  await tavolo.call("AccountService/SetGrant", { workspace, initiative, account });
  const enrolments = [{ ref: { clear: "sole" }, body: "association" }];
  await tavolo.call("InitiativeService/EnrolParticipants", { workspace, initiative, enrolments });

  const vote = await openVote("tutti", "Comprare un tavolo?", { electorate: { rule: "ELECTORATE_RULE_GROUP" } });
  const { electors } = await vote.send("GetDecision");
  const { participants } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative });
  const outside = participants.filter((p) => !electors.some((e) => e.participant === p.participant));
  assert.deepEqual(
    outside.map((p) => p.name || p.ref),
    ["Carla", "Dario", "Elena", "sole"],
  );
  assert.match(await visit("bruno", `${vote.path}/ballot`), /tolte dal gruppo 2 persone/);
  assert.match(await visit("giulia", `${membership}/${group.of.bruno}`), /C'è una votazione aperta/);
  await vote.send("CancelVoting", { reason: { clear: "Era una prova." } });

  const list = await visit("bruno", membership);
  assert.match(list, /Carla.* – Ha lasciato.*Dario – Fuori dal gruppo/s);
  assert.doesNotMatch(list + (await visit("bruno", removal)), /altro centro/);
  await readable(group.contexts.giulia, tavolo.base + membership, "membership");

  const readmit = { workspace, initiative, participant: group.of.elena };
  await assert.rejects(
    tavolo.callAs(group.contexts.giulia, "InitiativeService/ResumeMembership", readmit),
    /not-permitted/,
  );
  await visit("giulia", removal);
  await press("Fai rientrare");
  assert.match(await visit("dario", `${group.path}/minutes`), /Aprire il sabato/);
});

test("The next meeting begins with the approval of the minutes", async () => {
  await tavolo.call("SessionService/CloseSession", { workspace, session: group.session });
  assert.match(await visit("bruno", `${group.path}/minutes`), /Bozza, da approvare/);
  await becomes(feed, /Giovedì alle 15/);
  assert.doesNotMatch(await feed(), /Lunedì alle 9/);
  assert.match(await feed(), /Chi ha votato: Decisionale\. Poteva decidere con il suo voto/);

  const session = `${initiative}:dopo`;
  const next = `${root}/s/${session}`;
  await tavolo.call("SessionService/PrepareSession", { workspace, session, title: { clear: "Incontro dopo" } });
  await tavolo.call("SessionService/OpenSession", { workspace, session });
  await turn(phone, next);
  await becomes(() => text(phone), /Verbale del.*Bozza/s);
  await photograph(phone, "previous-minutes");

  await readable(group.contexts.giulia, `${tavolo.base}${next}/approval`, "approval");
  await visit("giulia", `${next}/approval`);
  await press("Il gruppo approva il verbale");
  await becomes(() => text(phone), /Approvato in questo incontro/);
  const isOnScreen = async () => {
    const { y } = await tab.locator("#state .status").boundingBox();
    return y >= 0 && y < tab.viewportSize().height;
  };
  await becomes(isOnScreen, true, "the phone shows the state of the minutes without scrolling");
  assert.match(await visit("bruno", `${group.path}/minutes`), /Approvato (il |l')/);
});

test("Signing out without recovery words offers them first", async () => {
  await turn(phone, "/me?show=devices");
  await phone.getByRole("button", { name: "Esci da qui" }).click();
  await becomes(() => text(phone), /Non hai le tue sei parole/);
  assert.ok((await tavolo.callAs(group.contexts.ada, "AccountService/GetMe", {})).account, "Ada is signed out at once");

  await phone.getByRole("button", { name: "Esci ora" }).click();
  const account = async () => (await tavolo.callAs(group.contexts.ada, "AccountService/GetMe", {})).account ?? "";
  await becomes(account, "");
});

test("With several groups, the start page is a short list", async () => {
  const other = { workspace, initiative: "orto" };
  await tavolo.call("InitiativeService/OpenInitiative", { ...other, title: { clear: "Gruppo orto" } });
  await tavolo.call("SessionService/PrepareSession", {
    workspace,
    session: "orto:1",
    startsAt: "2099-02-08T14:00:00Z",
  });
  const { secret } = await tavolo.call("AccountService/Invite", other);
  const { memberships } = await enterAs(group.contexts.bruno, tavolo.base, secret, "");
  const { participant } = memberships.find((m) => m.initiative === other.initiative);
  await tavolo.call("InitiativeService/TakeTask", { ...other, participant, text: { clear: "Comprare i semi" } });

  const home = await group.at("bruno", "it", "/", []);
  const row = home.getByRole("link", { name: /^Gruppo orto.*8 febbraio.*1 cosa ti aspetta/ });
  await row.waitFor();
  await inspect(home, "it");
  await photograph(home, "home-groups");
  await row.click();
  await home.getByRole("link", { name: /^Comprare i semi/ }).waitFor();

  const calendar = await home.request.get(`${tavolo.base}/v1/workspaces/${workspace}/sessions/orto:1.ics`);
  assert.match(await calendar.text(), /SUMMARY:Incontro dell'8 febbraio/);
});
