// The step that asks for the side and for research, and what only the member reads about her absence.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { askInPrivate, found } from "./founding.mjs";
import { inspectInItalian, photograph, plainReader, settled } from "./screens.mjs";
import { becomes, open, startBrowser, startTavolo } from "./tavolo.mjs";

let tavolo, browser, lead, phone, ids, reader;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo({ demo: false }), startBrowser()]);
  lead = await open(await browser.newContext(), tavolo.link, "", "it");
  ids = await found(lead, { names: ["Anna", "Bruno", "Carla"] });
  reader = plainReader(browser);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const call = (method, request) => tavolo.call(method, { workspace: ids.workspace, ...request });
const text = (page) => page.locator("main").innerText();
const follow = (name) => lead.getByRole("link", { name }).click();
const press = (page, name) => page.getByRole("button", { name }).click();
const choose = (page, label) => page.getByLabel(label, { exact: true }).check();
const offer = (page) => page.getByRole("link", { name: "Domande per te" });
const chosen = (page) => page.locator("main input:checked").count();

async function member(name) {
  const { participants } = await call("InitiativeService/GetInitiative", { initiative: ids.initiative });
  return participants.find((person) => person.name === name);
}

async function answersOf(name) {
  const { constituency, employedByDepartment, consents } = await member(name);
  const { unasked, given, version } = consents.find(({ consent }) => consent === "research");
  const research = unasked ? "unasked" : `${given ? "yes" : "no"} to wording ${version}`;
  return `${constituency || "-"}${employedByDepartment ? " employed" : ""}, ${research}`;
}

async function enter(context, name, { shared = false } = {}) {
  const { secret } = await call("AccountService/Invite", { initiative: ids.initiative, grant: "GRANT_TAKE_PART" });
  const page = await open(context, tavolo.base, `/enter#${secret}`, "it");
  await page.getByLabel("Come ti chiami?").fill(name);
  if (shared) await page.getByLabel("Questo dispositivo lo usano più persone").check();
  await page.getByRole("button", { name: "Entra", exact: true }).click();
  await page.getByLabel(`${name}: la tua pagina`).waitFor();
  return page;
}

test("A step starts empty, and saves nothing unfinished", async () => {
  await lead.goto(`${tavolo.base}${ids.group}/people/sides`);
  await askInPrivate(lead, { Marta: ["Lavoro nei servizi", "No"] });
  assert.match(await text(lead), /Anna.*2 di 4/s);
  assert.equal(await chosen(lead), 0);
  await reader(lead.context(), lead.url(), "private-step");

  assert.doesNotMatch(await text(lead), /chi fa ricerca possono/, "one question on a screen");
  await press(lead, "Avanti");
  await lead.getByRole("alert").getByText("o lascia per dopo").waitFor();
  await choose(lead, "Altro");
  await press(lead, "Avanti");
  await lead.getByRole("alert").getByText("dall'elenco").waitFor();
  assert.equal(await chosen(lead), 1);
  assert.equal(await answersOf("Anna"), "-, unasked");
});

test("A wrong tap is corrected, and the next person cannot read the answers", async () => {
  await askInPrivate(lead, { Anna: ["Faccio supporto tra pari (ESP)", "Lavoro anche per il dipartimento", "No"] });
  await becomes(() => answersOf("Anna"), "psw employed, no to wording 5");

  await follow(/Chiedi di nuovo ad .?Anna/);
  await becomes(() => text(lead), /2 di 4/);
  assert.equal(await chosen(lead), 0);
  await askInPrivate(lead, { Anna: ["Uso i servizi", "Sì"] });
  await becomes(() => answersOf("Anna"), "user, yes to wording 5");

  await lead.goBack();
  assert.equal(await chosen(lead), 0);
  await lead.goForward();
});

test("The reminder leads to the open questions, and ends with them", async () => {
  await follow(/Bruno.? più tardi/);
  await becomes(() => text(lead), /4 di 4/);
  await askInPrivate(lead, { Carla: ["Uso i servizi"] });

  await lead.goto(tavolo.base + ids.group);
  await becomes(() => text(lead), /2 persone non hanno detto/);
  await press(lead, "Non chiedermelo più");
  await lead.reload();
  await lead.getByRole("heading", { name: "Prossimo incontro" }).waitFor();
  assert.doesNotMatch(await text(lead), /Chiedi in privato/);
  await lead.evaluate(() => localStorage.clear());
  await lead.reload();
  await follow("Chiedi in privato");
  await askInPrivate(lead, { Bruno: ["Sì"] });
  assert.doesNotMatch(await text(lead), /Perché partecipi al gruppo/);
  await askInPrivate(lead, { Carla: ["No"] });
  assert.equal(await answersOf("Bruno"), "-, yes to wording 5");
  assert.equal(await answersOf("Carla"), "user, no to wording 5");
  await becomes(() => lead.locator("main .row", { hasText: "Carla" }).innerText(), /telefono/);

  await lead.goto(tavolo.base + ids.group);
  await lead.getByRole("heading", { name: "Prossimo incontro" }).waitFor();
  assert.doesNotMatch(await text(lead), /Chiedi in privato/);
});

test("A member who enters by herself gets the same step, and her answers win", async () => {
  const context = await browser.newContext({ viewport: { width: 360, height: 740 } });
  phone = await enter(context, "Dora");
  await offer(phone).click();
  await phone.getByRole("group", { name: "Perché partecipi al gruppo?" }).waitFor();
  assert.equal(await chosen(phone), 0);
  const groupPage = await context.request.get(`${tavolo.base}${ids.group}?lang=it`);
  assert.doesNotMatch(await groupPage.text(), /Chiedi in privato/);

  await lead.goto(`${tavolo.base}${ids.group}/people/sides`);
  await askInPrivate(lead, { Bruno: ["Preferisco non dirlo"] });
  for (const [label, picture, button] of [
    ["Uso i servizi", "private-side", "Avanti"],
    ["No", "private-research", "Salva"],
  ]) {
    await choose(phone, label);
    await settled(phone);
    await photograph(phone, picture);
    await inspectInItalian(phone);
    await press(phone, button);
    await becomes(() => answersOf("Dora"), /^user/, "each answer saves alone");
  }
  await phone.getByRole("heading", { name: "Prossimo incontro" }).waitFor();
  assert.equal(await offer(phone).count(), 0);

  await askInPrivate(lead, { Dora: ["Sono un familiare", "Sì"] });
  assert.equal(await answersOf("Dora"), "user, no to wording 5");
  await follow("Chiedi in privato");
  await lead.getByText("Hai già chiesto a tutti").waitFor();
});

test("On a shared tablet, unsaved answers leave with their person", async () => {
  const context = await browser.newContext();
  await (await enter(context, "Elio", { shared: true })).close();
  const tablet = await enter(context, "Fabia");
  await offer(tablet).click();
  await choose(tablet, "Uso i servizi");

  await press(tablet, "Passa a…");
  await tablet.getByRole("button", { name: "Elio", exact: true }).click();
  await tablet.getByLabel("Elio: la tua pagina").waitFor();
  if (!tablet.url().includes("show=private")) await offer(tablet).click();
  await tablet.getByRole("group", { name: "Perché partecipi al gruppo?" }).waitFor();
  assert.equal(await chosen(tablet), 0);
  await context.close();
});

test("Only the proposer reads that she had sent her apologies", async () => {
  const [marta, anna, dora] = (await Promise.all(["Marta", "Anna", "Dora"].map(member))).map((p) => p.participant);
  const [session, item, decision] = [ids.session, `${ids.initiative}:orto`, `${ids.session}:d1`];
  const send = (method, request) => tavolo.callAs(lead.context(), method, { workspace: ids.workspace, ...request });
  await call("ItemService/ProposeItem", { item, title: { clear: "Un orto" }, proposedBy: dora });
  await send("ItemService/AdmitItem", { item, reason: { clear: "Riguarda tutti." } });
  await send("SessionService/OpenSession", { session });
  await send("SessionService/SetAgenda", { session, items: [item] });
  const seats = [{ participant: marta }, { participant: anna }, { participant: dora, absent: true, excused: true }];
  await send("SessionService/SeatParticipants", { session, seats });
  const wording = { clear: "Facciamo un orto." };
  await send("DecisionService/RecordAgreement", { decision, item, wording, lastWord: "LAST_WORD_GROUP" });
  const { sequence } = await send("SessionService/CloseSession", { session });

  const path = `/w/${ids.workspace}/d/${decision}`;
  const pages = {
    decision: `${path}?at=${sequence}`,
    why: `${path}/why`,
    live: `${path}/live`,
    year: `${ids.group}/people/${dora}/year`,
  };
  for (const [name, address] of Object.entries(pages)) {
    await phone.goto(tavolo.base + address);
    await becomes(() => text(phone), /Hai proposto tu questo punto. Non eri all.incontro, e avevi avvisato/);
    assert.doesNotMatch(await text(phone), /tra chi poteva votare|la regola dava il voto/, name);
    await photograph(phone, `excused-${name}`);
  }

  await lead.goto(`${tavolo.base}${path}/why?who=${dora}`);
  assert.doesNotMatch(await text(lead), /avvisato/);
});
