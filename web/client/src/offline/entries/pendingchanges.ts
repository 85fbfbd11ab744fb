// The late changes that wait on this device, so that they are announced at an approval without a connection.
import type { Command, Commands } from "../../api";
import type { LateChangeJson, LateChangeKindJson } from "../../gen/tavolo/api/v1/latechange_pb";
import type { Unsent } from "../outbox";

const kinds: Partial<Record<Command, LateChangeKindJson>> = {
  "SessionService/TakeNotes": "LATE_CHANGE_KIND_NOTES",
  "SessionService/CorrectAttendance": "LATE_CHANGE_KIND_ATTENDANCE",
  "SessionService/PostponeItem": "LATE_CHANGE_KIND_ITEM_CHANGED",
  "ItemService/DescribeItem": "LATE_CHANGE_KIND_ITEM_CHANGED",
  "ItemService/ProposeItem": "LATE_CHANGE_KIND_ITEM_ADDED",
  "DecisionService/RecordAgreement": "LATE_CHANGE_KIND_OUTCOME_ADDED",
  "DecisionService/RecordOutsideDecision": "LATE_CHANGE_KIND_OUTCOME_ADDED",
  "DecisionService/RecordMemberRequest": "LATE_CHANGE_KIND_OUTCOME_ADDED",
  "DecisionService/TakeBackOutcome": "LATE_CHANGE_KIND_OUTCOME_TAKEN_BACK",
  "DecisionService/RecordFollowUp": "LATE_CHANGE_KIND_STEPS",
  "InitiativeService/ReviewTask": "LATE_CHANGE_KIND_STEPS",
  "InitiativeService/TakeTask": "LATE_CHANGE_KIND_TASK_ADDED",
  "InitiativeService/ChangeTask": "LATE_CHANGE_KIND_TASK_CHANGED",
  "InitiativeService/EndTask": "LATE_CHANGE_KIND_TASK_DROPPED",
};

// pendingChanges takes the entries of one notebook. Those that are dated in its own meeting came before the close.
export function pendingChanges(session: string, entries: Unsent[], now: number): LateChangeJson[] {
  return entries.flatMap(({ name, request, text, written, correctedAt }) => {
    const { corrects, inPlaceOf } = request as Commands["DecisionService/RecordAgreement"];
    const usual = kinds[name];
    if (!usual || written?.session === session) return [];

    const changed = corrects && "LATE_CHANGE_KIND_OUTCOME_CHANGED";
    const kind = inPlaceOf ? "LATE_CHANGE_KIND_OUTCOME_REPLACED" : changed || usual;
    const wording = /_(OUTCOME|TASK|ITEM)_/.test(kind) ? text : "";
    return [{ session, kind, at: new Date(written?.at ?? correctedAt ?? now).toISOString(), wording }];
  });
}
