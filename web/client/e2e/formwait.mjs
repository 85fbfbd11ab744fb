// Playwright's actions wait for a navigation that they start. The server's pages send their forms without one
// (src/pageforms.ts), so this makes the actions wait for that too, unless they have the option noWaitAfter.
import { setTimeout as pause } from "node:timers/promises";

const pollEvery = 25; // milliseconds

const isSending = () => document.querySelector("body.page [aria-busy=true]") !== null;

// An error means that the page was left or closed. The script's own timeout ends the wait.
async function untilSent(frame) {
  while (await frame.evaluate(isSending).catch(() => false)) await pause(pollEvery);
}

const patched = new WeakSet();

// waitForForms changes all pages of this process. Their locators act through the methods of their frames.
export function waitForForms(page) {
  const frames = Object.getPrototypeOf(page.mainFrame());
  if (patched.has(frames)) return;

  patched.add(frames);
  for (const name of ["click", "tap", "press"]) {
    const act = frames[name];
    frames[name] = async function (...args) {
      await act.apply(this, args);
      if (!args.at(-1)?.noWaitAfter) await untilSent(this);
    };
  }
}
