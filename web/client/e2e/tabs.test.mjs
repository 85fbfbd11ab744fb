// An evaluator's tabs in a browser. tests/publishing/tabs_test.go checks what they say, and everypage.test.mjs their look.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { closeMeeting, evaluatorIn, startEvaluated } from "./evaluated.mjs";
import { session } from "./room.mjs";
import { turn } from "./screens.mjs";
import { initiative, open, signIn, startBrowser, workspace } from "./tavolo.mjs";

const audit = `/w/${workspace}/audit`;
let tavolo, browser, page;

before(async () => {
  [tavolo, browser] = await Promise.all([startEvaluated(), startBrowser()]);
  await closeMeeting(tavolo);
  page = await open(await evaluatorIn(browser, tavolo), tavolo.base, "/", "it");
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const link = (name) => page.getByRole("link", { name, exact: true });

test("From the start page, an evaluator goes down through an added area to a decision", async () => {
  await link("Il ruolo nelle regioni e in Italia").click();
  await page.getByText("Regioni e aree").press("Enter");
  await link("Alpi e Po").press("Enter");
  await page.getByRole("heading", { level: 1, name: "Alpi e Po" }).waitFor();
  await link("DSM Esempio").press("Enter");
  await page.waitForURL(/audit$/);
  await link("Decisioni").press("Enter");
  await page.locator(".evaluated a").first().press("Enter");
  await page.waitForURL(/\/d\//);
});

test("A filter applies at once, except under the arrow keys, and Back undoes it", async () => {
  await turn(page, audit);
  const matter = page.getByRole("combobox", { name: "Che cosa riguarda" });
  await matter.selectOption("service");
  await page.waitForURL(/matter=service/);
  assert.equal(await page.locator(".subject").count(), 1);

  await matter.press("ArrowDown");
  await page.getByRole("button", { name: "Mostra", exact: true }).press("Enter");
  await page.waitForURL(/matter=group/);

  await page.goBack();
  await page.waitForFunction(() => document.querySelector("select[name=matter]").value === "service");
});

test("A member reports a missing decision, and the cautions lead to it", async () => {
  const context = await browser.newContext();
  await signIn(context, tavolo, { name: "Zeno", grant: "GRANT_TAKE_PART", constituency: "user" });
  const member = await open(context, tavolo.base, `/w/${workspace}/i/${initiative}/decisions`, "it");
  await member.getByRole("link", { name: "Decisioni che qui mancano" }).click();
  await member.getByRole("link", { name: "Segnala una decisione" }).click();
  await member.getByLabel("Che cosa è stato deciso?").fill("Il giardino chiude alle sei.");
  await member.getByRole("button", { name: "Manda" }).click();
  await member.locator(".rows .text", { hasText: "Il giardino chiude alle sei." }).waitFor();
  await context.close();

  await turn(page, `${audit}/decisions?cautions=open`);
  await page.locator("#cautions a[href$=unlogged]").click();
  await page.getByText("Il giardino chiude alle sei.").waitFor();
  assert.equal(await link("Segnala una decisione").count(), 0);
});

test("An evaluator reads no name in a group, a meeting or a decision", async () => {
  for (const path of [`i/${initiative}/people`, `s/${session}`, `d/${initiative}:2026-03-05:apertura`]) {
    await turn(page, `/w/${workspace}/${path}`);
    assert.doesNotMatch(await page.locator("main").textContent(), /\b(Ada|Bruno|Dario|Elena)\b/, path);
  }
});
