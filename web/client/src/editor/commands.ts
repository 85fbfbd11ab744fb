// What keys and buttons do to paragraphs and lists. tables.ts has the commands for cells.
import { Fragment, type Node } from "prosemirror-model";
import { InputRule, undoInputRule } from "prosemirror-inputrules";
import type { Command, EditorState, Transaction } from "prosemirror-state";
import { spliced } from "../record/lists";
import { maxDepth } from "../record/paragraphs";
import { type Kind, type Line, type PlacedLine, type Spot, isPoint, linesOf, spotAt, withAttrs } from "./lines";
import { linkAddress } from "./links";
import { numberingOf } from "./numbering";
import { rewrite, select } from "./patch";
import { marks, nodes } from "./schema";

export interface Caret extends Spot {
  lines: Line[];
  current: PlacedLine;
  // The index of the last selected line.
  last: number;
}

export function caretIn({ doc, selection: { from, to } }: Pick<EditorState, "doc" | "selection">): Caret {
  const lines = linesOf(doc);
  const [start, end] = [spotAt(lines, from), spotAt(lines, to)];
  const last = end.line > start.line && end.offset === 0 ? end.line - 1 : end.line;
  return { ...start, lines, current: lines[start.line] as PlacedLine, last };
}

// command makes a command of a function that returns its transaction, or nothing if it does not apply.
export const command =
  (change: (tr: Transaction, caret: Caret) => Transaction | false | undefined): Command =>
  (state, dispatch) => {
    const tr = change(state.tr, caretIn(state));
    if (tr) dispatch?.(tr.scrollIntoView());
    return !!tr;
  };

// deleteSelected only empties the cells that a selection reaches into, so that no column moves.
export function deleteSelected(tr: Transaction): Transaction {
  const { $from, $to, from, to, empty } = tr.selection;
  if (empty) return tr;
  if (!crossesCells(tr)) return tr.deleteSelection();

  const lines = linesOf(tr.doc);
  const [start, end] = [spotAt(lines, from), spotAt(lines, to)];
  const isInsideOneRow = $from.depth === $to.depth && $from.node(-1) === $to.node(-1);
  const emptied = (node: Node, pos: number): Node => {
    if (!node.isTextblock) {
      const children: Node[] = [];
      node.forEach((cell, offset) => void children.push(emptied(cell, pos + 1 + offset)));
      return node.copy(Fragment.from(children));
    }
    const within = (at: number) => Math.max(0, Math.min(at - pos - 1, node.content.size));
    return node.copy(node.content.cut(0, within(from)).append(node.content.cut(within(to))));
  };
  const rest = lines.flatMap((line, n) => {
    if (n < start.line || n > end.line) return [line];
    return isInsideOneRow || n === start.line || n === end.line
      ? [{ ...line, node: emptied(line.node, line.pos) }]
      : [];
  });
  return rewrite(tr, rest, start);
}

export const crossesCells = ({ selection: { $from, $to } }: Pick<EditorState, "selection">): boolean =>
  !$from.sameParent($to) && [$from, $to].some(({ parent }) => parent.type === nodes.cell);

// ownContent returns the words of a paragraph for another one, where they stay out of the minutes if they were.
export const ownContent = ({ attrs, content }: Node): Fragment =>
  attrs.keptOut
    ? Fragment.from(content.content.map((child) => child.mark(marks.keptOut.create().addToSet(child.marks))))
    : content;

export const joined = (first: Line, second: Line): Line => ({
  ...first,
  node: first.node.copy(
    first.node.content.append(first.node.attrs.keptOut ? second.node.content : ownContent(second.node)),
  ),
});

// halves splits a paragraph. Its words stay out of the minutes, but a new paragraph after it begins inside them.
export function halves(line: Line, offset: number): [Line, Line] {
  const rest = line.node.cut(offset);
  return [
    { ...line, node: line.node.cut(0, offset) },
    { ...line, firstNumber: 0, node: rest.content.size > 0 ? rest : withAttrs(rest, { keptOut: false }) },
  ];
}

const outdented = (line: Line): Line =>
  line.depth > 0 ? { ...line, depth: line.depth - 1, firstNumber: 0 } : { ...line, kind: "text" };

export const newLine = command((tr) => {
  deleteSelected(tr);
  const { lines, current, line, offset } = caretIn(linkAddress(tr, tr.selection.from));
  if (current.kind === "row") return tr;

  const endsList = current.node.content.size === 0 && (isPoint(current) || current.depth > 0);
  if (endsList) return rewrite(tr, spliced(lines, line, 1, outdented(current)));

  const [first, second] = halves(current, offset);
  if (offset === 0 && second.node.content.size > 0) first.node = withAttrs(first.node, { keptOut: false });
  return rewrite(tr, spliced(lines, line, 1, first, second), { line: line + 1, offset: 0 });
});

export const lineBreak = command((tr) => deleteSelected(tr).insertText("\n"));

// joinAt joins a line with the one before it. Beside a table it removes an empty paragraph, or only moves the caret.
function joinAt(tr: Transaction, lines: Line[], n: number): Transaction {
  const [first, second] = [lines[n - 1], lines[n]];
  if (!first || !second) return tr;

  const seam = { line: n - 1, offset: first.node.content.size };
  if (first.node.content.size === 0 && (!isPoint(first) || second.kind !== "text")) {
    return rewrite(tr, spliced(lines, n - 1, 1), seam);
  }
  if (second.kind === "row") return tr;
  if (first.kind === "row") {
    const inLastCell = { ...seam, offset: seam.offset - 1 };
    return rewrite(tr, second.node.content.size === 0 ? spliced(lines, n, 1) : lines, inLastCell);
  }
  return rewrite(tr, spliced(lines, n - 1, 2, joined(first, second)), seam);
}

export const deleteBackward = command((tr, { lines, current, line, offset }) => {
  if (!tr.selection.empty) return deleteSelected(tr);
  if (offset > 0 || current.kind === "row") return false;
  if (isPoint(current) || current.depth > 0) return rewrite(tr, spliced(lines, line, 1, outdented(current)));
  return joinAt(tr, lines, line);
});

export const deleteForward = command((tr, { lines, current, line, offset }) => {
  if (!tr.selection.empty) return deleteSelected(tr);
  return offset === current.node.content.size && current.kind !== "row" && joinAt(tr, lines, line + 1);
});

// shift moves the selected lines and their sub-points. A line goes at most one step further than the one before it.
export const shift = (step: 1 | -1): Command =>
  command((tr, { lines, current, line, last }) => {
    const previous = lines[line - 1];
    const deepest = previous ? previous.depth + (isPoint(previous) || !current.isInList ? 1 : 0) : 1;
    const isFirstPoint = isPoint(current) && !(previous as PlacedLine | undefined)?.isInList;
    const canMove =
      step < 0 ? isPoint(current) || current.depth > 0 : !isFirstPoint && current.depth < Math.min(deepest, maxDepth);
    if (current.kind === "row" || !canMove) return false;

    let end = last;
    while (isPoint(lines[last] as Line) && (lines[end + 1]?.depth ?? 0) > (lines[last]?.depth ?? 0)) end++;
    const moved = (other: Line) => (step < 0 ? outdented(other) : { ...other, depth: other.depth + 1, firstNumber: 0 });
    return rewrite(
      tr,
      lines.map((other, n) => (n >= line && n <= end && other.kind !== "row" ? moved(other) : other)),
    );
  });

// Tab in the middle of a plain paragraph leaves the field, as in any form.
export const shiftByTab =
  (step: 1 | -1): Command =>
  (state, dispatch) => {
    const { current, offset, line, last } = caretIn(state);
    const applies = step < 0 ? current.depth > 0 : isPoint(current) || offset === 0 || last > line;
    return applies && shift(step)(state, dispatch);
  };

export const toggleList = (kind: Kind): Command =>
  command((tr, { lines, current, line, last }) => {
    const changed = (other: Line): Line =>
      current.kind === kind ? { ...other, kind: "text", depth: 0 } : { ...other, kind };
    const isChanged = (other: Line, n: number) =>
      n >= line && n <= last && other.kind !== "row" && (line === last || other.node.content.size > 0);
    return rewrite(
      tr,
      lines.map((other, n) => (isChanged(other, n) ? changed(other) : other)),
    );
  });

// markAround returns the range of the neighbouring words that have a mark, at the caret.
export function markAround({ selection: { $from } }: Pick<EditorState, "selection">, type: "link" | "keptOut") {
  const ranges: { from: number; to: number }[] = [];
  $from.parent.forEach((node, offset) => {
    if (!marks[type].isInSet(node.marks)) return;

    const from = $from.start() + offset;
    const last = ranges.at(-1);
    if (last?.to === from) last.to += node.nodeSize;
    else ranges.push({ from, to: from + node.nodeSize });
  });
  return ranges.find(({ from, to }) => from <= $from.pos && $from.pos <= to);
}

export const removeLink = command((tr) => {
  const link = markAround(tr, "link");
  return link && tr.removeMark(link.from, link.to, marks.link);
});

// toggleKeptOut changes the selected words, or whole paragraphs if the selection is empty or covers them.
export const toggleKeptOut = command((tr, { lines, current, line, last }) => {
  const { from, to, empty, $from } = tr.selection;
  const words = empty && markAround(tr, "keptOut");
  if (words && !current.node.attrs.keptOut) return tr.removeMark(words.from, words.to, marks.keptOut);

  const selected = lines.slice(line, last + 1) as PlacedLine[];
  const isPart = !empty && line === last && $from.sameParent(tr.selection.$to) && to - from < current.node.content.size;
  if (isPart && !current.node.attrs.keptOut) {
    const isOut = tr.doc.slice(from, to).content.content.every((node) => marks.keptOut.isInSet(node.marks));
    return isOut ? tr.removeMark(from, to, marks.keptOut) : tr.addMark(from, to, marks.keptOut.create());
  }

  const keptOut = !selected.every(({ node }) => node.attrs.keptOut);
  for (const { pos, node } of selected) {
    const [start, end] = [pos + 1, pos + node.nodeSize - 1];
    tr.setNodeAttribute(pos, "keptOut", keptOut).removeMark(start, end, marks.keptOut);
    if (isPart) tr.addMark(start, from, marks.keptOut.create()).addMark(to, end, marks.keptOut.create());
  }
  return tr.setMeta("isRewrite", true);
});

const startList = new InputRule(/^(?:[-*•–]|(\d{1,3})([.)]))\s$/, (state, [, number, suffix = "."], start, end) => {
  const tr = state.tr.delete(start, end);
  const { lines, current, line } = caretIn(tr);
  const kind = number ? "number" : "bullet";
  if (current.kind === "row") return null;

  const sibling = lines.slice(0, line).findLast(({ depth }) => depth <= current.depth);
  const firstNumber = sibling?.kind === "number" && sibling.depth === current.depth ? 0 : Number(number ?? 0);
  return rewrite(tr, spliced(lines, line, 1, { ...current, kind, firstNumber, numbering: numberingOf("1", suffix) }));
});

// Between the rule's end and the caret lies nothing if a phone's keyboard has entered the space already.
const endAddress = new InputRule(/https?:\/\/\S+\s$/, (state, [typed], start, end) => {
  const tr = state.tr.insertText(typed.slice(end - start), end);
  return linkAddress(tr, start + typed.length - 1);
});

export const typingRules = [startList, endAddress];

// undoTypingRule leaves the caret after what was typed. The library would put it before a list's dash or number.
export const undoTypingRule: Command = (state, dispatch) =>
  undoInputRule(state, (tr) => {
    const { current, line, offset } = caretIn(state);
    const restored = (linesOf(tr.doc)[line]?.node.content.size ?? 0) - current.node.content.size;
    dispatch?.(select(tr, { line, offset: offset + restored }));
  });
