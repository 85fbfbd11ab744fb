// Connects the field of an item's notes with the record. Each key is stored on the device. The text goes to the outbox
// when a paragraph is finished, so that the log grows with paragraphs and not with keys.
import type { RefObject } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Here } from "../meeting/here";
import { type Outbox, outbox } from "../outbox";
import type { Book } from "./book";
import { type Paragraph, linesOf, merged, textOf } from "./paragraphs";
import { notesWith } from "./pending";
import { type Draft, draftKey, entriesFor, storeDraft } from "./unfinished";

const longPause = 20_000; // milliseconds without a key, after which an unfinished paragraph is sent too

// send puts a draft into the outbox, and returns the paragraphs that result from it.
function send(here: Here, item: string, draft: Draft, box: Outbox): Paragraph[] {
  const entries = entriesFor(here, item, draft);
  for (const entry of entries) box.add(entry);

  const before = draft.base.map((paragraph) => ({ ...paragraph, item }));
  return notesWith(before, entries).get(item) ?? [];
}

export interface Typing {
  text: string;
  // The field has words that are not in the outbox yet.
  isUnfinished: boolean;
  typed: () => void;
  finish: () => void;
}

export function useTyping(book: Book, item: string, field: RefObject<HTMLTextAreaElement | null>): Typing {
  const recorded = book.notes.get(item) ?? [];

  // The words belong to the person who began typing, also if another one has taken the device since.
  const [{ key, box }] = useState(() => ({ key: draftKey(book.session, item), box: outbox() }));
  const [shown, show] = useState({ text: "", isUnfinished: false });
  const draft = useRef<Draft>(undefined);
  const base = useRef(recorded);
  const pause = useRef<ReturnType<typeof setTimeout>>(undefined);

  const finish = () => {
    clearTimeout(pause.current);
    if (!draft.current) return;

    base.current = send(book, item, draft.current, box);
    draft.current = undefined;
    storeDraft(key, []);
    show(({ text }) => ({ text, isUnfinished: false }));
  };

  const typed = () => {
    const text = field.current?.value ?? "";
    const hasNewLine = text.split("\n").length > shown.text.split("\n").length;
    draft.current = { base: base.current, text };
    storeDraft(key, entriesFor(book, item, draft.current));
    show({ text, isUnfinished: true });

    clearTimeout(pause.current);
    if (hasNewLine) finish();
    else pause.current = setTimeout(finish, longPause);
  };

  useLayoutEffect(() => {
    const stop = new AbortController();
    addEventListener("pagehide", finish, stop);
    addEventListener("visibilitychange", finish, stop);
    return () => {
      stop.abort();
      finish();
    };
  }, []);

  // Other people's changes wait until the paragraph is finished. Setting the value also ends the browser's undo history,
  // so it is set only if the paragraphs differ.
  useLayoutEffect(() => {
    const area = field.current;
    if (!area || draft.current) return;

    base.current = recorded;
    if (linesOf(area.value).join("\n") === linesOf(textOf(recorded)).join("\n")) return;

    const hasFocus = document.activeElement === area;
    const next = hasFocus ? merged(area.value, area.selectionEnd, textOf(recorded)) : undefined;
    area.value = next?.text ?? textOf(recorded);
    if (next) area.setSelectionRange(next.caret, next.caret);
    show({ text: area.value, isUnfinished: false });
  });

  return { ...shown, typed, finish };
}
