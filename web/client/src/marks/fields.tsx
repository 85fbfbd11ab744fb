// Titles, wording and tasks are typed into plain fields, and forms pass them on as strings. The marks that a field
// shows wait here under its words, until a command needs them.
import { type ComponentChildren, createContext } from "preact";
import { useContext } from "preact/hooks";
import type { TextJson, TextRunJson } from "../gen/tavolo/command/v1/text_pb";

export interface FieldText {
  // The id of the field.
  field: string;
  text: string;
  // The text leaves the group as a decision or its answer, so the writer is shown what outsiders will read.
  isPublished?: boolean;
  // For a field that saves without a button: the writer has corrected a mark.
  corrected?: () => void;
}

// A screen that knows the members' names provides the line below each field. Without it the server marks the names.
export const NamesLine = createContext<(props: FieldText) => ComponentChildren>(() => null);

export const FieldNames = (props: FieldText) => <>{useContext(NamesLine)(props)}</>;

interface Marked {
  text: string;
  runs: TextRunJson[];
  // The writer has corrected a mark, which is a change even if the words are the same.
  isCorrected: boolean;
}

// By the id of their field.
export const onScreen = new Map<string, Marked>();

// What earlier steps of the open sheet have marked, newest first.
export const passedOn: Marked[] = [];

export const markedAs = (text: string): Marked | undefined =>
  [...onScreen.values(), ...passedOn].find((marked) => marked.text === text);

export const hasNewMarks = (text = ""): boolean => !!markedAs(text.trim())?.isCorrected;

// textOf returns a trimmed text for a command. It keeps `clear`, which the entries in the outbox show.
export function textOf(clear: string): TextJson {
  const runs = markedAs(clear)?.runs;
  return runs?.some((run) => run.name || run.notAName) ? { clear, runs } : { clear };
}
