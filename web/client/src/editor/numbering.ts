// A list's numbering is how it writes the number one, such as "a)". The usual "1." is empty. pkg/text/locale/numbering.go is the
// twin of labelOf.

interface Numbered {
  number: number;
  numbering: string;
}

const maxRoman = 39;

export const numberingOf = (one: string, suffix: string): string => (one + suffix === "1." ? "" : one + suffix);

const countAlike = (a: string, b: string): boolean => (a[0] ?? "1") === (b[0] ?? "1");

const letters = (n: number): string =>
  n > 0 ? letters(Math.floor((n - 1) / 26)) + String.fromCharCode(97 + ((n - 1) % 26)) : "";

const roman = (n: number): string =>
  n > maxRoman ? String(n) : "x".repeat(n / 10) + " i ii iii iv v vi vii viii ix".split(" ")[n % 10];

export function labelOf({ number, numbering }: Numbered): string {
  const [one = "1", suffix = "."] = numbering;
  const text = one === "1" ? String(number) : /a/i.test(one) ? letters(number) : roman(number);
  return (/[AI]/.test(one) ? text.toUpperCase() : text) + suffix;
}

// readLabel needs the previous point, because "i)" is a letter only after "h)".
function readLabel(label: string, previous?: Numbered): Numbered {
  const [, text = "1", bracket] = /(\d+|[a-z]+)(\))?\W*$/i.exec(label) ?? [];
  const isWritten = (point: Numbered) => labelOf(point).slice(0, -1) === text;
  const next = previous && { ...previous, number: previous.number + 1 };
  if (next && isWritten(next)) return next;

  const candidates = [..."iIaA"].flatMap((one) =>
    Array.from({ length: maxRoman }, (_, n) => ({ number: n + 1, numbering: numberingOf(one, bracket ?? ".") })),
  );
  return candidates.find(isWritten) ?? { number: Number(text) || 1, numbering: numberingOf("1", bracket ?? ".") };
}

export interface Point {
  kind: string;
  depth: number;
  // What the source states: the point's label, or its numbering and perhaps its number.
  label?: string;
  numbering?: string;
  number?: number;
}

// Counter numbers the points of nested lists, and must see every line in order.
export class Counter {
  // The last point of each list around the line.
  #last: Numbered[] = [];

  count({ kind, depth, label, number, numbering = "" }: Point): (Numbered & { isNext: boolean }) | undefined {
    const previous = this.#last[depth];
    this.#last.length = depth;
    if (kind !== "number") return undefined;

    const next = (previous?.number ?? 0) + 1;
    const point = label ? readLabel(label, previous) : { number: number || next, numbering };
    this.#last[depth] = point;
    return { ...point, isNext: point.number === next && countAlike(point.numbering, previous?.numbering ?? "") };
  }
}

// labelsInCell returns what stands before each line that is pasted into a cell, which holds only words.
export function labelsInCell(lines: Point[]): string[] {
  const counter = new Counter();
  return lines.map((line) => {
    const point = counter.count(line);
    const label = point ? `${labelOf(point)} ` : line.kind === "bullet" ? "• " : "";
    return label && "  ".repeat(line.depth) + label;
  });
}
