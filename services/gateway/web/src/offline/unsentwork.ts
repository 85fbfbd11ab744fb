// Finds what a person wrote on this device and Tavolo has not received. The client and the server's pages both use it.
import { readDraft } from "./drafts";
import type { Unsent } from "./outbox";

export type WorkKind = "notes" | "entries" | "votes" | "texts" | "drafts" | "past";

export interface Work {
  kind: WorkKind;
  words: string;
}

const keysAfter = (prefix: string, storage: Storage): string[] =>
  Object.keys(storage).flatMap((key) => (key.startsWith(prefix) ? [key.slice(prefix.length)] : []));

function stored<T>(prefix: string, storage: Storage): [string, T][] {
  return keysAfter(prefix, storage).map((key) => [key, JSON.parse(storage.getItem(prefix + key) ?? "") as T]);
}

// unfinishedNotes returns the entries that a crash left in each field of notes (console/unfinished.ts), with the key
// after notesPrefix. An earlier version stored the field's whole text instead.
export const unfinishedNotes = <Earlier = { text: string }>(account: string): [string, Unsent[] | Earlier][] =>
  stored(notesPrefix(account), localStorage);

export const notesPrefix = (account: string): string => `tavolo-notes:${account}:`;

function ofEntry({ name, about, text }: Unsent): Work {
  if (name === "SessionService/TakeNotes") return { kind: "notes", words: text };
  if (about.startsWith("entry:")) return { kind: "entries", words: text };
  return name.startsWith("DecisionService/") ? { kind: "votes", words: "" } : { kind: "texts", words: text };
}

function drafts(account: string): Work[] {
  const keys = [localStorage, sessionStorage].flatMap((storage) => keysAfter(`tavolo-draft:${account}:`, storage));

  // A text under the key of a field has "#" in it. Other texts are a screen's own marks.
  return keys.flatMap((key): Work[] => {
    const draft = readDraft<string | { text?: string }>({ account }, key);
    const words = typeof draft === "string" ? key.includes("#") && draft : draft?.text;
    return words ? [{ kind: "drafts", words }] : [];
  });
}

type PastMeeting = Record<"day" | "title" | "place" | "text", string> & Record<"people" | "points", unknown[]>;

// Discarding a past meeting stores a blank one.
function pastMeetings(account: string): Work[] {
  return [localStorage, sessionStorage]
    .flatMap((storage) => stored<PastMeeting>(`tavolo-past:${account}:`, storage))
    .filter(([, m]) => m.day || m.title || m.place || m.text || m.people.length > 0 || m.points.length > 0)
    .map(([, m]) => ({ kind: "past", words: m.title }));
}

// unsentWork reads the outbox from the storage, unless the caller has it.
export function unsentWork(account: string, outbox?: Unsent[]): Work[] {
  try {
    const waiting = outbox ?? (JSON.parse(localStorage.getItem(`tavolo-outbox:${account}`) ?? "[]") as Unsent[]);
    const notes = unfinishedNotes(account).flatMap(([, draft]): Work[] =>
      Array.isArray(draft) ? draft.map(ofEntry) : [{ kind: "notes", words: draft.text }],
    );

    return [...waiting.map(ofEntry), ...notes, ...drafts(account), ...pastMeetings(account)];
  } catch {
    return (outbox ?? []).map(ofEntry); // a browser without storage
  }
}
