// Finds members' names in typed text. It is the twin of pkg/text/markedtext/names.go, and test/marks.test.ts gives both
// the same cases. Only the server finds other spellings, such as "Mueller", and the names that need a title, as in "la signora Li".
import { letters, stressedWords } from "../../../../pkg/text/markedtext/spellings.json";
import type { NoteNameJson } from "../gen/tavolo/api/v1/notes_pb";
import { type Run, joinRuns, plainOf, wordsOfRun } from "./runs";

export interface Mention {
  start: number;
  end: number;
  name: NoteNameJson;
  isNickname: boolean;
  // Where the words begin that also stand before it in the member's full name, such as the "De" of "De Santis".
  ownStart: number;
}

export type NameFinder = (text: string) => Mention[];

interface Spelling {
  folded: string;
  endsInAccent: boolean;
  isCapital: boolean;
}

interface Word extends Spelling {
  start: number;
  end: number;
  // An apostrophe can stand for an accent, and then belongs to the word.
  isStressed: boolean;
  // The punctuation between the previous word and this one.
  joint: string;
}

const word = /[\p{L}\p{Nd}\p{M}]+/gu;

const plainLetters: Record<string, string> = letters;

function spellingOf(typed: string): Spelling {
  const signs = typed.normalize("NFD");
  const folded = [...signs.replace(/\p{Mn}/gu, "")].map(
    (sign) => plainLetters[sign.toLowerCase()] ?? sign.toLowerCase(),
  );
  return { folded: folded.join(""), endsInAccent: /\p{Mn}$/u.test(signs), isCapital: !/^\p{Ll}/u.test(typed) };
}

const everydayWords = new Set(stressedWords.map((typed) => spellingOf(typed).folded));

// An accent makes an everyday word of some names, as "Sarà" of Sara.
const isOtherWord = (typed: Word, name: Word) =>
  typed.endsInAccent && everydayWords.has(typed.folded) && !name.isStressed;

const apostrophe = /['’‘`´]/;
const finalApostrophe = /^[aeiou]['’‘`´](?![\p{L}\p{Nd}\p{M}])/iu;

function wordsIn(text: string, spell = spellingOf): Word[] {
  let end = 0;
  // In 'viene Anna', the apostrophe is no accent.
  let isQuoted = false;
  return [...text.matchAll(word)].map(({ 0: typed, index: start }) => {
    const between = text.slice(end, start);
    if (apostrophe.test(between))
      isQuoted = end === 0 || /[\s(]['‘]$/.test(between) || (isQuoted && between.length === 1);

    end = start + typed.length;
    const endsInApostrophe = !isQuoted && finalApostrophe.test(text.slice(end - 1, end + 2));
    if (endsInApostrophe) end++;

    const spelling = spell(typed);
    const joint = between === " " ? "" : between.replace(/[\s'’‘`´-]/g, "");
    return { ...spelling, start, end, joint, isStressed: spelling.endsInAccent || endsInApostrophe };
  });
}

export function nameFinder(names: NoteNameJson[], nicknames: NoteNameJson[] = []): NameFinder {
  const forms = [...names, ...nicknames]
    .map((name, i) => ({ name, isNickname: i >= names.length, words: wordsIn(name.text ?? "") }))
    .sort((a, b) => b.words.length - a.words.length);
  const byFirstWord = new Map<string, typeof forms>();
  for (const form of forms) {
    const first = form.words[0]?.folded ?? "";
    byFirstWord.set(first, [...(byFirstWord.get(first) ?? []), form]);
  }

  const pairAt = (words: Word[], i: number) => `${words[i - 1]?.folded} ${words[i]?.folded}`;
  const pairs = new Set(forms.flatMap(({ words }) => words.slice(1).map((_, i) => pairAt(words, i + 1))));

  // Notes repeat their words, and a long paragraph is searched again after each key.
  const spellings = new Map<string, Spelling>();
  const spell = (typed: string): Spelling => {
    const spelling = spellings.get(typed) ?? spellingOf(typed);
    spellings.set(typed, spelling);
    return spelling;
  };

  return (text) => {
    const words = wordsIn(text, spell);
    const mentions: Mention[] = [];
    let ownStart = 0;
    for (const [i, { start, folded }] of words.entries()) {
      if (!pairs.has(pairAt(words, i))) ownStart = start;
      if (start < (mentions.at(-1)?.end ?? 0)) continue;

      const form = byFirstWord.get(folded)?.find(({ name, isNickname, words: wanted }) =>
        wanted.every((part, n) => {
          const typed = words[i + n];
          const needsCapital = isNickname || (n === 0 && name.needsCapital);
          return (
            typed?.folded === part.folded &&
            (n === 0 || typed.joint === part.joint) &&
            (wanted.length > 1 || !isOtherWord(typed, part)) &&
            (typed.isCapital || !needsCapital)
          );
        }),
      );
      const last = form && words[i + form.words.length - 1];
      if (last) mentions.push({ start, end: last.end, name: form.name, isNickname: form.isNickname, ownStart });
    }
    return mentions;
  };
}

// markNames marks what is recognised in the runs about which the writer has said nothing.
export function markNames(runs: Run[], findNames: NameFinder): Run[] {
  const mentions = findNames(plainOf(runs));
  let offset = 0;
  const marked = runs.flatMap((run) => {
    const [start, text] = [offset, wordsOfRun(run)];
    offset += text.length;
    if (run.name || run.notAName) return [run];

    const pieces: Run[] = [];
    let copied = 0;
    for (const mention of mentions.filter((m) => m.end > start && m.start < offset)) {
      const from = Math.max(0, mention.start - start);
      const own = wordsIn(text.slice(from, mention.end - start));
      const [first, last] = [own[0], own.at(-1)];
      if (!first || !last) continue;

      const name = { participants: mention.name.participants ?? [], ...(mention.isNickname && { nickname: true }) };
      pieces.push({ ...run, text: text.slice(copied, from + first.start) });
      copied = from + last.end;
      pieces.push({ ...run, text: text.slice(from + first.start, copied), name });
    }
    return [...pieces, { ...run, text: text.slice(copied) }];
  });
  return joinRuns(marked);
}
