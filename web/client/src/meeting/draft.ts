// What is being typed. It is kept by person, session, item and form, so that neither a reload nor a lost line takes it away.
import { useRef, useState } from "preact/hooks";
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { keep, kept } from "../parts/kept";
import type { Here } from "./here";
import type { Said } from "./said";

// What is open: a new contribution, or something that hangs on another.
export type Writing = "new" | "answer" | "amend" | "take" | "word";

// draftKey is where the draft of a contribution is kept.
export const draftKey = (here: Here, item: ItemViewJson, what: Writing, c?: Said): string => `${here.session}:${item.id}:${what}:${c?.number ?? 0}`;

// useDraft gives what is being typed, from what was kept or else from `first`; clear forgets it. latest is what is typed by now, also in work that began a
// while ago.
export function useDraft<T extends object>(key: string, first: T): [T, (change: Partial<T>) => void, () => void, () => T] {
  const [value, set] = useState<{ key: string; now: T }>({ key, now: { ...first, ...kept<T>(key) } });
  const now = value.key === key ? value.now : { ...first, ...kept<T>(key) };
  const latest = useRef(now);
  latest.current = now;
  const change = (by: Partial<T>) => {
    const next = { ...latest.current, ...by };
    latest.current = next;
    keep(key, next);
    set({ key, now: next });
  };
  return [now, change, () => { keep(key, undefined); set({ key, now: first }); }, () => latest.current];
}

// writingKey is where the text of silent writing is kept, until its author publishes or discards it.
export const writingKey = (here: Here, item: ItemViewJson | undefined): string => `${here.session}:${item?.id ?? ""}:writing`;

// turnKey is where the words of a turn are kept while it goes on; when somebody else ends it, they are offered for the contribution it became.
export const turnKey = (here: Here, item: ItemViewJson, who: string): string => `${here.session}:${item.id}:turn:${who}`;

// wordsLeft takes over what was typed for a turn that somebody else ended.
export const wordsLeft = (here: Here, item: ItemViewJson, who: string): string => here.view.floor?.speaking === who ? "" : kept<{ text: string }>(turnKey(here, item, who))?.text ?? "";
export const forgetWordsLeft = (here: Here, item: ItemViewJson, who: string): void => keep(turnKey(here, item, who), undefined);
