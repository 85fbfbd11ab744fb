// Outside the tab People, an evaluator's screens count people and show no single one. The server's pages have their
// test in tests/privacy; these are the client's screens, whose documents also have the people who agree to research.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { closeMeeting, evaluatorIn, startEvaluated } from "./evaluated.mjs";
import { decision, session } from "./room.mjs";
import { inspectInItalian, photograph } from "./screens.mjs";
import { open, startBrowser, workspace } from "./tavolo.mjs";

let tavolo;
let browser;
let evaluator;

before(async () => {
  [tavolo, browser] = await Promise.all([startEvaluated(), startBrowser()]);
  evaluator = await evaluatorIn(browser, tavolo);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// textContent includes the closed folds.
const showsNoOne = async (page) => assert.doesNotMatch(await page.locator("main").textContent(), /persona \d/i);

test("The projector leads an evaluator to the meeting in counts", async (t) => {
  const page = await open(evaluator, tavolo.base, `/w/${workspace}/s/${session}/projector`, "it");
  await page.waitForURL((address) => !address.pathname.endsWith("/projector"));
  await page
    .getByText(/^\d+ persone$/)
    .first()
    .waitFor();
  await showsNoOne(page);

  await closeMeeting(tavolo);
  await page.getByRole("link", { name: "Dipingere il cancello?" }).waitFor();
  await showsNoOne(page);
  await inspectInItalian(page, (text) => t.diagnostic(text));
  await photograph(page, "meeting in counts");
});

test("An evaluator asks about a decision without its voters", async () => {
  const page = await open(evaluator, tavolo.base, `/w/${workspace}/d/${decision}/live`, "it");
  await page.locator("#inquiries").waitFor();
  await showsNoOne(page);
  await photograph(page, "inquiry");
});
