// "One person asks": a request without a question to the room, which is never called the group's.
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Form, type Problems } from "../parts/form";
import { t } from "../words";
import { PeopleChips } from "./chips";
import { Dialog } from "./dialog";
import { type SheetProps, TakeBack, Wording, useAnswers } from "./outcome";

interface MemberRequest {
  wording: string;
  // Empty: not recorded.
  askedBy: string;
}

export function MemberRequestSheet(props: SheetProps<MemberRequest> & { people: ParticipantViewJson[] }) {
  const { id, first, people, save } = props;
  const { answers, change, close } = useAnswers(props);
  const wording = answers.wording.trim();

  const check = (): Problems => ({
    ...(!wording && { [`${id}-wording`]: { key: "web/member-lacks-wording" } }),
    ...props.checkMore?.(),
  });

  return (
    <Dialog title={t("web/member")} close={close} focus={first.wording ? undefined : `${id}-wording`}>
      {props.children}
      <Form
        action={props.action ?? t("web/member-save")}
        check={check}
        send={async () => save({ ...answers, wording })}
      >
        <Wording
          id={id}
          label={t("web/member-what")}
          value={answers.wording}
          set={(wording) => change({ wording })}
          max={props.maxWording}
        />
        <p class="hint">{t("web/member-what-hint")}</p>
        <fieldset class="ask">
          <legend>{t("web/member-who")}</legend>
          <p class="hint">{t("web/member-who-hint")}</p>
          <PeopleChips
            people={people}
            isOn={(who) => who === answers.askedBy}
            press={(who) => change({ askedBy: who === answers.askedBy ? "" : who })}
          />
        </fieldset>
        {props.more}
      </Form>
      <TakeBack run={props.takeBack} dropsTasks={props.hasTasks} />
    </Dialog>
  );
}
