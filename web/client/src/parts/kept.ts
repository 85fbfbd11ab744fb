// The drafts of the person at this device (see offline/drafts.ts).
import { useEffect, useRef } from "preact/hooks";
import { readDraft, writeDraft } from "../offline/drafts";
import { me } from "../me";

export const kept = <T>(key: string): T | undefined => readDraft<T>(me.value ?? {}, key);
export const keep = (key: string, value: unknown, tabOnly = false): void => writeDraft(me.value ?? {}, key, value, tabOnly);

// fieldKey names the draft of a Field. A Form discards the drafts of its fields; outside a Form, the screen does.
export const fieldKey = (id: string): string => `${location.pathname}#${id}`;

// useKept restores the text of a field when it appears, and returns the function that saves a change. A single line is kept only across a reload, because it
// would otherwise replace a newer value unnoticed. Without a key nothing is kept.
export function useKept(key: string | undefined, multiline: boolean, value: string, set: (value: string) => void): (value: string) => void {
  const save = (now: string) => { if (key) keep(key, now || undefined, !multiline); }, shown = useRef(value);
  useEffect(() => {
    const was = key && kept<string>(key);
    if (was && was !== value) set(was);
    return () => { if (!multiline) save(""); };
  }, [key]);
  useEffect(() => { // the screen itself changed the text, for example after sending a part of it
    if (shown.current !== value && key && kept(key) !== undefined) save(value);
    shown.current = value;
  }, [value]);
  return save;
}
