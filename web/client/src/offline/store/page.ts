// The store of this page: when it reads, how it hears of other tabs, and what it does when the page closes.
import { database } from "./database";
import { draftPrefix, handoverPrefix, notesPrefix, outboxPrefix, pastPrefix, receiptPrefix } from "./keys";
import { Store } from "./store";
import { transfer } from "./transfer";

const lifetime = 7 * 24 * 3600_000; // of drafts and receipts, in milliseconds

let tabs: BroadcastChannel | undefined;
let opening: Promise<void> | undefined;

export const store = new Store(database, (keys) => tabs?.postMessage(keys));

// isFresh takes a value that begins with the time at which it was saved.
export const isFresh = (value: [number, ...unknown[]] | undefined): boolean =>
  Date.now() - (value?.[0] ?? 0) < lifetime;

// catchUp takes over everything that other pages have left in this browser.
export const catchUp = (): Promise<void> =>
  transfer(store, handoverPrefix, outboxPrefix, notesPrefix, draftPrefix, pastPrefix);

// openStore resolves when the store shows what this browser keeps, and also if the browser keeps nothing.
export function openStore(): Promise<void> {
  opening ??= open();
  return opening;
}

async function open(): Promise<void> {
  followOtherTabs();
  handOverOnLeaving();
  await catchUp();

  for (const key of [...store.keys(draftPrefix), ...store.keys(receiptPrefix)]) {
    if (!isFresh(store.get(key))) store.set(key, undefined);
  }
}

function followOtherTabs(): void {
  addEventListener("storage", ({ key, newValue }) => {
    if (newValue && key?.startsWith(handoverPrefix)) void transfer(store, handoverPrefix);
  });
  try {
    tabs = new BroadcastChannel("tavolo");
    tabs.onmessage = ({ data }) => store.refresh(data);
  } catch {
    // A browser that forbids storage has nothing to share between tabs.
  }
}

// Browsers abort the transactions of a page that closes, and only localStorage takes a write at that moment.
function handOverOnLeaving(): void {
  let key = "";
  let isHandedOver = false;
  const handOver = () => {
    if (!key || store.unwritten.size === 0) return;
    try {
      localStorage.setItem(key, JSON.stringify([...store.unwritten.values()]));
      isHandedOver = true;
    } catch {
      isHandedOver = false;
    }
  };

  store.watch((keys) => keys.length > 0 && handOver());
  addEventListener("pagehide", () => {
    key = `${handoverPrefix}${Date.now()}:${Math.random()}`;
    handOver();
  });
  addEventListener("pageshow", ({ persisted }) => {
    if (!persisted) return;

    // Other pages have gone on from these changes, which must not replace theirs.
    if (isHandedOver) store.unwritten.clear();
    key = "";
    isHandedOver = false;
    void catchUp();
  });
}
