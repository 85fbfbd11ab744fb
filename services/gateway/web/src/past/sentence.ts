// Adds a sentence that a person chose in the document to the form.
import { type Meeting, decided, point } from "./meeting";

export type Use = "decision" | "item" | "present" | "absent";

export interface Sentence {
  line: number;
  words: string;
}

// labelled returns the sentence under the label that makes the server read its numbers or its names.
export const labelled = ({ words }: Sentence, use: Use): string =>
  use === "decision" ? `Decisione: ${words}` : `Presenti: ${words.replace(/^[^:]*:/, "").replaceAll(" · ", ", ")}`;

// sentencesOf splits a line. A full stop after an initial or a title such as "dott." ends no sentence.
export const sentencesOf = (line: string): string[] =>
  line
    .replaceAll("\t", " · ")
    .replace(/(\p{L}{5}[.!?]) +(?=\p{Lu})/gu, "$1\n")
    .split("\n");

// withSentence returns the form with the sentence in it. `parsed` is what the server read in the labelled sentence.
export function withSentence(m: Meeting, { line, words }: Sentence, use: Use, parsed: Meeting): Meeting {
  const unused = m.unused.filter((u) => u.line !== line || !words.includes(u.words));

  if (use === "present" || use === "absent") {
    const away = use === "absent",
      isNew = (known: string, name: string) => !m.people.some((p) => (known ? p.known === known : p.name === name)),
      added = parsed.people.filter((p) => isNew(p.known, p.name)).map((p) => ({ ...p, line, away: away || p.away }));
    if (added.length === 0) return m;
    return { ...m, unused, people: [...m.people, ...added], lines: { ...m.lines, [away ? "away" : "here"]: line } };
  }

  const points = [...m.points],
    position = points.filter((p) => p.line > 0 && p.line <= line).length;
  if (use === "item") {
    points.splice(position, 0, { ...point(words), line });
    return { ...m, unused, points };
  }

  const found = parsed.points.flatMap((p) => p.decisions)[0] ?? decided(),
    decision = { ...found, words, line, source: line },
    above = points[position - 1];
  if (above) points[position - 1] = { ...above, decisions: [...above.decisions, decision] };
  else points.unshift({ ...point(), line, decisions: [decision] });
  return { ...m, unused, points };
}
