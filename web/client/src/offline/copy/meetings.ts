// What screens ask about the meetings on this device.
import type { Commands } from "../../api";
import { people } from "../../record/people";
import { entriesOfGroup, newEntry, unsentEntries, write } from "../entries/write";
import type { SessionViewJson } from "../../gen/tavolo/api/v1/record_pb";
import { outbox } from "../outbox";
import { initiativeOf } from "../../route";
import { type Evening, correctionsBefore, eveningsOf } from "./evenings";
import { isRunning, isSameGroup, ownCopy } from "./refresh";
import { type KeptGroup, type KeptMeeting, copy, idOf } from "./cache";

export const keptGroups = (): KeptGroup[] => ownCopy(copy.value)?.groups ?? [];

export const keptGroupOf = (workspace: string, session: string): KeptGroup | undefined =>
  keptGroups().find((group) => isSameGroup(group, { workspace, initiative: initiativeOf(session) }));

export const keptMeetingOf = (workspace: string, session: string): KeptMeeting | undefined =>
  keptGroupOf(workspace, session)?.meetings.find((meeting) => idOf(meeting) === session);

// eveningsAround returns the meetings of a session's group. live is the session as Tavolo shows it now.
export function eveningsAround(workspace: string, session: string, live?: SessionViewJson): Evening[] {
  const { meetings = [], group } = keptGroupOf(workspace, session) ?? {};
  const known = live
    ? [...meetings.filter((m) => idOf(m) !== session), { room: live, sequence: Number(live.sequence), at: Date.now() }]
    : meetings;
  return eveningsOf(known, entriesOfGroup(workspace, initiativeOf(session)), people(group?.members), Date.now());
}

export const eveningOf = (workspace: string, session: string, live?: SessionViewJson): Evening | undefined =>
  eveningsAround(workspace, session, live).find(({ id }) => id === session);

// runningOnDevice returns the id of the meeting of a session's group that is being held, as far as this device knows.
export const runningOnDevice = (workspace: string, session: string): string | undefined =>
  eveningsAround(workspace, session).findLast(
    ({ view, isOver }) => view.session?.phase === "SESSION_PHASE_OPEN" && !isOver,
  )?.id;

// leftOpen returns the meetings that are over without having been ended.
export const leftOpen = (workspace: string, session: string): Evening[] =>
  eveningsAround(workspace, session).filter((e) => e.id !== session && e.isOver && isRunning(e.view.session));

// beginMeeting throws if Tavolo refuses. It first ends the meetings that this device left open, because Tavolo must
// have their end before their approval. isCopy: the person was told so.
export function beginMeeting(
  workspace: string,
  session: string,
  { isCopy = false, onPlannedDay = false } = {},
): Promise<boolean> {
  for (const { id } of leftOpen(workspace, session)) {
    if (isCopy || unsentEntries(id).length > 0) write(id, "SessionService/CloseSession", { workspace, session: id });
  }

  for (const entry of correctionsBefore(session, entriesOfGroup(workspace, initiativeOf(session)))) outbox().add(entry);

  const opening = newEntry(session, "SessionService/OpenSession", {
    workspace,
    session,
    ...(onPlannedDay && { onPlannedDay }),
  });
  if (!isCopy) return outbox().submit(opening);

  outbox().add(opening);
  return Promise.resolve(false);
}

type Version = NonNullable<Commands["SessionService/AdoptMinutes"]["read"]>;

// versionRead names the version of some minutes that a meeting has before it.
export function versionRead(workspace: string, view: SessionViewJson, minutes: string): Version {
  const session = view.session?.id ?? "";
  const kept = keptGroupOf(workspace, session)?.meetings.map((meeting) => meeting.sequence) ?? [];
  const sequence = view.sequence ?? `${keptMeetingOf(workspace, minutes)?.sequence ?? Math.min(...kept)}`;

  // An entry of any meeting can be part of these minutes, such as the one that planned theirs.
  const entries = entriesOfGroup(workspace, initiativeOf(session)).filter(
    (e) => (e.sequence ?? Infinity) > Number(sequence),
  );
  return { sequence, entries: entries.map(({ id }) => id) };
}
