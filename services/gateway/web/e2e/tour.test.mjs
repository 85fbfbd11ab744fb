// Follows the tour of the README, and with EVERY_CHECK that of the Italian one too. The steps come from its text: the
// test presses every name in italics, types what the README says to type, and looks for every quotation.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { languages } from "./screens.mjs";
import { startBrowser, startTavolo } from "./tavolo.mjs";

const english = { file: "README.md", heading: "A tour" };
const italian = { file: "README.it.md", heading: "Un giro di prova" };
const step = new RegExp(
  [
    /(?:[Tt]ype|[Ss]crivi) `(?<typed>[^`]+)` in(?:to)? \*(?<field>[^*]+)\*/,
    /\*(?<pressed>[^*]+)\*/,
    /["«](?<quoted>[^"»]+)["»]/,
    /(?:Open the link of|Apri il link di) (?<person>\w+)/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "g",
);

function readSteps({ file, heading }) {
  const readme = readFileSync(new URL(`../../../../${file}`, import.meta.url), "utf8");
  const tour = new RegExp(`^## ${heading}\n(.*?)^## `, "ms").exec(readme)[1];
  const text = tour.replace(/\*\*.*?\*\*/g, "").replace(/\s+/g, " ");
  return [...text.matchAll(step)];
}

let tavolo, browser;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo({ tour: "en" }), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const visibleText = (page, text, exact) => page.getByText(text, { exact }).filter({ visible: true });

// A search for plain text ignores case, and would take the notebook's «È nel verbale: Il sabato…» for the minutes' heading.
const withSameCase = (text) => new RegExp(text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));

async function follow(page, { typed, field, pressed, quoted }) {
  if (field) {
    const byPlaceholder = page.locator(`[placeholder="${field}"], [aria-placeholder="${field}"]`);
    return page.getByLabel(field, { exact: true }).or(byPlaceholder).last().fill(typed);
  }
  if (quoted) return visibleText(page, withSameCase(quoted)).first().waitFor();

  // An open sheet covers the page, and an item that the note-taker is not working on has the same buttons as hers.
  const controls = page
    .locator(":is(dialog, body:not(:has(dialog))) :is(a, button, summary, label):not(.endings > .act)")
    .filter({ visible: true });
  // The small print of a row can repeat the name of its group, which is the label of another row.
  const labelled = controls.filter({ has: visibleText(page, pressed, true).and(page.locator(":not(.small)")) });
  return labelled
    .or(controls.and(visibleText(page, pressed, true)))
    .first()
    .click();
}

async function followTour(readme, demo) {
  const steps = readSteps(readme);
  assert.ok(steps.length >= 20, `got ${steps.length} steps in ${readme.file}, want at least 20`);

  const page = await (await browser.newContext()).newPage();
  for (const { 0: words, groups } of steps) {
    await (groups.person ? page.goto(demo.linkOf(groups.person)) : follow(page, groups)).catch(async (cause) => {
      throw new Error(`cannot follow ${words}; the screen says:\n${await page.locator("body").innerText()}`, { cause });
    });
  }

  const [decision, role, reason] = steps.slice(-3).map(({ groups }) => groups.quoted);
  const row = await page.getByRole("row").filter({ hasText: decision }).innerText();
  assert.ok(row.includes(role) && row.includes(reason), `the decision's row says: ${row}`);
  assert.equal(
    await page.locator("select[name=period]").inputValue(),
    "all",
    "in January, one year would be nearly empty",
  );
}

test("The demo's year of requests and answers prints on one page", async () => {
  const page = await (await browser.newContext()).newPage();
  await page.goto(tavolo.linkOf("Anna"));

  for (const language of languages) {
    await page.goto(`${tavolo.base}/w/dsm-valle/i/casa/answers?lang=${language}`);
    assert.ok((await page.locator(".board :is(tbody tr, li)").count()) > 0, "the page lists no request");
    const pdf = (await page.pdf({ preferCSSPageSize: true })).toString("latin1");
    assert.equal(pdf.match(/\/Type\s*\/Page\b/g).length, 1, `pages in ${language}`);
  }
});

test("The demo's first address sends a newcomer to the terminal", async () => {
  const page = await (await browser.newContext({ locale: "en" })).newPage();
  await page.goto(tavolo.base);
  await visibleText(page, "Open one of the links in the terminal").waitFor();
});

test("The README's tour leads from a meeting to one person's role", () => followTour(english, tavolo));

test("The Italian README's tour leads there too", { skip: !process.env.EVERY_CHECK }, async (t) => {
  const demo = await startTavolo({ tour: "it" });
  t.after(() => demo.end());
  await followTour(italian, demo);
});
