// A department passes its signed file to a region, whose evaluator then sees it like any other.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { evaluatorIn } from "./evaluated.mjs";
import { inspect, photograph, turn } from "./screens.mjs";
import { enterAs, open, read, startBrowser, startTavolo } from "./tavolo.mjs";

let sender;
let region;
let browser;

before(async () => {
  const year = { departments: 1, decisions: 24, practice: "tokenistic" };
  [sender, region, browser] = await Promise.all([startTavolo({ year }), startTavolo(), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await Promise.all([sender?.end(), region?.end()]);
});

async function downloadFigures(department) {
  const context = await browser.newContext({ acceptDownloads: true });
  const { secret } = await sender.call("AccountService/Invite", {
    workspace: department.id,
    grant: "GRANT_ADMINISTER",
  });
  await enterAs(context, sender.base, secret, "Ada");

  const page = await open(context, sender.base, `/w/${department.id}/figures`, "it");
  await inspect(page, "it");
  await photograph(page, "send-figures");
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("link", { name: "Scarica il file firmato" }).click(),
  ]);
  return { file: await download.path(), words: await page.locator("main strong").innerText() };
}

test("An evaluator adds another server's department, and finds it on every page", async () => {
  const [department] = (await sender.call("WorkspaceService/ListWorkspaces", {})).workspaces;
  const { file, words } = await downloadFigures(department);

  const page = await open(await evaluatorIn(browser, region), region.base, "/territory/data", "it");
  await page.getByRole("link", { name: "Dipartimenti su altri server" }).click();
  const oversized = { name: "dati.txt", mimeType: "text/plain", buffer: Buffer.alloc(5 << 20, "x") };
  await page.getByLabel("Il file firmato").setInputFiles(oversized);
  await page.getByRole("button", { name: "Aggiungi il file" }).click();
  await page.getByText("Chiedi a chi gestisce questo Tavolo di aggiungerlo.").waitFor();

  await page.getByLabel("Il file firmato").setInputFiles(file);
  await page.getByLabel("Le sette parole del suo server").first().fill(words);
  await page.getByRole("button", { name: "Aggiungi il file" }).click();
  await page.getByText("I dati contano da ora.").waitFor();
  await inspect(page, "it");
  await photograph(page, "received");

  const place = `/territory/region/${department.regionCode}`;
  const year = "?from=2025-01-01&to=2025-12-31";
  for (const [address, expected] of [
    [`${place}?from=2025-01-01&to=2025-06-30`, /Punti proposti da chi usa i servizi \(.*giugno 2025\)non è nel file/],
    [`${place}/decisions${year}`, /Le decisioni di 1 dipartimento sono su un'altra macchina/],
    [`/table3${year}`, /Conta anche 1 dipartimento/],
    [`${place}/decisions${year}&cautions=open`, /\d+ avvertenz[ae]|^Avvertenze$/],
    [place + year, /File del/],
  ]) {
    await turn(page, address);
    await page.getByText(expected).first().waitFor();
    assert.equal(await page.locator("main .problem").count(), 0, address);
  }
  await inspect(page, "it");
  await photograph(page, "territory-received");

  await page.locator("table.by-year").getByRole("link", { name: department.name, exact: true }).click();
  await page.waitForURL(/\/report\?departments=/);
  await read(page);
  assert.ok((await page.locator("h1").innerText()).includes(department.name));
  await photograph(page, "report-received");
});
