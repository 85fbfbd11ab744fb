// Asks for an answer that was given on the spot. Nothing is preselected, because it is written down for others.
import type { FollowUpStepJson } from "../gen/tavolo/event/v1/request_pb";
import { FieldNames } from "../marks/fields";
import { Choice, Field, type Problems } from "../parts/form";
import { type Key, t } from "../words";
import { type Answer, grants } from "../record/answer";
import { maxWording } from "./outcome";

const notYet = "FOLLOW_UP_STEP_NOT_YET";

function stepsFor(isQuestion: boolean): [FollowUpStepJson, Key][] {
  const answers: [FollowUpStepJson, Key][] = isQuestion
    ? [["FOLLOW_UP_STEP_ANSWERED", "web/spot-answered"]]
    : [
        ["FOLLOW_UP_STEP_YES", "web/spot-yes"],
        ["FOLLOW_UP_STEP_IN_PART", "web/spot-in-part"],
        ["FOLLOW_UP_STEP_NO", "web/spot-no"],
      ];
  return [...answers, [notYet, "web/spot-not-yet"]];
}

export function answerProblems(id: string, answer: Answer | undefined, isQuestion: boolean): Problems {
  if (!answer) return {};
  if (!stepsFor(isQuestion).some(([step]) => step === answer.step)) return { [id]: { key: "web/spot-lacks-step" } };
  return answer.step === notYet && !answer.reason.trim() ? { [`${id}-reason`]: { key: "web/spot-lacks-news" } } : {};
}

interface Props {
  id: string;
  value: Answer;
  set: (answer: Answer) => void;
  isQuestion: boolean;
}

export function AnswerFields({ id, value, set, isQuestion }: Props) {
  return (
    <>
      <div class="side-by-side">
        <Choice
          id={id}
          label={t("web/spot-step")}
          value={value.step}
          set={(step) => set({ ...value, step: step as FollowUpStepJson })}
          options={stepsFor(isQuestion).map(([step, says]) => ({ value: step, label: t(says) }))}
        />
      </div>
      <div class="over-wording">
        <Field
          id={`${id}-reason`}
          label={t("web/spot-reason")}
          hint={t("web/spot-reason-hint")}
          value={value.reason}
          set={(reason) => set({ ...value, reason })}
          max={maxWording}
        />
        <FieldNames field={`${id}-reason`} text={value.reason} isPublished />
      </div>
      {grants(value.step) && (
        <Field
          id={`${id}-due`}
          type="date"
          label={t("web/spot-due")}
          value={value.due}
          set={(due) => set({ ...value, due })}
        />
      )}
    </>
  );
}
