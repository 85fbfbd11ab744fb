// How the marks of a text in a plain field follow the writer's edits.
import type { Mark } from "./namemenu";
import type { NameFinder } from "../record/recognise";
import { type Run, gap, joinRuns, plainOf, sliceRuns } from "../record/runs";

export type Range = [from: number, to: number];

const inWord = /[\p{L}\p{N}\p{M}]/u;

// A name that is deleted down to fewer letters is being replaced, and the next word must not inherit its mark.
const minName = 3;

export const isMarked = (run: Run): boolean => !!(run.name || run.notAName);

// withRanges returns each run with its place in the text.
export function withRanges(runs: Run[]): { run: Run; range: Range }[] {
  let at = 0;
  return runs.map((run) => {
    const from = at;
    at += plainOf([run]).length;
    return { run, range: [from, at] };
  });
}

// inPlainField leaves out what only notes have. A name that the writer cannot read is a gap, which the server fills.
export const inPlainField = (runs: Run[]): Run[] =>
  joinRuns(
    runs.map(({ text, name, notAName }) =>
      text ? { text, ...(name && { name }), ...(notAName && { notAName }) } : { text: name ? gap : "" },
    ),
  );

export const withRuns = (runs: Run[], [from, to]: Range, replacement: Run[]): Run[] =>
  joinRuns([...sliceRuns(runs, 0, from), ...replacement, ...sliceRuns(runs, to)]);

const withMark = (runs: Run[], range: Range, mark: Mark): Run[] =>
  withRuns(runs, range, [{ text: plainOf(runs).slice(...range), ...mark }]);

// wholeWords returns the words that a range touches, without the signs around them.
export function wholeWords(text: string, [from, to]: Range): Range {
  const isInWord = (at: number) => inWord.test(text[at] ?? "");
  while (from < to && !isInWord(from)) from++;
  while (from < to && !isInWord(to - 1)) to--;
  if (from === to) return [from, to];

  while (isInWord(from - 1)) from--;
  while (isInWord(to)) to++;
  return [from, to];
}

const isGlued = (text: string, [from, to]: Range): boolean => inWord.test(`${text[from - 1] ?? ""}${text[to] ?? ""}`);

export const withoutAccents = (text: string): string => text.normalize("NFD").replace(/\p{M}/gu, "");

// afterEdit returns `text` with the marks of the runs from which one edit made it. A name keeps its mark while single
// letters change, unless it becomes one that Tavolo recognises, or such a name with an accent: "Sarà" is not Sara. A
// dismissal holds only for the very same words.
export function afterEdit(runs: Run[], text: string, findNames: NameFinder): Run[] {
  const before = plainOf(runs);
  if (before === text) return runs;

  const shorter = Math.min(before.length, text.length);
  let start = 0;
  while (start < shorter && before[start] === text[start]) start++;
  let rest = 0;
  while (rest < shorter - start && before.at(-1 - rest) === text.at(-1 - rest)) rest++;
  const [end, growth] = [before.length - rest, text.length - before.length];

  let edited: Run[] = [{ text }];
  for (const { run, range } of withRanges(runs).filter(({ run }) => isMarked(run))) {
    const { text: was, ...mark } = run;
    const [from, to] = range;
    // What is left of the words. A new letter beside it joins it below.
    const left: Range = [
      from < start ? from : Math.max(from, end) + growth,
      to > end ? to + growth : Math.min(to, start),
    ];
    if (left[0] >= left[1]) continue;

    const now = text.slice(...left) === was && !isGlued(text, left) ? left : wholeWords(text, left);
    const words = text.slice(...now);
    const isCorrection =
      mark.name && end - start <= 1 && words.length >= minName && findNames(withoutAccents(words)).length === 0;
    if (words === was || isCorrection) edited = withMark(edited, now, mark);
  }
  return edited;
}

// trimmed returns the runs of plainOf(runs).trim().
export function trimmed(runs: Run[]): Run[] {
  const text = plainOf(runs);
  return sliceRuns(runs, text.length - text.trimStart().length, text.trimEnd().length);
}
