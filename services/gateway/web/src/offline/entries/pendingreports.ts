// Shows the entries of "Since last time" before the server does. As in pending.ts, applying one twice changes
// nothing.
import type { Commands } from "../../api";
import type { OpenPointJson, SessionSummaryJson, SessionViewJson } from "../../gen/tavolo/api/v1/record_pb";
import type { ReportedStepJson } from "../../gen/tavolo/api/v1/request_pb";
import type { Unsent } from "../outbox";
import { grants } from "../../record/answer";
import { type Step, askedAgain, done, isAnswer, notYet, sent, stepsOf, taskKey } from "../../record/openpoints";

type FollowUp = Commands["DecisionService/RecordFollowUp"];

// isReplacedBy is the rule of pkg/domain/decision/followup.go for the steps of one meeting.
function isReplacedBy(old: Step | undefined, { step, undo }: FollowUp): boolean {
  if (old === step) return true;
  if (undo) return isAnswer(step) && old === done;
  if (old === sent || step === askedAgain) return false;
  if (step === sent || step === done) return old === notYet;
  return old !== done || !grants(step);
}

// replacedEntries returns the waiting entries that a new step makes needless, so that a closed meeting does not publish
// one after the other. It stops at a step that stays, because that may depend on an earlier one.
export function replacedEntries<E extends Pick<Unsent, "name" | "request">>(waiting: E[], followUp: FollowUp): E[] {
  const replaced: E[] = [];
  for (const entry of followUp.undo ? [] : [...waiting].reverse()) {
    const old = entry.request as FollowUp;
    if (old.decision !== followUp.decision) continue;
    if (entry.name !== "DecisionService/RecordFollowUp" || !isReplacedBy(old.step, followUp)) break;
    replaced.push(entry);
  }
  return replaced;
}

function withFollowUp(points: OpenPointJson[], followUp: FollowUp): OpenPointJson[] {
  const { decision = "", step, reason, undo } = followUp;
  const isAbout = (point: OpenPointJson) => point.decision === decision && !point.task;
  const added: ReportedStepJson[] = step && !undo ? [{ step, reason: reason?.clear ?? "" }] : [];
  if (step === askedAgain && !undo && !points.some(isAbout)) return [...points, { decision, steps: added }];

  return points.map((point) => {
    if (!isAbout(point)) return point;
    return { ...point, steps: [...stepsOf(point).filter((old) => !isReplacedBy(old.step, followUp)), ...added] };
  });
}

function withApproval(minutes: SessionSummaryJson, adoption: Commands["SessionService/AdoptMinutes"]) {
  if (minutes.id !== adoption.session) return minutes;
  const approval: SessionSummaryJson["approval"] = adoption.undo
    ? { state: "MINUTES_STATE_DRAFT" }
    : { state: "MINUTES_STATE_APPROVED", approvedIn: adoption.inSession ?? "" };
  return { ...minutes, approval };
}

function withEntry(view: SessionViewJson, { name, request }: Pick<Unsent, "name" | "request">): SessionViewJson {
  const { openPoints = [], previousMinutes, earlierMinutes = [] } = view;
  switch (name) {
    case "DecisionService/RecordFollowUp":
      return { ...view, openPoints: withFollowUp(openPoints, request) };
    case "InitiativeService/ReviewTask": {
      const { step, ...task } = request as Commands[typeof name];
      const steps = step ? [{ step }] : [];
      const isAbout = (point: OpenPointJson) => point.task && taskKey(point.task) === taskKey(task);
      return { ...view, openPoints: openPoints.map((p) => (isAbout(p) ? { ...p, steps } : p)) };
    }
    case "SessionService/AdoptMinutes":
      return {
        ...view,
        ...(previousMinutes && { previousMinutes: withApproval(previousMinutes, request) }),
        earlierMinutes: earlierMinutes.map((minutes) => withApproval(minutes, request)),
      };
  }
  return view;
}

export const withReports = (view: SessionViewJson, entries: Pick<Unsent, "name" | "request">[]): SessionViewJson =>
  entries.reduce(withEntry, view);
