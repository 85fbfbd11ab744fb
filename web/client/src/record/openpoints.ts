// The rows of "Since last time", and what can be written down in each (docs/rules/requests.md).
import type { PreviousAgreementJson } from "../gen/tavolo/api/v1/agreement_pb";
import type { OpenPointJson, SessionSummaryJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { ReportedStepJson } from "../gen/tavolo/api/v1/request_pb";
import type { FollowUpStepJson } from "../gen/tavolo/event/v1/request_pb";
import { grants } from "./answer";
import { isOpenTask } from "./tasks";

export type Step = FollowUpStepJson;

export const sent = "FOLLOW_UP_STEP_SENT";
export const yes = "FOLLOW_UP_STEP_YES";
export const inPart = "FOLLOW_UP_STEP_IN_PART";
export const no = "FOLLOW_UP_STEP_NO";
export const answered = "FOLLOW_UP_STEP_ANSWERED";
export const notYet = "FOLLOW_UP_STEP_NOT_YET";
export const stopped = "FOLLOW_UP_STEP_STOPPED_WAITING";
export const done = "FOLLOW_UP_STEP_DONE";
export const askedAgain = "FOLLOW_UP_STEP_ASKED_AGAIN";

export const isAnswer = (step: Step | undefined): boolean => grants(step) || step === no || step === answered;

// A row has minutes, or else an open point, a denied agreement, or both.
export interface Row {
  id: string;
  minutes?: SessionSummaryJson;
  point?: OpenPointJson | undefined;
  denied?: PreviousAgreementJson;
}

// A task that has not been sent has no number, and is known by the id of the entry that took it.
export type TaskRef = { number?: number; takenIn?: string };

export const taskRef = ({ number = 0, takenIn }: TaskRef = {}): TaskRef => (takenIn ? { takenIn } : { number });

export const taskKey = ({ number, takenIn }: TaskRef): string => `${takenIn ?? number}`;

export const rowsShown = 5;

// rowsOf returns the most urgent rows first. Older drafts come last, or a group that never approves its minutes would
// see nothing else.
export function rowsOf(view: SessionViewJson): Row[] {
  const { previousMinutes, earlierMinutes = [], previousAgreements = [], openPoints = [] } = view;
  const ofMinutes = (minutes: SessionSummaryJson): Row => ({ id: minutes.id ?? "", minutes });
  const ofPoint = (point: OpenPointJson): Row => ({
    id: point.task ? `task-${taskKey(point.task)}` : (point.decision ?? ""),
    point,
  });

  const points = openPoints.map(ofPoint);
  const denials = previousAgreements
    .filter(({ answers }) => answers?.anyDenied)
    .map((denied) => ({
      id: denied.decision ?? "",
      denied,
      point: points.find(({ id }) => id === denied.decision)?.point,
    }));

  return [
    ...(previousMinutes ? [ofMinutes(previousMinutes)] : []),
    ...denials,
    ...points.filter((row) => !denials.some(({ id }) => id === row.id)),
    ...earlierMinutes.map(ofMinutes).reverse(),
  ];
}

// noOneDenied is false where no one could answer, because silence then says nothing.
export const noOneDenied = ({ previousAgreements = [] }: SessionViewJson): boolean =>
  previousAgreements.length > 0 && previousAgreements.every((a) => a.couldBeDenied && !a.answers?.anyDenied);

// stepsOf leaves out an answer that the management's own has replaced.
export const stepsOf = (point: OpenPointJson | undefined): ReportedStepJson[] =>
  (point?.steps ?? []).filter(({ corrected }) => !corrected);

export const hasStep = (point: OpenPointJson | undefined, step: Step): boolean =>
  stepsOf(point).some((written) => written.step === step);

export const awaitsAnswer = ({ kind }: OpenPointJson): boolean =>
  kind === "OPEN_POINT_KIND_UNSENT" || kind === "OPEN_POINT_KIND_WAITING";

// choicesOf returns the steps that take one tap.
export function choicesOf(point: OpenPointJson): Step[] {
  const { kind, summary } = point;
  const answers: Step[] = summary?.request?.openQuestion ? [answered] : [yes, inPart, no];
  // An answer that comes before the new words have left is one to the old words.
  if (summary?.request?.sendAgain) return [sent, ...(hasStep(point, sent) ? answers : []), notYet];
  if (kind === "OPEN_POINT_KIND_UNSENT") return [sent, ...answers, notYet];
  if (kind === "OPEN_POINT_KIND_WAITING") return [...answers, notYet];
  return kind === "OPEN_POINT_KIND_TO_DO" || kind === "OPEN_POINT_KIND_TASK" ? [done, notYet] : [];
}

export const saysDecisionDone = (point: OpenPointJson): boolean => stepsOf(point).some((step) => step.decisionDone);

const toBeDone = ["decided", "accepted", "in_progress", "overdue"];

// finishedTasks returns the rows of all tasks of a point's decision, if the meeting has ticked them and so can say
// whether the decision is done too. The tasks of a request do not carry it out.
export function finishedTasks({ openPoints = [], tasks = [], session }: SessionViewJson, point: OpenPointJson) {
  const { decision, summary: { kind, label = "" } = {} } = point;
  const ofDecision = openPoints.filter((other) => other.task && other.decision === decision);
  const hasNewTask = tasks.some(
    (task) => task.decision === decision && task.session === session?.id && isOpenTask(task),
  );
  const isOpen = kind === "decision" && (toBeDone.includes(label) || saysDecisionDone(point));
  return isOpen && !hasNewTask && ofDecision.every((other) => hasStep(other, done)) ? ofDecision : [];
}
