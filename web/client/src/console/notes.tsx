// The notes of one item, or those before or after all items: the editor, its buttons, and whether the text is saved.
import { useRef, useState } from "preact/hooks";
import type { EditorState, Transaction } from "prosemirror-state";
import type { Names } from "../editor/names";
import { type Words, giveVerdict, shorten, wordsToName } from "../editor/naming";
import { Toolbar, type Tools, toolsOf } from "../editor/toolbar";
import { useTyping } from "../editor/typing";
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { NameMenu } from "../marks/namemenu";
import { titleOf } from "../parts/summary";
import { t } from "../words";
import { type Book, nameableIn } from "./book";
import { Saved } from "./saved";
import "../editor/editor.css";
import "../numbering.css";
import "./notes.css";

export const notesId = (item: string | undefined): string => `notes-${item}`;

interface Props {
  book: Book;
  isActive: boolean;
  // Called when the writer enters the field, and with true when she types in it.
  use?: ((types: boolean) => void) | undefined;
}

export function Notes({ item, ...props }: Props & { item: ItemViewJson }) {
  return <NotesField {...props} item={item.id ?? ""} title={titleOf(item)} placeholder={t("web/notes-empty")} />;
}

// OuterNotes keeps its buttons once it was used, so that nothing moves under the next tap.
export function OuterNotes({ book, item }: { book: Book; item: "opening" | "closing" }) {
  const [isUsed, setUsed] = useState(false);
  const title = t(item === "opening" ? "web/notes-opening" : "web/notes-closing");
  const placeholder = t(item === "opening" ? "web/notes-opening-empty" : "web/notes-closing-empty");

  return (
    <div class="outer-notes">
      <NotesField
        book={book}
        item={item}
        title={title}
        placeholder={placeholder}
        isActive={isUsed}
        use={() => setUsed(true)}
      />
    </div>
  );
}

function NotesField({
  book,
  item,
  title,
  placeholder,
  isActive,
  use,
}: Props & Record<"item" | "title" | "placeholder", string>) {
  const field = useRef<HTMLDivElement>(null);
  const [tools, setTools] = useState<Tools>([]);
  const [asked, ask] = useState<Words>();
  // A tap on the name that closes its menu only sets the caret, so that a finger can correct the name.
  const closedByTap = useRef<Words>(undefined);

  const updated = () => {
    const next = editor.current ? toolsOf(editor.current) : [];
    setTools((before) => (JSON.stringify(before) === JSON.stringify(next) ? before : next));
  };
  const wordsAtCaret = () => editor.current && wordsToName(editor.current.view.state, editor.current.names);
  const askName = (byTap = false) => {
    const words = wordsAtCaret();
    const opens = words !== undefined && !(byTap && words.from === closedByTap.current?.from);
    if (opens) ask(words);
    closedByTap.current = undefined;
    return opens;
  };
  const { editor, isUnfinished, finish } = useTyping(book, item, field, { updated, askName, typed: () => use?.(true) });

  const closeMenu = () => {
    ask(undefined);
    editor.current?.view.focus();
  };
  const answer = (change: (state: EditorState, words: Words, names: Names) => Transaction) => {
    const words = wordsAtCaret();
    const { view, names } = editor.current ?? {};
    if (words && view && names) view.dispatch(change(view.state, words, names));
    finish();
    closeMenu();
  };
  const leaveMenu = () => {
    closedByTap.current = asked;
    addEventListener("click", () => setTimeout(() => (closedByTap.current = undefined)), { once: true });
    ask(undefined);
  };
  const typeThroughMenu = ({ key }: KeyboardEvent) => {
    if (/^(\S|Backspace|Delete)$/u.test(key)) closeMenu();
  };

  // The item changes its look on the click and not on the focus, so that the text does not move under a pressed finger.
  return (
    <div class={isActive ? "notes is-active" : "notes"}>
      {/* biome-ignore lint/a11y/useSemanticElements: a textarea cannot hold lists and tables. */}
      <div
        id={notesId(item)}
        ref={field}
        class="editor"
        role="textbox"
        tabIndex={0}
        aria-multiline="true"
        aria-label={t("web/notes-of", { title })}
        aria-placeholder={placeholder}
        aria-describedby={isActive ? `${notesId(item)}-keys` : undefined}
        onClick={() => use?.(false)}
        onKeyUp={() => use?.(false)}
        onBlur={finish}
      />
      {isActive && (
        <div class="notes-foot">
          <Toolbar
            tools={tools}
            askName={askName}
            run={(command) => {
              editor.current?.run(command);
              finish();
            }}
          />
          <Saved session={book.session} isUnfinished={isUnfinished} isEmpty={!book.notes.get(item)?.length} />
          <p id={`${notesId(item)}-keys`} hidden>
            {t("web/editor-keys")}
          </p>
        </div>
      )}
      {asked && (
        // biome-ignore lint/a11y/noStaticElementInteractions: the menu inside has the role.
        <div onKeyDown={typeThroughMenu}>
          <NameMenu
            words={asked.text}
            mark={asked.verdict}
            members={nameableIn(book)}
            near={() => editor.current?.placeOf(asked.from) ?? new DOMRect()}
            choose={(verdict) => answer((now, words, names) => giveVerdict(now, names, words, verdict))}
            shorten={(runs) => answer((now, words) => shorten(now, words, runs))}
            close={closeMenu}
            leave={leaveMenu}
          />
        </div>
      )}
    </div>
  );
}
