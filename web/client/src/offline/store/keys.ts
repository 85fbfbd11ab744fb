// The store's keys begin with one of these. Those of a person go on with "<account>:". Released clients have the same
// names in localStorage.
export const outboxPrefix = "tavolo-outbox:";
export const notesPrefix = "tavolo-notes:";
export const draftPrefix = "tavolo-draft:";
export const pastPrefix = "tavolo-past:";
export const erasurePrefix = "tavolo-erasure:";
export const receiptPrefix = "tavolo-transferred:";

// Only in localStorage: the changes that a closing page had not written yet.
export const handoverPrefix = "tavolo-handover:";

// keysIn returns none if the browser forbids storage, because it then throws at the mere mention of one.
export function keysIn(storage: "localStorage" | "sessionStorage", ...prefixes: string[]): string[] {
  try {
    return Object.keys(globalThis[storage]).filter((key) => prefixes.some((prefix) => key.startsWith(prefix)));
  } catch {
    return [];
  }
}
