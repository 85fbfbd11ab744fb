// A department's first page: on the screen without JavaScript, with the lists behind it, and on paper.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { inspectInItalian, photograph } from "./screens.mjs";
import { enterAs, open, startBrowser, startTavolo } from "./tavolo.mjs";

let tavolo;
let browser;
let evaluator;
let department;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo({ year: { departments: 1, decisions: 40 } }), startBrowser()]);
  const { workspaces } = await tavolo.call("WorkspaceService/ListWorkspaces", {});
  department = `/w/${workspaces[0].id}`;
  const { secret } = await tavolo.call("AccountService/Invite", { workspace: workspaces[0].id, grant: "GRANT_READ" });
  evaluator = await browser.newContext();
  await enterAs(evaluator, tavolo.base, secret, "Paola");
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("Without JavaScript, each row of a year leads to as many decisions as it has cells", async () => {
  const plain = await browser.newContext({ javaScriptEnabled: false, storageState: await evaluator.storageState() });
  const page = await plain.newPage();
  await page.goto(`${tavolo.base}${department}/audit?lang=it&role=none&from=`);
  await page.getByRole("combobox", { name: "Periodo" }).selectOption({ index: 0 });
  await page.getByRole("button", { name: "Mostra", exact: true }).click();
  await page.waitForURL(/period=\d/);

  const rows = page.locator(".matter-row:has(.cells)");
  assert.ok((await rows.count()) > 0, "no row has a bar");
  for (const row of await rows.all()) {
    const cells = await row.locator(".cells > *").count();
    await row.getByRole("link", { name: new RegExp(`^${cells} decision`) }).click();
    await page.getByRole("table").waitFor();
    assert.equal(await page.locator("tbody tr").count(), cells);
    await page.goBack();
  }

  await page.getByRole("link", { name: "Gruppi e anni" }).click();
  await page.getByRole("link", { name: "La tua visita" }).first().waitFor();
  await plain.close();
});

test("The first page reads well with a year of decisions", async (t) => {
  const page = await open(evaluator, tavolo.base, `${department}/audit`, "it");
  await inspectInItalian(page, (text) => t.diagnostic(text));
  await photograph(page, "first page");
});

test("On paper the first page fits one sheet", async () => {
  const pixels = (millimetres) => Math.round((millimetres / 25.4) * 96);
  const page = await open(evaluator, tavolo.base, `${department}/report`, "it");
  await page.emulateMedia({ media: "print" });
  await page.setViewportSize({ width: pixels(174), height: pixels(255) });
  const { y, height } = await page.locator(".first-page").boundingBox();
  assert.ok(y + height <= pixels(255), `the page ends at ${y + height} px`);
});

test("A signed-out reader returns to the cited figures", async () => {
  const cited = `${department}/audit?asOf=2026-01-01`;
  const stranger = await browser.newContext();
  const response = await stranger.request.get(tavolo.base + cited, { maxRedirects: 0 });
  assert.equal(new URL(response.headers().location, tavolo.base).searchParams.get("back"), cited);
  await stranger.close();
});
