// What was changed in a notebook after its meeting. It is read out before the minutes are approved.
import type { LateChangeJson, LateChangeKindJson } from "../gen/tavolo/api/v1/latechange_pb";
import { type Key, day, quoted, t } from "../words";
import { formerWords } from "./former";
import "./changes.css";

const sentences: Partial<Record<LateChangeKindJson, Key>> = {
  LATE_CHANGE_KIND_NOTES: "web/late-notes",
  LATE_CHANGE_KIND_ATTENDANCE: "web/late-attendance",
  LATE_CHANGE_KIND_ITEM_ADDED: "web/late-item-added",
  LATE_CHANGE_KIND_ITEM_CHANGED: "web/late-item-changed",
  LATE_CHANGE_KIND_ITEM_REMOVED: "web/late-item-removed",
  LATE_CHANGE_KIND_OUTCOME_ADDED: "web/late-outcome-added",
  LATE_CHANGE_KIND_OUTCOME_CHANGED: "web/late-outcome-changed",
  LATE_CHANGE_KIND_OUTCOME_REPLACED: "web/late-outcome-replaced",
  LATE_CHANGE_KIND_OUTCOME_TAKEN_BACK: "web/late-outcome-taken-back",
  LATE_CHANGE_KIND_OUTCOME_AFTER_REOPENING: "web/late-outcome-reopened",
  LATE_CHANGE_KIND_TASK_ADDED: "web/late-task-added",
  LATE_CHANGE_KIND_TASK_CHANGED: "web/late-task-changed",
  LATE_CHANGE_KIND_TASK_DROPPED: "web/late-task-dropped",
  LATE_CHANGE_KIND_STEPS: "web/late-steps",
};

export function lateSentence({ kind, at = "" }: LateChangeJson): string {
  const key = kind && sentences[kind];
  return key ? t(key, { day: day(at) }) : "";
}

export function LateChanges({ changes }: { changes: LateChangeJson[] }) {
  const lines = changes.map((change) => {
    const subject = change.wording || change.itemTitle;
    const before = change.before?.wording !== change.wording && change.before?.wording;
    const parts = [
      subject && quoted(subject),
      lateSentence(change),
      formerWords(change.change),
      before && `${t("web/late-before")} ${quoted(before)}`,
    ];
    return parts.filter(Boolean).join(" ");
  });
  if (lines.length === 0) return null;

  return (
    <div class="late-changes">
      <b>{t("web/late-read-out")}</b>
      {[...new Set(lines)].map((line) => (
        <p key={line}>{line}</p>
      ))}
    </div>
  );
}
