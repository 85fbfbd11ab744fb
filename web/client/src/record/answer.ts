// An answer that a request gets in the meeting itself.
import type { FollowUpStepJson } from "../gen/tavolo/event/v1/request_pb";
import type { SummaryJson } from "../gen/tavolo/feed/v1/summary_pb";

export interface Answer {
  // Undefined: not chosen yet.
  step: FollowUpStepJson | undefined;
  reason: string;
  // The last day for carrying it out, as yyyy-mm-dd. Empty: not fixed.
  due: string;
}

// stepOfAnswer has the step for each code of RequestSummary.answer.
export const stepOfAnswer: Record<string, FollowUpStepJson> = {
  yes: "FOLLOW_UP_STEP_YES",
  in_part: "FOLLOW_UP_STEP_IN_PART",
  no: "FOLLOW_UP_STEP_NO",
  answered: "FOLLOW_UP_STEP_ANSWERED",
};

export const grants = (step: FollowUpStepJson | undefined): boolean =>
  step === "FOLLOW_UP_STEP_YES" || step === "FOLLOW_UP_STEP_IN_PART";

// hasOwnAnswer reports whether those who were asked have answered themselves. The notebook cannot change that.
export const hasOwnAnswer = ({ summary }: { summary?: SummaryJson }): boolean =>
  Boolean(summary?.request?.answer && !summary.request.writtenDown);
