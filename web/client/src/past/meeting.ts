// The draft of a past meeting, and its storage on the device. Values that the minutes do not contain stay empty.
import type { InitiativeViewJson, ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { me } from "../me";
import { readPastMeeting, writePastMeeting } from "../offline/drafts";
import type { OutsideDecision } from "../sheets/elsewhere";
import { type Kind, type LastWord, kindOf } from "../sheets/kind";
import { isCount } from "../record/totals";
import type { Ballot } from "../sheets/vote";
import { newId } from "../uuid";

// How is the way in which one decision was taken. Empty: as in the whole meeting. all: a unanimous vote; counted: a
// vote of which at most the totals are known; named: a vote with the ballot of each person; member: one
// person asked, and the group was not asked.
export type How = "" | "agreed" | "all" | "counted" | "named" | "elsewhere" | "member";
// Way is how a whole meeting decided. Empty: as the group usually does.
export type Way = "" | "agreed" | "voted" | "unknown";
export type Outcome = "" | "adopted" | "rejected" | "no_decision";

// Lengths in characters, as in pkg/formats/minutesdraft.
export const maxTitle = 400;
export const maxWords = 2000;
export const maxMeetingTitle = 200;
export const maxPlace = 400;

export interface Person {
  id: string;
  // The pseudonym of a member. Empty for a person who was typed in here.
  known: string;
  name: string;
  // The side that the minutes state. The side of a member who was asked is in the record, and stays off the device.
  side: string;
  // A member who has not been asked about their side, so that the minutes may state it.
  isUnasked?: boolean;
  // A guest of earlier meetings, who is no member.
  wasGuest?: boolean;
  // Only for a new name: whether the person belongs to the group today. Unset: not answered yet.
  belongsToday?: boolean;
  away: boolean;
  excused?: boolean;
  // The person was absent and voted by proxy.
  proxy: boolean;
  // The id of the person who held the proxy, if the minutes name them.
  proxyHolder?: string | undefined;
  // The person was present without a vote.
  guest?: boolean;
  offices: string[];
  line: number;
}

export interface Decided extends Omit<OutsideDecision, "wording"> {
  id: string;
  words: string;
  how: How;
  // What the wording suggests about the way. howOf weighs it against the answer for the whole meeting.
  hint?: "agreed" | "unanimous" | "majority" | undefined;
  // Unset: not answered yet.
  kind?: Kind | undefined;
  // The person who asked alone. Unset: not answered yet; empty: not known.
  askedBy?: string | undefined;
  // The body that was asked. Unset or blank: the management.
  body?: string | undefined;
  // Who had a say, by the person's id, where that differs from the whole meeting.
  say: Record<string, boolean>;
  // The people without a say who were heard.
  heard: string[];
  tally: Record<Ballot, string>;
  ballots: Record<string, Ballot>;
  outcome: Outcome;
  became: "" | "implemented" | "implementation_due" | "implementation_refused";
  due: string;
  // The line from which the decision was read, until a person confirms it. `source` keeps it after that.
  line: number;
  source: number;
  // The parts of the document that were taken as this decision.
  pieces?: Piece[];
  // Why votes and text of the document contradict each other (Doubt).
  doubts: string[];
  // A number of votes that a person confirmed, although it exceeds the people present.
  confirmedVotes?: number;
}

export interface Point {
  id: string;
  title: string;
  notes: string;
  // The id of the person who proposed it.
  proposedBy?: string;
  // The sentence in which the meeting approves its last minutes.
  approval?: string;
  postponed?: boolean;
  decisions: Decided[];
  line: number;
}

export interface Piece {
  line: number;
  words: string;
  // The piece has nothing but votes, so it is no part of a decision's wording.
  onlyVotes?: boolean;
}

// Unused is a part of the document that is in no field. `as` says what it may be.
export interface Unused extends Piece {
  as: "" | "decision" | "people";
  // Earlier minutes of the group word a decision alike.
  learnt?: boolean;
  // A suggested decision that rests on weak signs. It is listed apart from the others.
  quiet?: boolean;
  // The further sentences of a suggested decision.
  pieces?: Piece[];
  // The title of the item in which a suggested decision stands.
  item?: Piece;
  // What the document says of a suggested list of people.
  listedAs?: ListedAs;
}

export type ListedAs = "present" | "absent" | "excused" | "proxy" | "guests";

export interface Meeting {
  id: string;
  title: string;
  day: string;
  from: string;
  until: string;
  place: string;
  people: Person[];
  // The number of people present who are not named.
  others: string;
  // The number of all people present, if `others` was derived from it.
  total?: number | undefined;
  othersSide: string;
  // The sentences about guests that a person has answered.
  answered?: string[];
  // The meeting approved the minutes of the one before it.
  approves?: boolean;
  way: Way;
  points: Point[];
  // The text of the document, and for each field the line from which it was read, until a person confirms it.
  text: string;
  lines: Record<string, number>;
  // The same lines; these stay after the confirmation.
  sources: Record<string, number>;
  unused: Unused[];
  // The sheets of the workbook and the one that was read; the days of the register, beginning with the one that was
  // read.
  sheets: string[];
  sheet: string;
  days: string[];
  // The dates in a document that leaves its day open. Drafts stored by an earlier version lack them.
  offeredDays?: string[];
  // The hours that a document mentions without stating them plainly.
  offeredFrom?: string[];
  offeredUntil?: string[];
  // The lines that were offered as people, also once a person has answered for them.
  offeredPeopleLines?: number[];
}

export const blank = (): Meeting => ({
  id: newId("s"),
  title: "",
  day: "",
  from: "",
  until: "",
  place: "",
  people: [],
  others: "",
  othersSide: "",
  way: "",
  points: [],
  text: "",
  lines: {},
  sources: {},
  unused: [],
  sheets: [],
  sheet: "",
  days: [],
});
export const point = (title = ""): Point => ({ id: newId("i"), title, notes: "", decisions: [], line: 0 });
export const decided = (words = ""): Decided => ({
  id: newId("d"),
  words,
  how: "",
  say: {},
  heard: [],
  tally: { for: "", against: "", abstain: "" },
  ballots: {},
  outcome: "",
  became: "",
  due: "",
  line: 0,
  source: 0,
  doubts: [],
});
export const person = (name: string, side = ""): Person => ({
  id: newId("p"),
  known: "",
  name,
  side,
  away: false,
  proxy: false,
  offices: [],
  line: 0,
});
export const member = (p: ParticipantViewJson): Person => ({
  ...person(p.name || p.ref || ""),
  known: p.participant ?? "",
  isUnasked: !p.constituency && !p.sideSource,
  ...(p.guest && { guest: true, wasGuest: true }),
});

export const knownIn = ({ participants = [], guests = [] }: InitiativeViewJson): ParticipantViewJson[] => [
  ...participants,
  ...guests,
];

// Earlier versions stored an agreement without its outcome, and a last word in place of the kind. A last word for the
// whole meeting says nothing about one outcome, so its kind is asked, as it is where a question was still open.
const restored = ({ lastWord, unsure, ...d }: Decided & { lastWord?: LastWord; unsure?: object }): Decided => ({
  ...decided(),
  ...d,
  kind: unsure ? undefined : (d.kind ?? kindOf(lastWord)),
  outcome: d.outcome || (!d.id && d.how === "agreed" && !d.line ? "adopted" : ""),
});

export function kept(initiative: string): Meeting | undefined {
  try {
    const was = readPastMeeting<Meeting>(me.value ?? {}, initiative);
    if (!was) return undefined;
    const { people: here, ...lines } = was.lines ?? {}; // the format of an earlier version
    const m: Meeting = {
      ...blank(),
      ...was,
      lines: here === undefined ? lines : { here, ...lines },
      unused: (was.unused ?? []).map((u) => ({ ...u, as: u.as ?? "" })),
      people: was.people.map((p) => ({ ...person(""), ...p, ...(!mayStateSide(p) && { side: "" }) })),
      points: was.points.map((p) => ({ ...point(), ...p, decisions: p.decisions.map(restored) })),
    };

    // Earlier versions also stored the sides from the record.
    if (was.people.some((p) => p.side && !mayStateSide(p))) void keep(initiative, m);
    return m;
  } catch {
    return undefined; // an invalid value
  }
}

// keep stores the draft until it is recorded or discarded, and reports whether the browser allowed it. A shared device
// has it only until the tab is closed, because it contains names.
export const keep = (initiative: string, m: Meeting | undefined): Promise<boolean> =>
  writePastMeeting(me.value ?? {}, initiative, m);

export const decisionsOf = (m: Meeting): Decided[] => m.points.flatMap((p) => p.decisions);

// lacksOutcome reports whether an item would be recorded as only discussed.
export const lacksOutcome = (p: Point): boolean => p.decisions.length === 0 && !p.postponed && !p.approval;

// notesOf falls back on the approval, because an item with nothing in it would pass to the next meeting.
export const notesOf = ({ notes, approval = "" }: Point): string => notes || approval;

export const withPoint = (m: Meeting, now: Point): Meeting => ({
  ...m,
  points: m.points.map((p) => (p.id === now.id ? now : p)),
});

export const withDecided = (m: Meeting, now: Decided): Meeting => ({
  ...m,
  points: m.points.map((p) => ({ ...p, decisions: p.decisions.map((d) => (d.id === now.id ? now : d)) })),
});

export const withPerson = (m: Meeting, now: Person): Meeting => ({
  ...m,
  people: m.people.some((p) => p.id === now.id) ? m.people.map((p) => (p.id === now.id ? now : p)) : [...m.people, now],
});

export const withoutPerson = (m: Meeting, { id }: Person): Meeting => ({
  ...m,
  people: m.people.filter((p) => p.id !== id),
});

export const mayStateSide = (p: Person): boolean => !p.known || p.isUnasked === true;

export const presentIn = (m: Meeting): Person[] => m.people.filter((p) => !p.away);

export const hasSay = (p: Person, d: Decided): boolean => !p.away && (d.say[p.id] ?? !p.guest);

// isVisitor reports whether a person is a guest as in a live meeting, who joins no group and has no role. The record can
// say only of a member that she had any part.
export function isVisitor(m: Meeting, p: Person): boolean {
  if (!p.guest || (p.known && !p.wasGuest) || p.proxy) return false;

  return (
    !decisionsOf(m).some((d) => hasSay(p, d) || d.heard.includes(p.id) || d.askedBy === p.id) &&
    !m.points.some(({ proposedBy }) => proposedBy === p.id) &&
    !m.people.some(({ proxyHolder }) => proxyHolder === p.id)
  );
}

// newMembersIn returns the people whom recording the meeting adds to the group.
export const newMembersIn = (m: Meeting): Person[] =>
  m.people.filter((p) => (!p.known || p.wasGuest) && !isVisitor(m, p));

export const lacksMembership = (m: Meeting): boolean => newMembersIn(m).some((p) => p.belongsToday === undefined);

// votersOf returns those present with a say, and those whose proxy is held by a person who is present.
export const votersOf = (m: Meeting, d: Decided): Person[] =>
  m.people.filter((p) => hasSay(p, d) || (p.away && p.proxy && presentIn(m).some(({ id }) => id === p.proxyHolder)));

export const isRequest = (d: Decided): boolean => d.kind === "asked" && d.how !== "elsewhere";

export const otherBody = (d: Decided): string => (isRequest(d) && d.body?.trim()) || "";

export const number = (s: string): number => (isCount(s) ? Number(s) : 0);

// unnamedIn does not count again those of the document's total who have been named since.
export function unnamedIn({ others, total, people }: Meeting): number {
  const named = people.filter((p) => !p.away || p.proxy).length;
  return total ? Math.max(0, Math.min(number(others), total - named)) : number(others);
}

// hasTotals reports whether the votes for and against are known. Otherwise only the outcome is recorded, because an
// unknown number would count as 0.
export const hasTotals = (d: Decided): boolean =>
  d.how === "counted" && isCount(d.tally.for) && isCount(d.tally.against);

// excessVotes returns the totals of a decision if they exceed the people who could vote, until a person confirms them.
export function excessVotes(m: Meeting, d: Decided): { votes: number; people: number } | undefined {
  const votes = number(d.tally.for) + number(d.tally.against) + number(d.tally.abstain),
    people = m.people.filter((p) => hasSay(p, d) || p.proxy).length + unnamedIn(m);
  return hasTotals(d) && people > 0 && votes > people && votes !== d.confirmedVotes ? { votes, people } : undefined;
}
