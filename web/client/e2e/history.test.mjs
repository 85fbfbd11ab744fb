// An outcome's history, on pages without JavaScript. Giulia facilitates, and Franco is the director.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { after, before, test } from "node:test";
import { gather } from "./group.mjs";
import { photograph, plainReader } from "./screens.mjs";
import { initiative, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

let tavolo, browser, group, tab, readable;
const link = `/confirm/${workspace}/${initiative}/requests/segreto`;
const idOf = (name) => `${group.session}:${name}`;
const pageOf = (name) => `/w/${workspace}/d/${idOf(name)}`;
const call = (method, request) => tavolo.call(method, { workspace, ...request });

function agree(name, wording, lastWord, more) {
  const outcome = { decision: idOf(name), item: group.item, wording: { clear: wording } };
  return call("DecisionService/RecordAgreement", { ...outcome, lastWord: `LAST_WORD_${lastWord}`, ...more });
}

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser, { away: [] });
  const viewport = { width: 390, height: 800 };
  tab = await (await browser.newContext({ javaScriptEnabled: false, locale: "it", viewport })).newPage();
  readable = plainReader(browser);

  const linkHash = createHash("sha256").update("segreto").digest("base64");
  await call("InitiativeService/NameManagement", { initiative, linkHash, participant: group.of.franco });
  await agree("lago", "Andiamo al lago sabato", "GROUP");
  await agree("computer", "Un computer da 300 euro", "MANAGEMENT");
  await agree("doccia", "Riparare la doccia", "MANAGEMENT");
  await agree("pensilina", "Una pensilina", "ADVICE");
  await call("SessionService/CloseSession", { session: group.session });
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const text = () => tab.locator("main").innerText();
const press = (name) => tab.getByRole("button", { name, exact: true }).last().click();
const choose = (where, name) => where.getByRole("radio", { name, exact: true }).check();
const fill = (where, name, words) => where.getByRole("textbox", { name, exact: true }).fill(words);
const fieldsOf = (name) => tab.getByRole("group", { name }).first();
const sendAnswers = () => tab.getByRole("button", { name: /^Invia/ }).click();

async function visit(who, path) {
  await tab.context().clearCookies();
  if (who) await tab.context().addCookies(await group.contexts[who].cookies());
  await tab.goto(tavolo.base + path);
  return text();
}

async function begin(name, step) {
  await visit("giulia", pageOf(name));
  await tab.getByRole("link", { name: "Scrivi che cosa è successo" }).click();
  assert.equal(await tab.locator("main :is(textarea:visible, :checked)").count(), 0);
  await choose(tab, step);
}

test("A trip that the group calls off keeps its roles, unlike one that others stop", async () => {
  await begin("lago", "L'ha fermata qualcun altro");
  await fill(tab, "Perché?", "Manca il pulmino.");
  await press("Salva");
  assert.match(await tab.getByRole("alert").innerText(), /Manca chi/);
  await tab.getByLabel("Chi?").fill("La ASL");
  await press("Salva");
  assert.match(await visit("ada", pageOf("lago")), /Non sarà attuata.*pulmino.*La ASL.*Consultivo/s);
  assert.doesNotMatch(await text(), /Ritira|Scrivi che cosa/);

  await visit("giulia", pageOf("lago"));
  await press("Ritira: ho sbagliato");
  await begin("lago", "Abbiamo rinunciato noi");
  await fill(tab, "Perché?", "Danno pioggia tutto il giorno.");
  await photograph(tab, "history-own");
  await readable(group.contexts.giulia, tab.url(), "history-form");
  await press("Salva");
  assert.match(await visit("ada", pageOf("lago")), /ha rinunciato.*Ritirato.*pioggia.*Decisionale/s);
});

test("The director corrects a wrong tap, passes a request on, and shuts the link out", async () => {
  await visit(undefined, link);
  await choose(fieldsOf("computer"), "No");
  await fill(fieldsOf("computer"), "Motivazione", "Non tocca a noi.");
  await sendAnswers();

  await tab.getByRole("link", { name: "Correggi una risposta" }).click();
  await fieldsOf("computer").getByText("Correggi la risposta").click();
  await fieldsOf("computer").getByLabel("Risposta errata, da ritirare").check();
  await choose(fieldsOf("computer"), "Sì");
  await fieldsOf("computer").getByLabel("Da attuare entro il").fill("2099-02-28");
  await photograph(tab, "history-correcting");
  await sendAnswers();
  assert.match(await visit("ada", pageOf("computer")), /Accolta.*dice no\. Ritirato.*dice sì.*28 febbraio 2099/s);

  await visit("franco", `/w/${workspace}/i/${initiative}/requests`);
  await choose(fieldsOf("pensilina"), "Decide un altro ente");
  await fill(fieldsOf("pensilina"), "Ente competente", "il Comune");
  await sendAnswers();
  assert.match(await visit(undefined, link), /In attesa di: il Comune.*Con il link non si può cambiare/s);
});

test("What was called done is opened again, and its answer stays with its words", async () => {
  await begin("computer", "È attuata");
  await press("Salva");
  await begin("computer", "Non è ancora attuata");
  await fill(tab, "Che cosa manca?", "Manca la stampante.");
  await press("Salva");
  await photograph(tab, "history");

  const { sequence } = await agree("nuovo", "Un computer da 350 euro", "MANAGEMENT", { inPlaceOf: idOf("computer") });
  const page = await visit("ada", `${pageOf("computer")}?at=${sequence}`);
  assert.match(page, /Ritirato.*dice sì.*Segnalata come attuata.*Non ancora attuata.*stampante/s);
  assert.doesNotMatch(await visit("ada", pageOf("nuovo")), /dice sì/);
  const { decisions } = await call("RoleService/ListRoles", { session: group.session });
  assert.equal(decisions.length, 5);
  await call("DecisionService/TakeBackOutcome", { decision: idOf("nuovo") });
});

test("A member doubts without a name, and the next meeting is asked", async () => {
  await begin("doccia", "La direzione ha risposto");
  await choose(tab, "No");
  await fill(tab, "Perché no?", "Per ora mancano i soldi.");
  await photograph(tab, "history-request");
  await press("Salva");
  await begin("doccia", "La direzione ha dato un'altra risposta");
  await choose(tab, "In parte");
  await press("Salva");
  await begin("doccia", "È attuata");
  await press("Salva");

  await tab.getByText("Rispondi per chi non ha il telefono").click();
  await tab.getByRole("combobox").selectOption(group.of.carla);
  await press("Sì, l'ho visto");
  assert.match(await visit("carla", pageOf("doccia")), /da Giulia.*vista attuata.*Chi: .?Carla.*cambiare idea/s);
  await press("Non ancora");
  await press("Ritira: ho sbagliato");

  assert.match(await visit("bruno", pageOf("doccia")), /dice no.*Riferito da Giulia.*È stata attuata davvero/s);
  await photograph(tab, "history-member");
  await readable(group.contexts.bruno, tab.url(), "history-page");
  await press("Non ancora");
  await tab.getByRole("link", { name: "Va bene così" }).click();
  assert.match(await visit("giulia", pageOf("doccia")), /Qualcuno dice che non è ancora attuata/);
  assert.doesNotMatch(await text(), /Bruno|fatta davvero/);

  const session = `${initiative}:dopo`;
  await call("SessionService/PrepareSession", { session });
  await call("SessionService/OpenSession", { session });
  const meeting = await group.at("giulia", "it", `/w/${workspace}/s/${session}`, []);
  const row = (hasText) => meeting.locator(".since-rows > li", { hasText });
  await row(/lago.*ha rinunciato/).waitFor();
  await row("il Comune").getByRole("link", { name: "pensilina" }).waitFor();
  assert.match(await meeting.locator(".since").innerText(), /lago.*doccia.*pensilina/s);
  await row(/doccia.*Qualcuno dice/)
    .getByText("Non ancora", { exact: true })
    .click();
  await row(/doccia.*Accolta in parte/).waitFor();
});
