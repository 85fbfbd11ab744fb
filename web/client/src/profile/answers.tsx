// What the person said about themselves, or what a facilitator recorded for them, and the forms that change it.
import { useState } from "preact/hooks";
import { ask, tell } from "../api";
import { answer as recordConsents, nameInMinutes, wordsInMinutes } from "../entering/answer";
import { Question } from "../entering/question";
import { Consent, foldOf, gives, missingOf, useConsents } from "../entering/seat";
import { besideName } from "../entering/unasked";
import { ShowSide, SideReaders, Whom, sideAnswer, sideFold, sitsFor, useWhom, whomProblems } from "../entering/whom";
import type { AnswerSourceJson } from "../gen/tavolo/api/v1/person_pb";
import type { InitiativeViewJson, ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { me } from "../me";
import { announce } from "../parts/announce";
import { Choice, Field, Form, type Problems } from "../parts/form";
import { NoticeLink } from "../parts/noticelink";
import { A, Loading, Problem } from "../parts/screen";
import { address, go } from "../route";
import { own } from "../typed";
import { type Key, constituency, day, t } from "../words";
import { type Seat, lastSaved, profileAddress, useGroup } from "./seats";

const findMember = (group: InitiativeViewJson | undefined, participant: string | undefined) =>
  group?.participants?.find((person) => person.participant === participant);

export function Answer({ label, text, note, href }: { label: Key; text: string; note?: string; href: string }) {
  return (
    <div>
      <dt>{t(label)}</dt>
      <dd>
        {text} {note && <span class="small">{note}</span>}
      </dd>
      <dd>
        <A class="link" href={href}>
          {t("web/answer-change")}
          <span class="visually-hidden">: {t(label)}</span>
        </A>
      </dd>
    </div>
  );
}

export function GroupAnswers({ seat, group }: { seat: Seat; group: InitiativeViewJson }) {
  const member = findMember(group, seat.participant) ?? {};
  const sources = member.consentSources ?? {};
  const hides = (...answers: string[]) => answers.some((code) => member.withheld?.includes(code));
  const withheld: Record<string, boolean> = {
    side: hides("side"),
    minutes: hides(nameInMinutes, wordsInMinutes),
    research: hides("research"),
  };
  const answer = (show: string, label: Key, text: string, source: AnswerSourceJson | undefined) => (
    <Answer
      label={label}
      text={withheld[show] ? t("web/answer-withheld") : source ? text : t("web/answer-none")}
      note={sourceText(group, source)}
      href={profileAddress(show, seat)}
    />
  );

  const side = member.sideSource ?? sources[besideName] ?? (member.constituency ? {} : undefined);
  return (
    <>
      {answer("side", "web/me-capacity", sideText(member), side)}
      {answer("minutes", "web/answer-minutes", minutesText(member), sources[nameInMinutes] ?? sources[wordsInMinutes])}
      {answer("research", "web/answer-research", t(gives(member, "research") ? "web/yes" : "web/no"), sources.research)}
    </>
  );
}

// sourceText is empty for the person's own answer.
function sourceText(group: InitiativeViewJson, source: AnswerSourceJson | undefined): string {
  if (!source?.at || source.own) return "";
  const facilitator = findMember(group, source.enteredBy)?.name;
  const when = { day: day(source.at) };
  if (source.inRoom === "ROOM_ANSWER_NOT_OBJECTED") return t("web/answer-not-objected", when);
  if (source.inRoom === "ROOM_ANSWER_SAID") return t("web/answer-in-room", when);
  if (source.byCard) return t("web/answer-by-card", when);
  if (!source.entered) return t("web/answer-imported", when);
  return facilitator ? t("web/answer-told", { ...when, name: facilitator }) : t("web/answer-told-facilitator", when);
}

function sideText({ constituency: side, employedByDepartment }: ParticipantViewJson): string {
  const key = side ? sideAnswer(side) : "web/capacity-unsaid";
  const text = key ? t(key) : constituency(side);
  const alsoWorks = employedByDepartment && (side === "user" || side === "family" || side === "psw");
  return alsoWorks ? `${text}. ${t("web/capacity-employed")}` : text;
}

function minutesText(member: ParticipantViewJson): string {
  const name = gives(member, nameInMinutes);
  // Only a no keeps the notes about a person out of the minutes.
  const hasAnsweredOnWords = member.consents?.some((c) => c.consent === wordsInMinutes && !c.unasked);
  if (!hasAnsweredOnWords) return t(name ? "web/answer-name-words-open" : "web/answer-no-name-words-open");

  const words = gives(member, wordsInMinutes);
  if (name) return t(words ? "web/answer-name-and-words" : "web/answer-name-only");
  return t(words ? "web/answer-words-only" : "web/answer-neither");
}

const backToProfile = () => go(address.me);

function finish(): void {
  backToProfile();
  announce({ key: "web/saved" });
}

export function NameForm() {
  const [name, setName] = useState(me.value?.name ?? "");
  const send = async () => {
    me.value = await ask("AccountService/Rename", { name: name.trim() });
    finish();
  };
  return (
    <Form
      action={t("web/me-name-send")}
      check={() => (name.trim() ? {} : { name: { key: "web/your-name-missing" } })}
      send={send}
      cancel={backToProfile}
    >
      <NoticeLink />
      <Field
        id="name"
        label={t("web/your-name")}
        hint={t("web/me-name-hint")}
        value={name}
        set={setName}
        max={80}
        autoComplete="nickname"
      />
    </Form>
  );
}

// AnswerForm asks for the given consents, or without any for the side.
export function AnswerForm({ seat, consents }: { seat: Seat; consents?: string[] }) {
  const asked = useGroup(seat);
  if (asked.problem) return <Problem asked={asked} />;
  if (!asked.data) return <Loading />;

  const member = findMember(asked.data, seat.participant);
  return (
    <>
      <p class="small">{own(asked.data.initiative?.title ?? "")}</p>
      {(consents ?? ["side"]).some((code) => member?.withheld?.includes(code)) && <p>{t("web/answer-again")}</p>}
      {consents ? (
        <ConsentForm seat={seat} member={member} codes={consents} />
      ) : (
        <SideForm seat={seat} member={member} />
      )}
    </>
  );
}

interface FormProps {
  seat: Seat;
  member: ParticipantViewJson | undefined;
}

const saveConsents = (seat: Seat, answers: [string, boolean][]) =>
  recordConsents({ ...seat, mine: seat.participant }, Object.fromEntries(answers));

// A command that changes nothing has no sequence.
function noteSaved(seat: Seat, ...sequences: (string | undefined)[]): void {
  const latest = Math.max(
    ...[lastSaved.value[seat.participant], ...sequences].map((sequence) => Number(sequence ?? 0)),
  );
  lastSaved.value = { ...lastSaved.value, [seat.participant]: String(latest) };
}

function SideForm({ seat, member }: FormProps) {
  const [whom, setWhom] = useWhom(member);
  const [showSide, setShowSide] = useState(gives(member, besideName));
  const side = sitsFor(whom);
  const hasSide = side.constituency !== "";
  const isSame =
    member?.constituency === side.constituency && Boolean(member.employedByDepartment) === side.employedByDepartment;
  const isHerSide = isSame && member?.sideSource?.own;
  const [reason, setReason] = useState<string | undefined>(undefined);
  const hadSide = Boolean(member?.constituency || member?.withheld?.includes("side"));
  const asksReason = hadSide && !isSame && whom.side !== "";
  const check = (): Problems => ({
    ...whomProblems("side", whom),
    ...(asksReason && !reason ? { "side-reason": { key: "web/side-reason-missing" } } : {}),
  });
  const declare = async () => {
    const corrects = asksReason ? reason === "mistake" : isSame;
    noteSaved(seat, (await tell("InitiativeService/DeclareCapacity", { ...seat, ...side, corrects })).sequence);
  };
  const show = async (shows: boolean) => noteSaved(seat, await saveConsents(seat, [[besideName, shows]]));

  // A new device may hide her side before it may change it. A yes comes last, or it could show her earlier side.
  const send = async () => {
    if (showSide && hasSide) {
      await declare();
      await show(true);
    } else {
      await show(false);
      if (!isHerSide) await declare();
    }
    finish();
  };
  return (
    <Question fold={sideFold}>
      <Form action={t("web/save")} check={check} send={send} cancel={backToProfile}>
        <Whom id="side" answer={whom} set={setWhom} />
        {hasSide && <ShowSide id="side-beside" value={showSide} set={setShowSide} />}
        {asksReason && (
          <Choice
            id="side-reason"
            label={t("web/side-reason")}
            options={[
              { value: "mistake", label: t("web/side-mistake"), hint: t("web/side-mistake-hint") },
              { value: "change", label: t("web/side-change"), hint: t("web/side-change-hint") },
            ]}
            value={reason}
            set={setReason}
          />
        )}
        <SideReaders />
      </Form>
    </Question>
  );
}

// ConsentForm asks one question at a time, and each answer saves alone.
function ConsentForm({ seat, member, codes }: FormProps & { codes: string[] }) {
  const [answers, setAnswers] = useConsents(member);
  const [index, setIndex] = useState(0);
  const code = codes[index] ?? "";
  const id = `consent-${code}`;
  const isLast = index === codes.length - 1;
  const send = async () => {
    noteSaved(seat, await saveConsents(seat, [[code, answers[code] === true]]));
    if (isLast) finish();
    else setIndex(index + 1);
  };
  return (
    <Question number={index + 1} all={codes.length} fold={foldOf(code)}>
      <Form
        key={code}
        action={t(isLast ? "web/save" : "web/question-next")}
        check={() => (answers[code] === undefined ? { [id]: { key: missingOf(code) } } : {})}
        send={send}
        cancel={backToProfile}
      >
        <Consent
          id={id}
          code={code}
          answer={answers[code]}
          set={(given) => setAnswers({ ...answers, [code]: given })}
        />
      </Form>
    </Question>
  );
}
