// Says which words the minutes leave out. It is the twin of ShowNotes in pkg/text/markedtext, and test/marks.test.ts
// gives both the same cases.
import type { ParagraphLayoutJson } from "../gen/tavolo/event/v1/notes_pb";
import { type Run, plainOf, wordsOfRun } from "./runs";
import { sentencesOf } from "./sentences";

export interface MarkedParagraph {
  runs: Run[];
  layout?: ParagraphLayoutJson | undefined;
}

type Range = [from: number, to: number];

const typedPoint = /^[ \t]*(?:[-*•–—·][ \t]*[^-\d ]|[-*•–—·][ \t]|(?:\d{1,2}|[a-z])[.)][ \t])/;

// levelOf is odd for points and rows. It grows with the depth, so that what stands below a paragraph has a greater one.
function levelOf({ runs, layout: { kind = "PARAGRAPH_KIND_UNSPECIFIED", depth = 0 } = {} }: MarkedParagraph): number {
  return 2 * depth + (kind !== "PARAGRAPH_KIND_UNSPECIFIED" || typedPoint.test(plainOf(runs)) ? 1 : 0);
}

function leadsTo(paragraph: MarkedParagraph, level: number): boolean {
  const last = plainOf(paragraph.runs).trimEnd().at(-1);
  return last === ":" || ((last === "," || last === ";") && level % 2 === 0 && levelOf(paragraph) % 2 === 0);
}

const whole = ({ runs }: MarkedParagraph): Range[] => [[0, plainOf(runs).length]];

function ownRanges(paragraph: MarkedParagraph, notQuoted: string[]): Range[] {
  const { runs, layout } = paragraph;
  const isNotQuoted = (run: Run) => run.name?.participants?.some((person) => notQuoted.includes(person));
  if (layout?.keptOut) return whole(paragraph);
  if (!runs.some((run) => run.keptOut || isNotQuoted(run))) return [];
  if (layout?.kind === "PARAGRAPH_KIND_ROW") return whole(paragraph);

  const ranges: Range[] = [];
  let isWithholding = false;
  let end = 0;
  for (const sentence of sentencesOf(runs)) {
    if (sentence.some((run) => run.name?.participants?.length)) isWithholding = sentence.some(isNotQuoted);

    for (const run of sentence) {
      const [start, last] = [end, ranges.at(-1)];
      end += wordsOfRun(run).length;
      if (!isWithholding && !run.keptOut) continue;

      if (last?.[1] === start) last[1] = end;
      else ranges.push([start, end]);
    }
  }
  return ranges;
}

// withheldRanges takes the paragraphs of one item, with every name marked. What is withheld at the end of a paragraph
// takes with it the list, the table or the indented text below, and what follows its colon or finishes its sentence.
export function withheldRanges(paragraphs: MarkedParagraph[], notQuoted: string[]): Range[][] {
  let floor: number | undefined; // while it is set, paragraphs of a greater level are withheld
  return paragraphs.map((paragraph, i) => {
    const previous = paragraphs[i - 1];
    if (floor !== undefined && previous) {
      const level = levelOf(paragraph);
      if (level > floor) return whole(paragraph);
      if (leadsTo(previous, level)) {
        floor = level - (level % 2);
        return whole(paragraph);
      }
    }

    const ranges = ownRanges(paragraph, notQuoted);
    const end = ranges.at(-1)?.[1];
    floor = end !== undefined && /^[ :]*$/.test(plainOf(paragraph.runs).slice(end)) ? levelOf(paragraph) : undefined;
    return ranges;
  });
}
