// The document is a tree, so that the screen has real lists and tables. The record and the commands see it as a flat
// list of lines, each of which is a paragraph or a row.
import { Fragment, type Node } from "prosemirror-model";
import { maxDepth } from "../record/paragraphs";
import { nodes } from "./schema";

export type Kind = "text" | "bullet" | "number" | "row";

export interface Line {
  node: Node;
  kind: Kind;
  depth: number;
  // 0: 1, or the next number of its list.
  firstNumber: number;
  numbering?: string;
}

export interface PlacedLine extends Line {
  // The position before the node.
  pos: number;
  isInList: boolean;
}

export const isPoint = ({ kind }: Line): boolean => kind === "bullet" || kind === "number";

export const textLine = (node = nodes.paragraph.create()): Line => ({ node, kind: "text", depth: 0, firstNumber: 0 });

// blocksOf returns the nodes of a line that hold its words.
export const blocksOf = ({ node }: Line): readonly Node[] => (node.isTextblock ? [node] : node.children);

export const isEmpty = (line: Line): boolean =>
  blocksOf(line).every((block) => block.children.every(({ text = "…" }) => !/\S/.test(text)));

export const withAttrs = (node: Node, attrs: object): Node =>
  node.type.create({ ...node.attrs, ...attrs }, node.content);

export function linesOf(doc: Node): PlacedLine[] {
  const lines: PlacedLine[] = [];
  const walk = (parent: Node, start: number, depth: number, first?: Pick<Line, "kind" | "firstNumber" | "numbering">) =>
    parent.forEach((node, offset, index) => {
      const pos = start + offset;
      if (node.type === nodes.table) {
        walk(node, pos + 1, 0);
      } else if (node.type === nodes.list) {
        const { isNumbered, firstNumber, numbering } = node.attrs;
        const kind = isNumbered ? "number" : "bullet";
        node.forEach((point, at, n) => {
          walk(point, pos + at + 2, depth + 1, { kind, numbering, firstNumber: n === 0 ? firstNumber : 0 });
        });
      } else if (first && index === 0) {
        lines.push({ node, pos, isInList: true, depth: depth - 1, ...first });
      } else {
        const kind = node.type === nodes.row ? "row" : "text";
        lines.push({ node, pos, isInList: depth > 0, depth: depth || node.attrs.indent, kind, firstNumber: 0 });
      }
    });

  walk(doc, 0, 0);
  return lines;
}

// nested gives each line a depth and a number that a tree can show, and each point the numbering of its list.
export function nested<L extends Line>(lines: L[]): L[] {
  let open: Line[] = [];
  return lines.map((line) => {
    const { kind } = line;
    const continuesPoint = kind === "text" && open.length > 0;
    const depth = Math.min(line.depth, maxDepth, isPoint(line) || continuesPoint ? open.length : maxDepth);
    const previous = open[depth]?.kind === "number" ? open[depth] : undefined;
    const firstNumber = kind !== "number" || (line.firstNumber === 1 && !previous) ? 0 : line.firstNumber;
    const { numbering = "" } = previous && !firstNumber ? previous : line;
    const placed = { ...line, depth, firstNumber, numbering: kind === "number" ? numbering : "" };

    open = isPoint(line) ? [...open.slice(0, depth), placed] : open.slice(0, continuesPoint ? depth : 0);
    return placed;
  });
}

// docOf ends with a paragraph if the lines end with a table, so that the caret can leave it.
export function docOf(unchecked: Line[]): Node {
  const lines = nested((unchecked.at(-1)?.kind ?? "row") === "row" ? [...unchecked, textLine()] : unchecked);
  let next = 0;

  const takeWhile = (belongs: (line: Line) => boolean, build: (line: Line) => Node): Node[] => {
    const built: Node[] = [];
    for (let line = lines[next]; line && belongs(line); line = lines[next]) built.push(build(line));
    return built;
  };
  const take = ({ node }: Line, indent: number) => {
    next++;
    return node.attrs.indent === indent ? node : withAttrs(node, { indent });
  };
  const point = (line: Line) => {
    const isInside = (inner: Line) => inner.kind !== "row" && inner.depth > line.depth;
    const block = (inner: Line) => (isPoint(inner) ? list(inner) : take(inner, 0));
    return nodes.point.create(null, [take(line, 0), ...takeWhile(isInside, block)]);
  };
  const list = (first: Line): Node => {
    const { kind, depth, firstNumber, numbering } = first;
    const belongs = (line: Line) => line === first || (line.kind === kind && line.depth === depth && !line.firstNumber);
    return nodes.list.create({ isNumbered: kind === "number", firstNumber, numbering }, takeWhile(belongs, point));
  };
  const table = () => {
    const rows = takeWhile(
      (line) => line.kind === "row",
      (line) => take(line, line.depth),
    );
    const columns = Math.max(...rows.map((row) => row.childCount));
    return nodes.table.create(
      null,
      rows.map((row) =>
        row.childCount < columns ? row.copy(row.content.append(cells(columns - row.childCount))) : row,
      ),
    );
  };

  const block = (line: Line) => (isPoint(line) ? list(line) : line.kind === "row" ? table() : take(line, line.depth));
  return nodes.doc.create(
    null,
    takeWhile(() => true, block),
  );
}

export const cells = (count: number): Fragment =>
  Fragment.from(Array.from({ length: count }, () => nodes.cell.create()));

// A Spot is a position that survives a change of the tree around its line.
export interface Spot {
  line: number;
  // Counted from the start of the line's content.
  offset: number;
}

export function spotAt(lines: PlacedLine[], pos: number): Spot {
  const line = Math.max(
    0,
    lines.findLastIndex((candidate) => candidate.pos < pos),
  );
  const { pos: start = 0, node } = lines[line] ?? {};
  return { line, offset: Math.max(0, Math.min(pos - start - 1, node?.content.size ?? 0)) };
}

export function positionOf(lines: PlacedLine[], { line, offset }: Spot): number {
  const { pos = 0, node } = lines[line] ?? lines.at(-1) ?? {};
  return pos + 1 + Math.min(offset, node?.content.size ?? 0);
}
