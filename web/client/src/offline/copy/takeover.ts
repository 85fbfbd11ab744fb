// "Since last time" for a meeting whose predecessor Tavolo has not received. It follows
// services/views/internal/meeting/openpoints.go as far as the copy can.
import type { OpenPointJson, SessionSummaryJson, SessionViewJson } from "../../gen/tavolo/api/v1/record_pb";
import { grants, stepOfAnswer } from "../../record/answer";
import * as rows from "../../record/openpoints";
import { isOpenTask } from "../../record/tasks";

const kindOfLabel: Record<string, OpenPointJson["kind"]> = {
  unsent: "OPEN_POINT_KIND_UNSENT",
  waiting: "OPEN_POINT_KIND_WAITING",
  passed_on: "OPEN_POINT_KIND_WAITING",
  accepted: "OPEN_POINT_KIND_TO_DO",
  accepted_in_part: "OPEN_POINT_KIND_TO_DO",
};

const endingSteps: rows.Step[] = [rows.no, rows.answered, rows.stopped, rows.done, rows.askedAgain];

// afterSteps returns a point as the next meeting finds it, or nothing if it is finished.
function afterSteps(point: OpenPointJson, day: string): OpenPointJson[] {
  const { steps: _, ...open } = point;
  if (rows.choicesOf(point).length === 0 || endingSteps.some((step) => rows.hasStep(point, step))) return [];

  const { step, reason = "" } = rows.stepsOf(point).find(({ step }) => grants(step)) ?? {};
  if (step) {
    const answer = Object.keys(stepOfAnswer).find((code) => stepOfAnswer[code] === step) ?? "";
    const request = { ...point.summary?.request, answer, answeredAt: day, writtenDown: true, reason };
    const summary = { ...point.summary, request, label: step === rows.yes ? "accepted" : "accepted_in_part" };
    return [{ ...open, summary, kind: "OPEN_POINT_KIND_TO_DO", late: false }];
  }
  return [rows.hasStep(point, rows.sent) ? { ...open, kind: "OPEN_POINT_KIND_WAITING" } : open];
}

// leftOpen returns the decisions that have their own deadline, and whose tasks were all ticked without a word about them.
function leftOpen(view: SessionViewJson): OpenPointJson[] {
  return (view.openPoints ?? []).flatMap((point): OpenPointJson[] => {
    const { decision = "", summary = {} } = point;
    const finished = rows.finishedTasks(view, point);
    const isOpen = finished[0] === point && !rows.saysDecisionDone(point);
    return isOpen && summary.due && !summary.dueOfTask ? [{ kind: "OPEN_POINT_KIND_TO_DO", decision, summary }] : [];
  });
}

function newPoints({ session, items = [], tasks = [] }: SessionViewJson): OpenPointJson[] {
  const outcomes = items.flatMap((item) => item.decisions ?? []);
  const requests = outcomes.flatMap(({ id = "", phase, summary }): OpenPointJson[] => {
    const kind = phase !== "DECISION_PHASE_STRUCK" && kindOfLabel[summary?.label ?? ""];
    return kind ? [{ kind, decision: id, summary: { decidedAt: session?.openedAt ?? "", ...summary } }] : [];
  });
  const work = tasks
    .filter((task) => task.session === session?.id && isOpenTask(task))
    .map((task): OpenPointJson => {
      const { id: decision = "", summary } = outcomes.find(({ id }) => id === task.decision) ?? {};
      return { kind: "OPEN_POINT_KIND_TASK", task, ...(summary && { decision, summary }) };
    });

  return [...requests, ...work];
}

// takenOverFrom returns the fields that the next meeting gets from one that is over. last includes its entries.
export function takenOverFrom(last: SessionViewJson): SessionViewJson {
  const { session, previousMinutes, earlierMinutes = [], openPoints = [] } = last;
  const isUnapproved = ({ approval }: SessionSummaryJson) => approval?.state !== "MINUTES_STATE_APPROVED";

  return {
    previousMinutes: { ...session, phase: "SESSION_PHASE_CLOSED", approval: { state: "MINUTES_STATE_DRAFT" } },
    earlierMinutes: [...earlierMinutes, ...(previousMinutes ? [previousMinutes] : [])].filter(isUnapproved),
    previousAgreements: [],
    openPoints: [
      ...openPoints.flatMap((point) => afterSteps(point, session?.openedAt ?? "")),
      ...leftOpen(last),
      ...newPoints(last),
    ],
  };
}
