// "We agree": the wording is read out, and those present are asked for objections.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Button, Form, type Problems } from "../parts/form";
import { t } from "../words";
import { Dialog } from "./dialog";
import type { Hands } from "../record/handsresult";
import type { Kind } from "./kind";
import { KindField } from "./kindfield";
import { type About, asksIfFinal, hasMatter, matterProblems } from "./matter";
import { MatterField } from "./matterfield";
import { type SheetProps, TakeBack, Wording, useAnswers } from "./outcome";
import { TakesNote } from "./takesnote";

export interface Agreement extends About {
  wording: string;
  kind: Kind | undefined;
  // Who was not in favour. Undefined: no one.
  hands?: Hands | undefined;
}

export interface Disagreement {
  answers: Agreement;
  change: (changed: Partial<Agreement>) => void;
  check: () => Problems;
  // The questions that the sheet shows again, if any.
  questions: ComponentChildren;
}

interface Props extends SheetProps<Agreement> {
  present: number;
  // Shows what the group does if a person objects. Without it, the sheet does not offer that answer.
  disagreement?: (sheet: Disagreement) => ComponentChildren;
  // The meeting is over, so no one is left to ask.
  isPast?: boolean;
  // Too few people are there, so the room is not asked.
  isBelowQuorum?: boolean;
  // The body that a request would go to. Undefined: the management.
  otherBody: string | undefined;
  // Changes to the sheet of an outside decision.
  toElsewhere: (wording: string) => void;
}

export function AgreementSheet(props: Props) {
  const { id, first, present, isPast, isBelowQuorum, save, children } = props;
  const disagreement = isBelowQuorum ? undefined : props.disagreement;
  const { answers, change, close } = useAnswers(props);
  const { wording, kind } = answers;
  const asksMatter = hasMatter({ kind, terms: { body: props.otherBody } });
  const [dispute, setDispute] = useState(first.hands && { repeatsQuestions: true });

  const check = (): Problems => ({
    ...(present === 0 && { "sheet-present": { key: "web/sheet-lacks-present" } }),
    ...(!wording.trim() && { [`${id}-wording`]: { key: "web/agree-lacks-wording" } }),
    ...(!kind && { [`${id}-kind`]: { key: "web/kind-lacks" } }),
    ...(kind && asksMatter && matterProblems(id, answers)),
    ...props.checkMore?.(),
  });

  const questions = (
    <>
      <Wording
        id={id}
        label={t("web/agree-on")}
        value={wording}
        set={(wording) => change({ wording })}
        max={props.maxWording}
      />
      <TakesNote wording={wording} toElsewhere={props.toElsewhere} />
      <KindField id={`${id}-kind`} value={kind} set={(kind) => change({ kind })} />
      {asksMatter && <MatterField id={id} value={answers} change={change} />}
      {props.more}
    </>
  );

  if (dispute && disagreement) {
    return (
      <Dialog
        title={t("web/agree-not")}
        leave={{ label: t("web/sheet-back"), run: () => setDispute(undefined) }}
        close={close}
      >
        {children}
        {disagreement({ answers, change, check, questions: dispute.repeatsQuestions && questions })}
      </Dialog>
    );
  }

  return (
    <Dialog title={t("web/agree")} close={close} focus={first.wording ? undefined : `${id}-wording`}>
      {children}
      <Form
        action={t(isPast ? "web/agree-nobody-was" : "web/agree-nobody")}
        check={check}
        send={async () => save({ ...answers, hands: undefined, wording: wording.trim() })}
        beside={
          disagreement && (
            <Button
              look="small"
              class="as-text over-other"
              onClick={() => setDispute({ repeatsQuestions: Object.keys(check()).length > 0 })}
            >
              {t("web/agree-not")}
            </Button>
          )
        }
      >
        {questions}
        {!isPast && isBelowQuorum && <p class="over-panel">{t("web/agree-too-few")}</p>}
        {!isPast && !isBelowQuorum && !asksIfFinal(answers) && (
          <div class="over-panel">
            <p class="hint">{t("web/agree-read", { n: present })}</p>
            <p class="aloud">{t("web/agree-ask")}</p>
          </div>
        )}
      </Form>
      <TakeBack run={props.takeBack} />
    </Dialog>
  );
}
