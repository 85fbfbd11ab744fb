// Turns what is pasted into paragraphs of the notes. It keeps words, lists, tables, indents, blank lines, bold and links
// to web pages, and drops everything else. No pasted element ever reaches the page.
import { type Written, maxBlankLines, maxDepth, maxFirstNumber } from "../record/paragraphs";
import type { ParagraphLayoutJson } from "../gen/tavolo/event/v1/notes_pb";
import { plainOf, sliceRuns } from "../record/runs";
import { Counter } from "./numbering";
import { type PastedLine, linesOfHtml } from "./pastedhtml";

const kinds = {
  bullet: "PARAGRAPH_KIND_BULLET",
  number: "PARAGRAPH_KIND_NUMBER",
  row: "PARAGRAPH_KIND_ROW",
} as const;

export const paragraphsFromHtml = (html: string, text: string): Written[] => paragraphsOf(linesOfHtml(html, text));

export function paragraphsFromText(text: string): Written[] {
  const lines = text.split(/\r\n|[\n\r\v\f\u0085\u2028\u2029]/);
  const cellsOf = (line: string | undefined) => (line && !typedPoint.test(line) ? line.split("\t").length : 0);
  const hasCells = (line: string | undefined) => cellsOf(line) > 1 && /\S.*\t/.test(line ?? "");
  const isRow = (line: string, i: number) =>
    [lines[i - 1], lines[i + 1]].some((other) => cellsOf(other) === cellsOf(line) && [line, other].some(hasCells));

  return paragraphsOf(
    lines.map((line, i) => ({
      kind: line.trim() && isRow(line, i) ? "row" : "text",
      depth: 0,
      runs: [{ text: line }],
    })),
  );
}

// As people type a list in an e-mail, and as word processors copy one into plain text.
const typedPoint =
  /^\s*(?:(?:[-*•–·▪◦§]|o(?=\t))|(\d{1,2}[.)]|(?:[a-zA-Z]|[ivx]{2,4}|[IVX]{2,4})(?:\)|\.(?=\t))))\s+(?=\S)/;

// withTypedForm reads the indent and the bullet that a line of plain text begins with. `indents` has the widths of the
// indents around it.
function withTypedForm(line: PastedLine, indents: number[]): PastedLine {
  const text = plainOf(line.runs);
  const indent = /^\s*/.exec(text)?.[0] ?? "";
  const width = indent.replaceAll("\t", "    ").length;
  const [start = indent, label] = typedPoint.exec(text) ?? [];
  const isPoint = start !== indent;

  while (indents.length > 0 && width <= (indents.at(-1) ?? 0)) indents.pop();
  const depth = isPoint ? indents.length : Math.max(indents.length, width > 1 ? 1 : 0);
  if (isPoint) indents.push(width);

  const runs = sliceRuns(line.runs, start.length, text.trimEnd().length);
  if (!isPoint) return { kind: "text", depth: line.depth + depth, runs };
  return label ? { kind: "number", depth, runs, label } : { kind: "bullet", depth, runs };
}

function paragraphsOf(lines: PastedLine[]): Written[] {
  const isEmpty = ({ runs }: PastedLine) => !plainOf(runs).trim();
  const isPhrase = lines.filter((line) => !isEmpty(line)).length === 1;
  const paragraphs: Written[] = [];
  const indents: number[] = [];
  let counter = new Counter();
  let blankLines = 0;

  for (const given of lines) {
    if (isEmpty(given)) {
      if (paragraphs.length > 0 && given.kind === "text") blankLines++;
      continue;
    }

    const line = given.kind === "text" && !isPhrase ? withTypedForm(given, indents) : given;
    const depth = line.kind === "row" ? 0 : Math.min(line.depth, maxDepth);
    const layout: ParagraphLayoutJson = {
      ...(line.kind !== "text" && { kind: kinds[line.kind] }),
      ...(depth && { depth }),
    };
    if (blankLines > 0) {
      layout.blankLines = Math.min(blankLines, maxBlankLines);
      [blankLines, counter] = [0, new Counter()];
    }

    const point = counter.count({ ...line, depth });
    if (point && !point.isNext) layout.firstNumber = Math.max(1, Math.min(point.number, maxFirstNumber));
    if (point?.numbering) layout.numbering = point.numbering;

    paragraphs.push({ runs: line.runs, layout });
  }
  return paragraphs;
}
