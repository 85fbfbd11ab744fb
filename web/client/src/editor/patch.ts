// Turns one document into another with small steps, so that the rest of the field, its caret and its undo history stay.
import { Fragment, type Node } from "prosemirror-model";
import { TextSelection, type Transaction } from "prosemirror-state";
import { differences } from "../record/paragraphs";
import { type Line, type Spot, docOf, linesOf, positionOf, spotAt } from "./lines";

// changedRange returns where two contents begin to differ, and where the difference ends in each.
export function changedRange(old: Fragment, next: Fragment): { from: number; oldEnd: number; end: number } | undefined {
  const from = old.findDiffStart(next);
  const ends = old.findDiffEnd(next);
  if (from === null || !ends) return undefined;

  const overlap = Math.max(0, from - Math.min(ends.a, ends.b));
  return { from, oldEnd: ends.a + overlap, end: ends.b + overlap };
}

// patchContent works from the end, so that the positions before each step stay valid.
function patchContent(tr: Transaction, start: number, old: Node, next: Node): void {
  if (old.isTextblock) {
    const range = changedRange(old.content, next.content);
    if (range) tr.replaceWith(start + range.from, start + range.oldEnd, next.content.cut(range.from, range.end));
    return;
  }

  const starts = [start];
  for (const child of old.children) starts.push((starts.at(-1) ?? 0) + child.nodeSize);

  for (const { at, removed, added } of differences(old.children, next.children, (a, b) => a.eq(b)).reverse()) {
    let pairs = 0;
    while (removed[pairs] && removed[pairs]?.type === added[pairs]?.type) pairs++;
    tr.replaceWith(starts[at + pairs] ?? 0, starts[at + removed.length] ?? 0, Fragment.from(added.slice(pairs)));

    for (let n = pairs - 1; n >= 0; n--) {
      const [pos = 0, before, after] = [starts[at + n], removed[n] as Node, added[n] as Node];
      patchContent(tr, pos + 1, before, after);
      if (!before.sameMarkup(after)) tr.setNodeMarkup(pos, null, after.attrs);
    }
  }
}

export function patch(tr: Transaction, next: Node): Transaction {
  patchContent(tr, 0, tr.doc, next);
  if (!tr.doc.eq(next)) tr.replaceWith(0, tr.doc.content.size, next.content);
  return tr;
}

export function select(tr: Transaction, anchor: Spot, head = anchor): Transaction {
  const lines = linesOf(tr.doc);
  const resolve = (spot: Spot) => tr.doc.resolve(positionOf(lines, spot));
  return tr.setSelection(TextSelection.between(resolve(anchor), resolve(head)));
}

// rewrite gives the document these lines. Without a caret, the selection stays in the lines of the same numbers.
export function rewrite(tr: Transaction, lines: Line[], caret?: Spot): Transaction {
  const before = linesOf(tr.doc);
  const { anchor, head } = tr.selection;
  patch(tr, docOf(lines)).setMeta("isRewrite", true);
  return select(tr, caret ?? spotAt(before, anchor), caret ?? spotAt(before, head));
}
