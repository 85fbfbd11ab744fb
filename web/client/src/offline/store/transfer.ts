// Moves into the store what waits in localStorage: the work of released clients, and the last changes of a closed page.
import type { Change } from "./database";
import { handoverPrefix, keysIn, outboxPrefix, receiptPrefix } from "./keys";
import { holdsSecret } from "./secrets";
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
    const change: Change = [`${key}:${command.id}`, JSON.stringify([first + n, { ...command, ...state }])];
    return store.get(change[0]) && !holdsSecret(change) ? [] : [change];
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

// untilSettled resolves when these secret ballots have been sent, refused or replaced.
function untilSettled(store: Store, secrets: Change[]): Promise<void> {
  const waits = ([key]: Change) => holdsSecret([key, JSON.stringify(store.get(key))]);
  return new Promise((resolve) => store.watch(() => secrets.some(waits) || resolve()));
}

// transfer also refreshes the store. It resolves when the store shows the items, and removes them after the write. The
// store does not write a secret ballot of an earlier version, so its item stays for the next page until it is settled.
export async function transfer(store: Store, ...prefixes: string[]): Promise<void> {
  const items = prefixes
    .flatMap((prefix) => keysIn("localStorage", prefix).sort())
    .map((key) => [key, localStorage.getItem(key) ?? ""] as const);
  await store.refresh();

  for (const [key, text] of items) {
    const receipt = receiptFor(key, text);
    const unsettled = `${receipt}:unsettled`;
    const changes = changesIn(store, key, text);
    if (!changes) continue;

    const isNew = !store.get(receipt);
    const secrets = isNew || store.get(unsettled) ? changes.filter(holdsSecret) : [];
    const now = [Date.now()];
    store.change(isNew ? changes : secrets.filter(([own]) => !store.get(own)));
    store.set(receipt, now);
    if (secrets.length > 0) store.set(unsettled, now);

    const settled = secrets.length > 0 && untilSettled(store, secrets).then(() => store.set(unsettled, undefined));
    void Promise.resolve(settled).then(async () => {
      const isSaved = await store.save();
      // This page hands over again what it could not write. A released tab may have written more meanwhile.
      const isTaken = isSaved || key.startsWith(handoverPrefix);
      if (isTaken && localStorage.getItem(key) === text) localStorage.removeItem(key);
    });
  }
}
