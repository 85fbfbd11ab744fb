// Brings the record's paragraphs to the screen. Lines that the record did not change stay as they are, with the empty
// lines and the spaces that only the screen has.
import { undoDepth } from "prosemirror-history";
import { Fragment } from "prosemirror-model";
import type { EditorState, Transaction } from "prosemirror-state";
import { type Paragraph, type Versioned, isSame, writtenOf } from "../record/paragraphs";
import { type Line, type Spot, docOf, isEmpty, linesOf, spotAt } from "./lines";
import { type Names, lettersOf } from "./names";
import { changedRange, patch, select } from "./patch";
import { linesFor, paragraphsOf } from "./record";
import { schema } from "./schema";

// The lines of the paragraphs that an editor loaded last, by their JSON. Names knows the runs of these very nodes.
const loaded = new WeakMap<Names, Map<string, Line[]>>();

// asShown returns the paragraphs as the editor would save them if they were left alone. Edits are measured against
// these, so that loading sends nothing, whoever wrote the paragraphs and however.
export function asShown(recorded: Paragraph[], names: Names): Versioned[] {
  const [earlier, current] = [loaded.get(names), new Map<string, Line[]>()];
  loaded.set(names, current);
  const visible = recorded.flatMap((paragraph) => {
    const key = JSON.stringify(writtenOf(paragraph));
    const lines = earlier?.get(key) ?? linesFor(writtenOf(paragraph));
    current.set(key, lines);
    return lines.every(isEmpty) ? [] : [{ paragraph, lines }];
  });
  const doc = docOf(visible.flatMap(({ lines }) => lines));
  names.setRecorded(doc);

  return paragraphsOf(linesOf(doc), names).map(({ runs, layout }, n) => {
    const { id = "", version = "" } = visible[n]?.paragraph ?? {};
    return { id, version, runs, layout };
  });
}

function withEndingSpaces(next: Line, old: Line): Line {
  const spaces = old.node.isTextblock && next.node.isTextblock && /\s*$/.exec(old.node.textContent)?.[0];
  return spaces
    ? { ...next, node: next.node.copy(next.node.content.append(Fragment.from(schema.text(spaces)))) }
    : next;
}

function offsetAfter(old: Line, next: Line, offset: number): number {
  const plain = ({ node }: Line) =>
    node.isTextblock ? Fragment.from(schema.text(`${lettersOf(node)}.`)) : node.content;
  const range = changedRange(plain(old), plain(next));
  if (!range || offset <= range.from) return offset;
  return offset >= range.oldEnd ? offset + range.end - range.oldEnd : Math.min(offset, range.end);
}

// merge changes the document from the paragraphs `before`, which it shows, to the paragraphs `after`.
export function merge(state: EditorState, before: Versioned[], after: Versioned[], names: Names): Transaction {
  const { tr } = state;
  const shown = linesOf(tr.doc);
  const saved = paragraphsOf(shown, names);
  const isUnchanged = (paragraph: Versioned, n: number) => saved[n] && isSame(saved[n], paragraph);
  if (saved.length === after.length && after.every(isUnchanged)) return tr;

  const lines: Line[] = [];
  const moved = new Map<number, number>();
  const keep = (from: number, to: number) => {
    for (const [n, line] of shown.slice(from, to).entries()) moved.set(from + n, lines.push(line) - 1);
  };
  const startOf = (n: number) => (saved[n - 1]?.line ?? -1) + 1;
  const indexes = new Map(before.map(({ id }, n) => [id, n]));

  for (const paragraph of after) {
    const n = indexes.get(paragraph.id) ?? -1;
    const old = saved[n];
    if (old && isSame(old, paragraph)) {
      keep(startOf(n), old.line + 1);
      continue;
    }

    const fresh = linesFor(paragraph);
    if (!old) {
      lines.push(...fresh);
      continue;
    }

    if (old.layout.blankLines === paragraph.layout.blankLines) keep(startOf(n), old.line);
    else lines.push(...fresh.slice(0, -1));
    moved.set(old.line, lines.push(withEndingSpaces(fresh.at(-1) as Line, shown[old.line] as Line)) - 1);
  }

  // The writer may be about to begin a paragraph at the end. The one line of an empty field is no such sign, but if
  // she has emptied it, undo needs that line.
  if (saved.length > 0 || shown.length > 1 || undoDepth(state) > 0) keep(startOf(saved.length), shown.length);

  const follow = (pos: number): Spot | undefined => {
    const { line, offset } = spotAt(shown, pos);
    const [old, next = -1] = [shown[line] as Line, moved.get(line)];
    return lines[next] && { line: next, offset: offsetAfter(old, lines[next], offset) };
  };
  const [anchor, head] = [follow(tr.selection.anchor), follow(tr.selection.head)];
  patch(tr, docOf(lines));
  return anchor && head ? select(tr, anchor, head) : tr;
}
