// The three steps from a new group to its first meeting: the usual rule, the people, and a day.
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { ask, tell } from "../api";
import { now } from "../clock";
import { besideName } from "../entering/unasked";
import { momentOf } from "../hours";
import { useGroup } from "../live";
import { seat } from "../me";
import { Button, Field, Form, type Problems, Refused, useSending } from "../parts/form";
import { NoticeLink } from "../parts/noticelink";
import { MissingSides } from "../parts/missingsides";
import { Screen } from "../parts/screen";
import { TakeSeat } from "../preparing/takeseat";
import { dateProblems } from "../preparing/when";
import { address, go } from "../route";
import { over } from "../typed";
import { newId } from "../uuid";
import { t } from "../words";
import { type Group, membersOf } from "./group";
import { firstRepeated, namesIn } from "./names";
import { RuleForm, describeRule, usualRuleOf } from "./rule";
import "./group.css";

const maxName = 80; // characters
const usualMinutes = 90;

export function Checklist({ workspace, initiative, children }: Omit<Group, "view"> & { children: ComponentChildren }) {
  const asked = useGroup(workspace, initiative);
  return (
    <div class="group-screen">
      <Screen kind={t("web/start")} asked={asked}>
        <p>{t("web/start-what")}</p>
        {children}
        {asked.data && <Steps group={{ workspace, initiative, view: asked.data }} />}
      </Screen>
    </div>
  );
}

function Steps({ group }: { group: Group }) {
  const usual = usualRuleOf(group);
  const people = membersOf(group.view).length;
  const [current, setCurrent] = useState(!usual?.rule ? 1 : people > 1 ? 3 : 2);
  const step = (number: number) => ({ number, current, change: () => setCurrent(number) });
  const [rule, ...terms] = describeRule(usual);

  return (
    <ol class="timeline checklist">
      <Step {...step(1)} title={t("web/usual")} summary={[`${rule}.`, ...terms].join(" ")}>
        <RuleForm group={group} isFirst action={t("web/start-next")} done={() => setCurrent(people > 1 ? 3 : 2)} />
      </Step>
      <Step
        {...step(2)}
        title={t("web/start-people")}
        afterwards={people > 1 && <SidesOfGroup group={group} />}
        summary={current < 2 ? t("web/start-people-what") : t("web/start-people-n", { n: people })}
      >
        <People group={group} done={() => setCurrent(3)} />
      </Step>
      <Step {...step(3)} title={t("web/start-meeting")} summary={t("web/start-meeting-what")}>
        <FirstMeeting group={group} />
      </Step>
    </ol>
  );
}

interface StepProps {
  number: number;
  current: number;
  title: string;
  summary: string;
  change: () => void;
  // What follows from the step once it is done.
  afterwards?: ComponentChildren;
  children: ComponentChildren;
}

function Step({ number, current, title, summary, change, afterwards, children }: StepProps) {
  const heading = useRef<HTMLHeadingElement>(null);
  const wasShown = useRef(false);
  const isDone = number < current;
  useEffect(() => {
    const first = heading.current?.parentElement?.querySelector("textarea") ?? heading.current;
    if (wasShown.current && number === current) first?.focus();
    wasShown.current = true;
  }, [current]);

  return (
    <li class={isDone ? "" : number === current ? "now" : "later"} aria-current={number === current && "step"}>
      <span class={isDone ? "dot i-check" : "dot"} aria-hidden="true">
        {!isDone && number}
      </span>
      <h2 ref={heading} tabIndex={-1}>
        {title}
      </h2>
      {number === current ? (
        children
      ) : (
        <div class="step-summary text-buttons">
          <p class="small">{summary}</p>
          {isDone && (
            <Button look="plain" name={t("web/change-of", { title })} onClick={change}>
              {t("web/change")}
            </Button>
          )}
        </div>
      )}
      {isDone && afterwards}
    </li>
  );
}

function SidesOfGroup({ group: { workspace, initiative, view } }: { group: Group }) {
  const unasked = membersOf(view).filter((p) => !p.body && !p.sideSource && !p.consentSources?.[besideName]);
  if (unasked.length === 0) return null;

  const says = t("web/start-sides", { n: unasked.length });
  return <MissingSides workspace={workspace} initiative={initiative} says={says} link={t("web/start-sides-ask")} />;
}

function People({ group: { workspace, initiative, view }, done }: { group: Group; done: () => void }) {
  const [text, setText] = useState("");
  const names = namesIn(text);
  const taken = membersOf(view).map((p) => p.name ?? "");

  const check = (): Problems => {
    const repeated = firstRepeated(names, taken);
    const long = names.find((name) => over(name, maxName) > 0);
    if (repeated) return { "start-names": { key: "web/start-name-twice", with: { name: repeated } } };
    if (long) return { "start-names": { key: "web/start-name-long", with: { name: long.slice(0, 20), n: maxName } } };
    return names.length > 0 ? {} : { "start-names": { key: "web/start-names-missing" } };
  };
  const send = async () => {
    const enrolments = names.map((clear) => ({ name: { clear } }));
    await tell("InitiativeService/EnrolParticipants", { workspace, initiative, byName: true, enrolments });
    setText("");
    done();
  };

  return (
    <>
      {taken.length > 1 && <p class="small">{t("web/start-people-are", { names: taken.join(", ") })}</p>}
      <Form
        action={names.length ? t("web/start-add", { n: names.length }) : t("web/start-add-some")}
        check={check}
        send={send}
      >
        <NoticeLink workspace={workspace} />
        <Field
          id="start-names"
          label={t("web/start-names")}
          hint={t("web/start-names-hint")}
          lines={8}
          value={text}
          set={setText}
        />
      </Form>
      <div class="text-buttons">
        <Button look="plain" onClick={done}>
          {t(taken.length > 1 ? "web/start-people-enough" : "web/start-people-later")}
        </Button>
        {!seat(workspace, initiative) && <TakeSeat workspace={workspace} initiative={initiative} />}
      </div>
    </>
  );
}

function FirstMeeting({ group: { workspace, initiative } }: { group: Group }) {
  const [day, setDay] = useState("");
  const [hour, setHour] = useState("");
  const [place, setPlace] = useState("");
  const [session] = useState(() => `${initiative}:${newId("s")}`);
  const isPrepared = useRef(false); // a retry only opens the meeting
  const sending = useSending();

  const prepare = async (startsAt: string | undefined, opens = false) => {
    let receipt: { sequence?: string } = {};
    if (!isPrepared.current) {
      receipt = await tell("SessionService/PrepareSession", {
        workspace,
        session,
        kind: "SESSION_KIND_MEETING",
        minutes: usualMinutes,
        ...(startsAt && { startsAt }),
        ...(place.trim() && { place: { clear: place.trim() } }),
      });
      isPrepared.current = true;
    }
    if (opens) receipt = await tell("SessionService/OpenSession", { workspace, session });

    await ask("SessionService/GetSession", { workspace, session, atLeastSequence: receipt.sequence ?? "0" });
    go(address.session(workspace, session));
  };
  const check = (): Problems =>
    day ? dateProblems("start", day, hour) : { "start-day": { key: "web/start-day-missing" } };

  return (
    <>
      <Form action={t("web/session-make")} check={check} send={() => prepare(momentOf(day, hour))}>
        <div class="when-and-where">
          <Field id="start-day" type="date" label={t("web/day")} value={day} set={setDay} />
          <Field id="start-hour" type="time" label={t("web/hour")} value={hour} set={setHour} />
          <Field id="start-place" label={t("web/place")} value={place} set={setPlace} max={400} />
        </div>
      </Form>
      <div class="text-buttons">
        <Button look="plain" busy={sending.busy} onClick={() => void sending.send(() => prepare(undefined))}>
          {t("web/dates-find")}
        </Button>
        <Button
          look="plain"
          busy={sending.busy}
          onClick={() => void sending.send(() => prepare(new Date(now()).toISOString(), true))}
        >
          {t("web/start-now")}
        </Button>
      </div>
      <Refused sending={sending} />
    </>
  );
}
