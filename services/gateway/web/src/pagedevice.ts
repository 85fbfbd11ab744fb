// Runs on every page of the server, and looks after what the client keeps in this browser.
import { unsentWork } from "./offline/unsentwork";

function hasStored(): boolean {
  try {
    return [localStorage, sessionStorage]
      .flatMap(Object.keys)
      .some((key) => /^tavolo-(outbox:|notes:|arrived$)/.test(key));
  } catch {
    return false; // a browser without storage
  }
}

// Minutes must not print before it is known whether they lack something. This script runs before pages.js.
const sheet = hasStored() ? document.querySelector("[data-prints]") : null;
sheet?.removeAttribute("data-prints");

// Most browsers have neither an outbox nor a copy, and load nothing more.
async function lookAfterDevice(): Promise<void> {
  if (hasStored() || (await globalThis.caches?.keys())?.length) {
    await (await import("./pagewaiting")).start({ prints: sheet !== null });
  }
}
lookAfterDevice().catch(() => {});

// Only the client can list and send all that is unsent, so it asks before a shared device passes on (entering/passing.tsx).
const passing = document.querySelector<HTMLFormElement>('header form[action="/me/switch"]');
const account = passing?.querySelector<HTMLInputElement>("[name=person]")?.value;
passing?.addEventListener("click", (event) => {
  const choice = (event.target as Element).closest("button, a");
  if (!choice || !account || unsentWork(account).length === 0) return;

  event.preventDefault();
  location.assign(`/me?${new URLSearchParams({ show: "devices", pass: choice.getAttribute("value") ?? "new" })}`);
});
