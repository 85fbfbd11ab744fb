// Follows the tour of the README, and with EVERY_CHECK that of the Italian one too. The steps come from its text: the
// test presses the names in italics, types what the README says to type, and looks for every quotation.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { languages } from "./screens.mjs";
import { startBrowser, startTavolo } from "./tavolo.mjs";

const english = { file: "README.md", heading: "A tour", viewport: { width: 1280, height: 720 } };
const italian = { file: "README.it.md", heading: "Un giro di prova", viewport: { width: 390, height: 844 } };
const step = new RegExp(
  [
    /(?:[Tt]ype|[Ss]crivi) `(?<typed>[^`]+)` in(?:to)? \*(?<field>[^*]+)\*/,
    /(?:with|con) \*(?<mentioned>[^*]+)\*/,
    /\*(?<pressed>[^*]+)\*/,
    /["«](?<quoted>[^"»]+)["»]/,
    /(?<newWindow>a private window|una finestra privata)/,
    /(?<=\s)(?<owner>\w+)'s window|finestra di (?<proprietaria>\w+)/,
    /(?:[Oo]pen the link of|[Aa]pri il link di) (?<person>\w+)/,
    /(?<publicPage>the public page|la pagina pubblica)/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "g",
);
const mostSteps = 6;

function readActions({ file, heading }) {
  const readme = readFileSync(new URL(`../../../${file}`, import.meta.url), "utf8");
  const list = new RegExp(`^## ${heading}\n.*?^(1\\. .*?)\n\n`, "ms").exec(readme)[1];
  assert.ok(list.match(/^\d+\. /gm).length <= mostSteps, `${file} has more than ${mostSteps} steps`);

  const text = list.replace(/\*\*.*?\*\*/g, "").replace(/\s+/g, " ");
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

// A search for plain text ignores case.
const withSameCase = (text) => new RegExp(text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));

async function follow(page, { typed, field, pressed, mentioned, quoted }) {
  if (field) return page.getByLabel(field, { exact: true }).fill(typed);
  if (quoted) return visibleText(page, withSameCase(quoted)).first().waitFor();
  if (mentioned) return page.getByRole("button", { name: mentioned, exact: true }).waitFor();

  return page
    .locator(":is(dialog, body:not(:has(dialog))) :is(a, button, label)") // an open sheet covers the page
    .filter({ visible: true })
    .filter({ hasText: new RegExp(`^\\s*${withSameCase(pressed).source}\\s*$`) })
    .or(page.locator(`[data-number="${pressed}"]`)) // a style sheet draws the number of an item
    .first()
    .click();
}

const countSquares = (page) => page.locator(".answer .square").count();

async function followTour(readme, demo) {
  const newWindow = async () => (await browser.newContext({ viewport: readme.viewport })).newPage();
  const overview = await newWindow();
  await overview.goto(demo.linkOf("Vera"));
  const squaresBefore = await countSquares(overview);

  const windows = {};
  let page = await newWindow();
  const act = async ({ newWindow: opensWindow, owner, proprietaria, person, publicPage, ...onPage }) => {
    if (opensWindow) page = await newWindow();
    else if (owner ?? proprietaria) page = windows[owner ?? proprietaria];
    else if (publicPage) await page.goto(demo.publicLink);
    else if (person) {
      windows[person] = page;
      await page.goto(demo.linkOf(person));
    } else await follow(page, onPage);
  };
  const actions = readActions(readme);
  for (const { 0: words, groups } of actions) {
    await act(groups).catch(async (cause) => {
      throw new Error(`cannot follow ${words}; the screen says:\n${await page.locator("body").innerText()}`, { cause });
    });
  }

  assert.notEqual(windows.Anna, windows.Chiara, "Anna votes in a window of her own");
  const [, firstEntry] = /<entry>.*?<title>(.*?)<\/title>/s.exec(await page.locator("body").innerText());
  assert.ok(firstEntry.startsWith(actions.at(-1).groups.quoted), `the feed begins with: ${firstEntry}`);
  await overview.reload();
  assert.equal(await countSquares(overview), squaresBefore + 1, "squares on the overview");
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

test("The README's tour leads from a vote to its role and its feed", () => followTour(english, tavolo));

test("The Italian README's tour leads there on a phone", { skip: !process.env.EVERY_CHECK }, async (t) => {
  const demo = await startTavolo({ tour: "it" });
  t.after(() => demo.end());
  await followTour(italian, demo);
});
