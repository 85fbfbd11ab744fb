// The history skips other people's changes, but takes their words along if they stand in the middle of the writer's own.
// Such words are lifted out before the step, and their paragraphs are put back after it.
import { isHistoryTransaction, redo, undo, undoDepth } from "prosemirror-history";
import { type EditorState, Plugin, type Transaction } from "prosemirror-state";
import type { StepMap } from "prosemirror-transform";
import { type Line, type PlacedLine, docOf, isEmpty, linesOf, spotAt } from "./lines";
import { patch } from "./patch";

type Range = [from: number, to: number];

interface Theirs {
  arrived: Range[];
  // What the writer deleted and the history brought back. Redo may delete that again.
  restored: Range[];
  // The paragraphs that arrived whole, by which the restored ones are known.
  texts: Set<string>;
}

const textOf = ({ node }: Line): string => node.textContent;
const sizeOf = (ranges: Range[]): number => ranges.reduce((size, [from, to]) => size + to - from, 0);

const clipped = (ranges: Range[], start: number, end: number): Range[] =>
  ranges.map(([from, to]): Range => [Math.max(from, start), Math.min(to, end)]).filter(([from, to]) => from < to);

const within = (ranges: Range[], { pos, node }: PlacedLine): Range[] => clipped(ranges, pos, pos + node.nodeSize);

function leftByStep(ranges: Range[], map: StepMap): Range[] {
  let left = ranges;
  map.forEach((from, to) => {
    left = [...clipped(left, 0, from), ...clipped(left, to, Infinity)];
  });
  return left.map(([from, to]) => [map.map(from, 1), map.map(to, -1)]);
}

const leftBy = (tr: Transaction, ranges: Range[]): Range[] => tr.mapping.maps.reduce(leftByStep, ranges);

const insertedBy = (tr: Transaction): Range[] =>
  tr.mapping.maps.reduce((earlier: Range[], map) => {
    const ranges = leftByStep(earlier, map);
    map.forEach((_from, _to, from, to) => void ranges.push([from, to]));
    return ranges;
  }, []);

export const colleagues = new Plugin<Theirs>({
  state: {
    init: () => ({ arrived: [], restored: [], texts: new Set() }),
    apply(tr, before) {
      const theirs = { ...before, arrived: leftBy(tr, before.arrived), restored: leftBy(tr, before.restored) };
      const isFromRecord = tr.getMeta("isFromRecord");
      if (!isFromRecord && !isHistoryTransaction(tr)) return theirs;

      const inserted = insertedBy(tr);
      theirs.texts = new Set(before.texts);
      for (const line of linesOf(tr.doc).filter((one) => !isEmpty(one))) {
        const ranges = within(inserted, line);
        if (isFromRecord && sizeOf(ranges) >= line.node.content.size) theirs.texts.add(textOf(line));
        if (isFromRecord) theirs.arrived = [...theirs.arrived, ...ranges];
        else if (theirs.texts.has(textOf(line))) theirs.restored = [...theirs.restored, ...ranges];
      }
      return theirs;
    },
  },
});

// applySparing is state.apply for a state that has the plugin `colleagues`.
export function applySparing(state: EditorState, tr: Transaction): EditorState {
  const applied = state.apply(tr);
  if (!isHistoryTransaction(tr)) return applied;

  const isUndo = undoDepth(applied) < undoDepth(state);
  const { arrived = [], restored = [] } = colleagues.getState(state) ?? {};
  const remaining = new Set(linesOf(tr.doc).map(textOf));
  const lost = [...arrived, ...(isUndo ? restored : [])].filter(
    (range) => sizeOf(leftBy(tr, [range])) < sizeOf([range]),
  );
  const spared = linesOf(state.doc).filter(
    (line) => !isEmpty(line) && within(lost, line).length > 0 && !remaining.has(textOf(line)),
  );
  if (!spared[0]) return applied;

  const lifting = state.tr.setMeta("addToHistory", false);
  for (const [from, to] of spared.flatMap((line) => within(lost, line)).sort(([a], [b]) => b - a)) {
    lifting.deleteRange(lifting.mapping.map(from), lifting.mapping.map(to));
  }
  let next = state.apply(lifting);
  (isUndo ? undo : redo)(next, (step) => {
    next = next.apply(step);
  });

  const lines: Line[] = linesOf(next.doc);
  const { line } = spotAt(linesOf(tr.doc), tr.mapping.map(spared[0].pos + spared[0].node.nodeSize - 1));
  lines.splice(lines[line] && isEmpty(lines[line]) ? line : line + 1, 0, ...spared);
  return next.apply(patch(next.tr, docOf(lines)).setMeta("addToHistory", false).setMeta("isFromRecord", true));
}
