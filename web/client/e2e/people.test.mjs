// Members without a phone: the facilitator adds them, records their answers and prints their card.
// The facilitator's pages run without JavaScript.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { gather } from "./group.mjs";
import { inspectInItalian, photograph, plainReader, settled, turn } from "./screens.mjs";
import { becomes, initiative, open, signIn, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

let tavolo, browser, group, tab, reader, leadPage;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser);
  const plain = await browser.newContext({ javaScriptEnabled: false, locale: "it" });
  await plain.addCookies(await group.contexts.giulia.cookies());
  tab = await plain.newPage();
  if (process.env.PATIENCE) tab.setDefaultTimeout(Number(process.env.PATIENCE));
  reader = plainReader(browser);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const people = `/w/${workspace}/i/${initiative}/people`;
const text = (page = tab) => page.locator("main").innerText();
const press = (name, page = tab) => page.getByRole("button", { name, exact: true }).click();
const follow = (name, page = tab) => page.getByRole("link", { name }).first().click();
const newPhone = () => browser.newContext({ viewport: { width: 360, height: 740 }, reducedMotion: "reduce" });

const readable = (path, name) => reader(group.contexts.giulia, tavolo.base + path, name);

// showLead shows a screen to the facilitator, with JavaScript.
async function showLead(path = group.path) {
  if (leadPage) await turn(leadPage, path);
  else leadPage = await group.at("giulia", "it", path);
  return leadPage;
}

async function member(name) {
  const { participants } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative });
  return participants.find((person) => person.name === name);
}

async function enrol(name) {
  const enrolments = [{ name: { clear: name } }];
  const request = { workspace, initiative, byName: true, enrolments };
  await tavolo.callAs(group.contexts.giulia, "InitiativeService/EnrolParticipants", request);
  return (await member(name)).participant;
}

test("The facilitator adds a member by name and records her answers", async () => {
  await tab.goto(tavolo.base + people);
  await follow("Aggiungi una persona");
  await tab.getByLabel("Nome", { exact: true }).fill("Hanna");
  for (const label of ["Uso i servizi", "Sì"]) await tab.getByLabel(label, { exact: true }).check();
  await press("Aggiungi al gruppo");
  const hanna = (await member("Hanna")).participant;
  await tab.goto(`${tavolo.base}${people}/${hanna}`);
  assert.match(
    await text(),
    /Usa i servizi\s+Detto a Giulia, che lo ha scritto il.*Nome nel verbale\s+Da chiedere.*ricerca\s+Sì/s,
  );

  await follow(/^Cambia ?: Nome nel verbale/);
  await tab.getByLabel("Sì, con quello che dice").check();
  await press("Salva");
  assert.match(await text(), /Nome nel verbale\s+Sì, con quello che dice\s+Detto a Giulia/);

  await readable(`${people}/new`, "person-add");
  await readable(`${people}/${hanna}`, "person");
});

test("A member cannot open the pages about other members", async () => {
  for (const path of [
    "new",
    "answers",
    "sides",
    "waiting",
    group.of.bruno,
    `${group.of.bruno}/card`,
    `${group.of.bruno}/year`,
  ]) {
    const response = await group.contexts.ada.request.get(`${tavolo.base}${people}/${path}`);
    assert.ok([403, 404].includes(response.status()), `${path}: ${response.status()}`);
  }
});

test("With her card a member reads what was entered for her, and is told to replace its words", async () => {
  await tab.goto(`${tavolo.base}${people}/${(await member("Hanna")).participant}`);
  await press("Stampa la sua tessera");
  const words = (await tab.locator(".card-words b").allInnerTexts()).join(" ");
  assert.match(await tab.locator(".personal-card").innerText(), /legge quello che chi facilita.*ha visto le parole/);
  await photograph(tab, "card");

  const phone = await open(await newPhone(), tavolo.base, "/enter", "it");
  await phone.locator("main summary").first().click();
  await phone.locator("#words").fill(words);
  await phone.locator("#words").locator("xpath=ancestor::form").getByRole("button").first().click();
  await becomes(() => text(phone), /Giulia ha stampato la tua tessera.*Uso i servizi\s+Detto a Giulia/s);
  await settled(phone);
  await photograph(phone, "me-by-card");
  await inspectInItalian(phone);
  await phone.context().close();

  const borrowed = await newPhone();
  await signIn(borrowed, tavolo, { name: "Ornella", grant: "GRANT_TAKE_PART" });
  const page = await open(borrowed, tavolo.base, "/enter", "it");
  await page.getByLabel("Il tuo codice").fill(words);
  await page.getByRole("button", { name: "Avanti" }).click();
  await page.getByText("Chi usa questo dispositivo può scegliere il tuo nome").first().waitFor();
  await borrowed.close();
});

test("Removing a person recommends ending the open invitations", async () => {
  const { secret } = await tavolo.call("AccountService/Invite", { workspace, initiative, grant: "GRANT_TAKE_PART" });
  await tab.goto(`${tavolo.base}${people}/${group.of.dario}`);
  await follow("Togli Dario dal gruppo");
  await tab.getByRole("link", { name: "unisci i due nomi" }).waitFor();
  assert.equal(await tab.locator("main input:checked").count(), 0);
  await readable(new URL(tab.url()).pathname, "removal");
  await tab.getByLabel("Ritira ogni invito (consigliato)").check();
  await tab.getByLabel("Motivo").fill("Lavora in un altro centro.");
  await press("Togli dal gruppo");

  const phone = await newPhone();
  const data = { secret, name: "Daria" };
  assert.ok(!(await phone.request.post(`${tavolo.base}/tavolo.api.v1.AccountService/Enter`, { data })).ok());
  await phone.close();
});

test("The start page leads a member to her role and her proposals", async () => {
  const decision = `${group.session}:aiuola`;
  const send = (method, request) => tavolo.call(`DecisionService/${method}`, { workspace, decision, ...request });
  await send("PoseDecision", { item: group.item, question: { clear: "Fare un'aiuola?" } });
  await send("WriteCharter", {
    charter: { rule: { method: "METHOD_MAJORITY" }, electorate: { rule: "ELECTORATE_RULE_HERE" } },
  });
  await send("OpenVoting");
  await send("CastBallots", {
    ballots: ["ada", "bruno", "elena"].map((who) => ({ participant: group.of[who], choice: "CHOICE_FOR" })),
  });
  await send("CloseVoting");

  const phone = await group.at("ada", "it", "/");
  await follow("Il tuo ruolo", phone);
  await becomes(() => text(phone), /Decisionale in 1 decisione su 1.*Fare un.aiuola.*Il giardino\s+Approvata/s);
  await photograph(phone, "own-year");
  await reader(group.contexts.ada, phone.url(), "own-year");
  await phone.close();
});

test("Before silence blocks a consent, the facilitator marks the silent person absent", async () => {
  const decision = `${group.session}:panchina`;
  const send = (method, request) =>
    tavolo.callAs(group.contexts.giulia, `DecisionService/${method}`, { workspace, decision, ...request });
  await send("PoseDecision", { item: group.item, question: { clear: "Comprare una panchina?" } });
  await send("WriteCharter", {
    charter: { rule: { method: "METHOD_CONSENT" }, electorate: { rule: "ELECTORATE_RULE_HERE" } },
  });
  await send("OpenVoting");
  await send("CastBallots", {
    ballots: ["giulia", "ada", "bruno", "elena"].map((who) => ({ participant: group.of[who], choice: "CHOICE_FOR" })),
  });

  const lead = await showLead();
  await press("Chiudi la votazione", lead);
  const markAbsent = lead.getByRole("button", { name: "Franco non è qui" });
  await markAbsent.waitFor();
  await photograph(lead, "mark-absent");
  await markAbsent.click();
  await markAbsent.waitFor({ state: "detached" });
  await press("Sì, chiudi la votazione", lead);
  await becomes(async () => (await send("GetDecision")).outcome, "OUTCOME_ADOPTED");
});

test("Before a vote by sides, the facilitator asks who shows her side", async () => {
  const [nora, olga] = [await enrol("Nora"), await enrol("Olga")];
  await tavolo.call("InitiativeService/DeclareCapacity", {
    workspace,
    initiative,
    participant: olga,
    constituency: "user",
  });
  const seats = [nora, olga].map((participant) => ({ participant }));
  await tavolo.call("SessionService/SeatParticipants", { workspace, session: group.session, seats });
  const decision = `${group.session}:orto`;
  const send = (method, request) => tavolo.call(`DecisionService/${method}`, { workspace, decision, ...request });
  await send("PoseDecision", { item: group.item, question: { clear: "Fare un orto?" } });
  const electorate = { rule: "ELECTORATE_RULE_HERE", constituencies: ["user"] };
  await send("WriteCharter", { charter: { rule: { method: "METHOD_MAJORITY" }, electorate } });

  const phone = await group.at("ada", "it", group.path, []);
  await phone.getByRole("link", { name: "Scegli se far sapere la tua parte al gruppo" }).waitFor();
  await photograph(phone, "sides-announced");
  await follow("Scegli se far sapere la tua parte al gruppo", phone);
  await phone.getByRole("checkbox", { name: /^Il gruppo può leggere questa risposta/ }).check();
  await photograph(phone, "sides-own-answer");
  await press("Salva", phone);

  const lead = await showLead();
  await press("Apri la votazione", lead);
  const notice = lead.locator(':has(> a[href*="/people/sides"])', { hasText: "Il gruppo non conosce la parte" });
  await notice.waitFor();
  await photograph(lead, "sides-hidden");

  const round = await notice.getByRole("link").getAttribute("href");
  await readable(`${round}&after=${nora}`, "sides-question");
  await tab.goto(`${tavolo.base}${round}&after=${nora}`);
  assert.match(await text(), /Chiedi in privato a Olga.*tutto il gruppo saprà/s);
  await tab.getByRole("radio", { name: "Sì, può saperlo" }).check();
  await press("Salva");

  const voters = async () =>
    (await send("GetDecision")).plannedElectors.filter((e) => e.standing === "STANDING_BINDING_VOTE");
  await becomes(
    async () =>
      (await voters())
        .map((e) => e.participant)
        .sort()
        .join(),
    [group.of.ada, olga].sort().join(),
  );
  await phone.close();
});

test("A show of hands takes the advice of people without a phone", async () => {
  const decision = `${group.session}:serra`;
  const send = (method, request) => tavolo.call(`DecisionService/${method}`, { workspace, decision, ...request });
  await tavolo.call("DecisionService/StrikeDecision", { workspace, decision: `${group.session}:orto` });
  await send("PoseDecision", { item: group.item, question: { clear: "Fare una serra?" } });
  const electorate = { rule: "ELECTORATE_RULE_HERE", constituencies: ["user"], othersAdvise: true };
  await send("WriteCharter", { charter: { rule: { method: "METHOD_MAJORITY" }, electorate } });
  await send("OpenVoting");

  const lead = await showLead();
  await press("Per alzata di mano", lead);
  await lead.getByRole("group", { name: "Nora", exact: true }).getByRole("radio", { name: "Contro" }).check();
  await press("Tutti a favore", lead);
  await photograph(lead, "hands-advice");
  await press("Registra e chiudi la votazione", lead);
  await becomes(async () => (await send("GetDecision")).outcome, "OUTCOME_ADOPTED");

  const who = (await member("Nora")).participant;
  const { decisions } = await tavolo.call("RoleService/ListRoles", { workspace, initiative, who });
  assert.equal(decisions.filter(({ roles }) => roles[0].role === "consultative").length, 1);
  await lead.close();
});
