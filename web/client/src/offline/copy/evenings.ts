// The meetings of a group as this device knows them: what Tavolo last said, and what was planned, opened and closed here
// since. A meeting can begin while the one before still waits, so it takes over what that one left open.
import type { Commands } from "../../api";
import type { People } from "../../record/people";
import { viewWith } from "../entries/pending";
import type { SessionSummaryJson, SessionViewJson } from "../../gen/tavolo/api/v1/record_pb";
import type { Unsent } from "../outbox";
import { withReports } from "../entries/pendingreports";
import { takenOverFrom } from "./takeover";
import { isMeeting } from "../../record/sessionkind";

// Entry has a sequence once it is in the log.
export type Entry = Unsent & { sequence?: number };

export interface Known {
  room: SessionViewJson;
  // The room includes the entries up to this sequence.
  sequence: number;
  // When Tavolo sent it.
  at: number;
}

export interface Evening {
  id: string;
  // Its phase and what it takes over. The notebook adds the meeting's own entries.
  view: SessionViewJson;
  // It was closed here, or was left alone for so long that Tavolo would end it.
  isOver: boolean;
}

const endsByItselfAfter = 48 * 3600_000; // milliseconds

const instant = ({ written }: Unsent): string => new Date(written?.at ?? Date.now()).toISOString();

const lacking = (entries: Entry[], sequence: number): Entry[] =>
  entries.filter((entry) => (entry.sequence ?? Number.POSITIVE_INFINITY) > sequence);

const ownOf = (entries: Entry[], id: string): Entry[] => entries.filter(({ about }) => about === `entry:${id}`);

function prepared({ request, text }: Entry, { usualRule, management, peopleNeeded }: SessionViewJson = {}): Known {
  const { session: id = "", kind, startsAt, minutes = 0, place } = request as Commands["SessionService/PrepareSession"];
  const details = { minutes, ...(kind && { kind }), ...(startsAt && { startsAt }), place: place?.clear ?? "" };
  const session: SessionSummaryJson = { id, title: text, phase: "SESSION_PHASE_PREPARED", ...details };
  const ofGroup = {
    ...(usualRule && { usualRule }),
    ...(management && { management }),
    ...(peopleNeeded && { peopleNeeded }),
  };
  return { room: { session, ...ofGroup }, sequence: 0, at: 0 };
}

// withPhase leaves a first try to the server, unless the room is a copy and no answer can be expected.
function withPhase(room: SessionViewJson, entries: Entry[]): SessionSummaryJson {
  const find = (name: Entry["name"]) =>
    entries.find((e) => e.name === name && (e.state !== "sending" || !room.sequence));
  const [opening, close] = [find("SessionService/OpenSession"), find("SessionService/CloseSession")];
  let { session = {} } = room;

  if (opening && !session.openedAt) {
    const { onPlannedDay } = opening.request as Commands["SessionService/OpenSession"];
    const start = onPlannedDay
      ? { openedAt: session.startsAt ?? "", writtenLater: true }
      : { openedAt: instant(opening) };
    session = { ...session, phase: "SESSION_PHASE_OPEN", ...start, forgotten: false };
  }
  if (!close) return session;

  const { endedAt } = close.request as Commands["SessionService/CloseSession"];
  const {
    closedAt = endedAt || (session.writtenLater && session.openedAt) || instant(close),
    approval = { state: "MINUTES_STATE_DRAFT" },
  } = session;
  return { ...session, phase: "SESSION_PHASE_CLOSED", closedAt, approval, endUnconfirmed: false };
}

// withPlannedItems adds the items that an earlier meeting put on this one's agenda.
function withPlannedItems(view: SessionViewJson, earlier: SessionViewJson, entries: Entry[]): SessionViewJson {
  const planned = entries
    .filter(({ name }) => name === "SessionService/SetAgenda")
    .map(({ request }) => request as Commands["SessionService/SetAgenda"])
    .flatMap(({ session, items = [] }) => (session === view.session?.id ? items : []));
  const { items = [] } = view;
  const added = (earlier.items ?? [])
    .filter(({ id = "" }) => planned.includes(id) && !items.some((item) => item.id === id))
    .map(({ decisions: _, contributions: __, postponed: ___, ...item }) => item);

  return added.length > 0 ? { ...view, items: [...items, ...added] } : view;
}

// startOf puts the meetings that have not begun after all others.
const startOf = ({ openedAt = "", startsAt = "" }: SessionSummaryJson): number =>
  Date.parse(openedAt) || 1e13 + (Date.parse(startsAt) || 1e13);

// eveningsOf returns the meetings in order. entries are those of the whole group, without the refused ones.
export function eveningsOf(known: Known[], entries: Entry[], members: People, time: number): Evening[] {
  const planned = entries
    .filter(({ name }) => name === "SessionService/PrepareSession")
    .map((entry) => prepared(entry, known.at(-1)?.room))
    .filter(({ room }) => !known.some((other) => other.room.session?.id === room.session?.id));
  const meetings = [...known, ...planned]
    .map((meeting) => {
      const own = lacking(ownOf(entries, meeting.room.session?.id ?? ""), meeting.sequence);
      return { ...meeting, own, session: withPhase(meeting.room, own) };
    })
    .sort((a, b) => startOf(a.session) - startOf(b.session));

  // last is the latest meeting that is over and whose end Tavolo has not heard of, with its entries.
  let last: { id: string; view: SessionViewJson } | undefined;
  return meetings.map(({ room, sequence, at, own, session }) => {
    const { id = "", phase, openedAt, endUnconfirmed } = session;
    let view = own.length > 0 ? { ...room, session } : room;

    const missed = last ? lacking(ownOf(entries, last.id), sequence) : [];
    const takesOver = isMeeting(session) && room.session?.phase !== "SESSION_PHASE_CLOSED";
    if (last && (missed.length > 0 || !room.sequence) && takesOver) {
      view = { ...withPlannedItems(view, last.view, missed), ...takenOverFrom(last.view) };
    }

    const lastSign = Math.max(at, ...own.map(({ written }) => written?.at ?? 0));
    const isOver = phase === "SESSION_PHASE_CLOSED" || (Boolean(openedAt) && time - lastSign > endsByItselfAfter);
    const isEndKnown =
      room.session?.phase === "SESSION_PHASE_CLOSED" && !room.session.endUnconfirmed && !endUnconfirmed;
    if (isOver && !isEndKnown && isMeeting(session))
      last = { id, view: withReports(viewWith(view, own, members), own) };

    return { id, view, isOver };
  });
}

// correctionsBefore returns the entries that must be sent again, in order, when a meeting begins. A correction that still
// waits is dated in that meeting, or the minutes would show it as made after their own approval. The meeting's plan stays
// ahead of them, and its agenda stays behind the items that they add.
export function correctionsBefore(session: string, entries: Entry[]): Unsent[] {
  const undated = entries.filter((e) => !e.written && !e.sequence && e.name !== "SessionService/PrepareSession");
  if (!undated.some(({ correctedAt }) => correctedAt)) return [];

  return undated.map(({ correctedAt: at, ...entry }) => (at ? { ...entry, written: { session, at } } : entry));
}

// nextOf returns the nearest of the prepared meetings that come after all that have begun.
export function nextOf(evenings: Evening[], time: number): Evening | undefined {
  const lastStart = Math.max(0, ...evenings.map(({ view }) => Date.parse(view.session?.openedAt ?? "") || 0));
  const planned = ({ view }: Evening) => Date.parse(view.session?.startsAt ?? "") || Number.MAX_SAFE_INTEGER;
  return evenings
    .filter((evening) => evening.view.session?.phase === "SESSION_PHASE_PREPARED" && planned(evening) > lastStart)
    .sort((a, b) => Math.abs(planned(a) - time) - Math.abs(planned(b) - time))[0];
}

// eveningToShow returns the meeting that runs, or else the next one, or else the last one.
export function eveningToShow(evenings: Evening[], time: number): Evening | undefined {
  const begun = evenings.filter(({ view }) => view.session?.openedAt);
  return begun.findLast(({ isOver }) => !isOver) ?? nextOf(evenings, time) ?? begun.at(-1);
}
