// Applies to a document what the group's earlier minutes teach, because a secretary writes alike every month. It
// derives everything from a recorded meeting and stores nothing, so erased words teach nothing.
import type { ParticipantViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { type Meeting, type Unused, point } from "./meeting";
import { namedMembers } from "./read";
import { type Sentence, passageAt, piecesOf } from "./sentence";
import { contains, partsOf, sentencesOf, withoutMark, wordsOf } from "./wording";

const formulaWords = 3;

// formulas returns the first and the last words of a sentence, in which secretaries repeat themselves.
function formulas(sentence: string): string[] {
  const words = wordsOf(withoutMark(sentence));
  if (words.length < formulaWords) return [];
  return [`${words.slice(0, formulaWords).join(" ")} …`, `… ${words.slice(-formulaWords).join(" ")}`];
}

// withHabits fills in the place and the items of the earlier meeting where the document repeats them. It suggests
// sentences that are worded like the earlier decisions, and lines that are mainly the names of members.
export function withHabits(m: Meeting, members: ParticipantViewJson[], earlier: SessionViewJson): Meeting {
  const lines = m.text.split("\n");
  const taught = withItems(withPlace(m, lines, earlier.session?.place ?? ""), lines, earlier);

  // A sentence that is part of a suggested passage marks that passage, so that nothing is offered twice.
  const similar = new Set(similarSentences(taught, lines, earlier).map((sentence) => passageAt(taught, sentence)));
  const passages = [...new Set([...taught.unused, ...similar])].map(
    (u): Unused => (similar.has(u) ? { ...u, quiet: false, learnt: true } : u),
  );
  return { ...taught, unused: [...passages, ...memberLists(taught, lines, members)] };
}

// withPlace looks only above the first item, because later lines mention places for other reasons.
function withPlace(m: Meeting, lines: string[], place: string): Meeting {
  const opening = lines.slice(0, (m.points[0]?.line ?? 1) - 1 || undefined),
    line = m.place ? 0 : opening.findIndex((text) => contains(text, place)) + 1;
  if (!line) return m;

  return { ...m, place, lines: { ...m.lines, place: line }, sources: { ...m.sources, place: line } };
}

function withItems(m: Meeting, lines: string[], earlier: SessionViewJson): Meeting {
  const key = (title: string) => wordsOf(title).join(" "),
    missing = new Set((earlier.items ?? []).map((item) => key(item.title ?? "")));
  for (const title of ["", ...m.points.map((p) => p.title)]) missing.delete(key(title));

  const points = [...m.points];
  lines.forEach((text, i) => {
    const title = withoutMark(text).replace(/[:.]$/, "");
    if (!missing.delete(key(title))) return;

    points.splice(points.filter((p) => p.line <= i).length, 0, { ...point(title), line: i + 1 });
  });

  if (points.length === m.points.length) return m;
  return { ...m, points, lines: { ...m.lines, points: points[0]?.line ?? 0 } };
}

function similarSentences(m: Meeting, lines: string[], earlier: SessionViewJson): Sentence[] {
  const questions = (earlier.items ?? []).flatMap((item) => item.decisions ?? []).map((d) => d.question ?? ""),
    known = new Set(questions.flatMap(formulas)),
    used = m.points.flatMap((p) => [p.title, ...p.decisions.map((d) => d.words)]);

  return lines.flatMap((text, i) =>
    partsOf(text)
      .filter((words) => formulas(words).some((formula) => known.has(formula)))
      .filter((words) => !used.some((other) => contains(other, withoutMark(words))))
      .map((words) => ({ line: i + 1, words })),
  );
}

function memberLists(m: Meeting, lines: string[], members: ParticipantViewJson[]): Unused[] {
  const listed = new Set(m.people.map((p) => p.known)),
    missing = members.filter((one) => !listed.has(one.participant ?? ""));
  const offered = new Set(m.unused.filter((u) => u.as).flatMap((u) => piecesOf(u).map((piece) => piece.line)));

  return lines.flatMap((text, i): Unused[] => {
    const names = namedMembers(text, missing).map((one) => one.name ?? ""),
      isList = names.length > 1 && 2 * wordsOf(names.join(" ")).length >= wordsOf(text).length;
    return isList && !offered.has(i + 1) ? [{ line: i + 1, words: sentencesOf(text).join(" "), as: "people" }] : [];
  });
}
