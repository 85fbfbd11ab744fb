// Plugins that keep the document in a form that the record can hold, and that keep words where they belong.
import { isHistoryTransaction } from "prosemirror-history";
import { Plugin, type Transaction } from "prosemirror-state";
import { ReplaceStep } from "prosemirror-transform";
import { docOf, linesOf, spotAt } from "./lines";
import { type Names, lettersOf, nameMark } from "./names";
import { rewrite } from "./patch";
import { marks } from "./schema";

// isTyped reports whether the browser or the library made a change, and not one of the editor's own commands.
const isTyped = (tr: Transaction): boolean =>
  tr.docChanged && !tr.getMeta("isRewrite") && tr.getMeta("addToHistory") !== false && !isHistoryTransaction(tr);

// A deletion can leave two lists side by side, or a table at the end.
export const keepShape = new Plugin({
  appendTransaction(changes, _, state) {
    if (!changes.some((tr) => tr.docChanged)) return null;

    const lines = linesOf(state.doc);
    return docOf(lines).eq(state.doc) ? null : rewrite(state.tr, lines);
  },
});

// The rest of a paragraph that is kept out stays out when a deletion joins it to another one.
export const keepOut = new Plugin({
  appendTransaction([change], old, state) {
    if (!change || !isTyped(change)) return null;

    const tr = state.tr;
    const lines = linesOf(state.doc);
    for (const { node, pos } of linesOf(old.doc).filter((line) => line.node.attrs.keptOut)) {
      const [from, to] = [change.mapping.map(pos + 1, 1), change.mapping.map(pos + node.nodeSize - 1, -1)];
      if (from < to && !lines[spotAt(lines, to).line]?.node.attrs.keptOut) tr.addMark(from, to, marks.keptOut.create());
    }
    return tr.docChanged ? tr : null;
  },
});

// A key inside a name that was only recognised makes it a mark. A key at its end does not: "Sara" may become "Sarà".
export const keepCorrectedNames = (names: () => Names): Plugin =>
  new Plugin({
    appendTransaction([change], old, state) {
      const [step] = change?.steps ?? [];
      if (!change || !isTyped(change) || !(step instanceof ReplaceStep)) return null;

      const $from = old.doc.resolve(step.from);
      if (!$from.parent.isTextblock) return null;

      const start = $from.start();
      const span = names()
        .spansOf($from.parent)
        .find(({ from, to, verdict }) => verdict.name && start + from <= step.from && step.to < start + to);
      if (!span || step.to === start + span.from) return null;

      const [from, to] = [start + span.from, start + span.to];
      if (old.doc.rangeHasMark(from, to, marks.name)) return null;

      const mark = nameMark(span.verdict, lettersOf($from.parent).slice(span.from, span.to));
      return state.tr.addMark(from, change.mapping.map(to, -1), mark);
    },
  });
