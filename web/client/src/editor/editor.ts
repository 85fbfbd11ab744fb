// One field of notes. It knows the paragraphs of the record, but neither the outbox nor the page around it.
import { chainCommands, selectAll, toggleMark } from "prosemirror-commands";
import { history, redo, undo } from "prosemirror-history";
import { inputRules } from "prosemirror-inputrules";
import { keymap } from "prosemirror-keymap";
import type { Node } from "prosemirror-model";
import { type Command, EditorState, Plugin, Selection, TextSelection } from "prosemirror-state";
import { EditorView } from "prosemirror-view";
import { type Paragraph, type Versioned, type Written, writtenOf } from "../record/paragraphs";
import { clipboardProps } from "./clipboard";
import { applySparing, colleagues } from "./colleagues";
import * as commands from "./commands";
import { keepCorrectedNames, keepOut, keepShape } from "./guards";
import { docOf, linesOf } from "./lines";
import { followAddresses } from "./links";
import { type Look, type Withholding, lookOf, staysInOneBlock } from "./look";
import { asShown, merge } from "./merge";
import { type Finders, Names, pinNames } from "./names";
import { linesFor, paragraphsOf } from "./record";
import { marks } from "./schema";
import * as tables from "./tables";

export interface Setup {
  // Identifies the group, whose pseudonyms copied names have.
  group: string;
  greyLabel: string;
  // typed runs after each change by the writer, and `updated` after any change of the text or the selection.
  typed: (hasNewLine: boolean) => void;
  updated: () => void;
  // askName reports whether it opened the menu.
  askName: (byTap: boolean) => boolean;
}

export const toggleBold = toggleMark(marks.bold, null, { removeWhenPresent: false });

export class Editor {
  readonly view: EditorView;
  names: Names;
  // The paragraphs of the record that the writer's changes start from.
  base: Versioned[];
  #withholding: Withholding = { notQuoted: [], greyTexts: [] };
  #look: Plugin<Look>;
  // Tab passes through the field until the writer works in it, and again after Escape.
  #ownsTab = false;

  constructor(mount: HTMLElement, recorded: Paragraph[], finders: Finders, setup: Setup) {
    this.names = new Names(finders);
    this.base = asShown(recorded, this.names);
    this.#look = this.#lookPlugin(setup.greyLabel);

    const doc = docOf(this.base.flatMap(linesFor));
    this.names.setRecorded(doc);
    const plugins = [
      inputRules({ rules: commands.typingRules }),
      keymap(this.#keys(setup)),
      history(),
      colleagues,
      keepOut,
      keepCorrectedNames(() => this.names),
      keepShape,
      followAddresses,
      this.#look,
      new Plugin({ props: clipboardProps(setup.group, () => this.names) }),
    ];

    this.view = new EditorView(
      { mount },
      {
        state: EditorState.create({ doc, plugins, selection: Selection.atEnd(doc) }),
        attributes: ({ doc }) => ({ class: doc.content.size === 2 ? "is-empty" : "" }),
        scrollMargin: 48,
        handleKeyDown: (_, { key }) => {
          if (key !== "Tab" && key !== "Shift") this.#ownsTab = key !== "Escape";
        },
        handleTextInput: (view, _from, _to, text) => {
          if (!commands.crossesCells(view.state)) return false;
          view.dispatch(commands.deleteSelected(view.state.tr).insertText(text));
          return true;
        },
        handleClick: (view, pos, { target, ctrlKey, metaKey, shiftKey }) => {
          const link = (target as Element).closest("a");
          if (link && (ctrlKey || metaKey)) open(link.href, "_blank", "noopener");
          if (shiftKey || !(target as Element).closest(".name")) return false;

          view.dispatch(view.state.tr.setSelection(TextSelection.create(view.state.doc, pos)));
          return setup.askName(true);
        },
        handleDOMEvents: {
          pointerdown: () => {
            this.#ownsTab = true;
          },
          blur: () => {
            this.#ownsTab = false;
          },
          compositionend: () => void setTimeout(() => this.#redraw({ composed: true }), 50),
        },
        dispatchTransaction: (tr) => {
          const before = this.view.state.doc;
          this.view.updateState(applySparing(this.view.state, tr));

          const { doc } = this.view.state;
          if (doc !== before && tr.getMeta("addToHistory") !== false) {
            this.#ownsTab = true;
            setup.typed(linesOf(doc).length > linesOf(before).length);
          }
          setup.updated();
        },
      },
    );
  }

  #keys({ askName }: Setup): Record<string, Command> {
    const tab =
      (...ways: Command[]): Command =>
      (state, dispatch) =>
        this.#ownsTab && chainCommands(...ways)(state, dispatch);
    const backward = chainCommands(tables.stopAtCellStart, commands.deleteBackward);
    const forward = chainCommands(tables.stopAtCellEnd, commands.deleteForward);

    return {
      Enter: chainCommands(tables.cellBelow, commands.newLine),
      "Shift-Enter": commands.lineBreak,
      "Mod-Enter": chainCommands(tables.leaveTable, commands.newLine),
      "Alt-Enter": () => {
        askName(false);
        return true;
      },
      Backspace: chainCommands(commands.undoTypingRule, backward),
      "Shift-Backspace": backward,
      "Mod-Backspace": backward,
      "Alt-Backspace": backward,
      Delete: forward,
      "Mod-Delete": forward,
      "Alt-Delete": forward,
      Tab: tab(tables.nextCell, commands.shiftByTab(1)),
      "Shift-Tab": tab(tables.previousCell, commands.shiftByTab(-1)),
      ArrowUp: tables.cellByArrow(-1),
      ArrowDown: tables.cellByArrow(1),
      "Mod-a": selectAll,
      "Mod-b": toggleBold,
      "Mod-z": undo,
      "Mod-y": redo,
      "Shift-Mod-z": redo,
    };
  }

  #lookPlugin(label: string): Plugin<Look> {
    const draw = (doc: Node, earlier?: Look) => lookOf(doc, this.names, this.#withholding, label, earlier);
    return new Plugin<Look>({
      state: {
        init: (_, state) => draw(state.doc),
        // Redrawing the word that a phone's keyboard is composing would end or repeat it.
        apply: (tr, look) => {
          const moved = () => ({ ...look, decorations: look.decorations.map(tr.mapping, tr.doc) });
          if (tr.getMeta("composition")) return moved();
          if (tr.getMeta("redraws")) return draw(tr.doc);
          return tr.docChanged ? draw(tr.doc, staysInOneBlock(tr) ? moved() : undefined) : look;
        },
      },
      props: { decorations: (state) => this.#look.getState(state)?.decorations },
    });
  }

  #redraw({ composed = false } = {}): void {
    if (this.view.isDestroyed || this.view.composing) return;
    this.view.dispatch(this.view.state.tr.setMeta("redraws", true).setMeta("composed", composed));
  }

  paragraphs = (): Written[] => paragraphsOf(linesOf(this.view.state.doc), this.names);

  isGrey = (from: number, to: number): boolean =>
    this.#look.getState(this.view.state)?.grey.some(([start, end]) => start <= from && to <= end) ?? false;

  placeOf = (pos: number) => this.view.coordsAtPos(Math.min(pos, this.view.state.doc.content.size));

  run(command: Command): void {
    command(this.view.state, this.view.dispatch, this.view);
    this.view.focus();
  }

  withhold(withholding: Withholding): void {
    if (JSON.stringify(withholding) === JSON.stringify(this.#withholding)) return;

    this.#withholding = withholding;
    this.#redraw();
  }

  // sent tells the editor that its paragraphs are on their way, and will be these in the record.
  sent(recorded: Paragraph[]): void {
    const { view } = this;
    const { tr, storedMarks } = view.state;
    const pinned = view.composing ? tr : pinNames(tr, this.names).setStoredMarks(storedMarks);
    this.names.setRecorded(pinned.doc);
    if (pinned.docChanged) view.dispatch(pinned.setMeta("addToHistory", false));

    // The record differs from the screen only if a paragraph had to be broken.
    const shown = this.paragraphs();
    this.base = recorded.map(({ id = "", version = "", ...paragraph }) => ({ id, version, ...writtenOf(paragraph) }));
    if (shown.length !== recorded.length) this.#merge(asShown(recorded, this.names), false);
  }

  // show must not be called while the field has changes that are not sent.
  show(recorded: Paragraph[], finders: Finders): void {
    if (finders.findNames !== this.names.finders.findNames) {
      this.names = new Names(finders);
      this.names.setRecorded(this.view.state.doc);
      this.#redraw();
    }
    this.#merge(asShown(recorded, this.names), true);
  }

  #merge(next: Versioned[], isFromRecord: boolean): void {
    const tr = merge(this.view.state, this.base, next, this.names);
    this.base = next;
    this.names.setRecorded(tr.doc);
    if (tr.docChanged) this.view.dispatch(tr.setMeta("addToHistory", false).setMeta("isFromRecord", isFromRecord));
  }
}
