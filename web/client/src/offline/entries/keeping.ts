// How safe the things that wait are on this device, and the warning before a tab closes on them.
import { effect, signal } from "@preact/signals";
import { isSecret, outbox } from "../outbox";
import type { Key } from "../../words";
import { store } from "../store/page";

// The browser has promised not to delete this site's storage by itself. It never does so in a private window or over
// plain HTTP.
export const isPersistent = signal(false);

// A change is on its way to the disk.
export const isWriting = signal(false);

let hasAsked = false;

// askToPersist may show a question in Firefox, so call it only when there is something to keep.
export async function askToPersist(): Promise<void> {
  if (hasAsked) return;
  hasAsked = true;
  isPersistent.value = (await navigator.storage?.persist?.().catch(() => false)) ?? false;
}

export function keepingWords(): Key {
  if (outbox().isFull.value || outbox().unsent.value.some(isSecret)) return "web/waiting-in-tab";
  return isPersistent.value ? "web/waiting-kept" : "web/waiting-in-browser";
}

// Only a page that starts a navigation itself gets the event "navigate". The next page of Tavolo goes on sending.
let staysUntil = 0;

function warn(event: BeforeUnloadEvent): void {
  if (outbox().isFull.value || performance.now() > staysUntil) event.preventDefault();
}

export function watchKeeping(): void {
  store.watch(() => {
    isWriting.value = store.unwritten.size > 0;
  });

  navigator.storage?.persisted?.().then(
    (granted) => {
      isPersistent.value = granted;
    },
    () => {},
  );

  (globalThis as { navigation?: EventTarget }).navigation?.addEventListener("navigate", (event) => {
    const { url, sameDocument } = (event as Event & { destination: { url: string; sameDocument: boolean } })
      .destination;
    if (!sameDocument && new URL(url).origin === location.origin) staysUntil = performance.now() + 1_000;
  });

  // The listener is there only when needed, because it keeps a page out of Firefox's cache for Back.
  effect(() => {
    if (outbox().unsent.value.every(({ state }) => state === "refused")) return undefined;

    addEventListener("beforeunload", warn);
    return () => removeEventListener("beforeunload", warn);
  });
}
