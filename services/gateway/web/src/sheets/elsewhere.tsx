// "Someone else decided". Nothing is preselected, because whether the group was heard decides its role.
import { useState } from "preact/hooks";
import { Choice, Form, type Problems } from "../parts/form";
import { t } from "../words";
import { Dialog } from "./dialog";
import { type SheetProps, TakeBack, Wording, discardWording } from "./outcome";

export interface OutsideDecision {
  wording: string;
  by?: "management" | "others";
  hearing?: "HEARING_HEARD_FIRST" | "HEARING_ONLY_TOLD";
}

export function ElsewhereSheet(props: SheetProps<OutsideDecision> & { present: number }) {
  const { id, first, present, save, children } = props;
  const [answers, setAnswers] = useState(first);
  const change = (changed: object) => setAnswers((before) => ({ ...before, ...changed }));
  const wording = answers.wording.trim();
  const close = () => {
    discardWording(id);
    props.close();
  };

  const check = (): Problems => ({
    ...(present === 0 && { "sheet-present": { key: "web/sheet-lacks-present" } }),
    ...(!wording && { [`${id}-wording`]: { key: "web/elsewhere-lacks-wording" } }),
    ...(!answers.by && { [`${id}-by`]: { key: "web/elsewhere-lacks-by" } }),
    ...(!answers.hearing && { [`${id}-hearing`]: { key: "web/elsewhere-lacks-hearing" } }),
  });

  return (
    <Dialog title={t("web/elsewhere-title")} close={close} focus={first.wording ? undefined : `${id}-wording`}>
      {children}
      <Form action={t("web/elsewhere-save")} check={check} send={async () => save({ ...answers, wording })}>
        <Wording
          id={id}
          label={t("web/elsewhere-what")}
          value={answers.wording}
          set={(wording) => change({ wording })}
          max={props.maxWording}
        />
        <div class="side-by-side">
          <Choice
            id={`${id}-by`}
            label={t("web/elsewhere-by")}
            value={answers.by}
            set={(by) => change({ by })}
            options={[
              { value: "management", label: t("web/agree-management") },
              { value: "others", label: t("web/elsewhere-others") },
            ]}
          />
        </div>
        <Choice
          id={`${id}-hearing`}
          label={t("web/elsewhere-hearing")}
          value={answers.hearing}
          set={(hearing) => change({ hearing })}
          options={[
            { value: "HEARING_HEARD_FIRST", label: t("web/elsewhere-heard") },
            { value: "HEARING_ONLY_TOLD", label: t("web/elsewhere-told") },
          ]}
        />
        {props.more}
      </Form>
      <TakeBack run={props.takeBack} />
    </Dialog>
  );
}
