// What keys and buttons do in a table.
import { Fragment, type Node } from "prosemirror-model";
import type { Command, Transaction } from "prosemirror-state";
import { spliced } from "../record/lists";
import { type Caret, command } from "./commands";
import { type Line, type Spot, cells, isEmpty, textLine } from "./lines";
import { rewrite, select } from "./patch";
import { nodes } from "./schema";

interface Cell extends Caret {
  column: number;
  columns: number;
  // The indexes of the table's first line, and of the line after it.
  top: number;
  end: number;
}

const emptyRow = (columns: number): Line => ({ ...textLine(nodes.row.create(null, cells(columns))), kind: "row" });

const inTable = (change: (tr: Transaction, cell: Cell) => Transaction | false): Command =>
  command((tr, caret) => {
    const { $from } = tr.selection;
    if ($from.parent.type !== nodes.cell) return false;

    const top = caret.line - $from.index(-2);
    const columns = $from.node(-1).childCount;
    return change(tr, { ...caret, column: $from.index(-1), columns, top, end: top + $from.node(-2).childCount });
  });

function endOfCell(lines: Line[], line: number, column: number): Spot {
  const before = lines[line]?.node.children.slice(0, column + 1) ?? [];
  return { line, offset: before.reduce((size, cell) => size + cell.nodeSize, -1) };
}

const toCell = (tr: Transaction, lines: Line[], line: number, column: number) =>
  rewrite(tr, lines, endOfCell(lines, line, column));

// leave puts the caret on an empty line after the table, which it adds unless there is one.
function leave(tr: Transaction, lines: Line[], end: number): Transaction {
  const next = lines[end];
  const hasRoom = next?.kind === "text" && isEmpty(next) && lines[end + 1]?.kind !== "row";
  return rewrite(tr, hasRoom ? lines : spliced(lines, end, 0, textLine()), { line: end, offset: 0 });
}

// nextRow adds a row after the last one, and leaves the table if that one stays empty.
function nextRow(tr: Transaction, { lines, current, line, end, columns }: Cell, column: number): Transaction {
  if (line + 1 < end) return toCell(tr, lines, line + 1, column);
  if (isEmpty(current)) return leave(tr, spliced(lines, line, 1), line);
  return toCell(tr, spliced(lines, end, 0, emptyRow(columns)), end, 0);
}

export const insertTable = command((tr, { lines, current, last }) => {
  const at = isEmpty(current) && lines[last - 1]?.kind !== "row" ? last : last + 1;
  const rows = [emptyRow(3), emptyRow(3), ...(lines[at]?.kind === "row" ? [textLine()] : [])];
  const rest = at === last ? spliced(lines, last, 1, textLine()) : lines;
  return toCell(tr, spliced(rest, at, 0, ...rows), at, 0);
});

export const leaveTable = inTable((tr, { lines, end }) => leave(tr, lines, end));

export const cellBelow = inTable((tr, cell) => nextRow(tr, cell, cell.column + 1 < cell.columns ? cell.column : 0));

export const nextCell = inTable((tr, cell) =>
  cell.column + 1 < cell.columns ? toCell(tr, cell.lines, cell.line, cell.column + 1) : nextRow(tr, cell, 0),
);

export const previousCell = inTable((tr, { lines, line, column, columns, top }) =>
  column > 0 ? toCell(tr, lines, line, column - 1) : line > top && toCell(tr, lines, line - 1, columns - 1),
);

// Browsers move sideways when the caret leaves a cell by these keys. Above a table that comes first, a line is added.
export const cellByArrow =
  (step: 1 | -1): Command =>
  (state, dispatch, view) =>
    inTable((tr, { lines, line, column }) => {
      const next = lines[line + step];
      if (!view?.endOfTextblock(step > 0 ? "down" : "up")) return false;
      if (!next) return rewrite(tr, [textLine(), ...lines], { line: 0, offset: 0 });
      return select(tr, next.kind === "row" ? endOfCell(lines, line + step, column) : { line: line + step, offset: 0 });
    })(state, dispatch);

export const addRow = inTable((tr, { lines, line, columns }) =>
  toCell(tr, spliced(lines, line + 1, 0, emptyRow(columns)), line + 1, 0),
);

function withoutRow(tr: Transaction, { lines, line, column, top, end }: Cell): Transaction {
  if (end - top === 1) return rewrite(tr, spliced(lines, line, 1, textLine()), { line, offset: 0 });
  return toCell(tr, spliced(lines, line, 1), Math.max(top, line - 1), column);
}

export const removeRow = inTable(withoutRow);

const withCells = ({ lines, top, end }: Cell, change: (cells: readonly Node[]) => Node[]): Line[] =>
  lines.map((row, n) =>
    n >= top && n < end ? { ...row, node: row.node.copy(Fragment.from(change(row.node.children))) } : row,
  );

export const addColumn = inTable((tr, cell) => {
  const lines = withCells(cell, (row) => spliced(row, cell.column + 1, 0, nodes.cell.create()));
  return toCell(tr, lines, cell.line, cell.column + 1);
});

export const removeColumn = inTable((tr, cell) => {
  const { lines, line, column, columns, top, end } = cell;
  if (columns === 1) return rewrite(tr, spliced(lines, top, end - top, textLine()), { line: top, offset: 0 });

  const narrower = withCells(cell, (row) => spliced(row, column, 1));
  return toCell(tr, narrower, line, Math.max(0, column - 1));
});

// At the edge of a cell the keys that delete would merge it with its neighbour.
export const stopAtCellStart = inTable((tr, cell) => {
  const { empty, $from } = tr.selection;
  if (!empty || $from.parentOffset > 0) return false;
  return cell.column === 0 && isEmpty(cell.current) ? withoutRow(tr, cell) : tr;
});

export const stopAtCellEnd = inTable((tr) => {
  const { empty, $from } = tr.selection;
  return empty && $from.parentOffset === $from.parent.content.size && tr;
});
