// Reads the HTML that Word, LibreOffice, Google Docs, spreadsheets and e-mail programs put on the clipboard.
import { trimmed } from "../marks/edits";
import { type Run, joinRuns, plainOf, sliceRuns } from "../record/runs";
import { type Point, labelOf, labelsInCell, numberingOf } from "./numbering";
import { styleOf, visibleBodyOf } from "./visible";

export interface PastedLine extends Point {
  kind: "text" | "bullet" | "number" | "row";
  runs: Run[];
}

// Place is what the elements around a node say about its words.
interface Place {
  marks: Run;
  lists: number;
  indent: number;
  keepsSpaces: boolean;
  isRaised: boolean;
}

const blocks = /^(p|div|h[1-6]|li|dd|dt|ul|ol|blockquote|pre|table|tr|td|th|caption|section|article|hr)$/;
const pointsPer: Record<string, number> = { pt: 1, px: 0.75, cm: 28.35, mm: 2.835, in: 72, em: 12 };
const indentStep = 32; // points; word processors indent by 30 to 36
const maxSpan = 50; // cells

const countIn = (element: Element, attribute: string): number =>
  Number.parseInt(element.getAttribute(attribute) ?? "", 10) || 0;

function indentOf(element: Element): number {
  const style = styleOf(element);
  const [, length = /margin:\s*(?:[^\s;]+\s+){3}([^\s;]+)/.exec(style)?.[1] ?? ""] =
    /margin-left:\s*([^\s;]+)/.exec(style) ?? [];
  const [, amount = "0", unit = ""] = /^([\d.]+)([a-z]+)/.exec(length) ?? [];
  const steps = Math.round((Number(amount) * (pointsPer[unit] ?? 0)) / indentStep) || 0;
  return /^(blockquote|dd)$/.test(element.localName) ? 1 : steps;
}

// Without its line, what was struck out would read as valid.
const isStruck = (element: Element): boolean =>
  /^(del|s|strike)$/.test(element.localName) || /text-decoration[\w-]*:[^;]*line-through/.test(styleOf(element));

// A footnote's number stays raised, or it would become a digit of the amount before it.
const raised = (text: string): string => text.replace(/\d/g, (digit) => "⁰¹²³⁴⁵⁶⁷⁸⁹".charAt(Number(digit)));

// isData is false for a table that only lays out an e-mail or a page, and for a single cell of a spreadsheet.
const isData = (table: HTMLTableElement): boolean =>
  table.getAttribute("role") !== "presentation" &&
  !table.querySelector("table") &&
  [...table.rows].some((row) => row.cells.length > 1);

class Reader {
  readonly lines: PastedLine[] = [];
  #runs: Run[] = [];
  // The point that the next words begin.
  #point: Omit<PastedLine, "runs"> | undefined;

  // Excel marks bold cells only by their class.
  constructor(
    readonly boldClasses: Set<string>,
    readonly plainText: string,
  ) {}

  endLine({ lists, indent }: Place, keepsEmpty = false): void {
    const runs = joinRuns(this.#runs);
    const text = plainOf(runs);
    this.#runs = [];
    if (!text.trim()) {
      if ((keepsEmpty || text.includes("\u00a0")) && lists === 0) this.lines.push({ kind: "text", depth: 0, runs: [] });
      return;
    }

    const spaced = runs.map((run) => ({ ...run, text: (run.text ?? "").replaceAll("\u00a0", " ") }));
    const line = this.#point ? { ...this.#point, runs: joinRuns(trimmed(spaced)) } : undefined;
    this.lines.push(
      line ?? { kind: "text", depth: lists || indent, runs: joinRuns(sliceRuns(spaced, 0, text.trimEnd().length)) },
    );
    this.#point = undefined;
  }

  readChildren(parent: Node, place: Place): void {
    for (const node of parent.childNodes) {
      if (node instanceof Element) this.#readElement(node, place);
      else if (node instanceof Text) this.#readText(node.data, place);
    }
  }

  #readText(data: string, place: Place): void {
    for (const [i, line] of (place.keepsSpaces ? data.split(/\r?\n/) : [data]).entries()) {
      if (i > 0) this.endLine(place, true);

      const spaced = place.keepsSpaces ? line : line.replace(/[ \t\r\n]+/g, " ");
      const followsSpace = !place.keepsSpaces && (this.#runs.at(-1)?.text ?? " ").endsWith(" ");
      const text = followsSpace ? spaced.replace(/^ /, "") : spaced;
      if (text) this.#runs.push({ ...place.marks, text: place.isRaised ? raised(text) : text });
    }
  }

  #readElement(element: Element, outer: Place): void {
    const [name, style] = [element.localName, styleOf(element)];
    if (isStruck(element)) return;
    if (style.includes("mso-list:ignore") || element.matches(".MsoCommentReference, .Apple-interchange-newline"))
      return;
    if (name === "br") {
      this.endLine(outer, true);
      return;
    }

    const place = this.#placeIn(element, outer);
    const isBlock = blocks.test(name);
    if (isBlock) this.endLine(outer);

    this.#point = pointOf(element, place, this.plainText) ?? this.#point;
    if (element instanceof HTMLTableElement && isData(element)) this.#readTable(element, place);
    else this.readChildren(element, place);

    if (isBlock) this.endLine(place);
    if (name === "li" || (isBlock && style.includes("mso-list:"))) this.#point = undefined;
  }

  #placeIn(element: Element, { marks, lists, indent, keepsSpaces, isRaised }: Place): Place {
    const [name, style] = [element.localName, styleOf(element)];
    const weight = /(?:^|[;\s])font-weight:\s*(\w+)/.exec(style)?.[1];
    const isBoldByName = /^(b|strong|th|h[1-6])$/.test(name) || this.boldClasses.has(element.className);
    const isBold = weight ? /^(bold|[6-9]00)/.test(weight) : isBoldByName || marks.bold;
    const address = name === "a" ? (element.getAttribute("href") ?? "").trim() : "";
    const link = /^https?:\/\/[^\s/]\S*$/.test(address) ? address : marks.link;

    return {
      marks: { ...(isBold && { bold: true }), ...(link && { link }) },
      lists: lists + (name === "ul" || name === "ol" ? 1 : 0),
      indent: indent + (/^(p|div|blockquote|dd)$/.test(name) ? indentOf(element) : 0),
      keepsSpaces: keepsSpaces || name === "pre" || /white-space:\s*pre/.test(style),
      isRaised: isRaised || element.matches("sup, .sdfootnotesym") || /vertical-align:\s*super/.test(style),
    };
  }

  // A merged cell has its words in its first place, and the others stay empty.
  #readTable(table: HTMLTableElement, place: Place): void {
    if (table.caption) this.#readElement(table.caption, place);

    const rowsTaken: number[] = []; // by column: the rows that a cell from above still covers
    for (const row of table.rows) {
      const cells: Run[][] = [];
      for (const cell of row.cells) {
        while ((rowsTaken[cells.length] ?? 0) > 0) cells.push([]);
        for (let n = 0; n < Math.min(cell.colSpan, maxSpan); n++) {
          rowsTaken[cells.length] = cell.rowSpan;
          cells.push(n === 0 ? this.#wordsOf(cell, { ...place, lists: 0 }) : []);
        }
      }
      for (const [column, rows] of rowsTaken.entries()) rowsTaken[column] = rows - 1;

      const runs = joinRuns(cells.flatMap((cell, i) => (i > 0 ? [{ text: "\t" }, ...cell] : cell)));
      this.lines.push({ kind: "row", depth: 0, runs });
    }
  }

  #wordsOf(cell: Element, place: Place): Run[] {
    const reader = new Reader(this.boldClasses, this.plainText);
    reader.#readElement(cell, place);
    const lines = reader.lines.filter(({ runs }) => runs.length > 0);
    const labels = labelsInCell(lines);
    return lines
      .flatMap(({ runs }, i) => joinRuns([{ text: (i > 0 ? "\n" : "") + labels[i] }, ...trimmed(runs)]))
      .map((run) => ({ ...run, text: (run.text ?? "").replaceAll("\t", " ") }));
  }
}

function pointOf(element: Element, { lists }: Place, plainText: string): Omit<PastedLine, "runs"> | undefined {
  // Word and Outlook have no lists, but paragraphs with a level, which begin with their bullet or number.
  const level = /mso-list:\s*\w+ level(\d)/.exec(styleOf(element))?.[1];
  if (level && element.localName !== "li") {
    const label = [...element.querySelectorAll("span")].find((span) => styleOf(span).includes("mso-list:ignore"));
    const text = label?.textContent?.trim() ?? "";
    const depth = Number(level) - 1;
    return /\d|\w[.)]/.test(text) ? { kind: "number", depth, label: text } : { kind: "bullet", depth };
  }
  if (element.localName !== "li") return undefined;

  const list = element.parentElement;
  const depth = Math.max(0, (countIn(element, "aria-level") || countIn(element, "data-aria-level") || lists) - 1);
  if (list?.localName !== "ol") return { kind: "bullet", depth };

  const start = countIn(list, "start") || 1;
  const number = countIn(element, "value") || (list.querySelector("li") === element ? start : 0);
  const one = firstNumberOf(element) ?? firstNumberOf(list) ?? "1";
  // HTML cannot say that a bracket follows the numbers, but the same list in plain text does.
  const hasBracket = new RegExp(`^[ \\t(]*${labelOf({ number: start, numbering: one }).slice(0, -1)}\\)\\s`, "m");
  return { kind: "number", depth, number, numbering: numberingOf(one, hasBracket.test(plainText) ? ")" : ".") };
}

function firstNumberOf(element: Element): string | undefined {
  const [, size, kind] = /list-style(?:-type)?:\s*(lower|upper)-(alpha|latin|roman)/.exec(styleOf(element)) ?? [];
  if (!kind) return /^[1aAiI]$/.exec(element.getAttribute("type") ?? "")?.[0];

  const one = kind === "roman" ? "i" : "a";
  return size === "upper" ? one.toUpperCase() : one;
}

export function linesOfHtml(html: string, plainText: string): PastedLine[] {
  const boldRules = html.matchAll(/\.(xl\d+)\s*\{[^{}]*?font-weight:\s*700/g);
  const reader = new Reader(new Set([...boldRules].map(([, name = ""]) => name)), plainText);
  const place = { marks: {}, lists: 0, indent: 0, keepsSpaces: false, isRaised: false };
  reader.readChildren(visibleBodyOf(html), place);
  reader.endLine(place);
  return reader.lines;
}
