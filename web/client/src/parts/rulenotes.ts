// The terms of a vote that its method does not tell. The server finds them, and the pages have the same sentences.
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { RuleNoteJson } from "../gen/tavolo/feed/v1/rulenote_pb";
import { type Key, constituency, list, t } from "../words";

const conditionKeys: Partial<Record<RuleNoteJson, Key>> = {
  RULE_NOTE_ONLY_SHOWN_SIDES: "web/note-only-shown-sides",
  RULE_NOTE_VETO: "web/note-veto",
  RULE_NOTE_WEIGHTS_DIFFER: "web/note-weights-differ",
  RULE_NOTE_ABSTENTION_IS_NO: "web/note-abstention-is-no",
  RULE_NOTE_ABSTENTION_MAY_BE_NO: "web/note-abstention-may-be-no",
};

export const hasNote = (d: DecisionViewJson, note: RuleNoteJson): boolean => d.ruleNotes?.includes(note) ?? false;

// voterNotes says who has a vote. It is empty if everyone has.
export function voterNotes(d: DecisionViewJson): string[] {
  if (hasNote(d, "RULE_NOTE_SOME_DO_NOT_VOTE")) return [t("web/note-some-do-not-vote")];

  const { constituencies = [], othersAdvise } = d.charter?.electorate ?? {};
  if (constituencies.length === 0) return [];

  const sides = t("web/note-sides-vote", { who: list(constituencies.map(constituency)) });
  return othersAdvise ? [sides, t("web/note-others-advise")] : [sides];
}

// conditionNotes says what else decides the result besides the method and its threshold.
export function conditionNotes(d: DecisionViewJson): string[] {
  const sentences = (d.ruleNotes ?? []).flatMap((note) => conditionKeys[note] ?? []).map((key) => t(key));
  const approving = d.charter?.rule?.requires ?? [];
  if (approving.length > 0) sentences.push(t("web/requires-side", { who: list(approving.map(constituency)) }));
  return sentences;
}

export function abstainLabel(d: DecisionViewJson): string {
  if (hasNote(d, "RULE_NOTE_ABSTENTION_IS_NO")) return t("web/i-abstain-as-no");
  return t(hasNote(d, "RULE_NOTE_ABSTENTION_MAY_BE_NO") ? "web/i-abstain-maybe-no" : "web/i-abstain");
}
