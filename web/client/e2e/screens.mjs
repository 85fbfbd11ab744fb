// What holds for every screen in every language: it can be read and used by everybody.
import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { accessible, everyRule } from "./axe.mjs";
import { brokenWords } from "./brokenwords.mjs";
import { gulpease, isSentence, passages } from "./gulpease.mjs";
import { holds, read } from "./tavolo.mjs";

export { accessible };
export const languages = ["it", "en", "it-x-facile"];

// EVERY_CHECK=1 adds the languages, widths and variants that reach no other code than those of the usual run.
export const everyCheck = Boolean(process.env.EVERY_CHECK);

const least = { it: 60, "it-x-facile": 80 };

// settled waits until a screen shows all that it asks for.
export async function settled(page) {
  // Playwright may never see the end of a request that the previous page began while it was being left. The network
  // then never counts as idle, and the page's own signs of loading decide alone.
  await page.waitForLoadState("networkidle", { timeout: 10_000 }).catch((error) => {
    if (error.name !== "TimeoutError") throw error;
  });
  await holds(page, isLoaded);
}

const isLoaded = () => document.querySelector("h1")?.checkVisibility() && !document.querySelector(".loading, .live-state.joining, main[aria-busy=true]");
const isOfServer = () => document.body.matches(".page");

export const unknown = "/somewhere"; // an address that leads nowhere

// The screens of the client (src/route.ts). All other addresses are pages of the server.
export const clientScreen = /^\/(|admin|me|enter|somewhere|following|w\/[^/]+\/(i\/[^/]+(\/(settings.*|start|past|meetings\/new))?|s\/[^/]+(\/projector)?|d\/[^/]+\/live))$/;

// turn shows another screen on an open page, as a link does. Within the client that costs a fifth of opening a page.
export async function turn(page, path) {
  const target = new URL(path, page.url());
  if (!clientScreen.test(target.pathname) || (await page.evaluate(isOfServer))) {
    await page.goto(target.href);
    const isComplete = !clientScreen.test(target.pathname) && (await page.evaluate(isOfServer));
    return isComplete ? holds(page, isLoaded) : settled(page);
  }

  const away = new URL(page.url()).pathname === unknown;
  for (const to of new Set([unknown, path])) { // no element of the previous screen remains
    if (to === unknown && away) continue;
    await page.evaluate((address) => {
      globalThis.left = document.querySelector("h1");
      history.pushState(null, "", address);
      dispatchEvent(new PopStateEvent("popstate"));
    }, to);
    await holds(page, () => !globalThis.left?.isConnected && document.querySelector("h1"));
  }
  await settled(page);
}

// listen gathers what the browser complains about; that something is not found, or not for this person, is said on the page.
export function listen(page) {
  const complaints = [];
  page.on("console", (m) => { if (m.type() === "error" && !/status of (401|403|404)/.test(m.text())) complaints.push(m.text()); });
  page.on("pageerror", (e) => complaints.push(e.message));
  return complaints;
}

// plainReader returns a function that tries a page without JavaScript on a phone, as the person who is signed in to a context. axe needs
// scripts, so this happens in a browser context of its own. All calls share its tab, because a new one takes a second.
export function plainReader(browser) {
  let tab;
  return async (context, address, what) => {
    tab ??= await browser.newContext({ viewport: { width: 360, height: 740 } }).then((c) => c.newPage());
    await tab.context().clearCookies();
    await tab.context().addCookies(await context.cookies());
    for (const language of everyCheck ? ["it-x-facile", "en", "it"] : ["it"]) {
      await tab.goto(`${address}${address.includes("?") ? "&" : "?"}lang=${language}`);
      const over = await tab.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
      assert.equal(over, 0, `${what} scrolls sideways (${language})`);
      await accessible(tab, what);
    }
    if (process.env.SHOTS) await tab.screenshot({ path: join(process.env.SHOTS, `${what}.png`), fullPage: true });
  };
}

// shown describes which elements of a page can be seen, and their colours: those of its own content, and those of the frame around it.
const shown = () => {
  const parts = { content: "", frame: "" };
  for (const e of document.body.querySelectorAll("*")) {
    if (!e.checkVisibility()) continue;
    const { color, backgroundColor } = getComputedStyle(e);
    parts[e.closest("main") && !e.closest(".crumbs") ? "content" : "frame"] += `${e.localName} ${e.getAttribute("class")} ${color} ${backgroundColor},`;
  }
  return parts;
};

async function resize(page, width) {
  const now = page.viewportSize();
  if (now?.width !== width || now.height !== 900) await page.setViewportSize({ width, height: 900 });
}

async function fits(page, width) {
  await resize(page, width);
  const over = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
  assert.equal(over, 0, `scrolls sideways at ${width} px`);
}

const framesTriedOnPhones = new Set();

// fitsAndIsAccessible tries every rule on a wide screen. On a phone it tries them again if other content shows there, or a frame that is new; if not, only
// sizes can differ.
async function fitsAndIsAccessible(page) {
  if (everyCheck) await fits(page, 640); // a wide screen at 200 %
  await fits(page, 1280);
  await accessible(page, "at 1280 px");
  const wide = await page.evaluate(shown);
  await fits(page, 320);
  const { content, frame } = await page.evaluate(shown);
  const isTried = content === wide.content && (frame === wide.frame || (!everyCheck && framesTriedOnPhones.has(frame)));
  await accessible(page, "at 320 px", isTried ? ["target-size"] : everyRule);
  if (!isTried) framesTriedOnPhones.add(frame);
}

// speak shows a page in another language, as its menu does. In a meeting the buttons are folded away: there the page is loaded again.
export async function speak(page, language) {
  const kept = page.waitForResponse((r) => /SetLanguage$|[?&]lang=/.test(r.url()));
  const switched = await page.evaluate((l) => {
    const choice = document.querySelector(`.languages [lang="${l}"]`);
    if (choice) choice.click();
    else void fetch("/tavolo.api.v1.AccountService/SetLanguage", { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ language: l }) });
    return choice !== null;
  }, language);
  await kept;
  if (!switched) await page.reload();
  await holds(page, (l) => document.documentElement.lang === l, language);
  await settled(page);
}

// inspectInEachLanguage looks at a settled screen in Italian, then in the other languages on the same page, and leaves it in Italian.
export async function inspectInEachLanguage(page, diagnostic = () => {}) {
  try {
    for (const language of languages) {
      if (language !== "it") await speak(page, language);
      await inspect(page, language, diagnostic);
    }
  } finally {
    await speak(page, "it");
  }
}

// inspectInItalian is for screens that are not a participant's main ones. Only EVERY_CHECK adds their other languages.
export const inspectInItalian = (page, diagnostic) => everyCheck ? inspectInEachLanguage(page, diagnostic) : inspect(page, "it", diagnostic);

// overlaps finds texts on a page that cover each other, as pairs. Lines may touch: the boxes of letters are higher than the lines they stand in. What is pinned to the window covers on purpose.
export const overlaps = () => {
  const styles = new Map(), style = (e) => styles.get(e) ?? styles.set(e, getComputedStyle(e)).get(e);
  // clip gives what can be seen of a box, and nothing for a text that is pinned, transparent or for screen readers alone.
  const clip = ({ left, top, right, bottom }, from) => {
    for (let e = from; e && e !== document.body; e = e.parentElement) {
      const { position, overflowX, overflowY, visibility, opacity, clipPath } = style(e);
      if (position === "fixed" || position === "sticky" || visibility === "hidden" || opacity === "0" || clipPath !== "none") return;
      if (overflowX === "visible" && overflowY === "visible" || e instanceof SVGElement) continue;
      const around = e.getBoundingClientRect();
      [left, top, right, bottom] = [Math.max(left, around.left), Math.max(top, around.top), Math.min(right, around.right), Math.min(bottom, around.bottom)];
    }
    return right - left > 2 && bottom - top > 2 ? { left, top, right, bottom } : undefined;
  };
  const boxes = [], range = document.createRange(), walk = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let node = walk.nextNode(); node; node = walk.nextNode()) {
    if (!node.data.trim() || !node.parentElement.checkVisibility()) continue;
    range.selectNodeContents(node);
    for (const rect of range.getClientRects()) {
      const seen = clip(rect, node.parentElement);
      if (seen) boxes.push({ ...seen, text: node.data.trim(), node });
    }
  }
  boxes.sort((a, b) => a.top - b.top);
  const found = [];
  boxes.forEach((a, i) => {
    for (let j = i + 1; j < boxes.length && boxes[j].top < a.bottom; j++) {
      const b = boxes[j], high = Math.min(a.bottom, b.bottom) - b.top, wide = Math.min(a.right, b.right) - Math.max(a.left, b.left);
      if (a.node !== b.node && wide > 3 && high > 0.4 * Math.min(a.bottom - a.top, b.bottom - b.top)) found.push([a.text, b.text]);
    }
  });
  return found;
};

// filled returns the buttons with a dark ground: the next step of a screen.
const filled = () =>
  [...document.querySelectorAll("main :is(button, a, summary)")]
    .filter((e) => {
      const [r, g, b, a = 1] = getComputedStyle(e).backgroundColor.match(/[\d.]+/g).map(Number);
      return a > 0.5 && 0.2126 * r + 0.7152 * g + 0.0722 * b < 140 && e.checkVisibility();
    })
    .map((e) => e.textContent.trim());

// disguised returns the links that look like buttons, and the buttons that look like links: actions are buttons, pages are links. The next step may be on
// another page, and saving a file is an action. On the console, in settings and on the page of a meeting, secondary actions are text.
const disguised = () => {
  const seen = (color) => Number(color.match(/[\d.]+/g)[3] ?? 1) > 0;
  const boxed = (e) => {
    const style = getComputedStyle(e);
    const bordered = ["Top", "Right", "Bottom", "Left"].every((side) => parseFloat(style[`border${side}Width`]) > 0 && seen(style[`border${side}Color`]));
    return bordered || seen(style.backgroundColor) || style.boxShadow.includes("inset");
  };
  return [...document.querySelectorAll("main :is(a[href]:not(.btn-primary, [download]), button)")]
    .filter((e) => e.checkVisibility() && boxed(e) !== (e.localName === "button") && !e.matches(":is(.console, .item-head, .text-buttons, .sections, .invite) button, .as-text, .item [aria-pressed], .group-tabs a, .region-map a"))
    .map((e) => `${e.localName}: ${e.textContent.trim()}`);
};

// tidy makes sure that a screen has at most one filled button, no links that look like buttons and no texts that cover each other, from a phone to a wide
// screen. The style sheets give 640 px the rules of 360, and 1920 px those of 1280.
export async function tidy(page, name) {
  await photograph(page, name.replaceAll(/\W+/g, "-"));
  assert.deepEqual(await page.evaluate(disguised), [], "links that look like buttons, or buttons like links");
  await resize(page, 360);
  const wide = await page.evaluate(() => {
    const { style, clientWidth } = document.documentElement;
    style.fontSize = "200%";
    const over = document.documentElement.scrollWidth - clientWidth;
    style.fontSize = "";
    return over;
  });
  assert.equal(wide, 0, "scrolls sideways on a phone with text at 200 %");
  for (const width of everyCheck ? [360, 640, 1280, 1920] : [360, 1280]) {
    await resize(page, width);
    const buttons = await page.evaluate(filled);
    assert.ok(buttons.length <= 1, `filled buttons at ${width} px: ${buttons.join(", ")}`);
    assert.deepEqual(await page.evaluate(overlaps), [], `texts that overlap at ${width} px`);
  }
}

// sizes returns the texts on a page with their size in pixels, largest first.
export const sizes = (page) => page.evaluate(() => {
  const found = [], walk = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let node = walk.nextNode(); node; node = walk.nextNode()) {
    const e = node.parentElement;
    if (node.data.trim() && e.checkVisibility() && !e.closest(".visually-hidden, .skip")) found.push([node.data.trim(), parseFloat(getComputedStyle(e).fontSize)]);
  }
  return found.sort((a, b) => b[1] - a[1]);
});

// largest makes sure that one text is larger than all others.
export async function largest(page, text) {
  const [[first, size], ...others] = await sizes(page);
  assert.equal(first, text);
  assert.deepEqual(others.filter((o) => o[1] >= size), [], `as large as ${text}`);
}

// inspect looks at a settled screen: language, title, sideways scrolling, axe, targets, words and how easy they are.
export async function inspect(page, language, diagnostic = () => {}) {
  const [spoken, title] = await page.evaluate(() => [document.documentElement.lang, document.title]);
  assert.equal(spoken, language);
  assert.match(title, / – Tavolo$/);
  await resize(page, 390);
  assert.deepEqual(await page.evaluate(brokenWords), [], `words that break at 390 px (${language})`);
  await (language === "it" ? fitsAndIsAccessible(page) : fits(page, 320));
  const said = await page.evaluate(passages);
  if (least[language]) {
    // All that is said, and then without the labels, which are short and would make up for hard sentences.
    for (const what of [said, said.filter(isSentence)]) {
      const index = gulpease(what);
      diagnostic(`Gulpease ${language} ${index.toFixed(0)} over ${what.length} passages`);
      assert.ok(what.length === 0 || index >= least[language], `Gulpease ${index.toFixed(1)}: ${what.join(" | ")}`);
    }
  }
  assert.doesNotMatch(said.join(" "), /\{\{|undefined|NaN|\b(web|reason|flag|act)\/|_[A-Z]{3}|non c'è ancora una spiegazione|no explanation for this yet|manca la spiegazione/, "something that is no word");
}

// photograph keeps a picture of a screen, on a phone, a laptop and a wide screen, in the folder that SHOTS names.
export async function photograph(page, name) {
  if (!process.env.SHOTS) return;
  mkdirSync(process.env.SHOTS, { recursive: true });
  for (const width of [360, 1280, 1920]) {
    await page.setViewportSize({ width, height: 800 });
    await page.screenshot({ path: join(process.env.SHOTS, `${name}-${width}.png`), fullPage: true });
  }
}
