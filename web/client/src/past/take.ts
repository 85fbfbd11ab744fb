// Puts sentences of the document into the draft, with what the server reads in them.
import { Refusal, ask } from "../api";
import type { ReadDocumentRequestJson, ReadDocumentResponseJson } from "../gen/tavolo/api/v1/draft_pb";
import type { Key } from "../words";
import type { Draft } from "./draft";
import { withAnswer } from "./kind";
import { type Decided, type Unused, knownIn } from "./meeting";
import { decisionOf, read } from "./read";
import { type Presence, peopleIn, piecesOf, suggestedLists, unreadIn, withDecision, withPeople } from "./sentence";
import { withoutMark } from "./wording";

let readings = 0;

// isReading reports whether something that a person has tapped is not yet in the draft.
export const isReading = (): boolean => readings > 0;

async function parse({ workspace, view }: Draft, request: ReadDocumentRequestJson): Promise<ReadDocumentResponseJson> {
  readings++;
  try {
    return await ask("MinutesService/ReadDocument", { workspace, initiative: view.initiative?.id ?? "", ...request });
  } finally {
    readings--;
  }
}

// takeDecision adds a passage as a decision, with what a person has said that it is.
export async function takeDecision(draft: Draft, passage: Unused, answer?: Partial<Decided>): Promise<void> {
  const { m, terms } = draft;
  const voters = m.people.filter((p) => !p.away || p.proxy);
  const { items, unused: unlistedVoters = [] } = await parse(draft, {
    readAs: "SUGGESTION_DECISION",
    text: piecesOf(passage)
      .map((piece) => withoutMark(piece.words))
      .join("\n"),
    voters: voters.map((p) => p.name),
  });

  // Votes are read only once, so those of people who are yet to be marked would be lost.
  const isAttendanceOpen = voters.length === 0 || suggestedLists(m).length > 0;
  if (unlistedVoters.length > 0 && isAttendanceOpen) throw new Refusal({ key: "web/past-attendance-first" });

  const found = { ...decisionOf(items?.[0]?.decisions?.[0] ?? {}, voters), line: passage.line };
  const decision = answer ? withAnswer(found, answer, terms) : found;

  // A second tap on a slow line must not add the passage again.
  const wasOffered = m.unused.includes(passage);
  draft.update((now) => (wasOffered && !now.unused.includes(passage) ? now : withDecision(now, passage, decision)));
}

export const presences: [Presence, Key][] = [
  ["present", "web/past-use-present"],
  ["absent", "web/past-use-absent"],
  ["excused", "web/past-use-excused"],
];

// takePeople adds the people of some lines. The parts of a line that the server could not read stay as a suggestion.
export async function takePeople(draft: Draft, sentences: Unused[], presence: Presence): Promise<void> {
  const members = knownIn(draft.view);
  const text = sentences.map(({ words }) => withoutMark(words).replaceAll(" · ", ", ")).join("\n");
  const all = read(await parse(draft, { readAs: "SUGGESTION_PEOPLE", text }), members);

  const lines = sentences.flatMap((sentence, i) => {
    const isInLine = ({ line }: { line: number }) => line === i + 1;
    const parsed = { ...all, people: all.people.filter(isInLine), unused: all.unused.filter(isInLine) };
    const people = peopleIn(sentence, parsed, members);
    return people.length > 0 ? [{ sentence, people, unread: unreadIn(sentence, parsed, people) }] : [];
  });
  if (lines.length === 0) throw new Refusal({ key: "web/past-no-names" });

  draft.update((before) =>
    lines.reduce((m, { sentence, people, unread }) => {
      const after = withPeople(m, sentence, people, presence);
      return { ...after, unused: [...after.unused, ...unread] };
    }, before),
  );
}
