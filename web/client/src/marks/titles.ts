// A hidden name takes its title, that title's article and the particle of its surname with it. This is the twin of
// titles.go, particles.go and gaps.go in pkg/text/markedtext, and test/marks.test.ts gives both the same cases.
import {
  ambiguousParticles,
  articles,
  offices,
  otherParticles,
  particles,
  prefixes,
  titles,
  trades,
} from "../../../../pkg/text/markedtext/titles.json";
import type { NameFinder } from "../record/recognise";
import { type Run, joinRuns, plainOf, sliceRuns, wordsOfRun } from "../record/runs";

const anyParticle = [...particles, ...ambiguousParticles, ...otherParticles];
const anyTitle = [...titles, ...trades];

const hasCapital = (text: string): boolean => /^\p{Lu}/u.test(text);

function withoutBlanks(text: string): string {
  let end = text.length;
  while (/[ \xA0]/.test(text.charAt(end - 1))) end--;
  return text.slice(0, end);
}

// cutWord returns a text without the longest of the words with which it ends.
function cutWord(text: string, words: string[]): string {
  const end = withoutBlanks(text).length;
  const starts = words.map((word) => {
    const start = Math.max(0, end - word.length);
    const typed = text.slice(start, end);
    const fits =
      typed.toLowerCase().replace("’", "'") === word.toLowerCase() && (hasCapital(typed) || !hasCapital(word));
    return fits && !/[\p{L}\p{Nd}\p{M}]/u.test(text.charAt(start - 1)) ? start : text.length;
  });
  return text.slice(0, Math.min(...starts));
}

const endsWith = (text: string, words: string[]): boolean => cutWord(text, words) !== text;

function cutWords(text: string, words: string[]): string {
  let rest = text;
  while (endsWith(rest, words)) rest = cutWord(rest, words);
  return rest;
}

// The words from ownFrom on are also in the member's own name.
function cutParticles(text: string, ownFrom: number): string {
  const rest = cutWord(text, anyParticle);
  const particle = text.slice(rest.length);
  if (!particle) return text;

  const isAmbiguous = !cutWord(particle, ambiguousParticles);
  const followsTitle = endsWith(rest, anyTitle);
  if (rest.length >= ownFrom && (!isAmbiguous || hasCapital(particle) || !rest || followsTitle)) {
    return cutParticles(rest, ownFrom);
  }

  const isMidSentence = followsTitle || /(?:^|\s)\p{Ll}+$/u.test(withoutBlanks(rest));
  return isAmbiguous && hasCapital(particle) && isMidSentence ? rest : cutWord(text, particles);
}

type Cut = [rest: string, preposition: string];

function cutArticle(text: string): Cut {
  const [word = "", forms = []] = Object.entries(articles).find(([, forms]) => endsWith(text, forms)) ?? [];
  const rest = cutWord(text, forms);
  const capitals = /^\p{Lu}*/u.exec(text.slice(rest.length))?.[0].length ?? 0;
  return [rest, word && `${word.slice(0, capitals).toUpperCase()}${word.slice(capitals)} `];
}

// cutPost returns a text without the trade or office with which it ends.
function cutPost(text: string): string {
  const beforePost = cutWord(text, [...trades, ...offices]);
  if (beforePost === text) return text;

  const isCapitalTrade = hasCapital(text.slice(beforePost.length)) && endsWith(text, trades);
  const lead = cutWord(beforePost, prefixes);
  return isCapitalTrade || cutArticle(lead)[0] !== lead ? lead : text;
}

function cutTitle(before: string, name: string, ownFrom: number): Cut {
  const rest = cutPost(cutWords(cutParticles(before, ownFrom), titles));
  const includesTitle = endsWith(name.slice(0, name.search(/[ '’]/) + 1), [...anyTitle, ...anyParticle]);
  return rest !== before || includesTitle ? cutArticle(rest) : [before, ""];
}

// withGaps returns a text with a name without words in place of each name. Names that follow each other share one gap.
export function withGaps(runs: Run[], findNames: NameFinder): Run[] {
  const ownStarts = new Map(findNames(plainOf(runs)).map(({ start, ownStart }) => [start, ownStart]));
  const shown: Run[] = [];
  let words: Run[] = [];
  let offset = 0;
  for (const run of runs) {
    if (!run.name) {
      words.push(run);
      continue;
    }

    const before = plainOf(words);
    const start = offset + before.length;
    const ownFrom = (ownStarts.get(start) ?? start) - offset;
    if (shown.length === 0 || !/^(?: *|['’])$/.test(cutParticles(before, ownFrom))) {
      const [rest, preposition] = cutTitle(before, run.text ?? "", ownFrom);
      shown.push(...sliceRuns(words, 0, rest.length), { text: preposition }, { name: {} });
    }
    [words, offset] = [[], start + wordsOfRun(run).length];
  }
  return joinRuns([...shown, ...words]);
}
