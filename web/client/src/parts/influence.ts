// Which meetings the person here is no longer asked about. Their answers on perceived influence are secret, so only the
// device remembers that they gave them; the page that thanks them notes it (pagesecrets.ts).
import { signal } from "@preact/signals";
import { me } from "../me";

export const everyMeeting = "*";

const storageKey = (): string => `tavolo-influence:${me.value?.account}`;
const justStopped = signal<string[]>([]); // also for a browser that stores nothing

function stored(key: string): string {
  try {
    return localStorage.getItem(key) ?? "";
  } catch {
    return "";
  }
}

// isPutOff also serves a facilitator's reminder to ask in private, by the id of her group.
export const isPutOff = (id: string): boolean =>
  justStopped.value.includes(storageKey() + id) ||
  `${stored(storageKey())} ${stored("tavolo-influence-seen")}`.split(" ").includes(id);

// Earlier versions stored "never" and "seen" for the whole device.
export const isAsked = (session: string): boolean =>
  !stored("tavolo-influence-never") && ![session, everyMeeting].some(isPutOff);

export function stopAsking(session: string): void {
  justStopped.value = [...justStopped.value, storageKey() + session];
  try {
    localStorage.setItem(storageKey(), `${stored(storageKey())} ${session}`);
  } catch {
    // The question returns with the next visit.
  }
}
