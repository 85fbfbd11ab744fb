// Asks a person with a valid invitation for her name. If the group has that name, she says whether she is that member.
// By an invitation that may have been forwarded, the facilitator answers that instead.
// The screens repeat only what she typed.
import { useEffect, useRef, useState } from "preact/hooks";
import { Refusal, ask } from "../api";
import type { EnterRequestJson, InvitationViewJson } from "../gen/tavolo/api/v1/account_pb";
import { entered, goAs, me, signedIn } from "../me";
import { Button, Check, Field, Form, type Problems, Refused, focusOn, useSending } from "../parts/form";
import { NoticeLink } from "../parts/noticelink";
import { Screen } from "../parts/screen";
import { address, go, secret } from "../route";
import { own } from "../typed";
import { uuid } from "../uuid";
import { type Key, day, dayAndTime, t } from "../words";
import { askedLater, consentsVersion } from "./answer";
import { destination } from "./destination";
import { Left } from "./left";
import { Been } from "./return";
import { SharedHere } from "./shared";
import { WhySignedOut } from "./signedout";

interface Props {
  invitation: InvitationViewJson;
  brought: string;
  back: string | undefined;
  // Where a person goes who signs in with her words.
  thisLink: string;
}

export function Join({ invitation: i, brought, back, thisLink }: Props) {
  const isFirst = !i.workspace;
  const current = signedIn() ? (me.value?.name ?? "") : "";
  const [typed, setTyped] = useState("");
  const [saysShared, setSaysShared] = useState(false);
  const [namesake, setNamesake] = useState<"on this device" | "in the group">();
  // The request that waits for an evaluator's answer.
  const [waiting, setWaiting] = useState<{ repeat: () => Promise<void> }>();
  const id = useRef(uuid());
  const sending = useSending();
  const name = typed.trim();
  const shared = saysShared || signedIn();
  useEffect(() => {
    if (isFirst) focusOn("name");
  }, []);

  const enter = async (as: EnterRequestJson) => {
    const earlierRequest = me.value?.askedBack?.newcomerId;
    const after = await ask("AccountService/Enter", {
      secret: brought,
      id: id.current,
      consentsUnasked: askedLater,
      consentsVersion,
      ...as,
    });
    if (after.askedBack?.newcomerId && after.askedBack.newcomerId !== earlierRequest) {
      me.value = after; // she waits for a facilitator
      return;
    }

    goAs(after, back ?? (i.session ? await destination(i, after.account) : address.home));
    secret.value = "";
    entered.value = !after.hasWayBack;
  };
  const askingEvaluator = (request: (endsEvaluation: boolean) => Promise<void>) => () =>
    request(false).catch((cause) => {
      if (!(cause instanceof Refusal) || cause.code !== "account/ends-evaluation") throw cause;
      setWaiting({ repeat: () => request(true) });
    });
  const asCurrent = askingEvaluator((endsEvaluation) => enter({ shared: me.value?.shared ?? false, endsEvaluation }));
  const claimSeat = askingEvaluator(async (endsEvaluation) => {
    me.value = await ask("AccountService/AskBack", { secret: brought, name, shared, endsEvaluation });
  });
  const check = (): Problems => (name ? {} : { name: { key: "web/your-name-missing" } });
  const send = async () => {
    if (current.localeCompare(name, undefined, { sensitivity: "base" }) === 0) return setNamesake("on this device");
    await enter({ name, shared, askIfKnown: true }).catch((cause) => {
      if (!(cause instanceof Refusal) || cause.code !== "account/name-known") throw cause;
      setNamesake("in the group");
    });
  };

  const department = i.department || i.workspace;
  if (waiting) return <EndsEvaluation name={current} department={department ?? ""} yes={waiting.repeat} />;

  if (namesake) {
    const isHere = namesake === "on this device";
    return (
      <IsThatYou
        question={t(isHere ? "web/as-me" : "web/known", { name: isHere ? current : name })}
        yes={isHere ? asCurrent : claimSeat}
        no={() => enter({ name, shared })}
        rename={() => setNamesake(undefined)}
      />
    );
  }

  const group = i.title || i.initiative;
  return (
    <Screen kind={own(group || department || t("web/enter-title"))} back={false}>
      {isFirst && <p class="lead">{t("web/enter-first")}</p>}
      {group && <p class="under">{own([i.sessionTitle, department].filter(Boolean).join(" · "))}</p>}
      {i.also ? <p>{t("web/enter-also", { n: i.also })}</p> : null}
      <WhySignedOut />
      <Left />
      {current && (
        <p>
          <Button look="plain" busy={sending.busy} onClick={() => void sending.send(asCurrent)}>
            {t("web/as-before", { name: current })}
          </Button>
        </p>
      )}
      <Refused sending={sending} />
      <Form action={t(isFirst ? "web/enter-first-send" : "web/enter-send")} check={check} send={send}>
        <NoticeLink workspace={i.workspace} />
        <Field
          id="name"
          label={t("web/your-name")}
          hint={t("web/your-name-hint")}
          value={typed}
          set={setTyped}
          draft={false}
          max={80}
          autoComplete="nickname"
        />
        {current && <p class="hint">{t("web/as-new-what")}</p>}
        {!current && <SharedHere />}
        {!isFirst && !current && !me.value?.shared && (
          <Check
            id="shared"
            label={t("web/shared")}
            hint={t("web/shared-what")}
            value={saysShared}
            set={setSaysShared}
          />
        )}
      </Form>
      {i.initiative && !current && (
        <Been back={thisLink}>
          <Form action={t("web/back-ask")} check={check} send={claimSeat} />
        </Been>
      )}
      <About i={i} />
    </Screen>
  );
}

interface QuestionProps {
  question: string;
  yes: () => Promise<void>;
  no: () => Promise<void>;
  rename: () => void;
}

function IsThatYou({ question, yes, no, rename }: QuestionProps) {
  const sending = useSending();
  return (
    <Screen kind={question} back={false}>
      <p class="buttons">
        <Button busy={sending.busy} onClick={() => void sending.send(yes)}>
          {t("web/known-yes")}
        </Button>
        <Button look="plain" busy={sending.busy} onClick={() => void sending.send(no)}>
          {t("web/known-no")}
        </Button>
      </p>
      <Refused sending={sending} />
      <p class="text-buttons">
        <Button look="plain" onClick={rename}>
          {t("web/known-rename")}
        </Button>
      </p>
    </Screen>
  );
}

function EndsEvaluation({ name, department, yes }: { name: string; department: string; yes: () => Promise<void> }) {
  const sending = useSending();
  const no = () => {
    go(address.home, true);
    secret.value = "";
  };
  return (
    <Screen kind={t("web/ends-evaluation")} back={false}>
      <p class="lead">{t("web/ends-evaluation-what", { name: own(name), department: own(department) })}</p>
      <p>{t("web/ends-evaluation-others")}</p>
      <p class="buttons">
        <Button look="plain" busy={sending.busy} onClick={() => void sending.send(yes)}>
          {t("web/ends-evaluation-yes")}
        </Button>
        <Button look="plain" onClick={no}>
          {t("web/ends-evaluation-no")}
        </Button>
      </p>
      <Refused sending={sending} />
    </Screen>
  );
}

const grants: Record<string, Key> = {
  GRANT_READ: "web/may-read",
  GRANT_TAKE_PART: "web/may-take-part",
  GRANT_FACILITATE: "web/may-facilitate",
  GRANT_ADMINISTER: "web/may-administer",
};

function About({ i }: { i: InvitationViewJson }) {
  if (!i.workspace) return null;
  const evaluates = !i.initiative && String(i.grant) === "GRANT_READ"; // what they will not read is part of the invitation
  return (
    <details class="more" open={evaluates}>
      <summary>{t("web/invited")}</summary>
      <dl class="facts">
        <div>
          <dt>{t("web/may")}</dt>
          <dd>{t(evaluates ? "web/may-evaluate" : (grants[String(i.grant)] ?? "web/may-read"))}</dd>
        </div>
        {i.expiresAt && (
          <div>
            <dt>{t("web/invitation-until")}</dt>
            <dd>{i.untilMeetingEnds ? t("web/invitation-until-meeting") : dayAndTime(i.expiresAt)}</dd>
          </div>
        )}
        {i.rightEndsAt && (
          <div>
            <dt>{t("web/right-until")}</dt>
            <dd>{day(i.rightEndsAt)}</dd>
          </div>
        )}
      </dl>
    </details>
  );
}
