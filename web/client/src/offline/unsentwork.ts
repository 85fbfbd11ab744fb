// Finds what a person wrote on this device and Tavolo has not received. The client and the server's pages both use it.
import { readDraft, readPastMeeting } from "./drafts";
import type { Unsent } from "./outbox";
import { Shelf } from "./outbox/shelf";
import { toLost } from "./outbox/unsent";
import { draftPrefix, keysIn, notesPrefix, outboxPrefix, pastPrefix } from "./store/keys";
import { store } from "./store/page";
import { isSecret } from "./store/secrets";

export { datingHeaders, thisMoment } from "./outbox/unsent";
export { catchUp } from "./store/page";

export type WorkKind = "notes" | "entries" | "votes" | "secrets" | "texts" | "drafts" | "past";

export interface Work {
  kind: WorkKind;
  words: string;
}

// hasEntries reports whether anyone's commands or unfinished paragraphs are on this device.
export const hasEntries = (): boolean => [outboxPrefix, notesPrefix].some((prefix) => store.keys(prefix).length > 0);

// setAnswerTrace tells a person's next page that a secret answer of this page may not have arrived, and neither which
// one nor where. The trace names no command, and is never sent.
export function setAnswerTrace(account: string, isUnsent: boolean): void {
  const id = `answer-${performance.timeOrigin}`;
  const trace = toLost({ id, name: "" as never, request: {}, about: "answer", text: "", state: "waiting" });
  if (account) store.set(`${outboxPrefix}${account}:${id}`, isUnsent ? [Date.now(), trace] : undefined);
}

const keysAfter = (prefix: string): string[] =>
  [...new Set([...store.keys(prefix), ...keysIn("sessionStorage", prefix)])].map((key) => key.slice(prefix.length));

function ofEntry({ name, request, about, text }: Unsent): Work {
  if (isSecret({ name, request })) return { kind: "secrets", words: "" };
  if (name === "SessionService/TakeNotes") return { kind: "notes", words: text };
  if (about.startsWith("entry:")) return { kind: "entries", words: text };
  return name.startsWith("DecisionService/") ? { kind: "votes", words: "" } : { kind: "texts", words: text };
}

function drafts(account: string): Work[] {
  const keys = keysAfter(`${draftPrefix}${account}:`);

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
  return keysAfter(`${pastPrefix}${account}:`)
    .flatMap((group) =>
      [false, true].flatMap((shared) => readPastMeeting<PastMeeting>({ account, shared }, group) ?? []),
    )
    .filter((m) => m.day || m.title || m.place || m.text || m.people?.length || m.points?.length)
    .map((m) => ({ kind: "past", words: m.title }));
}

// An earlier version stored a field's whole text instead of its entries (entries/unfinished.ts).
function unfinishedNotes(account: string): Work[] {
  return store.keys(`${notesPrefix}${account}:`).flatMap((key): Work[] => {
    const draft = store.get<Unsent[] | { text: string }>(key) ?? [];
    return Array.isArray(draft) ? draft.map(ofEntry) : [{ kind: "notes", words: draft.text }];
  });
}

export function unsentWork(account: string): Work[] {
  const commands = new Shelf(store, account).read().map(ofEntry);
  return [...commands, ...unfinishedNotes(account), ...drafts(account), ...pastMeetings(account)];
}
