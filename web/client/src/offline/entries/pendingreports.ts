// Shows the entries of "Since last time" before the server does. As in pending.ts, applying one twice changes
// nothing.
import type { Commands } from "../../api";
import type { OpenPointJson, SessionSummaryJson, SessionViewJson } from "../../gen/tavolo/api/v1/record_pb";
import type { ReportedStepJson } from "../../gen/tavolo/api/v1/request_pb";
import type { Unsent } from "../outbox";
import { grants } from "../../record/answer";
import {
  type Step,
  askedAgain,
  done,
  isAnswer,
  notYet,
  saysDecisionDone,
  sent,
  stepsOf,
  taskKey,
} from "../../record/openpoints";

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

// What a review says of the decision holds for all its tasks, because the last word counts.
function withReview(points: OpenPointJson[], review: Commands["InitiativeService/ReviewTask"]): OpenPointJson[] {
  const { step, decisionDone = false } = review;
  const reviewed = points.find(({ task }) => task && taskKey(task) === taskKey(review));

  return points.map((point) => {
    const isOfSameDecision = point.task && point.decision && point.decision === reviewed?.decision;
    if (point !== reviewed && !isOfSameDecision) return point;

    const steps = point === reviewed ? (step ? [{ step }] : []) : stepsOf(point);
    const reopened = saysDecisionDone(point) && { summary: { ...point.summary, label: "decided" } };
    return { ...point, ...reopened, steps: steps.map((written) => ({ ...written, decisionDone })) };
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
    case "InitiativeService/ReviewTask":
      return { ...view, openPoints: withReview(openPoints, request) };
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
