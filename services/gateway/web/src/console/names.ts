// Finds members' names in typed notes, to underline them. The server finds them again, by the same rule, when it stores
// a paragraph (docs/rules/notes.md).
import type { NoteNameJson } from "../gen/tavolo/api/v1/notes_pb";

export interface Mention {
  start: number;
  end: number;
  name: NoteNameJson;
}

export type NameFinder = (line: string) => Mention[];

export const isWithheld = ({ name }: Mention): boolean => name.inMinutes === "NAME_IN_MINUTES_SENTENCE_WITHHELD";

const word = /[\p{L}\p{N}\p{M}]+/gu;

const plain = (text: string): string => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

// isShownAs reports whether the server shows a typed text as `shown`, which has a gap for each hidden name.
export function isShownAs(typed = "", shown = ""): boolean {
  const pieces = shown.split("[…]").map((piece) => piece.replace(/[^\p{L}\p{N}]/gu, (sign) => `\\u{${hex(sign)}}`));
  return new RegExp(`^${pieces.join(".+")}$`, "u").test(typed);
}

const hex = (sign: string): string => (sign.codePointAt(0) ?? 0).toString(16);

export function nameFinder(names: NoteNameJson[]): NameFinder {
  const byFirstWord = new Map<string, { words: string[]; name: NoteNameJson }[]>();
  const forms = names.map((name) => ({ name, words: plain(name.text ?? "").match(word) ?? [] }));
  for (const form of forms.sort((a, b) => b.words.length - a.words.length)) {
    const [first = ""] = form.words;
    byFirstWord.set(first, [...(byFirstWord.get(first) ?? []), form]);
  }

  // Notes repeat their words, and a long paragraph is searched again after each key.
  const plainWords = new Map<string, string>();
  const plainWord = (typed = "") => plainWords.get(typed) ?? plainWords.set(typed, plain(typed)).get(typed) ?? "";

  return (line) => {
    const words = [...line.matchAll(word)];
    const mentions: Mention[] = [];
    for (const [i, { 0: typed, index: start }] of words.entries()) {
      if (start < (mentions.at(-1)?.end ?? 0)) continue;

      const form = byFirstWord
        .get(plainWord(typed))
        ?.find(
          (f) =>
            f.words.every((wanted, n) => plainWord(words[i + n]?.[0]) === wanted) &&
            (!f.name.needsCapital || /^\p{Lu}/u.test(typed)),
        );
      const last = form && words[i + form.words.length - 1];
      if (last) mentions.push({ start, end: last.index + last[0].length, name: form.name });
    }
    return mentions;
  };
}

// finderOfNames is for a draft, whose people the server does not know yet. It finds whole names and their longer words.
export function finderOfNames(names: string[]): NameFinder {
  const words = names.flatMap((name) => name.match(word) ?? []).filter((text) => /\p{L}{3}/u.test(text));
  return nameFinder([...names.map((text) => ({ text })), ...words.map((text) => ({ text, needsCapital: true }))]);
}

// withoutNames returns a text as the server shows it outside the group. Names that follow each other share one gap.
export function withoutNames(text: string, findNames: NameFinder): string {
  let shown = "";
  let copied = 0;
  for (const { start, end } of findNames(text)) {
    const between = text.slice(copied, start);
    if (copied === 0 || /[^ ]/.test(between)) shown += `${between}[…]`;
    copied = end;
  }
  return shown + text.slice(copied);
}
