// Adds a sentence that a person chose in the document to the form, and removes what they dismiss.
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import {
  type Decided,
  type Meeting,
  type Person,
  type Piece,
  type Point,
  type Unused,
  decisionsOf,
  hasTotals,
  member,
  person,
  point,
} from "./meeting";
import { namedMembers } from "./read";
import { contains, overlaps, partsOf, withoutMark } from "./wording";

export type Presence = "present" | "absent" | "excused";

export interface Sentence {
  line: number;
  words: string;
}

// leadIn matches the words before the names of a list: a label, or a verb whose capital letter would pass for a name.
const leadIn = /^[^:]*:|^\W*(?:c'era|era[nv]|mancava|partecipa|interven)\p{L}* /iu;

// peopleIn returns the people that the server read in a sentence. A sentence that is no labelled list adds the members
// that it names outside brackets and, if the server read nobody, its other runs of capitalised words.
export function peopleIn({ words }: Sentence, parsed: Meeting, members: ParticipantViewJson[]): Person[] {
  const listed = parsed.people.filter((p) => p.name.length > 1); // "X" is a tick
  if (listed.length > 0 && words.includes(":")) return listed;

  const text = words.replace(/\([^)]*\)/g, ","),
    fullNames = text.match(/\p{Lu}[\p{L}']+(?: \p{Lu}[\p{L}']+)+/gu) ?? [],
    isFirstName = (name: string) => !name.includes(" ") && fullNames.some((full) => full.startsWith(`${name} `)),
    named = namedMembers(text, members)
      .map(member)
      .filter((p) => !isFirstName(p.name) && !listed.some((other) => overlaps(other.name, p.name)));
  if (listed.length > 0) return [...listed, ...named];

  const others = fullNames.filter((full) => !named.some((p) => contains(full, p.name)));
  return [...named, ...others.map((name) => person(name))];
}

// unreadIn returns the parts of a chosen list that may stand for more people than were taken from it.
export function unreadIn({ line, listedAs }: Omit<Unused, "as">, parsed: Meeting, taken: Person[]): Unused[] {
  const hasOtherName = (words: string) =>
    (words.replace(leadIn, "").match(/\p{Lu}[\p{L}']+/gu) ?? []).some(
      (word) => !taken.some((p) => contains(p.name, word)),
    );

  return parsed.unused
    .filter((u) => u.as === "people" && (parsed.people.length > 0 || hasOtherName(u.words)))
    .map(({ words }) => ({ line, words, as: "people", ...(listedAs && { listedAs }) }));
}

export const piecesOf = (passage: Unused): Piece[] => [passage, ...(passage.pieces ?? [])];

// passageAt returns the suggested decision to which a sentence belongs, or else the sentence alone.
export function passageAt(m: Meeting, { line, words }: Sentence): Unused {
  const isSame = (piece: Piece) => piece.line === line && overlaps(piece.words, words);
  return m.unused.find((u) => u.as === "decision" && piecesOf(u).some(isSame)) ?? { line, words, as: "decision" };
}

// wordingOf returns the words of a passage without its bare votes. Numbers stay if the decision has no totals for them.
function wordingOf(passage: Unused, found: Decided): string {
  const pieces = piecesOf(passage);
  const worded = pieces.filter(({ onlyVotes, words }) => !onlyVotes || (!hasTotals(found) && /\d/.test(words)));
  return withoutMark((worded.length > 0 ? worded : pieces).map((piece) => piece.words).join(" "));
}

// withoutOffer removes one suggestion, and leaves others with the same words.
export const withoutOffer = (m: Meeting, offer: Unused): Meeting => ({
  ...m,
  unused: m.unused.filter((u) => u !== offer),
});

// withoutSuggestion removes the suggestions that cover a sentence.
const withoutSuggestion = (m: Meeting, { line, words }: Sentence): Meeting => ({
  ...m,
  unused: m.unused.filter((u) => u.line !== line || !overlaps(u.words, words)),
});

// attendanceLabel matches the words that start a new list of people, whose attendance can differ from the list above.
const attendanceLabel =
  /^\W*(?:\p{L}+ ){0,2}(?:(?:pre|as|ab)sent|apolog|regret|excused|missing|giustificat|scusat|deleg|guest|ospit)/iu;

// suggestedLists returns the suggestions of people as lists, each of which a person can accept with one tap. The lines
// under one label form a list, and so do consecutive lines without a label.
export function suggestedLists(m: Meeting): Unused[][] {
  const lines = m.text.split("\n");
  const lists: Unused[][] = [];
  for (const suggestion of m.unused.filter((u) => u.as === "people").sort((a, b) => a.line - b.line)) {
    const { listedAs, line } = suggestion;
    const hasLabel = attendanceLabel.test(lines[line - 1] ?? ""); // the suggestion itself may lack the label
    const isAbove = (list: Unused[]) => list.at(-1)?.line === line - 1 && !hasLabel;
    const list = lists.findLast((one) => one[0]?.listedAs === listedAs && (listedAs || isAbove(one)));
    if (list) list.push(suggestion);
    else lists.push([suggestion]);
  }
  return lists;
}

// withPeople adds the people of a sentence, or changes their attendance if the form has them already. The label of
// their list says who gave a proxy or had no vote.
export function withPeople(m: Meeting, sentence: Unused, people: Person[], presence: Presence): Meeting {
  const isSame = (a: Person, b: Person) => (a.known ? a.known === b.known : a.name === b.name);
  const attending = (p: Person): Person => {
    const written = people.find((q) => isSame(q, p));
    // A list of proxies also names their holders, whom another line of the document lists as present.
    const isHolder = sentence.listedAs === "proxy" && !p.away && p.line > 0 && m.people.includes(p);
    if (!written || isHolder) return p;

    // A person whom the sentence itself calls absent stays absent.
    const away = presence !== "present" || written.away;
    return {
      ...p,
      away,
      excused: presence === "excused" || !!written.excused,
      proxy: away && (p.proxy || sentence.listedAs === "proxy"),
      ...(!away && sentence.listedAs === "guests" && { guest: true }),
    };
  };
  const added = people.filter((p) => !m.people.some((q) => isSame(p, q))).map((p) => ({ ...p, line: sentence.line }));
  const { unused } = m.unused.includes(sentence) ? withoutOffer(m, sentence) : withoutSuggestion(m, sentence);

  return { ...m, unused, people: [...m.people, ...added].map(attending) };
}

// pointsWith returns the items of the form with a new one, in the order of the document.
function pointsWith(m: Meeting, item: Point): Point[] {
  const position = m.points.filter((p) => p.line > 0 && p.line <= item.line).length;
  return [...m.points.slice(0, position), item, ...m.points.slice(position)];
}

export function withItem(m: Meeting, sentence: Sentence): Meeting {
  const item = { ...point(withoutMark(sentence.words)), line: sentence.line };
  return { ...withoutSuggestion(m, sentence), points: pointsWith(m, item) };
}

// withDecision adds a passage as a decision, under the item in which it stands.
export function withDecision(m: Meeting, passage: Unused, found: Decided): Meeting {
  const { line, item: heading } = passage;
  const pieces = piecesOf(passage).map((piece) => ({ line: piece.line, words: piece.words }));
  const decision = { ...found, words: wordingOf(passage, found), source: line, pieces };
  const above = heading ? itemTitled(m, heading) : itemAt(m, line);

  // An item that is named after its decision takes no other decision.
  const points =
    above && hasOwnTitle(above)
      ? m.points.map((p) => (p === above ? { ...p, decisions: [...p.decisions, decision] } : p))
      : pointsWith(m, { ...point(heading?.words), line: heading?.line ?? line, decisions: [decision] });
  return { ...withoutOffer(m, passage), points };
}

// itemTitled also finds an item that a person has renamed. Only an agenda in one line needs the title.
function itemTitled(m: Meeting, { line, words }: Sentence): Point | undefined {
  const inLine = m.points.filter((p) => p.line === line);
  return inLine.length > 1 ? inLine.find((p) => p.title === words) : inLine[0];
}

// headingAt returns the item that begins in a line. After an agenda, a heading repeats the item's title or number.
function headingAt(m: Meeting, text: string, line: number): Point | undefined {
  const above = m.points.filter((p) => p.line > 0 && p.line <= line),
    number = /^\W*(?:(?:punto|item)\s+(\d+)|(\d+)[.)]\s)/i.exec(text);

  return (
    above.findLast((p) => p.line === line) ??
    above.find((p) => contains(withoutMark(text).slice(0, p.title.length + 1), p.title)) ??
    (number ? above[Number(number[1] ?? number[2]) - 1] : undefined)
  );
}

export function itemAt(m: Meeting, line: number): Point | undefined {
  const lines = m.text.split("\n");
  for (let n = line; n > 0; n--) {
    const item = headingAt(m, lines[n - 1] ?? "", n);
    if (item) return item;
  }
  return undefined;
}

// withTextAsNotes gives each item without notes the lines below its heading. Lists of people are left out, because
// they can state sides.
export function withTextAsNotes(m: Meeting): Meeting {
  const lists = new Set([...m.people.map((p) => p.line), ...(m.offeredPeopleLines ?? [])]),
    notes = new Map<Point | undefined, string[]>();

  let item: Point | undefined;
  for (const [i, text] of m.text.split("\n").entries()) {
    const heading = headingAt(m, text, i + 1),
      isOnlyTitle = heading && hasOwnTitle(heading) && contains(heading.title, withoutMark(text));
    item = heading ?? item;
    if (text.trim() && !isOnlyTitle && !lists.has(i + 1)) notes.set(item, [...(notes.get(item) ?? []), text.trim()]);
  }

  return { ...m, points: m.points.map((p) => ({ ...p, notes: p.notes || (notes.get(p) ?? []).join("\n") })) };
}

// sentenceAfter returns the sentence that follows a decision and may qualify it, or "" if something else begins there.
export function sentenceAfter(m: Meeting, { line, words }: Sentence): string {
  const lines = m.text.split("\n");
  const sentences = [line, line + 1].flatMap((n) => partsOf(lines[n - 1] ?? "").map((words) => ({ line: n, words })));
  const last = sentences.findLastIndex((sentence) => overlaps(sentence.words, words));
  const next = sentences[last + 1];
  if (last < 0 || !next) return "";

  const others = [
    ...m.unused.filter((u) => u.as && !u.quiet),
    ...decisionsOf(m).map((d) => ({ line: d.source, words: d.words })),
  ];
  const beginsPart =
    next.line > line && (headingAt(m, next.words, next.line) || m.people.some((p) => p.line === next.line));
  return beginsPart || others.some((other) => other.line === next.line && overlaps(other.words, next.words))
    ? ""
    : next.words;
}

// hasOwnTitle reports whether an item has a title that is more than the start of its decision.
const hasOwnTitle = (item: Point): boolean =>
  item.title !== "" &&
  !item.decisions.some((d) => d.source === item.line && d.words.startsWith(item.title.replace(/ …$/, "")));

// withoutItem dismisses the mark of an item. Its decisions stay.
export const withoutItem = (m: Meeting, item: Point): Meeting => ({
  ...m,
  points: m.points.flatMap((p) => (p.id !== item.id ? [p] : p.decisions.length > 0 ? [{ ...p, title: "" }] : [])),
});

// withoutDecision dismisses a decision, and the item that was made only for it.
export const withoutDecision = (m: Meeting, decision: Decided): Meeting => ({
  ...m,
  points: m.points.flatMap((p) => {
    const decisions = p.decisions.filter((d) => d.id !== decision.id);
    if (decisions.length === p.decisions.length) return [p];
    return decisions.length > 0 || hasOwnTitle(p) || p.notes ? [{ ...p, decisions }] : [];
  }),
});

// withApproval takes a sentence as the approval of the last minutes, which is no decision and gives no role.
export function withApproval(m: Meeting, sentence: Sentence, item = itemAt(m, sentence.line)): Meeting {
  const points = m.points.map((p) => (p.id === item?.id ? { ...p, approval: sentence.words } : p));
  return { ...withoutSuggestion(m, sentence), points, approves: true };
}

// withDecisionIn moves a decision to another item.
export function withDecisionIn(m: Meeting, decision: Decided, item: string): Meeting {
  const { points } = withoutDecision(m, decision);
  return { ...m, points: points.map((p) => (p.id === item ? { ...p, decisions: [...p.decisions, decision] } : p)) };
}
