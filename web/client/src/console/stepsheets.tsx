// What the meeting writes down about its own request: that it was handed over, and an answer given on the spot.
import { useState } from "preact/hooks";
import { runs } from "../me";
import { Check, Form } from "../parts/form";
import { outcomeWords } from "../parts/outcomewords";
import { asks } from "../parts/summary";
import { address } from "../route";
import { AnswerFields, answerProblems } from "../sheets/answerfields";
import { Dialog } from "../sheets/dialog";
import { Optional } from "../sheets/optional";
import { own } from "../typed";
import { t } from "../words";
import { type Steps, stepEntries, stepsOf } from "./outcomedraft";
import { type ItemSheetProps, fieldsId, targetOf, writeAll } from "./sheetentries";
import { closeTool } from "./tool";

const noAnswerYet = { step: undefined, reason: "", due: "" };

interface StepFieldsProps {
  id: string;
  value: Steps;
  change: (changed: Partial<Steps>) => void;
  isQuestion: boolean;
}

export function StepFields({ id, value: { handedOver, answer }, change, isQuestion }: StepFieldsProps) {
  const [wasHandedOver] = useState(handedOver);
  return (
    <>
      <Optional
        adds={t("web/spot-add")}
        removes={t("web/spot-remove")}
        isThere={answer !== undefined}
        toggle={() => change({ answer: answer ? undefined : noAnswerYet })}
      >
        {answer && (
          <AnswerFields
            id={`${id}-answer`}
            value={answer}
            set={(answer) => change({ answer })}
            isQuestion={isQuestion}
          />
        )}
      </Optional>
      {wasHandedOver && (
        <Check
          id={`${id}-handed-over`}
          label={t("web/send-handed-over")}
          value={handedOver}
          set={(handedOver) => change({ handedOver })}
        />
      )}
    </>
  );
}

function useSteps(props: ItemSheetProps) {
  const d = props.item.decisions?.find(({ id }) => id === props.tool.changes) ?? {};
  const [before] = useState(() => stepsOf(d));
  const save = async (after: Steps) => {
    writeAll(props.book.session, stepEntries(targetOf(props, d.id ?? ""), before, after));
    closeTool();
  };
  return { d, before, save };
}

// SendSheet works without a connection, and for a stand-in. The page that it links to does neither.
export function SendSheet(props: ItemSheetProps) {
  const { workspace, initiative } = props.book;
  const { d, before, save } = useSteps(props);

  return (
    <Dialog title={t("web/send-title")} close={closeTool}>
      <p class="text">
        <b>{own(asks(d))}</b>
      </p>
      <p>{outcomeWords(d.summary).whose}</p>
      <Form action={t("web/send-handed-over")} send={() => save({ ...before, handedOver: true })}>
        <p>{t("web/send-what")}</p>
      </Form>
      {d.sequence && runs(workspace, initiative) && (
        <a class="link" href={`${address.decision(workspace, d.id ?? "")}/request`}>
          {t("web/send-page")}
        </a>
      )}
    </Dialog>
  );
}

// AnswerSheet is for a request that was voted on. One without a vote has these questions in its own sheet.
export function AnswerSheet(props: ItemSheetProps) {
  const id = fieldsId(props);
  const { d, before, save } = useSteps(props);
  const [steps, setSteps] = useState(before.handedOver ? before : { ...before, answer: before.answer ?? noAnswerYet });
  const isQuestion = d.summary?.request?.openQuestion ?? false;

  return (
    <Dialog title={t("web/spot-title")} close={closeTool}>
      <p class="text">
        <b>{own(asks(d))}</b>
      </p>
      <Form
        action={t("web/save")}
        check={() => answerProblems(`${id}-answer`, steps.answer, isQuestion)}
        send={() => save(steps)}
      >
        <StepFields id={id} value={steps} change={(now) => setSteps({ ...steps, ...now })} isQuestion={isQuestion} />
      </Form>
    </Dialog>
  );
}
