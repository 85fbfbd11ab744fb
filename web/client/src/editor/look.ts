// Draws the names, and in grey what the minutes leave out. Grey is drawn from the ranges alone, so that it cannot tell
// whether the writer or a member's refusal caused it.
import type { Node } from "prosemirror-model";
import type { Transaction } from "prosemirror-state";
import { ReplaceStep } from "prosemirror-transform";
import { Decoration, DecorationSet } from "prosemirror-view";
import { type Run, plainOf } from "../record/runs";
import { withheldRanges } from "../record/withheld";
import { type Line, type PlacedLine, blocksOf, isEmpty, isPoint, linesOf } from "./lines";
import { type Names, sizeOf } from "./names";
import { paragraphsOf } from "./record";

export interface Withholding {
  notQuoted: string[];
  // The texts of the paragraphs that the offline copy knows as grey.
  greyTexts: string[];
}

type Range = [number, number];

export interface Look {
  decorations: DecorationSet;
  grey: Range[];
  // What each line was drawn from.
  drawn: { node: Node; grey: string }[];
}

// positionIn converts an offset in a paragraph's text, where a hidden name is longer and a tab shorter than on screen.
function positionIn({ pos, kind }: PlacedLine, runs: Run[], offset: number): number {
  let position = pos + (kind === "row" ? 2 : 1);
  let left = offset;
  for (const run of runs) {
    if (left <= 0) break;

    const passed = run.text?.slice(0, left) ?? "";
    position += (passed.length || sizeOf(run)) + (kind === "row" ? passed.split("\t").length - 1 : 0);
    left -= plainOf([run]).length;
  }
  return position;
}

// greyOf returns for each line the ranges that are withheld, or "all".
function greyOf(lines: PlacedLine[], names: Names, { notQuoted, greyTexts }: Withholding): (Range[] | "all")[] {
  const grey = lines.map((line): Range[] | "all" => (line.node.attrs.keptOut && isEmpty(line) ? "all" : []));
  const saved = paragraphsOf(lines, names);
  const withheld = withheldRanges(saved, notQuoted);

  for (const [n, { runs, line }] of saved.entries()) {
    const ranges = withheld[n] ?? [];
    if (ranges.length === 0 && greyTexts.length === 0) continue;

    const text = plainOf(runs);
    const shown = ranges.reduceRight((rest, [from, to]) => rest.slice(0, from) + rest.slice(to), text);
    const position = (offset: number) => positionIn(lines[line] as PlacedLine, runs, offset);
    const isAll = !shown.trim() || greyTexts.includes(text);
    grey[line] = isAll ? "all" : ranges.map(([from, to]) => [position(from), position(to)]);
  }
  return grey;
}

function nameDecorations(line: PlacedLine, names: Names): Decoration[] {
  let start = line.pos + (line.kind === "row" ? 2 : 1);
  return blocksOf(line).flatMap((block) => {
    const at = start;
    start += block.nodeSize;
    return names.spansOf(block).flatMap(({ from, to, verdict: { name } }) => {
      const isUnsure = (name?.participants?.length ?? 0) > 1;
      return name ? [Decoration.inline(at + from, at + to, { class: isUnsure ? "name is-unsure" : "name" })] : [];
    });
  });
}

const listsAround = (line: Line & { isInList: boolean }): number =>
  line.isInList ? line.depth + (isPoint(line) ? 1 : 0) : 0;

function greyDecorations(line: PlacedLine, ranges: Range[] | "all", label: string | undefined): Decoration[] {
  const [from, to] = [line.pos, line.pos + line.node.nodeSize];
  const labelled = label ? { "data-label": label } : {};
  if (ranges === "all")
    return [Decoration.node(from, to, { class: "is-grey", style: `--lists: ${listsAround(line)}`, ...labelled })];
  if (ranges.length === 0) return [];

  return [
    Decoration.node(from, to, labelled),
    ...ranges.map((range) => Decoration.inline(...range, { class: "is-grey" })),
  ];
}

export function staysInOneBlock({ steps: [step, another], before }: Transaction): boolean {
  if (another || !(step instanceof ReplaceStep) || step.slice.content.firstChild?.isBlock) return false;

  const $from = before.resolve(step.from);
  return $from.parent.isTextblock && $from.sameParent(before.resolve(step.to));
}

// lookOf redraws only the lines that differ from an earlier look, whose decorations must have followed the change.
export function lookOf(doc: Node, names: Names, withholding: Withholding, label: string, earlier?: Look): Look {
  const lines = linesOf(doc);
  const greyLines = greyOf(lines, names, withholding);
  const look: Omit<Look, "decorations"> = { grey: [], drawn: [] };
  const [added, removed]: [Decoration[], Decoration[]] = [[], []];

  for (const [n, line] of lines.entries()) {
    const { node, pos } = line;
    const ranges = greyLines[n] ?? [];
    const hasLabel = ranges !== "all" || greyLines[n - 1] !== "all";
    const grey = ranges === "all" ? `all ${hasLabel}` : String(ranges.flat().map((at) => at - pos));
    look.grey.push(...(ranges === "all" ? [[pos, pos + node.nodeSize] as Range] : ranges));
    look.drawn.push({ node, grey });
    if (earlier?.drawn[n]?.node === node && earlier.drawn[n].grey === grey) continue;

    removed.push(...(earlier?.decorations.find(pos + 1, pos + node.nodeSize - 1) ?? []));
    added.push(...nameDecorations(line, names), ...greyDecorations(line, ranges, hasLabel ? label : undefined));
  }

  return { ...look, decorations: (earlier?.decorations.remove(removed) ?? DecorationSet.empty).add(doc, added) };
}
