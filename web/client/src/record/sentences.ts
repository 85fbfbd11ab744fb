// Says where a sentence ends. It is the twin of pkg/text/locale/sentence.go, and test/marks.test.ts gives both the same cases.
import abbreviations from "../../../../pkg/text/locale/abbreviations.json";
import { type Run, sliceRuns, wordsOfRun } from "./runs";

const longestEnding = 40; // characters that can decide whether a sentence ends

function endsSentence(text: string): boolean {
  const [, word, stop] = /(\p{L}*)([.!?…])["'»”’)]*$/u.exec(text) ?? [];
  const letters = (word ?? "").normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();
  return stop === "." ? [...letters].length !== 1 && !abbreviations.includes(letters) : stop !== undefined;
}

// sentenceBreaks returns the offset of each sentence but the first.
export const sentenceBreaks = (text: string): number[] =>
  [...text.matchAll(/(?<=[.!?…"'»”’)])\s+(?=[^\s\p{Ll}])/gu)]
    .filter(({ index }) => endsSentence(text.slice(Math.max(0, index - longestEnding), index)))
    .map(({ 0: space, index }) => index + space.length);

// sentencesOf never splits within a name. Each sentence keeps the spaces that follow it.
export function sentencesOf(runs: Run[]): Run[][] {
  const masked = runs.map((run) => (run.name ? "#".repeat(wordsOfRun(run).length) : wordsOfRun(run))).join("");
  const starts = [0, ...sentenceBreaks(masked)];
  return starts.map((start, i) => sliceRuns(runs, start, starts[i + 1]));
}
