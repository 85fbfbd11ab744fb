// Translates between the lines of the screen and the paragraphs of the record.
import { Fragment, type Node } from "prosemirror-model";
import { type Written, maxBlankLines, withoutEndingSpaces } from "../record/paragraphs";
import type { ParagraphKindJson } from "../gen/tavolo/event/v1/notes_pb";
import { type Run, joinRuns } from "../record/runs";
import { type Kind, type Line, type PlacedLine, isEmpty, nested, textLine } from "./lines";
import { type Names, nameMark, wholeWords } from "./names";
import { isWebAddress, marks, nodes, schema } from "./schema";

const storedKinds: Partial<Record<Kind, ParagraphKindJson>> = {
  bullet: "PARAGRAPH_KIND_BULLET",
  number: "PARAGRAPH_KIND_NUMBER",
  row: "PARAGRAPH_KIND_ROW",
};

interface Saved extends Written {
  // The index of its line.
  line: number;
}

const withoutTabs = (run: Run): Run => ({ ...run, text: run.text?.replaceAll("\t", " ") ?? "" });

const runsOfLine = ({ node }: Line, names: Names): Run[] =>
  node.isTextblock
    ? withoutEndingSpaces(names.runsOf(node))
    : joinRuns(
        node.children.flatMap((cell, n) => [
          ...(n > 0 ? [{ text: "\t" }] : []),
          ...names.runsOf(cell).map(withoutTabs),
        ]),
      );

// paragraphsOf leaves out empty points and rows. Other empty lines are counted by the paragraph that follows them.
export function paragraphsOf(lines: PlacedLine[], names: Names): Saved[] {
  const kept = lines.flatMap((line, index) => {
    if (!isEmpty(line)) return [{ ...line, index, isBlank: false }];
    return line.kind === "text" && !line.isInList ? [{ ...line, index, isBlank: true, depth: 0 }] : [];
  });

  const saved: Saved[] = [];
  let blankLines = 0;
  for (const line of nested(kept)) {
    if (line.isBlank) {
      blankLines = Math.min(blankLines + 1, maxBlankLines);
      continue;
    }

    const { depth, firstNumber, numbering } = line;
    const kind = storedKinds[line.kind];
    const layout = {
      ...(kind && { kind }),
      ...(depth > 0 && { depth }),
      ...(blankLines > 0 && { blankLines }),
      ...(firstNumber > 0 && { firstNumber }),
      ...(numbering && { numbering }),
      ...(line.node.attrs.keptOut && { keptOut: true }),
    };
    saved.push({ runs: runsOfLine(line, names), layout, line: line.index });
    blankLines = 0;
  }
  return saved;
}

function contentOf(runs: Run[]): Fragment {
  const text = runs.map((run) => run.text || "\ufffc").join("");
  const verdictOf = (run?: Run) => run?.text && (run.name ? { name: run.name } : run.notAName && { notAName: true });
  const isSameVerdict = (a?: Run, b?: Run) => JSON.stringify(verdictOf(a)) === JSON.stringify(verdictOf(b));

  const content: Node[] = [];
  let at = 0;
  let words = "";
  for (const [n, run] of runs.entries()) {
    const verdict = verdictOf(run);
    if (verdict && !isSameVerdict(runs[n - 1], run)) {
      let end = at;
      for (let i = n; isSameVerdict(runs[i], run); i++) end += runs[i]?.text?.length ?? 0;
      words = text.slice(...wholeWords(text, at, end));
    }

    const style = [
      ...(run.link && isWebAddress(run.link) ? [marks.link.create({ href: run.link })] : []),
      ...(run.bold ? [marks.bold.create()] : []),
      ...(run.keptOut ? [marks.keptOut.create()] : []),
      ...(verdict ? [nameMark(verdict, words)] : []),
    ];
    if (run.text) content.push(schema.text(run.text, style));
    else if (run.name) content.push(nodes.hiddenName.create({ name: run.name }, null, style));
    at += run.text?.length || 1;
  }
  return Fragment.from(content);
}

function cellsOf(runs: Run[]): Node[] {
  const cells: Run[][] = [[]];
  for (const run of runs) {
    for (const [n, text] of (run.text ?? "").split("\t").entries()) {
      if (n > 0) cells.push([]);
      if (text || !run.text) cells.at(-1)?.push({ ...run, text });
    }
  }
  return cells.map((cell) => nodes.cell.create(null, contentOf(cell)));
}

// linesFor returns the line of a paragraph, after the empty lines that precede it.
export function linesFor({ runs, layout }: Written): Line[] {
  const { depth = 0, blankLines = 0, firstNumber = 0, numbering = "", keptOut = false } = layout;
  const kinds = Object.keys(storedKinds) as Kind[];
  const kind = kinds.find((candidate) => storedKinds[candidate] === layout.kind) ?? "text";
  const node =
    kind === "row"
      ? nodes.row.create({ keptOut }, cellsOf(runs))
      : nodes.paragraph.create({ keptOut }, contentOf(runs));

  return [...Array.from({ length: blankLines }, () => textLine()), { node, kind, depth, firstNumber, numbering }];
}
