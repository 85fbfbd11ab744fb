// An item's notes are one document on the screen, and a list of paragraphs in the record (docs/rules/notes.md).
import type { NotebookParagraphJson } from "../gen/tavolo/api/v1/notes_pb";
import type { ParagraphEditJson } from "../gen/tavolo/command/v1/notes_pb";
import type { ParagraphLayoutJson } from "../gen/tavolo/event/v1/notes_pb";
import { type Run, plainOf, sliceRuns } from "./runs";

export type Paragraph = NotebookParagraphJson;

export interface Written {
  runs: Run[];
  layout: ParagraphLayoutJson;
}

export interface Versioned extends Written {
  id: string;
  version: string;
}

// The limits of a paragraph's layout, as the ledger has them.
export const maxDepth = 8;
export const maxBlankLines = 9;
export const maxFirstNumber = 9999;

const maxParagraph = 20_000; // characters of the runs as JSON, which is more than their text and stored marks need

// writtenOf also reads a paragraph of plain text, from an earlier client's entry or offline copy.
export const writtenOf = ({ text = "", runs = [], layout = {} }: Paragraph): Written => ({
  runs: runs.length > 0 ? runs : [{ text }],
  layout,
});

const serialized = new WeakMap<Run[], string>();

function jsonOf(runs: Run[]): string {
  const json = serialized.get(runs) ?? JSON.stringify(runs);
  serialized.set(runs, json);
  return json;
}

// isSame needs paragraphs whose fields are in the same order, as the editor makes them.
export const isSame = (a: Written, b: Written): boolean =>
  jsonOf(a.runs) === jsonOf(b.runs) && JSON.stringify(a.layout) === JSON.stringify(b.layout);

// withoutEndingSpaces returns the same list if there are none.
export function withoutEndingSpaces(runs: Run[]): Run[] {
  return /\s/.test(runs.at(-1)?.text?.at(-1) ?? "") ? sliceRuns(runs, 0, plainOf(runs).trimEnd().length) : runs;
}

// breakLong halves a paragraph until its parts can be recorded. The later parts continue the first.
export function breakLong({ runs, layout }: Written): Written[] {
  if (jsonOf(runs).length < maxParagraph) return [{ runs, layout }];

  const masked = runs.map((run) => (run.name ? "#".repeat(plainOf([run]).length) : run.text)).join("");
  if (masked.length < 4) return [{ runs: runs.map(({ link: _, ...run }) => run), layout }];

  const middle = masked.length >> 1;
  const space = masked.lastIndexOf(" ", middle);
  const end = space > middle / 2 ? space : middle - (/[\udc00-\udfff]/.test(masked[middle] ?? "") ? 1 : 0);
  const { kind, depth = 0, keptOut } = layout;
  const isRow = kind === "PARAGRAPH_KIND_ROW";
  const continued = {
    ...(isRow && { kind }),
    depth: kind && !isRow ? Math.min(depth + 1, maxDepth) : depth,
    ...(keptOut && { keptOut }),
  };

  return [
    ...breakLong({ runs: sliceRuns(runs, 0, end), layout }),
    ...breakLong({ runs: sliceRuns(runs, end === space ? end + 1 : end), layout: continued }),
  ].filter((part) => /\S/.test(plainOf(part.runs)));
}

interface Difference<A, B> {
  // The index of the first removed element, or of the one before which the added ones go.
  at: number;
  removed: A[];
  added: B[];
}

// differences returns the places where two lists differ, in order.
export function differences<A, B>(old: readonly A[], next: readonly B[], isEqual: (a: A, b: B) => boolean) {
  let [oldEnd, nextEnd] = [old.length, next.length];
  let at = 0;
  while (at < oldEnd && at < nextEnd && isEqual(old[at] as A, next[at] as B)) at++;
  while (oldEnd > at && nextEnd > at && isEqual(old[oldEnd - 1] as A, next[nextEnd - 1] as B)) {
    oldEnd--;
    nextEnd--;
  }

  const found: Difference<A, B>[] = [];
  let added: B[] = [];
  const endBefore = (same: number) => {
    if (same > at || added.length > 0) found.push({ at, removed: old.slice(at, same), added });
    [at, added] = [same + 1, []];
  };
  for (const element of next.slice(at, nextEnd)) {
    let same = at;
    while (same < oldEnd && !isEqual(old[same] as A, element)) same++;
    if (same < oldEnd) endBefore(same);
    else added.push(element);
  }
  endBefore(oldEnd);

  return found;
}

// editsBetween returns the edits that turn the record's paragraphs into the typed ones. An unchanged paragraph has none.
export function editsBetween(before: Versioned[], typed: Written[], newId: () => string): ParagraphEditJson[] {
  return differences(before, typed, isSame).flatMap(({ at, removed, added }) => {
    let after = before[at - 1]?.id ?? "";
    const written = added.flatMap(breakLong).map(({ runs, layout }, i) => {
      const { id: paragraph = newId(), version: base } = removed[i] ?? {};
      const edit = { paragraph, text: { runs }, layout, ...(base ? { base } : { after }) };
      after = paragraph;
      return edit;
    });

    return [...written, ...removed.slice(written.length).map(({ id, version }) => ({ paragraph: id, base: version }))];
  });
}

export const textOfEdit = ({ text }: ParagraphEditJson): string =>
  text?.runs ? plainOf(text.runs) : (text?.clear ?? "");

// withEdits returns an item's paragraphs as the server will have them after the command with the id `version`. Like the
// server, it keeps both texts if another person changed a paragraph first.
export function withEdits(before: Paragraph[], edits: ParagraphEditJson[], version: string): Paragraph[] {
  if (before.some((p) => p.version === version)) return before;

  const paragraphs = [...before];
  const indexOf = (id: string | undefined) => paragraphs.findIndex((p) => p.id === id);
  for (const edit of edits) {
    const { paragraph: id = "", base, after, layout } = edit;
    const text = textOfEdit(edit);
    const written = { text, runs: edit.text?.runs ?? [], version, ...(layout && { layout }) };
    const edited = paragraphs.findIndex((p) => (p.id === id || p.copyOf === id) && p.version === base);
    if (edited >= 0) {
      paragraphs.splice(edited, 1, ...(text ? [{ ...paragraphs[edited], ...written }] : []));
    } else if (text) {
      const previous = indexOf(base ? id : after);
      const isFirst = !base && !after;
      paragraphs.splice(isFirst ? 0 : previous + 1 || paragraphs.length, 0, { id, ...written });
    }
  }

  return paragraphs;
}
