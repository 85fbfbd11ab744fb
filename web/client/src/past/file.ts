// Converts a draft into a minutes file (tavolo-minutes/1), which is previewed and imported like any other.
import type { InitiativeViewJson } from "../gen/tavolo/api/v1/record_pb";
import { isCount } from "../record/totals";
import type { Ballot } from "../sheets/vote";
import { matterIn } from "./kind";
import {
  type Decided,
  type Meeting,
  type Person,
  type Point,
  excessVotes,
  hasSay,
  hasTotals,
  isVisitor,
  knownIn,
  newMembersIn,
  notesOf,
  number,
  otherBody,
  presentIn,
  unnamedIn,
  votersOf,
} from "./meeting";
import { type Terms, hasRule, howOf, lastWordIn, termsOf } from "./terms";

interface Source {
  m: Meeting;
  terms: Terms;
  // The id in the file, by the id in the draft.
  ids: Map<string, string>;
}

function idsInFile(m: Meeting, view: InitiativeViewJson): Source["ids"] {
  const refs = new Map(knownIn(view).map((p) => [p.participant, p.ref]));
  return new Map(m.people.map((p) => [p.id, p.known ? fileId(refs.get(p.known) ?? "") : p.id]));
}

// formerMembersOf returns the file's ids of the new members who do not belong to the group today.
export function formerMembersOf(m: Meeting, view: InitiativeViewJson): string[] {
  const ids = idsInFile(m, view);
  return newMembersIn(m).flatMap((p) => (p.belongsToday ? [] : (ids.get(p.id) ?? [])));
}

export function fileOf(m: Meeting, workspace: string, view: InitiativeViewJson) {
  const { id = "", title, scope, area, stage } = view.initiative ?? {};
  const members = new Map(knownIn(view).map((p) => [p.participant ?? "", p]));
  const ids = idsInFile(m, view);
  const source = { m, ids, terms: termsOf(m, view.standingRules) };
  const at = (hour: string) => (hour ? `${m.day}T${hour}` : m.day);

  const participant = (p: Person) => {
    const known = members.get(p.known);
    return {
      id: ids.get(p.id),
      name: known ? undefined : p.name.trim(),
      constituency: (known && (known.constituency || known.sideSource) ? known.constituency : p.side) || undefined,
      employed_by_department: known?.employedByDepartment || undefined,
      body: known?.body || undefined,
      speaks_for: nonEmpty(known?.speaksFor ?? []),
      appointed: nonEmpty(p.offices),
      guest: isVisitor(m, p) || undefined,
      ...(p.away && (p.excused ? { excused: true } : { present: false })),
    };
  };

  return {
    format: "tavolo-minutes/1",
    department: { id: workspace },
    initiative: { id, title: title || undefined, scope: word(scope), area: word(area), stage: word(stage) },
    session: {
      id: m.id,
      title: m.title.trim() || undefined,
      opened_at: at(m.from),
      closed_at: at(m.from && (m.until || m.from)), // a file without an end would leave the meeting open
      place: m.place.trim() || undefined,
      present_count: headCount(m, unnamedIn(m) + unlistedVoters(m)),
    },
    participants: m.people.filter((p) => !(p.away && isVisitor(m, p))).map(participant),
    items: m.points.filter((p) => p.title.trim() || p.notes.trim() || p.decisions.length).map((p) => item(source, p)),
  };
}

// encoded returns a file as the bytes of a request.
export const encoded = (file: object): string =>
  btoa(Array.from(new TextEncoder().encode(JSON.stringify(file)), (byte) => String.fromCharCode(byte)).join(""));

const membersAt = (m: Meeting): Person[] => presentIn(m).filter((p) => !isVisitor(m, p));

const nonEmpty = <T>(list: T[]): T[] | undefined => (list.length > 0 ? list : undefined);

// word turns a code of the API, such as SCOPE_AREA, into the word of minutes files.
const word = (code: unknown): string | undefined =>
  code && !String(code).endsWith("_UNSPECIFIED")
    ? String(code)
        .replace(/^[A-Z]+_/, "")
        .toLowerCase()
    : undefined;

// fileId returns a short id that is valid in minutes files (pkg/formats/minutesfile/ids.go).
const fileId = (ref: string): string =>
  /^[a-z0-9][\w-]{0,63}$/i.test(ref)
    ? ref
    : ref
        .normalize("NFKD")
        .replace(/\p{M}/gu, "")
        .replace(/[^\w-]+/g, "-")
        .replace(/^[-_]+|[-_]+$/g, "")
        .slice(0, 64) || "x";

// unlistedVoters counts those who were there although only a vote's totals show them. A file that lacks them is refused.
function unlistedVoters(m: Meeting): number {
  const decisions = m.points.flatMap((p) => p.decisions);
  const excesses = decisions.flatMap((d) => excessVotes(m, { ...d, confirmedVotes: 0 }) ?? []);
  return Math.max(0, ...excesses.map(({ votes, people }) => votes - people));
}

function headCount(m: Meeting, people: number): number | Record<string, number> | undefined {
  const ofSide = m.othersSide ? Math.min(people, unnamedIn(m)) : 0;
  if (ofSide === 0) return people || undefined;
  return { [m.othersSide]: ofSide, ...(people > ofSide && { undeclared: people - ofSide }) };
}

function item(source: Source, p: Point) {
  const heard = presentIn(source.m).filter((who) =>
    p.decisions.some((d) => d.heard.includes(who.id) && !hasSay(who, d)),
  );

  return {
    id: p.id,
    title: p.title.trim() || p.decisions[0]?.words.trim() || undefined,
    proposed_by: source.ids.get(p.proposedBy ?? ""),
    notes: nonEmpty(
      notesOf(p)
        .split("\n")
        .filter((paragraph) => paragraph.trim()),
    ),
    postponed: p.postponed || undefined,
    contributions: nonEmpty(heard.map((who) => ({ by: source.ids.get(who.id), kind: "statement" }))),
    decisions: nonEmpty(
      p.decisions.map((d) => ({
        id: d.id,
        question: d.words.trim() || p.title.trim() || undefined,
        ...(d.how === "elsewhere" ? outsideDecision : d.how === "member" ? memberRequest : groupDecision)(source, d),
        acts: nonEmpty(actsOf(d)),
      })),
    ),
  };
}

function actsOf({ outcome, became, due }: Decided): object[] {
  if (outcome === "no_decision") return [{ kind: "deferred" }];
  if (outcome === "rejected" || !became) return [];
  if (became !== "implementation_due") return [{ kind: became }];
  return due ? [{ kind: became, due }] : [];
}

function outsideDecision({ m, ids }: Source, d: Decided) {
  const electorate = membersAt(m).map((p) => ({
    participant: ids.get(p.id),
    standing: hasSay(p, d) && d.hearing === "HEARING_HEARD_FIRST" ? "consulted" : "informed",
  }));
  if (electorate.length === 0) return {};

  const rule = { method: "elsewhere", by_management: d.by === "management" || undefined };
  const followed = electorate.some(({ standing }) => standing === "consulted") ? word(d.followed) : undefined;
  return { charter: { rule, followed, matter: word(matterIn(d)) }, electorate };
}

const addressee = (d: Decided) => (otherBody(d) ? { to_other_body: true, ratifier: otherBody(d) } : undefined);

function memberRequest({ ids }: Source, d: Decided) {
  return { member_request: true, asked_by: ids.get(d.askedBy ?? ""), charter: addressee(d) };
}

function groupDecision({ m, terms, ids }: Source, d: Decided) {
  const how = howOf(d, terms);
  const voters = votersOf(m, d);
  const { tally, unnamed, ballotOf } = votesOf(m, d, terms);
  // A file is refused if its voters could never meet its rule.
  const canMeetRule = voters.length + unnamed >= (terms.usual?.rule?.quorum?.count || 1);
  const isClaimed = how === "agreed" && (d.outcome === "rejected" || (d.outcome === "adopted" && !hasRule(d, terms)));

  const electorate = [
    ...voters.map((p) => ({
      participant: ids.get(p.id),
      standing: "binding_vote",
      ...(p.away && { present: false, proxy: { to: ids.get(p.proxyHolder ?? "") } }),
      ballot: ballotOf?.(p),
    })),
    ...membersAt(m)
      .filter((p) => !hasSay(p, d))
      .map((p) => ({ participant: ids.get(p.id), standing: "informed" })),
  ];

  return {
    charter: charterOf(d, terms, canMeetRule),
    electorate: nonEmpty(electorate),
    tally,
    present_count: headCount(m, unnamed),
    ...(isClaimed
      ? { claimed_consensus: true, claimed_outcome: d.outcome }
      : { stated_outcome: d.outcome || undefined }),
  };
}

interface Votes {
  tally?: object;
  // The number of voters besides the named ones.
  unnamed: number;
  ballotOf?: (p: Person) => Ballot | undefined;
}

function votesOf(m: Meeting, d: Decided, terms: Terms): Votes {
  const how = howOf(d, terms);
  const named = votersOf(m, d).length;
  const all = m.people.filter((p) => hasSay(p, d) || (p.away && p.proxy)).length + unnamedIn(m);
  const { for: yes, against, abstain } = d.tally;
  const cast = number(yes) + number(against) + number(abstain);

  if (how === "named") return { unnamed: 0, ballotOf: (p) => d.ballots[p.id] };
  if (hasTotals(d) && cast > 0) {
    const abstentions = isCount(abstain) ? { abstain: number(abstain) } : { abstain_unknown: true };
    return {
      tally: { for: number(yes), against: number(against), ...abstentions },
      unnamed: Math.max(cast, all) - named,
    };
  }
  if (how === "all" && d.outcome !== "no_decision") {
    const choice = d.outcome === "rejected" ? "against" : "for";
    if (all === named) return { unnamed: 0, ballotOf: () => choice };
    return { tally: { for: 0, against: 0, [choice]: all }, unnamed: all - named };
  }

  return { unnamed: d.outcome && hasRule(d, terms) ? unnamedIn(m) : 0 };
}

// charterOf leaves the rule to the group's usual one where it can, so that the record names its source.
function charterOf(d: Decided, terms: Terms, canMeetRule: boolean): object | undefined {
  const lastWord = d.outcome === "no_decision" ? undefined : lastWordIn(d, terms);
  const rule = canMeetRule && hasRule(d, terms) ? ownRule(d, terms) : undefined;
  const charter = {
    ...(rule !== undefined && { rule }),
    ...(lastWord === "LAST_WORD_MANAGEMENT" && { ratification: "merit" }),
    ...(lastWord === "LAST_WORD_ADVICE" && { only_advises: true, ...addressee(d) }),
    ...(matterIn(d) && { matter: word(matterIn(d)) }),
  };
  return Object.keys(charter).length > 0 ? charter : undefined;
}

function ownRule(d: Decided, terms: Terms): unknown {
  const { rule: usual, lastWord: usualLastWord = "LAST_WORD_UNSPECIFIED" } = terms.usual ?? {};
  const isAgreement = howOf(d, terms) === "agreed";
  const isUsualWay = usual && (usual.method === "METHOD_AGREEMENT") === isAgreement;
  if (!isUsualWay) return inFile({ method: isAgreement ? "agreement" : "majority", quorum: usual?.quorum });

  // Without a rule of its own, a file can state every last word except the group's.
  const isUsuallyOwn = usualLastWord === "LAST_WORD_GROUP" || usualLastWord === "LAST_WORD_UNSPECIFIED";
  const keepsLastWord = isUsuallyOwn || lastWordIn(d, terms) !== "LAST_WORD_GROUP";
  if (keepsLastWord && !(isAgreement && d.outcome === "rejected")) return undefined;

  const { secondCall: _, tie, ...rule } = usual;
  return inFile({ ...rule, tie: tie === "TIE_CHAIR" ? "defer" : tie });
}

// inFile writes a rule of the API in the words of minutes files, without the zero values that the API spells out.
function inFile(value: unknown, key = ""): unknown {
  if (!value) return undefined;
  if (Array.isArray(value)) return nonEmpty(value.map((entry) => inFile(entry)));
  if (typeof value === "string") return /^[A-Z]+_/.test(value) ? word(value) : value;
  if (typeof value !== "object") return value;

  const fields = value as Record<string, unknown>;
  if (Object.keys(fields).length === 0) return undefined;
  if ("denominator" in fields) return `${fields.numerator ?? 0}/${fields.denominator}`;
  if (key === "threshold") return fields.majority ? "majority" : inFile(Object.values(fields)[0]);
  return Object.fromEntries(
    Object.entries(fields).map(([name, field]) => [
      name.replace(/[A-Z]/g, (capital) => `_${capital.toLowerCase()}`),
      inFile(field, name),
    ]),
  );
}
