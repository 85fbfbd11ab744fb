// Table 3 counts what the record says about plans, and shows apart what service users have not confirmed.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { inspect, photograph } from "./screens.mjs";
import { enterAs, open, startBrowser, startTavolo } from "./tavolo.mjs";

let tavolo;
let browser;

before(async () => {
  const year = { departments: 1, decisions: 24, practice: "tokenistic" };
  [tavolo, browser] = await Promise.all([startTavolo({ year }), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("An unconfirmed decisive role stands apart, except in an earlier citation", async () => {
  const [{ id: workspace }] = (await tavolo.call("WorkspaceService/ListWorkspaces", {})).workspaces;
  const { secret } = await tavolo.call("AccountService/Invite", { workspace, grant: "GRANT_READ" });
  const context = await browser.newContext();
  await enterAs(context, tavolo.base, secret, "Rita");

  const page = await open(context, tavolo.base, "/table3", "it");
  await page.getByText("Di questi, non confermati: 1.").waitFor();
  await inspect(page, "it");
  await photograph(page, "table3-apart");

  const now = new Date().toISOString();
  await page.goto(`${tavolo.base}/table3?asOf=${now}&knownAt=${now}&figures=3`);
  await page.getByText("La tavola 3 segue le regole precedenti").waitFor();
  assert.equal(await page.getByText("non confermati").count(), 0);
});
