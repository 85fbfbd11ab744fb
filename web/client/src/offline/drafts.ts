// Unfinished texts, for the client and for the server's pages. Drafts belong to one account, so the next person at the
// device does not see them. They stay in the tab, and on a person's own device they also outlast it.
import { draftPrefix, keysIn, pastPrefix } from "./store/keys";
import { isFresh, store } from "./store/page";
import { parsed } from "./store/store";

export { openStore } from "./store/page";
export { unlessSlow } from "./store/store";

export interface Author {
  account?: string | undefined;
  shared?: boolean | undefined;
}

const slotOf = (prefix: string, { account = "" }: Author, key = ""): string => `${prefix}${account}:${key}`;

function readInTab<T>(slot: string): T | undefined {
  try {
    return parsed(sessionStorage.getItem(slot));
  } catch {
    return undefined;
  }
}

function writeInTab(slot: string, value: unknown): boolean {
  try {
    if (value === undefined) sessionStorage.removeItem(slot);
    else sessionStorage.setItem(slot, JSON.stringify(value));
    return true;
  } catch {
    return false;
  }
}

export function readDraft<T>(author: Author, key: string): T | undefined {
  const slot = slotOf(draftPrefix, author, key);
  const lasting = store.get<[number, T]>(slot);
  return isFresh(lasting) ? lasting?.[1] : readInTab(slot);
}

// writeDraft deletes the draft if value is undefined. If the browser stores nothing, the text is still on the screen.
export function writeDraft(author: Author, key: string, value: unknown, tabOnly = false): void {
  const slot = slotOf(draftPrefix, author, key);
  const lasts = value !== undefined && !tabOnly && !author.shared && author.account;
  store.set(slot, lasts ? [Date.now(), value] : undefined);
  writeInTab(slot, lasts ? undefined : value);
}

export function readPastMeeting<T>(author: Author, initiative: string): T | undefined {
  const slot = slotOf(pastPrefix, author, initiative);
  return author.shared ? readInTab(slot) : store.get(slot);
}

// writePastMeeting reports whether the browser took the draft, which does not expire.
export async function writePastMeeting(author: Author, initiative: string, meeting: unknown): Promise<boolean> {
  const slot = slotOf(pastPrefix, author, initiative);
  if (author.shared) return writeInTab(slot, meeting);

  store.set(slot, meeting);
  return store.save();
}

// forgetDrafts deletes a person's drafts and past meetings, and whatever she has under the further prefixes.
export function forgetDrafts(author: Author, ...further: string[]): void {
  const slots = [draftPrefix, pastPrefix, ...further].map((prefix) => slotOf(prefix, author));
  for (const storage of ["localStorage", "sessionStorage"] as const) {
    for (const key of keysIn(storage, ...slots)) globalThis[storage].removeItem(key);
  }
  store.change(slots.flatMap((slot) => store.keys(slot)).map((key) => [key, null]));
}
