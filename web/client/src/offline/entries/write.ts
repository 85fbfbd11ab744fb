// What is written in the notebook goes through the outbox, in order, and shows at once (pending.ts).
import { effect, signal } from "@preact/signals";
import type { Command, Commands } from "../../api";
import { type Unsent, outbox } from "../outbox";
import { uuid } from "../../uuid";

const aboutMeeting = (session: string): string => `entry:${session}`;

// closedNotebook is the notebook on the screen, if its meeting has closed. An entry that is dated in that meeting would
// pass for part of it, so it is dated in the one that reads the minutes out, or else when it arrives.
export const closedNotebook = { session: "", readOutIn: "" };

// writtenUpNotebook is the notebook on the screen, if its meeting is being written up after it took place.
export const writtenUpNotebook = { session: "" };

// newEntry returns an entry for the outbox. `text` is what to show if the entry is refused.
export function newEntry<C extends Command>(session: string, name: C, request: Commands[C], text = ""): Unsent {
  const isLate = session === closedNotebook.session && name !== "SessionService/CloseSession";
  const datedIn = isLate ? closedNotebook.readOutIn : session;
  const isWrittenUp = datedIn === writtenUpNotebook.session;
  return {
    id: uuid(),
    name,
    request: request as object,
    about: aboutMeeting(session),
    text,
    state: "sending",
    ...(datedIn
      ? { written: { session: datedIn, at: Date.now(), ...(isWrittenUp && { isWrittenUp }) } }
      : { correctedAt: Date.now() }),
  };
}

// write adds an entry to the outbox, and returns its command id.
export function write<C extends Command>(session: string, name: C, request: Commands[C], text = ""): string {
  const entry = newEntry(session, name, request, text);
  outbox().add(entry);
  return entry.id;
}

// writeUndated is write for a command that must not count as written in the meeting. The server dates it when it arrives.
export function writeUndated<C extends Command>(session: string, name: C, request: Commands[C], text = ""): void {
  outbox().add({ id: uuid(), name, request: request as object, about: aboutMeeting(session), text, state: "sending" });
}

// A receipt can arrive before the live documents show its command. Until they do, the entry stays on the screen.
const received = signal<(Unsent & { sequence: number })[]>([]);
const maxReceived = 500;

effect(() => {
  const { unsent, receipt } = outbox().delivered.value ?? {};
  if (!unsent?.about.startsWith(aboutMeeting(""))) return;
  received.value = [...received.peek().slice(-maxReceived), { ...unsent, sequence: Number(receipt?.sequence ?? 0) }];
});

// unsentEntries returns the entries of a meeting that are only on this device, including refused ones.
export const unsentEntries = (session: string): Unsent[] =>
  outbox().unsent.value.filter((u) => u.about === aboutMeeting(session));

// entriesAfter returns the entries that a document with this sequence may lack, in order.
export function entriesAfter(session: string, sequence = "0"): Unsent[] {
  const sent = received.value.filter((u) => u.about === aboutMeeting(session));
  return [
    ...sent.filter((u) => u.sequence > Number(sequence)),
    ...unsentEntries(session).filter((u) => !u.refused && !sent.some(({ id }) => id === u.id)),
  ];
}

// entriesOfGroup returns the entries of all its meetings that wait or that this page has sent, in order.
export function entriesOfGroup(workspace: string, initiative: string): (Unsent & { sequence?: number })[] {
  const waiting = outbox().unsent.value.filter((u) => !u.refused && !received.value.some(({ id }) => id === u.id));
  return [...received.value, ...waiting].filter(
    ({ about, request }) =>
      about.startsWith(aboutMeeting(`${initiative}:`)) && (request as { workspace?: string }).workspace === workspace,
  );
}
