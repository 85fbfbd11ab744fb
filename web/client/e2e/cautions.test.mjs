// What stands beside a department's role: what is unconfirmed, cautions and their answers.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { inspect, photograph, settled } from "./screens.mjs";
import { becomes, enterAs, open, startBrowser, startTavolo } from "./tavolo.mjs";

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

test("An administrator answers a caution, and the report has the answer", async (t) => {
  await tavolo.call("InitiativeService/DescribeInitiative", {
    workspace: department,
    initiative: "piano",
    title: { clear: "Il piano" },
    scope: "SCOPE_AREA",
    area: "AREA_REHABILITATION",
  });
  const { secret } = await tavolo.call("AccountService/Invite", { workspace: department, grant: "GRANT_ADMINISTER" });
  const context = await browser.newContext({ viewport: { width: 360, height: 740 } });
  await enterAs(context, tavolo.base, secret, "Lia");

  const page = await open(context, tavolo.base, `/w/${department}/audit/decisions`, "it");
  await page.locator("#cautions summary").click();
  await page.getByRole("link", { name: "Rispondi all'avvertenza" }).first().click();
  await page.getByLabel("La risposta del dipartimento").fill("Ne parliamo a marzo.");
  await page.getByRole("button", { name: "Salva la risposta" }).click();
  await page.locator("#cautions").getByText("Ne parliamo a marzo.").waitFor();
  await settled(page);
  await inspect(page, "it", (text) => t.diagnostic(text));
  await photograph(page, "cautions");

  await page.goto(`${tavolo.base}/w/${department}/report`);
  assert.match(await page.locator("main").innerText(), /Ne parliamo a marzo\./);
  await photograph(page, "cautions report");

  await tavolo.call("InitiativeService/SetPublication", {
    workspace: department,
    initiative: "piano",
    public: true,
    withPast: true,
  });
  await becomes(async () => (await page.goto(`${tavolo.base}/public/${department}`)).status(), 200);
  assert.match(await page.locator("main").innerText(), /Un ruolo non dice se è venuto chi usa i servizi/);
  assert.doesNotMatch(await page.locator("main").innerText(), /Non confermato/);
  await photograph(page, "first page public");
  await page.getByRole("link", { name: /^Leggi a che cosa fare attenzione/ }).click();
  await page.getByRole("heading", { name: /^Chi decide in/ }).waitFor();
  assert.doesNotMatch(await page.locator("main").innerText(), /Ne parliamo a marzo|non sono passate/);
  await photograph(page, "cautions public");
});
