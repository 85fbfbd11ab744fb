// A request's way to the management and back, on pages without JavaScript. Giulia facilitates, and Franco is the director.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { after, before, test } from "node:test";
import { gather } from "./group.mjs";
import { photograph, plainReader } from "./screens.mjs";
import { initiative, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

let tavolo, browser, group, tab, readable, link;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser, { away: [] });
  const viewport = { width: 390, height: 800 };
  tab = await (await browser.newContext({ javaScriptEnabled: false, locale: "it", viewport })).newPage();
  readable = plainReader(browser);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const text = () => tab.locator("main").innerText();
const press = (name) => tab.getByRole("button", { name, exact: true }).click();
const unfold = (name) => tab.locator("summary", { hasText: name }).click();
const fieldsOf = (name) => tab.getByRole("group", { name }).first();
const choose = (where, name) => where.getByRole("radio", { name, exact: true }).check();
const pageOf = (id) => `/w/${workspace}/d/${group.session}:${id}`;
const settings = `/w/${workspace}/i/${initiative}/management`;
const allRequests = `/w/${workspace}/i/${initiative}/requests`;

async function visit(who, path) {
  await tab.context().clearCookies();
  if (who) await tab.context().addCookies(await group.contexts[who].cookies());
  await tab.goto(path.startsWith("http") ? path : tavolo.base + path);
  return text();
}

async function tell(id, step, words) {
  await visit("giulia", `${pageOf(id)}/happened`);
  await tab.getByRole("radio", { name: step }).check();
  if (words) await tab.locator("textarea:visible").fill(words);
  await press("Salva");
}

function record(method, id, wording, more) {
  const request = { workspace, decision: `${group.session}:${id}`, item: group.item, wording: { clear: wording } };
  return tavolo.call(`DecisionService/${method}`, { ...request, ...more });
}
const advise = (id, wording, more) => record("RecordAgreement", id, wording, { lastWord: "LAST_WORD_ADVICE", ...more });

test("The facilitator sends a letter, and names who answers the rest", async () => {
  await advise("navetta", "Una navetta per Ada");
  await advise("domenica", "Il Centro aperto la domenica");
  await visit("giulia", `${pageOf("navetta")}/request`);
  await press("Copia per un messaggio");
  assert.match(await visit(undefined, (await text()).match(/http\S+/)[0]), /2 richieste in attesa/);

  // Earlier versions made one link for all requests.
  const linkHash = createHash("sha256").update("secret").digest("base64");
  await tavolo.call("InitiativeService/NameManagement", { workspace, initiative, linkHash });
  link = `/confirm/${workspace}/${initiative}/requests/secret`;

  await visit("giulia", settings);
  await tab.locator("select[name=who]").selectOption(group.of.franco);
  await press("Salva");
  await record("RecordMemberRequest", "fontanella", "Una fontanella in giardino", { by: group.of.bruno });
  await advise("orari", "Quando riapre lo sportello?", { openQuestion: true });
  await advise("pensilina", "Una pensilina", { otherBody: { clear: "il Comune" } });

  const duringMeeting = await visit(undefined, link);
  assert.match(duringMeeting, /2 richieste in attesa.*Una navetta per.*la domenica/s);
  assert.doesNotMatch(duringMeeting, /Ada|Giulia|fontanella/);
  await tavolo.call("SessionService/CloseSession", { workspace, session: group.session });
  assert.match(await visit(undefined, link), /4 richieste in attesa.*Richiesta di una persona del gruppo/s);
});

test("The director answers several requests at once, and loses nothing to an error", async () => {
  const home = await group.at("franco", "it", "/", []);
  const address = await home.getByRole("link", { name: "Rispondi a 4 richieste" }).getAttribute("href");
  await photograph(home, "home-management");
  await home.close();
  assert.doesNotMatch(await visit("franco", address), /pensilina/);
  await readable(group.contexts.franco, tab.url(), "answers");
  assert.equal(await tab.locator("textarea:visible, :checked").count(), 0);

  const [bus, sunday, water] = ["navetta", "domenica", "fontanella"].map(fieldsOf);
  await choose(bus, "In parte");
  await bus.getByRole("textbox", { name: "Che cosa sarà attuato" }).fill("Un sabato al mese.");
  await bus.getByLabel("Da attuare entro il").fill("2099-04-03");
  await choose(sunday, "No");
  await choose(water, "Sì");
  await water.getByLabel("Da attuare entro il").fill("2001-05-31");
  await choose(fieldsOf("sportello"), "Non ancora");
  await choose(fieldsOf("sportello"), "Annulla la scelta");
  await press("Invia le risposte");
  assert.match(await tab.getByRole("alert").innerText(), /Nessuna risposta è stata inviata.*domenica: .*il motivo/s);

  await sunday.getByRole("textbox", { name: "Motivazione" }).fill("Mancano gli operatori.");
  await photograph(tab, "answers-filled");
  await press("Invia le risposte");
  assert.match(await text(), /Solo alcune.*fontanella.*già passata.*Risposte registrate.*domenica.*navetta/s);
  assert.doesNotMatch(await tab.content(), /Un sabato al mese/);
  await photograph(tab, "answers-partly");

  await water.getByLabel("Da attuare entro il").fill("2099-05-31");
  await press("Invia le risposte");
  assert.match(await text(), /1 risposta inviata.*Accolta.*31 maggio 2099.*ancora in attesa.*sportello/s);
  await readable(group.contexts.franco, tab.url(), "answers-sent");
});

test("The management corrects an answer that was written down for it", async () => {
  await tell("orari", "La direzione ha risposto", "A marzo.");
  assert.match(await visit("franco", allRequests), /non più in attesa.*Giulia.* ha scritto .*ha risposto.*A marzo/s);
  await readable(group.contexts.franco, tab.url(), "answers-written");

  assert.doesNotMatch(await visit(undefined, link), /Giulia/);
  await fieldsOf("sportello").getByText("Correggi la risposta").click();
  await choose(tab, "Risposta scritta");
  await tab.locator("textarea:visible").fill("Ad aprile.");
  await press("Invia la risposta");
  assert.match(await visit("giulia", pageOf("orari")), /La direzione risponde.*Ad aprile/s);

  await visit("giulia", settings);
  await unfold("Link per tutte le richieste");
  await press("Chiudi il link");
  assert.match(await visit(undefined, link), /non funziona/);
});

test("Between meetings the facilitator marks a request done, or stops waiting", async () => {
  await tell("fontanella", "È attuata");
  assert.match(await text(), /Attuata/);

  await tell("pensilina", "L'abbiamo consegnata");
  await tell("pensilina", "Non aspettiamo più");
  await tab.getByRole("button", { name: "Ritira" }).last().click();
  assert.match(await text(), /In attesa di: il Comune/);
});
