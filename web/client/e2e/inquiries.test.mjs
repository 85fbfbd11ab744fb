// An evaluator asks a department about the record of a decision, the facilitator finds the question on the start page
// and answers, and both read the reason of a correction.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { evaluatorIn } from "./evaluated.mjs";
import { inspectInItalian, settled, turn } from "./screens.mjs";
import { initiative, open, signIn, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

const decision = `${initiative}:2026-03-05:apertura`,
  address = `/w/${workspace}/d/${decision}/live`;
const question = "Chi ha deciso di usare questa regola?",
  answer = "Il gruppo, nell'incontro di febbraio.";

let tavolo;
let browser;
let page; // the evaluator's

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  page = await open(await evaluatorIn(browser, tavolo), tavolo.base, address, "it");
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("A department answers an evaluator beside the record", async (t) => {
  await page.getByRole("button", { name: "Chiedi al dipartimento" }).click();
  await page.getByRole("button", { name: "Invia" }).click();
  await page.locator("#inquire-wrong").waitFor();
  await page.getByLabel("Che cosa vuoi sapere su questo verbale?").fill(question);
  await page.getByRole("button", { name: "Invia" }).click();
  await page.getByText(question).waitFor();

  const leads = await browser.newContext({ viewport: { width: 360, height: 740 }, reducedMotion: "reduce" });
  await signIn(leads, tavolo, { name: "Giulia" });
  const home = await open(leads, tavolo.base, "/", "it");
  await home.getByRole("link", { name: /^Rispondi a chi valuta/ }).click();
  await home.getByText(question).waitFor();
  assert.equal(await home.getByRole("button", { name: "Chiedi al dipartimento" }).count(), 0);
  await home.getByRole("button", { name: "Rispondi" }).click();
  await home.getByLabel("La risposta del dipartimento").fill(answer);
  await home.getByRole("button", { name: "Invia" }).click();
  await home.getByText(answer).waitFor();
  await leads.close();

  await page.getByText(answer).waitFor();
  await settled(page);
  await inspectInItalian(page, (text) => t.diagnostic(`inquiry: ${text}`));
});

test("A correction has its reason, and only inside the group the old wording", async () => {
  const { file } = await tavolo.call("MinutesService/ExportMinutes", {
    workspace,
    session: `${initiative}:2026-03-05`,
  });
  const text = Buffer.from(file, "base64").toString().replace("Aprire", "Tenere aperto");
  await tavolo.call("MinutesService/ImportMinutes", {
    name: "verbale.json",
    file: Buffer.from(text).toString("base64"),
    because: "La domanda era scritta male.",
  });
  const corrections = async (reader) => {
    await turn(reader, `/w/${workspace}/d/${decision}`);
    const table = reader.locator("details", { hasText: "Il verbale e le prove" });
    await table.locator("summary").first().click();
    await table.getByText("La domanda era scritta male.").waitFor();
    return table.innerText();
  };
  assert.doesNotMatch(await corrections(page), /Aprire/);

  const leads = await browser.newContext({ reducedMotion: "reduce" });
  await signIn(leads, tavolo, { name: "Gaia" });
  assert.match(await corrections(await open(leads, tavolo.base, "/", "it")), /Aprire[\s\S]*Tenere aperto/);
  await leads.close();
});
