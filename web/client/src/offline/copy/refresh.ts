// Decides what the copy holds, and loads it (docs/rules/offline.md).
import { Refusal, ask, groupOf, recordedIn } from "../../api";
import { now } from "../../clock";
import { greyIn, groupIn } from "./derived";
import { groupFields, meFields, notebookFields, roomFields } from "./fields";
import { unsentEntries } from "../entries/write";
import type { NotebookViewJson } from "../../gen/tavolo/api/v1/notes_pb";
import type { SessionSummaryJson, SessionViewJson } from "../../gen/tavolo/api/v1/record_pb";
import { facilitated, me } from "../../me";
import { dropClient, keepClient } from "./client";
import { dropReleasedCopies } from "./released";
import {
  type Copy,
  type KeptGroup,
  type KeptMeeting,
  canCopy,
  changeCopy,
  copy,
  hasMeetings,
  idOf,
  readCopy,
} from "./cache";

type GroupId = Pick<KeptGroup, "workspace" | "initiative">;

const maxPrepared = 3;

export const isSameGroup = (a: GroupId, b: GroupId): boolean =>
  a.workspace === b.workspace && a.initiative === b.initiative;

export const isRunning = ({ phase, endUnconfirmed }: SessionSummaryJson = {}): boolean =>
  phase === "SESSION_PHASE_OPEN" || endUnconfirmed === true;

// meetingsToKeep returns the running meetings, the nearest prepared ones, and the last one until its approval.
function meetingsToKeep(sessions: SessionSummaryJson[], time: number): SessionSummaryJson[] {
  const distance = ({ startsAt = "" }: SessionSummaryJson) => Math.abs((Date.parse(startsAt) || 0) - time);
  const prepared = sessions
    .filter((s) => s.phase === "SESSION_PHASE_PREPARED")
    .sort((a, b) => distance(a) - distance(b));
  const last = sessions
    .filter((s) => s.phase === "SESSION_PHASE_CLOSED")
    .sort((a, b) => Date.parse(a.openedAt ?? "") - Date.parse(b.openedAt ?? ""))
    .at(-1);

  const isLastUnapproved = (s: SessionSummaryJson) => s === last && !s.approval?.approvedAt;
  return sessions.filter((s) => isRunning(s) || isLastUnapproved(s) || prepared.slice(0, maxPrepared).includes(s));
}

export const keptMeeting = (view: SessionViewJson, notebook: NotebookViewJson): KeptMeeting => ({
  room: roomFields(view),
  sequence: Number(view.sequence),
  notebook: notebookFields(notebook),
  grey: greyIn(notebook),
  at: Date.now(),
});

// unlessRefused still throws if Tavolo did not answer, because the copy must stay then.
async function unlessRefused<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (cause) {
    if (cause instanceof Refusal && !cause.passes) return undefined;
    throw cause;
  }
}

async function loadMeeting(workspace: string, session: string, atLeastSequence: string): Promise<KeptMeeting> {
  const [view, notebook] = await Promise.all([
    ask("SessionService/GetSession", { workspace, session, atLeastSequence, withoutLists: true }),
    ask("SessionService/GetNotebook", { workspace, session, atLeastSequence }),
  ]);
  return keptMeeting(view, notebook);
}

// loadGroup keeps less for a person who does not facilitate the group: only a running meeting that she has opened.
async function loadGroup(id: GroupId, before: KeptGroup | undefined): Promise<KeptGroup | undefined> {
  const { workspace, initiative } = id;
  const request = { ...groupOf(workspace, initiative), atLeastSequence: `${recordedIn(workspace)}` };
  const view = await ask("InitiativeService/GetInitiative", request);
  const { sessions = [], sequence = "0" } = view;
  const isOwn = facilitated().some((other) => isSameGroup(other, id));
  if (isOwn && before?.sequence === sequence) return before;

  const own = isOwn ? meetingsToKeep(sessions, now()) : [];
  const isStillUsed = (s: SessionSummaryJson) =>
    before?.meetings.some((kept) => idOf(kept) === s.id) &&
    (isRunning(s) || unsentEntries(s.id ?? "").some(({ state }) => state !== "refused"));
  const wanted = sessions.filter((s) => own.includes(s) || isStillUsed(s));

  const loaded = await Promise.all(wanted.map(({ id = "" }) => unlessRefused(loadMeeting(workspace, id, sequence))));
  const meetings = loaded.filter((meeting) => meeting !== undefined);
  if (!isOwn && meetings.length === 0) return undefined;
  return { workspace, initiative, group: groupFields(groupIn(view)), meetings, sequence };
}

// withNewer keeps what the notebook has saved while the groups were loading.
function withNewer(loaded: KeptGroup[], asked: GroupId[], saved: KeptGroup[], since: number): KeptGroup[] {
  const merged = loaded.map((group) => {
    const meetings = saved.find((other) => isSameGroup(other, group))?.meetings ?? [];
    const newer = meetings.filter((m) => m.at >= since && m.sequence > Number(group.sequence));
    return { ...group, meetings: [...group.meetings.filter((m) => !newer.map(idOf).includes(idOf(m))), ...newer] };
  });
  return [...merged, ...saved.filter((group) => !asked.some((id) => isSameGroup(id, group)))];
}

// ownCopy returns undefined for the copy of another person, and on a shared device.
export const ownCopy = (kept: Copy | undefined): Copy | undefined =>
  me.value?.account && !me.value.shared && kept?.me.account === me.value.account ? kept : undefined;

// saveGroups stores the groups that change returns, unless the device has changed hands since account asked for them.
export const saveGroups = (account: string | undefined, change: (before: KeptGroup[]) => KeptGroup[]) =>
  changeCopy((before) => {
    const person = me.value;
    if (!person?.account || person.shared || person.account !== account) return ownCopy(before);

    const groups = change(ownCopy(before)?.groups ?? []);
    return groups.length > 0 ? { me: meFields(person), groups } : undefined;
  });

// refreshCopy makes the copy what it should be for the person here. It throws a Refusal if Tavolo does not answer.
export async function refreshCopy(): Promise<void> {
  if (!canCopy() || !me.value) return;

  const { account, shared } = me.value;
  const since = Date.now();
  await dropReleasedCopies();
  const kept = ownCopy(await readCopy())?.groups ?? [];
  if (kept.length === 0) await changeCopy(ownCopy);

  const others = kept.filter((group) => !facilitated().some((id) => isSameGroup(id, group)));
  const ids = shared ? [] : [...facilitated(), ...others];
  const before = (id: GroupId) => kept.find((group) => isSameGroup(group, id));
  const loaded = await Promise.all(ids.map((id) => unlessRefused(loadGroup(id, before(id)))));
  const groups = loaded.filter((group) => group !== undefined);

  await saveGroups(account, (saved) => withNewer(groups, ids, saved, since));
  await (hasMeetings(copy.value) ? keepClient() : dropClient());
}
