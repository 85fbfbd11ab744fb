// Connects the editor of an item's notes with the record. Each key is stored on the device. The text goes to the outbox
// when a paragraph is finished, so that the log grows with paragraphs and not with keys.
import type { RefObject } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Book } from "../console/book";
import { draftKey, entriesFor, notesWith, storeDraft } from "../offline/entries";
import { editsBetween } from "../record/paragraphs";
import { type Run, plainOf } from "../record/runs";
import { sentencesOf } from "../record/sentences";
import { withheldRanges } from "../record/withheld";
import { outbox } from "../offline/outbox";
import { uuid } from "../uuid";
import { t } from "../words";
import { Editor, type Setup } from "./editor";

const longPause = 20_000; // milliseconds without a key, after which an unfinished paragraph is sent too

const editors = new Map<string, Editor>();

interface Typing {
  editor: RefObject<Editor | undefined>;
  // The field has words that are not in the outbox yet.
  isUnfinished: boolean;
  finish: () => void;
}

type Handlers = Pick<Setup, "updated" | "askName"> & { typed: () => void };

export function useTyping(book: Book, item: string, field: RefObject<HTMLElement | null>, handlers: Handlers): Typing {
  const recorded = book.notes.get(item) ?? [];

  // The words belong to the person who began typing, also if another one has taken the device since.
  const [{ key, box }] = useState(() => ({ key: draftKey(book.session, item), box: outbox() }));
  const [isUnfinished, setUnfinished] = useState(false);
  const [renderedSends, setSends] = useState(0);
  const sends = useRef(0);
  const editor = useRef<Editor>(undefined);
  const pause = useRef<ReturnType<typeof setTimeout>>(undefined);
  const shown = useRef<unknown[]>([]);
  const latest = useRef({ book, handlers });
  latest.current = { book, handlers };

  const entriesOf = ({ base, paragraphs }: Editor) =>
    entriesFor(latest.current.book, item, editsBetween(base, paragraphs(), uuid));

  const finish = () => {
    if (!editor.current || pause.current === undefined) return;

    clearTimeout(pause.current);
    pause.current = undefined;
    const entries = entriesOf(editor.current);
    for (const entry of entries) box.add(entry);
    storeDraft(key, []);

    const before = editor.current.base.map((paragraph) => ({ ...paragraph, item }));
    editor.current.sent(notesWith(before, entries).get(item) ?? []);
    shown.current = [];
    setSends(++sends.current);
    setUnfinished(false);
  };

  const typed = (hasNewLine: boolean) => {
    latest.current.handlers.typed();
    clearTimeout(pause.current);
    pause.current = setTimeout(finish, longPause);
    if (hasNewLine) return finish();

    if (editor.current) storeDraft(key, entriesOf(editor.current));
    setUnfinished(true);
  };

  useLayoutEffect(() => {
    const mounted = new Editor(field.current as HTMLElement, recorded, book, {
      group: `${book.workspace} ${book.initiative}`,
      greyLabel: t("web/editor-kept-out"),
      typed,
      updated: () => latest.current.handlers.updated(),
      askName: (byTap) => latest.current.handlers.askName(byTap),
    });
    editor.current = mounted;
    editors.set(item, mounted);
    handlers.updated();

    const stop = new AbortController();
    addEventListener("pagehide", finish, stop);
    addEventListener("visibilitychange", finish, stop);
    return () => {
      stop.abort();
      finish();
      mounted.view.destroy();
      if (editors.get(item) === mounted) editors.delete(item);
    };
  }, []);

  // Other people's changes wait until the paragraph is finished. A rendering that began before it was sent lacks it.
  useLayoutEffect(() => {
    const greyTexts = recorded.filter(({ id = "" }) => book.greyInCopy.includes(id)).map(({ text = "" }) => text);
    editor.current?.withhold({ notQuoted: book.notQuoted, greyTexts });
    if (pause.current !== undefined || renderedSends !== sends.current) return;

    const next = [JSON.stringify(recorded), book.findNames];
    if (next.some((part, n) => part !== shown.current[n])) editor.current?.show(recorded, book);
    shown.current = next;
  });

  return { editor, isUnfinished, finish };
}

// lastSentenceIn returns the end of an item's notes with its names, unless the minutes leave some of it out.
export function lastSentenceIn({ notQuoted, greyInCopy, notes }: Book, item: string): Run[] {
  const paragraphs = editors.get(item)?.paragraphs() ?? [];
  const { runs = [], layout } = paragraphs.at(-1) ?? {};
  const sentence = sentencesOf(runs).at(-1) ?? [];
  const start = plainOf(runs).length - plainOf(sentence).length;
  const [, withheldUntil = 0] = withheldRanges(paragraphs, notQuoted).at(-1)?.at(-1) ?? [];
  const isGrey = withheldUntil > start || greyInCopy.includes(notes.get(item)?.at(-1)?.id ?? "");
  if (isGrey || layout?.kind === "PARAGRAPH_KIND_ROW") return [];

  return sentence
    .map(({ bold: _, link: __, ...run }, n) =>
      n === 0 && run.text ? { ...run, text: run.text.replace(/^\s*(?:[-*•–]\s+)?/, "") } : run,
    )
    .filter((run) => run.text || run.name);
}
