// An evaluator's visit: she prints the group's decisions, enters the answers without JavaScript, and withdraws them.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { closeMeeting, startEvaluated } from "./evaluated.mjs";
import { everyCheck, inspect, languages, photograph } from "./screens.mjs";
import { initiative, signIn, startBrowser, workspace } from "./tavolo.mjs";

const group = `/w/${workspace}/i/${initiative}`;
let tavolo, browser;

before(async () => {
  // A visit covers twelve months, so it needs a decision of today beside those of the example minutes.
  [tavolo, browser] = await Promise.all([startEvaluated(), startBrowser()]);
  await closeMeeting(tavolo);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("An evaluator records a visit and withdraws it", async (t) => {
  const viewport = { width: 360, height: 740 };
  const eva = await browser.newContext({ viewport });
  await signIn(eva, tavolo, { name: "Eva", grant: "GRANT_READ", whole: true });
  const storageState = await eva.storageState();
  const plain = await (await browser.newContext({ viewport, storageState, javaScriptEnabled: false })).newPage();

  await plain.goto(`${tavolo.base}${group}/decisions?lang=it`);
  await plain.getByRole("link", { name: "La visita di chi valuta" }).click();
  assert.equal(await plain.getByRole("radio", { checked: true }).count(), 0);
  await plain.getByLabel("Quante persone").fill("4");
  const day = await plain.getByLabel("Giorno della visita").inputValue();
  await plain.getByLabel("Giorno e ora del foglio").fill(`${day}T00:00`);
  const questions = await plain.getByRole("group", { name: /È andata così/ }).all();
  assert.ok(questions.length > 0);
  for (const question of questions) await question.getByLabel("Sì").check();
  await plain.getByLabel("Niente").check();
  await plain.getByLabel("Il tuo ente").fill("x".repeat(121));
  await plain.getByRole("button", { name: "Registra la visita" }).click();
  await plain.getByRole("alert").getByText("al massimo 120").waitFor();
  assert.equal(await plain.getByRole("radio", { checked: true }).count(), questions.length);

  await plain.getByLabel("Il tuo ente").fill("Università di Verona");
  await plain.getByRole("button", { name: "Registra la visita" }).click();
  await plain.getByRole("status").getByText("La visita è registrata.").waitFor();

  const page = await eva.newPage();
  for (const language of everyCheck ? languages.toReversed() : ["it"]) {
    await page.goto(`${plain.url()}&lang=${language}`);
    await page.getByRole("main").locator("summary").click();
    await inspect(page, language, (text) => t.diagnostic(text));
    await photograph(page, `visit-${language}`);
  }
  await page.emulateMedia({ media: "print" });
  assert.match(await page.getByRole("main").innerText(), /Come chiedere.*È andata così\?.*Che cosa manca/s);
  assert.doesNotMatch(await page.getByRole("main").innerText(), /Il tuo ente|Le tue visite/);
  await photograph(page, "visit-paper");

  await plain.getByText("Ritira la visita del").click();
  await plain.getByRole("button", { name: "Sì, ritirala" }).click();
  await plain.getByRole("status").getByText("La visita è ritirata.").waitFor();
  assert.equal(await plain.getByRole("heading", { name: "Le tue visite" }).count(), 0);
});
