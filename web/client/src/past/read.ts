// Converts the response of the document reader into a draft.
import type { GuessedDecisionJson, GuessJson, ReadDocumentResponseJson } from "../gen/tavolo/api/v1/draft_pb";
import type { ParticipantViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { typedTotals } from "../record/totals";
import type { Ballot } from "../sheets/vote";
import {
  type Decided,
  type How,
  type ListedAs,
  type Meeting,
  type Person,
  type Point,
  type Unused,
  blank,
  decided,
  mayStateSide,
  member,
  person,
  point,
} from "./meeting";
import { contains, wordsOf } from "./wording";

// same reports whether a written name can mean a member: the member's name has to contain every written word or
// initial. "Bruno Sasso" does not mean a member called Bruno.
function same(member: string, written: string): boolean {
  const long = wordsOf(member),
    short = wordsOf(written);
  return short.length > 0 && short.every((w) => long.some((o) => o === w || (w.length === 1 && o.startsWith(w))));
}

// namedMembers returns the members whose whole name stands in a text, and not only within a longer member's name:
// "Anna Rita Serra" does not name Rita Serra.
export function namedMembers(text: string, members: ParticipantViewJson[]): ParticipantViewJson[] {
  const plain = (words = "") => ` ${wordsOf(words).join(" ")} `,
    mentioned = members.filter((one) => contains(text, one.name ?? "")),
    names = mentioned.map((one) => plain(one.name));

  return mentioned.filter((one) => {
    const name = plain(one.name),
      longerNames = names.filter((other) => other !== name && other.includes(name));
    return longerNames.reduce((rest, other) => rest.replaceAll(other, " , "), plain(text)).includes(name);
  });
}

const suggestions: Record<string, Unused["as"]> = { SUGGESTION_DECISION: "decision", SUGGESTION_PEOPLE: "people" };
const choices: Record<string, Ballot> = { CHOICE_FOR: "for", CHOICE_AGAINST: "against", CHOICE_ABSTAIN: "abstain" };
const outcomes: Record<string, Decided["outcome"]> = {
  OUTCOME_ADOPTED: "adopted",
  OUTCOME_REJECTED: "rejected",
  OUTCOME_NO_DECISION: "no_decision",
};

// matchMembers returns for each written name the only member whom it can mean. A whole name comes before a longer one,
// and two entries never become one member. A short name that fits several members means the one in the earlier minutes.
function matchMembers(
  names: string[],
  members: ParticipantViewJson[],
  earlier: SessionViewJson,
): (ParticipantViewJson | undefined)[] {
  const seated = new Set((earlier.seats ?? []).map((seat) => seat.participant));
  const nameOf = (m: ParticipantViewJson) => m.name || m.ref || "";
  const matches = names.map((name) => {
    const all = members.filter((m) => same(nameOf(m), name)),
      whole = all.filter((m) => same(name, nameOf(m))),
      best = whole.length > 0 ? whole : all.length > 1 ? all.filter((m) => seated.has(m.participant)) : all;
    return { one: best.length === 1 ? best[0] : undefined, isWhole: whole.length > 0 };
  });
  return matches.map(({ one, isWhole }) => {
    const rivals = one ? matches.filter((other) => other.one === one && (other.isWhole || !isWhole)) : [];
    return rivals.length === 1 ? one : undefined;
  });
}

// read converts a draft into the form, with the members whom its names mean.
export function read(
  d: ReadDocumentResponseJson,
  members: ParticipantViewJson[],
  earlier: SessionViewJson = {},
): Meeting {
  const lines: Record<string, number> = {};
  const of = (key: string, g: GuessJson | undefined): string => {
    if (g?.value) lines[key] = g.line ?? 0;
    return g?.value ?? "";
  };
  const names = (d.people ?? []).map((p) => p.name ?? ""),
    matched = matchMembers(names, members, earlier);
  const people = (d.people ?? []).map((p, i): Person => {
    const one = matched[i],
      base = one ? member(one) : person(p.name ?? "", p.constituency ?? "");
    const line = p.line ?? 0;
    lines[p.byProxy ? "proxy" : p.excused ? "excused" : p.absent ? "away" : "here"] ??= line;
    if (base.known && wordsOf(base.name).length > wordsOf(p.name ?? "").length) lines[`known:${base.known}`] = line;
    const readSide = mayStateSide(base) ? (p.constituency ?? "") : "";
    if (readSide) lines[`side:${readSide}`] ??= line;
    return {
      ...base,
      side: readSide,
      line,
      away: p.absent ?? false,
      ...(p.excused && { excused: true }),
      proxy: p.byProxy ?? false,
      ...(p.withoutSay && { guest: true }),
      offices: (p.offices ?? []).map((o) => String(o).replace("OFFICE_", "").toLowerCase()),
    };
  });
  for (const [i, p] of people.entries()) {
    const holder = d.people?.[i]?.proxyHolder;
    if (holder !== undefined) p.proxyHolder = people[holder]?.id;
  }
  const here = people.filter((p) => !p.away || p.proxy).length,
    unused = unusedOf(d);
  if ((d.present ?? 0) > here) lines.others = lines.here ?? 0;
  if (d.items?.length) lines.points = d.items[0]?.line ?? 0;
  if (d.sheets?.length) lines.sheet = 0;
  const days = d.days ?? [],
    isOffer = !d.day?.value && days.every((one) => /^\d{4}-\d\d-\d\d$/.test(one)); // otherwise they are a register's
  if (!isOffer && days.length > 0) lines.days = 0;
  const values = {
    title: of("title", d.title),
    day: of("day", d.day),
    from: of("from", d.from),
    until: of("until", d.until),
    place: of("place", d.place),
  };
  return {
    ...blank(),
    ...values,
    people,
    others: (d.present ?? 0) > here ? String((d.present ?? 0) - here) : "",
    total: d.present,
    points: (d.items ?? []).map(
      (i): Point => ({
        ...point(i.title ?? ""),
        line: i.line ?? 0,
        decisions: (i.decisions ?? []).map((x) => decisionOf(x, people)),
      }),
    ),
    text: d.text ?? "",
    lines,
    sources: { ...lines },
    unused,
    sheets: d.sheets ?? [],
    sheet: d.sheet ?? "",
    days: isOffer ? [] : days,
    offeredDays: isOffer ? days : [],
    offeredFrom: d.offeredFrom ?? [],
    offeredUntil: d.offeredUntil ?? [],
    offeredPeopleLines: unused.filter((u) => u.as === "people").map((u) => u.line),
  };
}

const labels: Record<string, ListedAs> = {
  LISTED_AS_PRESENT: "present",
  LISTED_AS_ABSENT: "absent",
  LISTED_AS_EXCUSED: "excused",
  LISTED_AS_PROXY: "proxy",
  LISTED_AS_GUESTS: "guests",
};

function unusedOf(d: ReadDocumentResponseJson): Unused[] {
  const unused: Unused[] = [];
  for (const { line = 0, words = "", suggestion, continues, likely, item, onlyVotes, listedAs } of d.unused ?? []) {
    const piece = { line, words, ...(onlyVotes && { onlyVotes }) };
    const first = continues ? unused.findLast((u) => u.as === "decision") : undefined;
    if (first) {
      first.pieces = [...(first.pieces ?? []), piece];
      continue;
    }

    const as = suggestions[String(suggestion)] ?? "";
    const label = labels[String(listedAs)];
    unused.push({
      ...piece,
      as,
      ...(as === "decision" && !likely && { quiet: true }),
      ...(item && { item: { line: item.line ?? 0, words: item.value ?? "" } }),
      ...(label && { listedAs: label }),
    });
  }
  return unused;
}

const counts: Record<string, How> = { HOW_DECIDED_COUNTED: "counted", HOW_DECIDED_NAMED: "named" };

// A majority, an election or counted votes mean that some may have wanted otherwise, also in a group that usually agrees.
const signsOfVote = [
  /\b(?:maggioranza|majority|scrutinio|ballottaggio)\b/i,
  /\b(?:(?:ri)?elegg(?:e|ono|iamo)|(?:re)?elects)\b/i,
  /\b(?:voti|votes|\d+ preferenze)\b/i,
  /\b(?:elezione|election|si vota|votazione)\b.*\b\d{1,3}\b\D*[,;] \D*\d/i,
  /\b\d+ (a|to) \d+ \1 \d+\b/i,
];

// "Elected" only describes somebody after a word such as "newly", or within what the group decides to do.
const elected = /\b(?:(?:ri)?elett[oaie]|(?:re)?elected)\b/i,
  electedEarlier =
    /\b(?:(?:appena|neo|già|newly|recently|the|an)[ -]|(?:deci[ds]|concord|agree)\w* (?:di|to) (?:(?! (?:è|viene|risulta|is|was) )[^.:;])*)(?:ri|re-?)?ele[ct]t\w+/gi;

// Bare numbers are votes only beside a choice, and only in a form that dates and hours lack: "Ada 5, Leo 3" or ", 5-3-1".
const choosing = /\b(?:nomin|design|sce[lg]|vin[ct]|deci[ds]\w* per|appoint|cho[os]|w[io]ns?\b)/i,
  namesWithCounts =
    /\p{Lu}\p{L}+:? \d{1,3}(?:[,;]| e| and)(?: \p{Lu}[\p{L}']+)+:? \d{1,3}(?:[,;.)](?!\d)|$| e | and )/u,
  dashedCounts = /(?:[,:] |\(|\b(?:con|per|by) )(\d{1,3}(?:[-–](?:0|[1-9]\d{0,2}))+)(?:[,;.)](?!\d)|$)/,
  weekday = /\b(?:(?:lune|marte|mercole|giove|vener)d[iì]|sabato|domenica|[a-z]+day) \d+/gi;

function hasBareCounts(words: string): boolean {
  // Votes begin with the winner's, whereas a span of hours rises, and a year exceeds its month.
  const numbers = dashedCounts.exec(words)?.[1]?.split(/\D/).map(Number),
    isFalling = numbers?.every((n, i) => n <= (numbers[i - 1] ?? n));
  return isFalling || namesWithCounts.test(words.replace(weekday, ""));
}

const reportsVote = (words: string): boolean =>
  signsOfVote.some((sign) => sign.test(words)) ||
  elected.test(words.replace(electedEarlier, "")) ||
  (choosing.test(words) && hasBareCounts(words));

// hintIn takes a doubted agreement, such as "almost unanimously", for a vote without totals, which invents no assent.
function hintIn({ how, words = "", doubts = [] }: GuessedDecisionJson): Decided["hint"] {
  if (how !== "HOW_DECIDED_AGREED") return reportsVote(words) ? "majority" : undefined;
  if (doubts.length > 0) return "majority";
  return /unanim/i.test(words) ? "unanimous" : "agreed";
}

// decisionOf converts a decision whose ballots refer to `people`.
export function decisionOf(x: GuessedDecisionJson, people: Person[]): Decided {
  const words = x.words ?? "";
  const ballots = (x.ballots ?? []).map((b) => ({
    voter: people[b.person ?? 0],
    choice: choices[String(b.choice)] ?? "for",
  }));

  // The record has no ballot for a guest, or for a proxy whose holder is unknown. Totals keep their votes.
  const needsTotals = ballots.some(({ voter }) => voter?.guest || (voter?.away && !voter.proxyHolder));
  const total = (choice: Ballot) => ballots.filter((b) => b.choice === choice).length;
  const totals = { for: `${total("for")}`, against: `${total("against")}`, abstain: `${total("abstain") || ""}` };

  return {
    ...decided(words),
    how: needsTotals ? "counted" : (counts[String(x.how)] ?? ""),
    hint: hintIn(x),
    line: x.line ?? 0,
    source: x.line ?? 0,
    doubts: (x.doubts ?? []).map(String),
    outcome: outcomes[String(x.outcome)] ?? "",
    ...(x.partialTally && { tally: { for: "", against: "", abstain: "", ...x.partialTally } }),
    ...(x.tally && { tally: typedTotals(x.tally) }),
    ...(needsTotals && { tally: totals }),
    ballots: needsTotals ? {} : Object.fromEntries(ballots.map(({ voter, choice }) => [voter?.id ?? "", choice])),
  };
}
