// Copying, pasting and dropping. What comes from elsewhere is read by paste.ts, and never by the library.
import { Fragment, type Node } from "prosemirror-model";
import { type EditorState, TextSelection, type Transaction } from "prosemirror-state";
import type { EditorProps, EditorView } from "prosemirror-view";
import { spliced } from "../record/lists";
import type { Written } from "../record/paragraphs";
import { plainOf } from "../record/runs";
import { caretIn, deleteSelected, halves, joined, ownContent } from "./commands";
import { type Line, type PlacedLine, isEmpty, isPoint, withAttrs } from "./lines";
import { looksLikeAddress } from "./links";
import type { Names } from "./names";
import { labelsInCell } from "./numbering";
import { paragraphsFromHtml, paragraphsFromText } from "./paste";
import { rewrite } from "./patch";
import { linesFor, paragraphsOf } from "./record";
import { isWebAddress, marks, schema } from "./schema";

// Other programs ignore this type, so they get neither pseudonyms nor what the writer keeps out as such.
const ownType = "application/x-tavolo-notes+json";

interface Copied {
  group: string;
  paragraphs: Written[];
}

export function selectedParagraphs(state: EditorState, names: Names): Written[] {
  const { from, to, $from, $to } = state.selection;
  const { lines, current, line, last } = caretIn(state);
  const cut = (node: Node, start: number) =>
    node.cut(Math.max(0, from - start), Math.min(node.content.size, to - start));

  if ($from.sameParent($to) && $from.parent.isTextblock) {
    const runs = names.runsOf(cut($from.parent, $from.start()));
    return [{ runs: current.node.attrs.keptOut ? runs.map((run) => ({ ...run, keptOut: true })) : runs, layout: {} }];
  }

  const selected = (lines.slice(line, last + 1) as PlacedLine[]).map((one) => ({
    ...one,
    node: cut(one.node, one.pos + 1),
  }));
  return paragraphsOf(selected, names).map(({ runs, layout }) => ({ runs, layout }));
}

const textOf = (paragraphs: Written[]): string =>
  paragraphs.map(({ runs, layout }) => "\n".repeat(layout.blankLines ?? 0) + plainOf(runs)).join("\n");

// Pseudonyms mean nothing in another group, whose own members are recognised instead.
function forGroup({ group, paragraphs }: Copied, here: string): Written[] {
  if (group === here) return paragraphs;
  return paragraphs.map(({ runs, layout }) => ({
    layout,
    runs: runs.map(({ name, notAName: _, ...run }) => (name ? { ...run, text: plainOf([{ ...run, name }]) } : run)),
  }));
}

function read(data: DataTransfer, group: string): Written[] {
  const [own, html, text] = [data.getData(ownType), data.getData("text/html"), data.getData("text/plain")];
  if (own) return forGroup(JSON.parse(own) as Copied, group);

  const rich = html ? paragraphsFromHtml(html, text) : [];
  return rich.length > 0 ? rich : paragraphsFromText(text);
}

function inOneCell(lines: Line[]): Fragment {
  const labels = labelsInCell(lines.map((line) => ({ ...line, number: line.firstNumber })));
  return Fragment.from(
    lines.flatMap(({ node }, n) => {
      const before = (n > 0 ? "\n" : "") + (lines.length > 1 ? labels[n] : "");
      return [...(before ? [schema.text(before)] : []), ...ownContent(node).content];
    }),
  );
}

export function insertParagraphs(tr: Transaction, paragraphs: Written[]): Transaction {
  const { lines, current, line, offset } = caretIn(deleteSelected(tr));
  const pasted = paragraphs.flatMap(linesFor);
  const [only] = pasted;
  const insertWords = (words: Fragment) => tr.insert(tr.selection.from, words);

  if (current.kind === "row") {
    if (!pasted.some(({ kind }) => kind === "row")) return insertWords(inOneCell(pasted));

    const at = isEmpty(current) ? line : line + 1;
    return rewrite(tr, spliced(lines, at, line + 1 - at, ...pasted), {
      line: at + pasted.length - 1,
      offset: Infinity,
    });
  }
  if (pasted.length === 1 && only?.kind === "text" && !isEmpty(current)) return insertWords(ownContent(only.node));

  // Pasted lines become what the line at the caret is, unless they have a form of their own.
  const fitted = pasted.map((one): Line => {
    const node = current.node.attrs.keptOut ? withAttrs(one.node, { keptOut: true }) : one.node;
    const isPlain = one.kind === "text" && one.depth === 0 && !isEmpty(one);
    const depth = isPlain || isPoint(one) || one.depth > 0 ? one.depth + current.depth : 0;
    return { ...one, node, depth, ...(isPlain && { kind: current.kind, numbering: current.numbering ?? "" }) };
  });
  const [before, after] = halves(current, offset);
  const isWords = (one?: Line) => one?.kind === "text";

  if (before.node.content.size > 0) {
    fitted.splice(0, isWords(only) ? 1 : 0, isWords(only) ? joined(before, fitted[0] as Line) : before);
  } else if (fitted[0]?.kind === current.kind) {
    fitted[0].firstNumber ||= current.firstNumber;
  }

  const end = fitted.at(-1) as Line;
  const caret = { line: line + fitted.length - 1, offset: end.node.content.size };
  if (end.kind === "row") fitted.push({ ...after, kind: "text", depth: 0 });
  else fitted[fitted.length - 1] = joined(end, after);
  return rewrite(
    tr,
    spliced(lines, line, 1, ...fitted),
    end.kind === "row" ? { line: caret.line + 1, offset: 0 } : caret,
  );
}

function insertData(view: EditorView, tr: Transaction, data: DataTransfer, group: string): void {
  const { from, to, empty } = tr.selection;
  const href = data.getData("text/plain").trim();
  const paragraphs = read(data, group);

  if (!empty && isWebAddress(href)) {
    const link = marks.link.create({ href });
    if (looksLikeAddress(tr.doc.textBetween(from, to, " "))) tr.insertText(href).addMark(from, tr.selection.to, link);
    else tr.addMark(from, to, link);
  } else if (paragraphs.length > 0) insertParagraphs(tr, paragraphs);
  view.dispatch(tr.setMeta("isRewrite", true).scrollIntoView());
}

export function clipboardProps(group: string, names: () => Names): EditorProps {
  const write = (view: EditorView, data: DataTransfer) => {
    const paragraphs = selectedParagraphs(view.state, names());
    data.clearData();
    data.setData("text/html", view.serializeForClipboard(view.state.selection.content()).dom.innerHTML);
    data.setData("text/plain", textOf(paragraphs));
    data.setData(ownType, JSON.stringify({ group, paragraphs } satisfies Copied));
  };
  const copy = (view: EditorView, event: ClipboardEvent) => {
    if (view.state.selection.empty || !event.clipboardData) return false;

    event.preventDefault();
    write(view, event.clipboardData);
    if (event.type === "cut") view.dispatch(deleteSelected(view.state.tr).scrollIntoView());
    return true;
  };
  let isDragging = false;

  return {
    handleDOMEvents: {
      copy,
      cut: copy,
      paste(view, event) {
        if (!event.clipboardData) return false;

        event.preventDefault();
        insertData(view, view.state.tr, event.clipboardData, group);
        return true;
      },
      dragstart(view, { dataTransfer }) {
        isDragging = !view.state.selection.empty;
        if (dataTransfer && isDragging) write(view, dataTransfer);
        return true;
      },
      dragend() {
        isDragging = false;
      },
      drop(view, event) {
        event.preventDefault();
        const { tr, selection } = view.state;
        const pos = view.posAtCoords({ left: event.clientX, top: event.clientY })?.pos;
        const moves = isDragging && !event.ctrlKey && !event.altKey;
        if (pos === undefined || !event.dataTransfer || (moves && pos >= selection.from && pos <= selection.to))
          return true;

        if (moves) deleteSelected(tr);
        const $pos = tr.doc.resolve(tr.mapping.map(pos));
        view.focus();
        insertData(view, tr.setSelection(TextSelection.between($pos, $pos)), event.dataTransfer, group);
        return true;
      },
    },
  };
}
