// Which words of a paragraph or cell are names. The document holds a mark where the writer or the record gave a verdict,
// with the words that it was given for. Each key can end that verdict or bring it back, so the names are computed.
import type { Fragment, Mark, Node } from "prosemirror-model";
import type { Transaction } from "prosemirror-state";
import { withoutAccents } from "../marks/edits";
import { type Mention, type NameFinder, markNames } from "../record/recognise";
import { type Run, joinRuns } from "../record/runs";
import { withSurnames } from "../marks/surnames";
import { marks, nodes } from "./schema";

export type Verdict = Pick<Run, "name" | "notAName">;

interface Span {
  from: number;
  to: number;
  verdict: Verdict;
}

export interface Finders {
  // With nicknames, which only this screen knows.
  findNames: NameFinder;
  findMemberNames: NameFinder;
}

const hidden = "\ufffc";

// lettersOf returns a text whose offsets are those of the block's content.
export const lettersOf = (block: Node): string => block.textBetween(0, block.content.size, "", hidden);

export function wholeWords(text: string, start: number, end: number): [number, number] {
  const isLetter = (at: number) => /[\p{L}\p{N}\p{M}]/u.test(text[at] ?? "");
  let [from, to] = [start, end];
  while (from < to && /\s/.test(text[from] ?? "")) from++;
  while (from < to && /\s/.test(text[to - 1] ?? "")) to--;
  if (from === to) return [from, to];

  while (isLetter(from) && isLetter(from - 1)) from--;
  while (isLetter(to - 1) && isLetter(to)) to++;
  return [from, to];
}

function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, n) => n);
  for (let i = 0; i < a.length; i++) {
    const next = [i + 1];
    for (let j = 0; j < b.length; j++) {
      next.push(Math.min((next[j] ?? 0) + 1, (row[j + 1] ?? 0) + 1, (row[j] ?? 0) + (a[i] === b[j] ? 0 : 1)));
    }
    row = next;
  }
  return row[b.length] ?? 0;
}

// isCorrection reports whether the words are still the marked ones, with a letter or two changed. "Sarà" is no
// correction of "Sara", and neither is "Adamo" of "Ada".
function isCorrection(marked: string, words: string, isExtended: boolean): boolean {
  if (isExtended && (words.startsWith(marked) || words.endsWith(marked))) return false;
  if (withoutAccents(words) === marked) return false;
  return words.length > 1 && editDistance(marked, words) <= (marked.length > 4 ? 2 : 1);
}

function markedSpans(block: Node): { from: number; to: number; mark: Mark }[] {
  const spans: ReturnType<typeof markedSpans> = [];
  block.forEach((node, from) => {
    const mark = node.isText && marks.name.isInSet(node.marks);
    const last = spans.at(-1);
    if (mark && last?.to === from && last.mark.eq(mark)) last.to += node.nodeSize;
    else if (mark) spans.push({ from, to: from + node.nodeSize, mark });
  });
  return spans;
}

// verdictsIn returns the marks that still hold.
function verdictsIn(block: Node, find: NameFinder): Span[] {
  const marked = markedSpans(block);
  if (marked.length === 0) return [];

  const text = lettersOf(block);
  const mentions = find(text);
  const isMarked = (at: number) => marked.some(({ from, to }) => from <= at && at < to);
  const spans: Span[] = [];
  for (const { mark, ...span } of marked) {
    const { verdict, words: markedWords } = mark.attrs as { verdict: Verdict; words: string };
    const [from, to] = wholeWords(text, span.from, span.to);
    const words = text.slice(from, to).toLowerCase();
    const around = mentions.find(({ start, end }) => start <= from && to <= end);

    const hasGrown = ({ start, end }: Mention) =>
      (start < from && !isMarked(start)) || (end > to && !isMarked(end - 1));
    const isAnotherMember = ({ name }: Mention) =>
      !name.participants?.some((participant) => verdict.name?.participants?.includes(participant));
    const holds =
      words === markedWords.toLowerCase() ||
      (verdict.name &&
        !(around && isAnotherMember(around)) &&
        isCorrection(markedWords.toLowerCase(), words, from < span.from || to > span.to));

    if (holds && !(around && hasGrown(around)) && from >= (spans.at(-1)?.to ?? 0)) spans.push({ from, to, verdict });
  }
  return spans;
}

// tidy gives equal runs the same JSON, whoever made them.
function tidy({ text = "", name, notAName, bold, link, keptOut }: Run): Run {
  const { participants = [], nickname } = name ?? {};
  return {
    text,
    ...(name && { name: { ...(participants.length > 0 && { participants }), ...(nickname && { nickname }) } }),
    ...(notAName && !name && { notAName }),
    ...(bold && { bold }),
    ...(link && { link }),
    ...(keptOut && { keptOut }),
  };
}

function computeRuns(block: Node, find: NameFinder): Run[] {
  const verdicts = verdictsIn(block, find);
  const runs: Run[] = [];
  block.forEach((node, start) => {
    const style = {
      bold: !!marks.bold.isInSet(node.marks),
      link: marks.link.isInSet(node.marks)?.attrs.href ?? "",
      keptOut: !!marks.keptOut.isInSet(node.marks),
    };
    if (node.type === nodes.hiddenName) runs.push({ ...style, name: node.attrs.name });

    const { text = "" } = node;
    for (let at = start; at < start + text.length;) {
      const span = verdicts.find(({ to }) => to > at);
      const isInside = span && span.from <= at;
      const end = Math.min(start + text.length, (isInside ? span.to : span?.from) ?? Infinity);
      runs.push({ ...style, ...(isInside && span.verdict), text: text.slice(at - start, end - start) });
      at = end;
    }
  });

  return markNames(joinRuns(runs), find);
}

// sizeOf returns how many positions of the document a run takes.
export const sizeOf = ({ text }: Run): number => text?.length || 1;

// Names remembers the runs of each block, because every key asks for those of all blocks.
export class Names {
  #runs = new WeakMap<Fragment, Run[]>();
  #recorded = new WeakSet<Fragment>();

  constructor(readonly finders: Finders) {}

  // setRecorded says that the server has these blocks. They get no nickname or surname until they change, because the
  // screen would show a mark that the minutes lack.
  setRecorded(doc: Node): void {
    doc.descendants(({ isTextblock, content }) => {
      if (isTextblock && !this.#recorded.has(content)) {
        this.#recorded.add(content);
        this.#runs.delete(content);
      }
      return !isTextblock;
    });
  }

  isRecorded = (block: Node): boolean => this.#recorded.has(block.content);

  runsOf(block: Node): Run[] {
    const { findNames, findMemberNames } = this.finders;
    const compute = () =>
      this.isRecorded(block) ? computeRuns(block, findMemberNames) : withSurnames(computeRuns(block, findNames));
    const runs = this.#runs.get(block.content) ?? compute().map(tidy);
    this.#runs.set(block.content, runs);
    return runs;
  }

  // spansOf returns the words with a verdict. A name is one span even if only a part of it is bold.
  spansOf(block: Node): Span[] {
    const spans: Span[] = [];
    let from = 0;
    for (const run of this.runsOf(block)) {
      const to = from + sizeOf(run);
      const verdict = run.name ? { name: run.name } : run.notAName && { notAName: true };
      const last = spans.at(-1);
      if (run.text && verdict) {
        if (last?.to === from && JSON.stringify(last.verdict) === JSON.stringify(verdict)) last.to = to;
        else spans.push({ from, to, verdict });
      }
      from = to;
    }
    return spans;
  }
}

export const nameMark = (verdict: Verdict, words: string): Mark => marks.name.create({ verdict, words });

// pinNames turns the recognised names of the changed blocks into marks, which then survive a corrected letter.
export function pinNames(tr: Transaction, names: Names): Transaction {
  tr.doc.descendants((block, pos) => {
    if (!block.isTextblock || names.isRecorded(block)) return !block.isTextblock;

    const text = lettersOf(block);
    for (const { from, to, verdict } of names.spansOf(block)) {
      tr.addMark(pos + 1 + from, pos + 1 + to, nameMark(verdict, text.slice(from, to)));
    }
    return false;
  });
  return tr;
}
