// The browser's store of unsent text, for the client and for the server's pages. Drafts belong to one account, so the
// next person at the device does not see them. They stay in the tab, and on a person's own device they also outlast it.

export interface Author {
  account?: string | undefined;
  shared?: boolean | undefined;
}

const lifetime = 7 * 24 * 3600 * 1000;
const prefix = "tavolo-draft:";
const name = (author: Author, key: string): string => `${prefix}${author.account ?? ""}:${key}`;

function readLasting(slot: string): unknown {
  const [savedAt, value] = JSON.parse(localStorage.getItem(slot) ?? "[0]") as [number, unknown];
  if (Date.now() - savedAt < lifetime) return value;
  localStorage.removeItem(slot);
}

export function readDraft<T>(author: Author, key: string): T | undefined {
  try {
    const slot = name(author, key);
    return (readLasting(slot) ?? JSON.parse(sessionStorage.getItem(slot) ?? "null") ?? undefined) as T | undefined;
  } catch {
    return undefined;
  }
}

// writeDraft deletes the draft if value is undefined. If the browser stores nothing, the text is still on the screen.
export function writeDraft(author: Author, key: string, value: unknown, tabOnly = false): void {
  try {
    const slot = name(author, key);
    sessionStorage.removeItem(slot);
    localStorage.removeItem(slot);
    for (const other of Object.keys(localStorage)) if (other.startsWith(prefix)) readLasting(other);

    if (value === undefined) return;
    if (tabOnly || author.shared || !author.account) sessionStorage.setItem(slot, JSON.stringify(value));
    else localStorage.setItem(slot, JSON.stringify([Date.now(), value]));
  } catch {}
}
