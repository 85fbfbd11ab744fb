// An association follows public decisions without an account, and a programmer runs the examples of /docs.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import { passesAxe } from "./axe.mjs";
import { mailbox } from "./mailbox.mjs";
import { photograph } from "./screens.mjs";
import { initiative, signIn, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

let tavolo, browser, mail, visitor;
const letters = [];

before(async () => {
  mail = await mailbox(letters);
  const more = ["--smtp", `smtp://127.0.0.1:${mail.port}`, "--smtp-from", "avvisi@casa.example.it"];
  [tavolo, browser] = await Promise.all([startTavolo({ more }), startBrowser()]);
  await tavolo.call("InitiativeService/SetPublication", { workspace, initiative, public: true, withPast: true });
  await until("the feed", async () =>
    (await (await fetch(`${tavolo.base}/public/feed.json`)).text()).includes("navetta"),
  );
  visitor = await (await phone()).newPage();
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
  mail?.server.close();
});

const phone = () => browser.newContext({ viewport: { width: 360, height: 740 }, locale: "en" });

test("a phone's first screen of the public page has a decision", async () => {
  await visitor.goto(`${tavolo.base}/public`);
  const { y, height } = await visitor.locator(".rows .row b").first().boundingBox();
  assert.ok(y + height <= 640, `the first decision's wording ends at ${y + height} px`);
});

test("a visitor gets the summary of a filtered list, and ends it", async () => {
  await visitor.goto(`${tavolo.base}/public`);
  await visitor.getByText("Find a decision").click();
  await visitor.getByLabel("Search for a word").fill("navetta");
  await visitor.getByRole("button", { name: "Search" }).click();
  await visitor.getByText("You will follow this list: “navetta”.").waitFor();
  await passesAxe(visitor, "the list");
  await photograph(visitor, "public-filtered");

  await visitor.getByRole("link", { name: "Get a summary by email" }).click();
  await visitor.locator("form .notice-link a[href$='/privacy']").waitFor();
  await visitor.getByLabel("Your email address").fill("volontaria@associazione.example.it");
  await passesAxe(visitor, "the form");
  await photograph(visitor, "summary-form");
  await visitor.getByRole("button", { name: "Send me the link to confirm" }).click();
  await visitor.getByRole("heading", { name: "Now check your email" }).waitFor();

  const linkIn = (letter) => /http\S+\/summaries\/\S+/.exec(letter.text.split("\r\n\r\n").slice(1).join("\n"))[0];
  await visitor.goto(linkIn(await until("the request to confirm", () => letters[0])));
  await passesAxe(visitor, "the lists to confirm");
  await visitor.getByRole("button", { name: "Confirm my choice" }).click();

  const summary = await until("the first summary", () => letters[1]);
  assert.match(summary.text, /navetta[\s\S]*The group: Consultative/);
  assert.doesNotMatch(summary.text, /sala comune/);
  assert.match(summary.raw, /List-Unsubscribe-Post: List-Unsubscribe=One-Click/);

  await visitor.goto(linkIn(summary));
  await passesAxe(visitor, "the lists of an address");
  await photograph(visitor, "summary-lists");
  await visitor.getByRole("button", { name: "Stop this list" }).click();
  await visitor.getByText("Your address is deleted.").waitFor();
  await visitor.goto(linkIn(summary));
  await visitor.getByText("This link has ended, and nothing was changed.").waitFor();
});

test("a department publishes a contact", async () => {
  const context = await phone();
  await signIn(context, tavolo, { grant: "GRANT_ADMINISTER", whole: true });
  const page = await context.newPage();
  await page.goto(`${tavolo.base}/w/${workspace}/contact`);
  await page.getByLabel("Whom can associations contact?").fill("Front office <urp@dsm.example.it>");
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByText("This contact is on the page of public decisions.").waitFor();

  await visitor.goto(`${tavolo.base}/public/${workspace}`);
  await visitor.getByText("Front office <urp@dsm.example.it>").waitFor();
  await photograph(visitor, "public-department");
});

test("a generated client works, and /docs is accessible", async () => {
  const examples = join(import.meta.dirname, "../../../examples/api");
  const options = { cwd: import.meta.dirname, env: { ...process.env, TAVOLO: tavolo.base, TOKEN: tavolo.token() } };
  const run = async (program, ...args) => (await promisify(execFile)(program, args, options)).stdout;

  // Evaluated here, the example finds its library among this folder's packages.
  const figures = readFileSync(join(examples, "figures-of-a-year.mjs"), "utf8");
  const table = await run(process.execPath, "--input-type=module", "--eval", figures, "example", workspace, "2026");
  assert.match(table, /csm-orari.*decisive/);

  await visitor.goto(`${tavolo.base}/docs`);
  await passesAxe(visitor, "the first page");
  await photograph(visitor, "docs");
  await visitor.getByRole("link", { name: "Feeds", exact: true }).click();
  await visitor.getByRole("heading", { name: "PublicAtom" }).waitFor();
});
