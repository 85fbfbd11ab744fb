// Splits and compares the words of a document.
import { sentenceBreaks } from "../record/sentences";

// wordsOf returns the words of a text in lower case and without accents.
export const wordsOf = (text: string): string[] =>
  text
    .normalize("NFD")
    .replace(/\p{M}/gu, "")
    .toLowerCase()
    .split(/[^\p{L}\p{N}]+/u)
    .filter(Boolean);

// contains reports whether a text has the words of a part, in their order.
export function contains(text: string, part: string): boolean {
  const wanted = wordsOf(part).join(" ");
  return wanted !== "" && ` ${wordsOf(text).join(" ")} `.includes(` ${wanted} `);
}

// overlaps reports whether one of two texts is part of the other.
export const overlaps = (a: string, b: string): boolean => contains(a, b) || contains(b, a);

// lineNumber matches a text such as "3." or "Punto 3."
const lineNumber = /^\W*(?:(?:punto|item|art\.) )?(?:[\d.]+|[IVX]+\.) *$/i;

// sentencesOf splits a line. The number of the line is no sentence, and a number after a stop belongs to it.
export function sentencesOf(line: string): string[] {
  const text = line.trim().replace(/\t+/g, " · ");
  const isBreak = (at: number) => /[\p{L}«"“]/u.test(text.charAt(at)) && !lineNumber.test(text.slice(0, at));
  const starts = [0, ...sentenceBreaks(text).filter(isBreak)];
  return starts.map((start, i) => text.slice(start, starts[i + 1]).trim());
}

// partsOf splits a line like sentencesOf, and also keeps the cells of a table's row apart.
export const partsOf = (line: string): string[] =>
  line
    .split(line.trimStart().startsWith("|") ? "|" : "\t")
    .flatMap(sentencesOf)
    .filter((part) => part !== "");

// withoutMark removes the number, bullet or heading mark at the start of a line.
export const withoutMark = (line: string): string =>
  line.replace(/^[\s#*•–-]*(?:(?:punto|item)\s+\d+[\s.):–-]*|\d{1,2}[.)]\s*)?/i, "").trim();
