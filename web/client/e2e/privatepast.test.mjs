// A group becomes public without its past, and an administrator then publishes the past after reading it.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { phone } from "./committee.mjs";
import { inspect, photograph } from "./screens.mjs";
import { becomes, initiative, signIn, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

let tavolo, browser;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("The past is shown before it is published", async () => {
  const context = await browser.newContext(phone);
  await signIn(context, tavolo, { grant: "GRANT_ADMINISTER", whole: true });
  const page = await context.newPage();
  const group = `${tavolo.base}/w/${workspace}/i/${initiative}`;
  const publicList = async () => (await fetch(`${tavolo.base}/public/${workspace}`)).text();

  await page.goto(`${group}/settings/publication?lang=it`);
  await page.getByText("Sì", { exact: true }).click();
  await page.getByText("Le altre decisioni passate restano private.").waitFor();
  await inspect(page, "it");
  await photograph(page, "publication");
  await page.getByRole("button", { name: "Salva" }).click();

  await page.getByText(/\d+ decisioni restano private/).waitFor();
  await photograph(page, "settings-private-past");
  await page.getByRole("link", { name: /Decisioni passate/ }).click();
  const publish = page.getByRole("button", { name: /^Pubblica \d+ decisioni$/ });
  await publish.waitFor();
  await inspect(page, "it");
  await photograph(page, "private-past");
  assert.match(await page.locator("main .rows").innerText(), /navetta/i);
  assert.doesNotMatch(await publicList(), /navetta/i);

  await publish.click();
  await becomes(publicList, /navetta/i, "the public list");

  await page.goto(`${group}/past`);
  await page.getByText("Quando registri l'incontro, le sue decisioni sono pubblicate").waitFor();
});
