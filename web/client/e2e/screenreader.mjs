// What a screen reader would say of a page. axe cannot tell, because it sees one moment only.
import assert from "node:assert/strict";

// transcribe runs in the page. Like a browser it compares one frame with the next. It notes the name of what gets the
// focus, a new alert, and a change in a live region that was there before. A modal dialog silences the rest.
function transcribe() {
  const lines = [];
  globalThis.transcript = lines;
  const tidy = (text) => text.replace(/\s+/g, " ").trim();
  const nameOf = (element) =>
    tidy(element.ariaLabel ?? (element.labels?.[0] ?? element.querySelector(":scope > legend") ?? element).textContent);

  let focused;
  const noteFocus = () => {
    const now = document.activeElement;
    if (!now || now === focused || now.matches("body, .loading")) return;

    const group = now.closest("fieldset");
    if (group && !group.contains(focused)) lines.push(`group: ${nameOf(group)}`);
    // Of a block without a name, Orca reads one line at most.
    const name = now.matches(":is(p, div):not([aria-label])") ? "(no name)" : nameOf(now);
    lines.push(`focus: ${name}${now.ariaDisabled ? " (unavailable)" : ""}`);
    focused = now;
  };

  // A status and an alert are read whole, and other regions only where they changed.
  const partsOf = (region) =>
    new Map((region.role ? [region] : [...region.childNodes]).map((part) => [part, tidy(part.textContent)]));

  let regions = new Map();
  const noteRegions = () => {
    const before = regions;
    const scope = document.querySelector("dialog:modal") ?? document;
    const found = scope.querySelectorAll("[role=status], [role=alert], [aria-live=polite]");
    regions = new Map([...found].filter((region) => region.checkVisibility()).map((r) => [r, partsOf(r)]));

    for (const [region, parts] of regions) {
      const old = before.get(region);
      if (!old && region.role === "alert") lines.push(`alert: ${parts.get(region) || "(empty)"}`);
      for (const [part, text] of parts) if (old && text && text !== old.get(part)) lines.push(text);
    }
  };

  const look = () => {
    noteFocus();
    noteRegions();
    requestAnimationFrame(look);
  };
  look();
}

// listenTo transcribes the pages that a context opens from now on.
export const listenTo = (context) => context.addInitScript(transcribe);

// hears compares everything that was said since its last call with the wanted lines or patterns, once there are as many.
export async function hears(page, ...wanted) {
  await page
    .waitForFunction((n) => globalThis.transcript.length >= n, wanted.length, { timeout: 15_000 })
    .catch((error) => {
      if (error.name !== "TimeoutError") throw error;
    });

  const said = await page.evaluate(() => globalThis.transcript.splice(0));
  assert.deepEqual(
    said,
    wanted.map((line, i) => (line.test?.(said[i]) ? said[i] : line)),
  );
}

// divertVoice runs in every page. The client repeats texts of the screen in a hidden region (src/parts/voice.tsx), and
// getByText would find both, or one, depending on the moment. Unless a test listens, they go into a list instead.
export function divertVoice() {
  globalThis.spoken = [];
  new MutationObserver((changes) => {
    for (const { target, addedNodes } of changes) {
      if (globalThis.transcript || !target.classList?.contains("voice")) continue;
      for (const node of addedNodes) {
        globalThis.spoken.push(node.textContent.trim());
        node.remove();
      }
    }
  }).observe(document, { subtree: true, childList: true });
}

// timesSpoken counts the texts of that list which begin with some words.
export const timesSpoken = (page, words) =>
  page.evaluate((start) => globalThis.spoken.filter((text) => text.startsWith(start)).length, words);
