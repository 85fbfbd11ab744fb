// The buttons below the notes. They are one stop for Tab, and the arrow keys move between them.
import { useState } from "preact/hooks";
import type { Command } from "prosemirror-state";
import { type Key, t } from "../words";
import { caretIn, markAround, removeLink, shift, toggleKeptOut, toggleList } from "./commands";
import { type Editor, toggleBold } from "./editor";
import { wordsToName } from "./naming";
import { marks } from "./schema";
import { addColumn, addRow, insertTable, leaveTable, removeColumn, removeRow } from "./tables";

const actions = {
  bold: ["web/editor-bold", toggleBold],
  bullets: ["web/editor-bullets", toggleList("bullet")],
  numbers: ["web/editor-numbers", toggleList("number")],
  outdent: ["web/editor-outdent", shift(-1)],
  indent: ["web/editor-indent", shift(1)],
  table: ["web/editor-table", insertTable],
  hide: ["web/editor-kept-out", toggleKeptOut],
  person: ["web/editor-person"],
  who: ["web/editor-who"],
  unlink: ["web/editor-unlink", removeLink],
  "add-row": ["web/editor-add-row", addRow],
  "add-column": ["web/editor-add-column", addColumn],
  "remove-row": ["web/editor-remove-row", removeRow],
  "remove-column": ["web/editor-remove-column", removeColumn],
  leave: ["web/editor-leave-table", leaveTable],
} satisfies Record<string, [Key, Command?]>;

// Tools lists the buttons that apply to the selection, each with its state if it has one.
export type Tools = [name: keyof typeof actions, isPressed?: boolean][];

export function toolsOf(editor: Editor): Tools {
  const { state } = editor.view;
  const { from, to, empty, $from } = state.selection;
  const { current } = caretIn(state);
  const words = wordsToName(state, editor.names);
  const isBold = empty
    ? marks.bold.isInSet(state.storedMarks ?? $from.marks())
    : state.doc.rangeHasMark(from, to, marks.bold);

  const ofTable: Tools = [["add-row"], ["add-column"], ["remove-row"], ["remove-column"], ["leave"]];
  const ofText: Tools = [
    ["bullets", current.kind === "bullet"],
    ["numbers", current.kind === "number"],
    ["outdent"],
    ["indent"],
  ];
  // The last of these takes the place of another, so that the row keeps its length while the writer types.
  const last = !empty && words ? "person" : words ? "who" : markAround(state, "link") ? "unlink" : "table";

  return [
    ["bold", !!isBold],
    ...(current.kind === "row" ? [] : ofText),
    ["hide", editor.isGrey(from, to)],
    ...(current.kind === "row" && last === "table" ? [] : [[last] as Tools[0]]),
    ...(current.kind === "row" ? ofTable : []),
  ];
}

interface Props {
  tools: Tools;
  run: (command: Command) => void;
  askName: () => void;
}

export function Toolbar({ tools, run, askName }: Props) {
  const [focused, setFocused] = useState(0);

  const onKeyDown = (event: KeyboardEvent) => {
    const buttons = [...(event.currentTarget as HTMLElement).querySelectorAll("button")];
    const at = buttons.indexOf(event.target as HTMLButtonElement);
    const next = { ArrowRight: at + 1, ArrowLeft: at - 1, Home: 0, End: -1 }[event.key];
    if (next === undefined) return;

    event.preventDefault();
    buttons.at(next % buttons.length)?.focus();
  };

  // A press leaves the focus in the field, so that a phone keeps its keyboard open.
  return (
    <div class="note-tools" role="toolbar" aria-label={t("web/editor-tools")} onKeyDown={onKeyDown}>
      {tools.map(([name, isPressed], n) => {
        const [label, command] = actions[name] as [Key, Command?];
        return (
          <button
            key={n}
            type="button"
            data-tool={name}
            title={t(label)}
            aria-pressed={isPressed}
            aria-haspopup={command ? undefined : "menu"}
            tabIndex={n === Math.min(focused, tools.length - 1) ? 0 : -1}
            onFocus={() => setFocused(n)}
            onMouseDown={(event) => event.preventDefault()}
            onClick={() => (command ? run(command) : askName())}
          >
            <span>{t(label)}</span>
          </button>
        );
      })}
    </div>
  );
}
