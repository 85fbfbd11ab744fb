// Checks a page with axe, which knows the rules of accessibility that a program can test.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const script = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

export const everyRule = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];

// runAxe runs in the page. Measuring contrast takes half of its time, and a table has hundreds of texts that look the
// same. So it measures only the first two texts with the same colour, font and backgrounds.
async function runAxe(rules) {
  const contrast = window.axe.utils.getRule("color-contrast");
  const hasText = contrast.matches;
  const backgrounds = new Map([[null, ""]]);
  const behind = (element) => {
    if (!backgrounds.has(element)) {
      const { backgroundColor, backgroundImage, opacity, position } = getComputedStyle(element);
      const own = `${backgroundColor} ${backgroundImage} ${opacity} ${position};`;
      const transparent = own === "rgba(0, 0, 0, 0) none 1 static;";
      backgrounds.set(element, behind(element.parentElement) + (transparent ? "" : own));
    }
    return backgrounds.get(element);
  };
  const measured = new Map();
  contrast.matches = (element, ...more) => {
    const { color, fontSize, fontWeight, textShadow } = getComputedStyle(element);
    const look = `${color} ${fontSize} ${fontWeight} ${textShadow} ${behind(element)}`;
    const times = measured.get(look) ?? 0;
    if (element.closest(".settling")) return false; // pale for a moment, while it takes no tap
    if (times === 2 || !hasText(element, ...more)) return false;
    measured.set(look, times + 1);
    return true;
  };
  const options = { runOnly: rules, resultTypes: ["violations"], preload: false, selectors: false };
  const found = await window.axe.run(document, options);
  contrast.matches = hasText;
  return [found.violations.map((v) => [v.id, v.nodes.map((n) => n.html)]), found.passes.length];
}

// Playwright's own evaluation would compile axe anew for each page. Sent directly, the browser finds it in its cache.
async function loadAxe(page) {
  const session = await page.context().newCDPSession(page);
  await session.send("Runtime.evaluate", { expression: `${script}; 0` });
  await session.detach();
}

// accessible is passesAxe for tests that go through the languages. It checks Italian pages only: colours, structure and
// labels are the same in each language, and test/words.test.ts checks that every label has its words.
export async function accessible(page, what, rules = everyRule) {
  if ((await page.evaluate(() => document.documentElement.lang)) === "it") await passesAxe(page, what, rules);
}

export async function passesAxe(page, what, rules = everyRule) {
  if (!(await page.evaluate(() => "axe" in window))) await loadAxe(page);
  const [violations, passes] = await page.evaluate(runAxe, rules);
  assert.deepEqual(violations, [], `axe: ${what}`);
  assert.ok(rules !== everyRule || passes > 10, `axe tried ${passes} rules`);
}
