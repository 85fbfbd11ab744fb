// Moves into the store what waits in localStorage: the work of released clients, and the last changes of a closed page.
import type { Change } from "./database";
import { handoverPrefix, keysIn, outboxPrefix, receiptPrefix } from "./keys";
import { type Store, parsed } from "./store";

// A released client has one list of commands, with `failed` instead of `state`.
interface Released {
  id: string;
  failed?: boolean;
  refused?: { key: string };
}

function commandsOf(store: Store, key: string, list: Released[]): Change[] {
  const positions = store.keys(`${key}:`).map((other) => store.get<[number]>(other)?.[0] ?? 0);
  const first = Math.max(0, ...positions) + 1;

  return list.flatMap(({ failed, refused, ...command }, n): Change[] => {
    // An entry that was refused for its age waits like any other.
    const isRefused = refused && refused.key !== "gateway/written-too-long-ago";
    const state = isRefused ? { state: "refused", refused } : { state: failed ? "waiting" : "sending" };
    const own = `${key}:${command.id}`;
    return store.get(own) ? [] : [[own, JSON.stringify([first + n, { ...command, ...state }])]];
  });
}

// changesIn returns undefined for a text that cannot be read, which then stays where it is.
function changesIn(store: Store, key: string, text: string): Change[] | undefined {
  const value = parsed<never[]>(text);
  if (!key.startsWith(handoverPrefix) && !key.startsWith(outboxPrefix)) return value && [[key, text]];
  if (!Array.isArray(value) || !value.every(Boolean)) return undefined;
  return key.startsWith(outboxPrefix) ? commandsOf(store, key, value) : value;
}

// A browser that is killed brings back what was deleted from localStorage in its last minute. The receipt keeps that
// from replacing newer words. It must not have the text's length, which tells a ballot's choice.
function receiptFor(key: string, text: string): string {
  let hash = 0;
  for (const sign of key + text) hash = Math.imul(hash ^ (sign.codePointAt(0) ?? 0), 0x01000193);
  return `${receiptPrefix}${hash}`;
}

// transfer also refreshes the store. It resolves when the store shows the items, and removes them after the write.
export async function transfer(store: Store, ...prefixes: string[]): Promise<void> {
  const items = prefixes
    .flatMap((prefix) => keysIn("localStorage", prefix).sort())
    .map((key) => [key, localStorage.getItem(key) ?? ""] as const);
  await store.refresh();

  for (const [key, text] of items) {
    const receipt = receiptFor(key, text);
    const changes = store.get(receipt) ? [] : changesIn(store, key, text);
    if (!changes) continue;

    store.change([...changes, [receipt, `[${Date.now()}]`]]);
    void store.save().then((isSaved) => {
      // This page hands over again what it could not write. A released tab may have written more meanwhile.
      const isTaken = isSaved || key.startsWith(handoverPrefix);
      if (isTaken && localStorage.getItem(key) === text) localStorage.removeItem(key);
    });
  }
}
