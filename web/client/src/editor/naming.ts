// The words about which the menu of names asks.
import type { EditorState, Transaction } from "prosemirror-state";
import { TextSelection } from "prosemirror-state";
import type { Run } from "../record/runs";
import { type Names, type Verdict, lettersOf, nameMark, wholeWords } from "./names";
import { marks } from "./schema";

const maxName = 80; // characters

export interface Words {
  from: number;
  to: number;
  text: string;
  verdict?: Verdict;
}

// wordsToName returns the name at the caret, or the selected words with the whole of each name that they touch.
export function wordsToName({ selection: { $from, $to, empty } }: EditorState, names: Names): Words | undefined {
  if (!$from.sameParent($to) || !$from.parent.isTextblock) return undefined;

  const letters = lettersOf($from.parent);
  const [start, end] = wholeWords(letters, $from.parentOffset, $to.parentOffset);
  const touched = names
    .spansOf($from.parent)
    .filter(({ from, to, verdict }) => (empty ? verdict.name && from <= start && end <= to : from < end && start < to));
  const from = Math.min(start, ...touched.map((span) => span.from));
  const to = Math.max(end, ...touched.map((span) => span.to));
  const text = letters.slice(from, to);
  if (!/\p{L}/u.test(text) || /[\n\t\ufffc]/.test(text) || text.length > maxName) return undefined;

  const verdict = touched.find((span) => span.from === from && span.to === to)?.verdict;
  return { from: $from.start() + from, to: $from.start() + to, text, ...(verdict && { verdict }) };
}

// giveVerdict marks the words. A nickname also marks the same words elsewhere in the field, unless they have a verdict.
export function giveVerdict(
  state: EditorState,
  names: Names,
  { from, to, text }: Words,
  verdict: Verdict,
): Transaction {
  const mark = nameMark(verdict, text);
  const tr = state.tr.addMark(from, to, mark);
  if (!state.selection.empty) tr.setSelection(TextSelection.create(tr.doc, to));
  if (!verdict.name?.nickname) return tr;

  state.doc.descendants((block, pos) => {
    if (!block.isTextblock) return true;

    const letters = lettersOf(block);
    for (let at = letters.indexOf(text); at >= 0; at = letters.indexOf(text, at + text.length)) {
      const end = at + text.length;
      const [first, last] = wholeWords(letters, at, end);
      const isFree = !names.spansOf(block).some((span) => span.from < end && at < span.to);
      if (first === at && last === end && isFree) tr.addMark(pos + 1 + at, pos + 1 + end, mark);
    }
    return false;
  });
  return tr;
}

// shorten gives the words the marks of these runs, which have the same letters.
export function shorten({ tr }: EditorState, { from, to }: Words, runs: Run[]): Transaction {
  tr.removeMark(from, to, marks.name);
  let at = from;
  for (const { text = "", ...verdict } of runs) {
    if (verdict.name || verdict.notAName) tr.addMark(at, at + text.length, nameMark(verdict, text));
    at += text.length;
  }
  return tr;
}
