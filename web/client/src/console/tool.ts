// The sheet that is open over the notebook.
import { signal } from "@preact/signals";
import type { ChosenKind } from "../deciding/votekind";
import { inPlainField, trimmed } from "../marks/edits";
import { passedOn } from "../marks/fields";
import { type Run, plainOf } from "../record/runs";

export type ToolName =
  | "vote"
  | "options"
  | "cancel"
  | "give"
  | "said"
  | "round"
  | "thumbs"
  | "reword"
  | "proposer"
  | "move"
  | "items"
  | "presence"
  | "miscount"
  | "people"
  | "question"
  | "note-taker"
  | "invite"
  | "end";

export type OutcomeName = "agreement" | "elsewhere" | "task" | "send" | "answer";

export interface Tool {
  name: ToolName | OutcomeName;
  // The item that the sheet is about. Absent: the current one.
  item?: string | undefined;
  // The words with which the sheet starts.
  wording?: string | undefined;
  // The id of the decision or the person, or the taskKey of the task, that the sheet changes.
  changes?: string | undefined;
  // What a tap has said already about the person whose presence the sheet corrects.
  presence?: "came" | "left" | "never";
  // The id of the outcome whose wording is fixed, and whose place the sheet's outcome takes.
  inPlaceOf?: string | undefined;
  // The id of the decision that a new task belongs to.
  belongsTo?: string | undefined;
  // The kind and the matter with which a vote or an agreement starts.
  chosen?: ChosenKind;
  // The vote begins as a secret one.
  isSecret?: boolean;
  // The id of the refused entry that the sheet writes again.
  retries?: string;
}

export const tool = signal<Tool | undefined>(undefined);

// posing is the decision that the open sheet is writing. The notebook does not show it meanwhile.
export const posing = signal<string | undefined>(undefined);

// opens returns a handler that opens a sheet.
export const opens =
  (name: Tool["name"], about: Omit<Tool, "name"> = {}) =>
  (): void => {
    tool.value = { name, ...about };
  };

export function closeTool(): void {
  tool.value = undefined;
  posing.value = undefined;
  passedOn.length = 0;
}

// suggest returns the words with which a sheet starts, and lets it begin with their marks.
export function suggest(runs: Run[]): string {
  const text = plainOf(runs).trim();
  passedOn.unshift({ text, runs: trimmed(inPlainField(runs)), isCorrected: false });
  return text;
}
