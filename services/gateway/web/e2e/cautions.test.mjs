// What stands beside a department's role: what is unconfirmed, cautions and their answers. Also the mark "important to me".
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { session } from "./room.mjs";
import { inspect, photograph, settled } from "./screens.mjs";
import { becomes, enterAs, initiative, open, signIn, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

let tavolo, browser, department;

before(async () => {
  const year = { departments: 1, decisions: 40, practice: "tokenistic" };
  [tavolo, browser] = await Promise.all([startTavolo({ year }), startBrowser()]);
  department = (await tavolo.call("WorkspaceService/ListWorkspaces", {})).workspaces[0].id;
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("Table 3 shows an unconfirmed decisive role apart, except in an earlier citation", async () => {
  const { secret } = await tavolo.call("AccountService/Invite", { workspace: department, grant: "GRANT_READ" });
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
  await context.close();
});

test("An administrator answers a caution, and the report has the answer", async (t) => {
  const { secret } = await tavolo.call("AccountService/Invite", { workspace: department, grant: "GRANT_ADMINISTER" });
  const context = await browser.newContext({ viewport: { width: 360, height: 740 } });
  await enterAs(context, tavolo.base, secret, "Lia");

  const page = await open(context, tavolo.base, `/w/${department}/audit/details`, "it");
  const caution = page.locator(".cautions details").first();
  await caution.locator("summary").click();
  await caution.getByRole("link").first().waitFor();
  await caution.getByLabel("La risposta del dipartimento").fill("Ne parliamo a marzo.");
  await caution.getByRole("button", { name: "Salva la risposta" }).click();
  await caution.locator("q", { hasText: "Ne parliamo a marzo." }).waitFor();
  const discussed = page
    .getByRole("region", { name: "Dalla proposta al risultato" })
    .getByRole("row", { name: /^Discussi/ });
  assert.match(await discussed.getByRole("cell").first().innerText(), /^0\s+\d+ fermi prima$/);
  await settled(page);
  await inspect(page, "it", (text) => t.diagnostic(text));
  await photograph(page, "cautions");

  await page.goto(`${tavolo.base}/w/${department}/report`);
  assert.match(await page.locator("main").innerText(), /Ne parliamo a marzo\./);
  await photograph(page, "cautions report");

  await tavolo.call("InitiativeService/SetPublication", { workspace: department, initiative: "piano", public: true });
  await becomes(async () => (await page.goto(`${tavolo.base}/public/${department}`)).status(), 200);
  assert.match(await page.locator(".matters").innerText(), /Lo dice solo chi scrive il verbale[\s\S]*Non confermato/);
  await photograph(page, "first page public");
  await page.getByRole("link", { name: /^Tutti gli anni/ }).click();
  await page.getByRole("heading", { name: /^Chi decide in/ }).waitFor();
  assert.doesNotMatch(await page.locator("main").innerText(), /Ne parliamo a marzo|non sono passate/);
  await photograph(page, "cautions public");
});

test("A member marks an item with one tap, and the mark survives a reload", async (t) => {
  const example = await startTavolo();
  t.after(() => example.end());
  const item = `${initiative}:panchine`;
  const context = await browser.newContext({ viewport: { width: 360, height: 740 } });
  await signIn(context, example, { name: "Zeno", grant: "GRANT_TAKE_PART", constituency: "user" });
  await example.call("SessionService/PrepareSession", { workspace, session, title: { clear: "Quinto incontro" } });
  await example.call("ItemService/ProposeItem", { workspace, item, title: { clear: "Le panchine" } });
  await example.call("ItemService/AdmitItem", { workspace, item, reason: { clear: "Riguarda tutti." } });
  await example.call("SessionService/SetAgenda", { workspace, session, items: [item] });

  const page = await open(context, example.base, `/w/${workspace}/s/${session}`, "it");
  const mark = page.getByRole("button", { name: "Importante per me" });
  await mark.click();
  await becomes(() => mark.getAttribute("aria-pressed"), "true");
  await page.reload();
  await becomes(() => mark.getAttribute("aria-pressed"), "true");
  await photograph(page, "important");
});
