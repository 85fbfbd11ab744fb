// Puts sentences of the document into the draft, with what the server reads in them.
import { Refusal, ask } from "../api";
import type { Key } from "../words";
import type { Draft } from "./draft";
import {
  type Decided,
  type Meeting,
  type Person,
  type Unused,
  decided,
  decisionsOf,
  knownIn,
  point,
  withDecided,
} from "./meeting";
import { read } from "./read";
import {
  type Presence,
  type Sentence,
  labelled,
  peopleIn,
  piecesOf,
  totalsBelow,
  unreadIn,
  withDecision,
  withPeople,
  withoutSuggestion,
} from "./sentence";
import { isException } from "./terms";

async function parse({ workspace, view }: Draft, text: string): Promise<Meeting> {
  const request = { workspace, initiative: view.initiative?.id ?? "", text };
  return read(await ask("MinutesService/ReadDocument", request), knownIn(view));
}

// takeDecision leaves the decision to be checked unless a person has answered for it, and the server read nothing
// more in it than that answer and the meeting's answers say.
export async function takeDecision(draft: Draft, sentence: Sentence, answer?: Partial<Decided>): Promise<void> {
  const { m, terms } = draft;
  const totals = totalsBelow(m, sentence);
  const pieces = piecesOf(m, sentence).filter((piece) => !totals.some((total) => total.line === piece.line));
  const words = [[sentence, ...totals].map((one) => one.words).join(", "), ...pieces.map((one) => one.words)].join(" ");
  const [found = decided()] = decisionsOf(await parse(draft, labelled({ ...sentence, words }, "decision")));

  const isWithoutGroup = Boolean(answer?.how);
  const outcome = isWithoutGroup ? "adopted" : (answer?.outcome ?? (found.outcome || (answer ? "adopted" : "")));
  const isSettled = isWithoutGroup || (outcome === (answer?.outcome ?? "adopted") && !isException(found, terms));
  const parsed = { ...m, points: [{ ...point(), decisions: [found] }] };

  draft.update((before) => {
    const after = withDecision(totals.reduce(withoutSuggestion, before), sentence, parsed, pieces);
    const taken = decisionsOf(after).find(({ id }) => id === found.id) ?? found;
    return withDecided(after, { ...taken, ...answer, outcome, line: answer && isSettled ? 0 : taken.line });
  });
}

export const presences: [Presence, Key][] = [
  ["present", "web/past-use-present"],
  ["absent", "web/past-use-absent"],
  ["excused", "web/past-use-excused"],
];

// takePeople reads each line alone, so that its people keep their line and its descriptions stay with them. The parts
// of a line that the server could not read stay as a suggestion.
export async function takePeople(draft: Draft, sentences: Sentence[], presence: Presence): Promise<void> {
  const lines: [Sentence, Person[], Unused[]][] = [];
  for (const sentence of sentences) {
    const parsed = await parse(draft, labelled(sentence, "present"));
    const people = peopleIn(sentence, parsed, knownIn(draft.view));
    if (people.length > 0) lines.push([sentence, people, unreadIn(sentence, parsed, people)]);
  }
  if (lines.length === 0) throw new Refusal({ key: "web/past-no-names" });

  draft.update((before) =>
    lines.reduce((m, [line, people, unread]) => {
      const after = withPeople(m, line, people, presence);
      return { ...after, unused: [...after.unused, ...unread] };
    }, before),
  );
}
