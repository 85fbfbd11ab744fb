// What the pages of evaluators do while they load, and with unusual figures. everypage.test.mjs visits each of them.
import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";
import { evaluatorIn, startEvaluated } from "./evaluated.mjs";
import { photograph, turn } from "./screens.mjs";
import { becomes, open, startBrowser, workspace } from "./tavolo.mjs";

const audit = `/w/${workspace}/audit/details`;

let tavolo;
let browser;
let page;

before(async () => {
  [tavolo, browser] = await Promise.all([startEvaluated(), startBrowser()]);
  page = await open(await evaluatorIn(browser, tavolo), tavolo.base, "/", "it");
});
afterEach(() => page.unrouteAll({ behavior: "ignoreErrors" }));
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("Large numbers stay on one line", async () => {
  await page.route("**/tavolo.api.v1.EvidenceService/ListRoleLedger", async (route) => {
    const response = await route.fetch(),
      json = await response.json();
    for (const row of json.rows ?? [])
      row.distribution = { decisive: 10784, consultative: 10784, none: 10784, other: 10784 };
    await route.fulfill({ response, json });
  });
  await turn(page, "/territory/departments");
  const lines = await page
    .locator("td a")
    .evaluateAll((all) => all.map((a) => [a.textContent, a.getClientRects().length]));
  assert.ok(lines.filter(([text]) => text === "10.784").length >= 4, `numbers: ${lines}`);
  assert.deepEqual(
    lines.filter(([, n]) => n > 1),
    [],
  );
});

test("Figures of an earlier filter are pale until the new ones arrive", async () => {
  await turn(page, audit);
  let respond;
  const responded = new Promise((resolve) => {
    respond = resolve;
  });
  await page.route("**/tavolo.api.v1.EvidenceService/ListRoleLedger", async (route) => {
    await responded;
    await route.continue();
  });
  const look = () => page.locator("main").evaluate((e) => `${e.ariaBusy} ${getComputedStyle(e).opacity}`);
  await page.getByRole("rowheader").getByRole("link").first().click();
  await becomes(look, "true 0.5");
  await photograph(page, "outdated");
  respond();
  await becomes(look, "false 1");
});

test("A download of many departments shows how far it is", async () => {
  await turn(page, "/territory/details");
  let finish;
  const finished = new Promise((resolve) => {
    finish = resolve;
  });
  await page.route("**/v1/export/progress/*", (route) => route.fulfill({ json: { done: 3, all: 4 } }));
  await page.route("**/v1/export/tavolo.xlsx*", async (route) => {
    await finished;
    await route.continue();
  });
  const download = page.waitForEvent("download");
  await page.locator("#out").click();
  await page.getByRole("link", { name: /Excel/ }).click();
  await page.locator('progress[value="3"][max="4"]').waitFor();
  assert.equal(await page.getByLabel("Il file si prepara…").count(), 1);
  finish();
  assert.match((await download).suggestedFilename(), /^tavolo-departments.*\.xlsx$/);
  await page.locator("progress").waitFor({ state: "detached" });
});

test("A region without departments says so", async () => {
  await turn(page, "/territory/region/20/ledger");
  await page.getByText("Qui non c'è nessun dipartimento che puoi leggere.").waitFor();
});
