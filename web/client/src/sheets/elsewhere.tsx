// "Someone else decided". Nothing is preselected, because whether the group was heard decides its role.
import type { FollowedJson } from "../gen/tavolo/event/v1/decision_pb";
import { Choice, Form, type Problems } from "../parts/form";
import { t } from "../words";
import { Dialog } from "./dialog";
import { followings } from "./followed";
import { type About, matterProblems } from "./matter";
import { MatterField } from "./matterfield";
import { type SheetProps, TakeBack, Wording, useAnswers } from "./outcome";

export interface OutsideDecision extends About {
  wording: string;
  by?: "management" | "others";
  hearing?: "HEARING_HEARD_FIRST" | "HEARING_ONLY_TOLD";
  followed?: FollowedJson;
}

type Answers = Required<OutsideDecision>;

interface Props extends SheetProps<OutsideDecision> {
  present: number;
}

export function ElsewhereSheet(props: Props) {
  const { id, first, present, save, children } = props;
  const { answers, change, close } = useAnswers(props);
  const wording = answers.wording.trim();
  const claim = { matter: answers.matter };
  const asksFollowed = answers.hearing === "HEARING_HEARD_FIRST";

  const check = (): Problems => ({
    ...(present === 0 && { "sheet-present": { key: "web/sheet-lacks-present" } }),
    ...(!wording && { [`${id}-wording`]: { key: "web/elsewhere-lacks-wording" } }),
    ...(!answers.by && { [`${id}-by`]: { key: "web/elsewhere-lacks-by" } }),
    ...(!answers.hearing && { [`${id}-hearing`]: { key: "web/elsewhere-lacks-hearing" } }),
    ...(asksFollowed && !answers.followed && { [`${id}-followed`]: { key: "web/elsewhere-lacks-followed" } }),
    ...matterProblems(id, claim),
    ...props.checkMore?.(),
  });

  return (
    <Dialog title={t("web/elsewhere-title")} close={close} focus={first.wording ? undefined : `${id}-wording`}>
      {children}
      <Form
        action={props.action ?? t("web/elsewhere-save")}
        check={check}
        send={async () => save({ ...answers, wording })}
      >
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
            set={(by) => change({ by: by as Answers["by"] })}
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
          set={(hearing) => change({ hearing: hearing as Answers["hearing"] })}
          options={[
            { value: "HEARING_HEARD_FIRST", label: t("web/elsewhere-heard") },
            { value: "HEARING_ONLY_TOLD", label: t("web/elsewhere-told") },
          ]}
        />
        {asksFollowed && (
          <div class="side-by-side">
            <Choice
              id={`${id}-followed`}
              label={t("web/elsewhere-followed")}
              value={answers.followed}
              set={(followed) => change({ followed: followed as FollowedJson })}
              options={followings.map(([value, says]) => ({ value, label: t(says) }))}
            />
          </div>
        )}
        <MatterField id={id} value={claim} change={change} />
        {props.more}
      </Form>
      <TakeBack run={props.takeBack} dropsTasks={props.hasTasks} />
    </Dialog>
  );
}
