// Voting and giving advice, for the person here and for those who gave them a proxy: choose, confirm, and read that it is in the log. What cannot be sent
// now waits in the outbox, survives a reload, and counts once.
import { useEffect, useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { insist, recordedIn, useAsked, useSlowly } from "../api";
import type { GetOwnBallotsResponseJson } from "../gen/tavolo/api/v1/record_pb";
import type { ElectorJson } from "../gen/tavolo/event/v1/decision_pb";
import { me } from "../me";
import { Act } from "../meeting/doing";
import { outbox, sendAfterBallot, whyWaiting } from "../offline/outbox";
import { closes } from "../parts/closes";
import { Field, focusOn, useProblem } from "../parts/form";
import { fieldKey, keep } from "../parts/kept";
import { Heading } from "../parts/heading";
import { Loaded } from "../parts/loaded";
import { choiceName } from "./choicename";
import { Choices } from "./choices";
import { named } from "../parts/people";
import { OwnReaders } from "../parts/ownreaders";
import { Unsent } from "../parts/unsent";
import { list, t, withWords } from "../words";
import { type Given, aboutChoice, aboutObjection, isConsulted } from "./ballots";
import { BallotStatus } from "./ballotstatus";
import { cast, ownBallot, standingHere } from "./delivered";
import { ballotsOf, boxed, noteInBox } from "./box";
import { type Desk, castBy, inRounds, of, recorderOf, roundOf } from "./desk";
import { useCounts } from "./lists";
import { standing } from "./objections";
import { abstainLabel } from "../parts/rulenotes";
import { useSpoken } from "../parts/voice";
import { forgetChoice, noteChoice } from "./unconfirmed";

const twice = () => withWords(import("./twice"), "entering");

// whoLeads names whom to ask.
export function whoLeads(desk: Pick<Desk, "seats" | "all">): string {
  const leads = desk.seats.filter((s) => s.present && s.offices?.includes("OFFICE_FACILITATOR"));
  return leads.length > 0 ? list(leads.map((s) => named(desk.all, s.participant))) : t("web/whoever-facilitates");
}

// ownElectors returns those whose ballot or advice the person here gives.
export function ownElectors({ d: { electors = [] }, mine = "" }: Desk): ElectorJson[] {
  return mine ? [...electors.filter((e) => e.participant === mine && isConsulted(e)), ...castBy(mine, electors)] : [];
}

// useOwn asks for one's ballots, and again whenever another device may have changed them. In a blind vote it sends
// nothing: a request with a cookie would tell the server who is about to vote.
export function useOwn(desk: Desk, electors = ownElectors(desk)): GetOwnBallotsResponseJson | undefined {
  const { workspace, session, mine = "", sequence, d } = desk, wanted = electors[0] && !d.box?.blind, answers = useRef(0);
  const sent = recordedIn(workspace);
  const queued = outbox().unsent.value.filter((u) => u.about.includes(`:${desk.id}:`) && (boxed(d) || u.refused)).map((u) => !u.refused);
  const lines = [...ballotsOf(d), ...d.advice ?? []].filter((b) => electors.some((e) => e.participant === b.participant));

  const counts = useCounts([d], () => [d.replacedBallots, d.box?.ballots]);
  // Nothing shows that a secret ballot was replaced, so there each answer leads to the next question.
  const slowly = useSlowly(boxed(d) ? `${answers.current}` : sequence);

  const key = [session, mine, queued, sent, counts, slowly, me.value?.mergedSeats, d.consentRound, electors, lines];
  const { data } = useAsked(wanted ? JSON.stringify(key) : "", async (signal) => {
    if (!wanted) return undefined;
    const ballots = await insist("DecisionService/GetOwnBallots", { workspace, session, participant: mine, atLeastSequence: String(Math.max(Number(sequence ?? 0), sent)) }, signal);
    answers.current++;
    return ballots;
  });
  useEffect(() => {
    for (const b of data?.ballots ?? []) if (b.receipt) noteInBox(b.decision ?? "", b.participant ?? "");
  }, [data]);
  return data;
}

// choicesOf gives what can be chosen: standing aside is for consensus only, in consent one consents or objects.
export function choicesOf(desk: Desk, advice: boolean): Given[] {
  const method = desk.d.charter?.rule?.method;
  return method === "METHOD_CONSENT" && !advice ? ["CHOICE_FOR", "CHOICE_AGAINST"] : ["CHOICE_FOR", "CHOICE_AGAINST", "CHOICE_ABSTAIN"];
}

interface BallotProps {
  desk: Desk;
  e: ElectorJson;
  ballots: GetOwnBallotsResponseJson | undefined;
  // With it the choices are open at once. It is called when the voter has confirmed one, or given up.
  done?: () => void;
}

export function Ballot({ desk, e, ballots, done: leave }: BallotProps) {
  const consulted = isConsulted(e), who = e.participant ?? "", proxy = who !== desk.mine;
  const [changing, setChanging] = useState(leave !== undefined);
  const own = ownBallot(ballots, desk.d, e), stands = standingHere(desk.d, e, ballots);
  const isWithheld = own?.withheld, isDue = stands.is === "none" && !isWithheld;
  const [done, setDone] = useState(0), heading = useId();
  const finish = () => {
    setChanging(false);
    setDone(done + 1);
    leave?.();
  };
  const objection = standing(desk.d).some((o) => o.by === who);
  // Somebody else wrote it down: whoever it belongs to says whether it is right, with one tap.
  const entered = !consulted && !proxy && stands.is === "sent" && stands.origin === "BALLOT_ORIGIN_ENTERED";
  const enteredNote = entered && t("web/entered-for-you", { who: recorderOf(desk, stands) });
  useSpoken(enteredNote); // also while the choices are open, and hide it
  const noRoom = whyWaiting(stands.unsent);
  const chosen = { choice: stands.is === "none" ? "" : choiceName(desk, stands.choice, consulted), who: named(desk.all, who) };
  const status = {
    sent: t(me.value?.shared ? "web/vote-recorded-shared" : consulted ? "web/advice-recorded" : proxy ? "web/vote-recorded-other" : "web/vote-recorded", chosen),
    unsent: `${t("web/vote-unsent-what", chosen)} ${noRoom ? t(noRoom) : ""}`,
    none: t(isWithheld ? "web/vote-withheld" : consulted ? "web/advice-none-yet" : "web/vote-none-yet"),
  }[stands.is];
  const right = (choice: Given | undefined) => {
    cast(desk, e, { choice });
    finish();
  };
  return (
    <div class={`ballot ${proxy ? "for-another" : ""}`} role="group" aria-labelledby={heading}>
      <Heading id={heading}>{t(consulted ? "web/vote-your-advice" : proxy ? "web/vote-for-other" : "web/vote-yours", { who: named(desk.all, who) })}{proxy && <span class="state soon">{t("web/vote-proxy")}</span>}</Heading>
      {proxy && <p class="note d-block">{t(e.proxy?.enteredBy === who ? e.proxy.instructed ? "web/vote-proxy-asked-how" : "web/vote-proxy-asked" : e.proxy?.instructed ? "web/vote-proxy-instructed" : "web/vote-proxy-free", { who: named(desk.all, who), by: recorderOf(desk, e.proxy) })}</p>}
      {e.mandate && <p class="note d-block">{t("web/mandate", { name: e.mandate })}</p>}
      <BallotStatus class={`given ${stands.is}`} text={status} unsent={stands.unsent} moves={done} sign={stands.is === "sent" && <Tick />} />
      <Unsent about={aboutChoice(desk.d, e)} all={desk.all} />
      {entered && !changing && (
        <div class="notice">
          <p>{enteredNote}</p>
          <Act look="main" class="wide" onClick={() => right(stands.choice)}>{t("web/entered-right")}</Act>
        </div>
      )}
      {!changing && !stands.unsent && (own?.otherChoice ?? "CHOICE_UNSPECIFIED") !== "CHOICE_UNSPECIFIED" && <Loaded file={twice}>{(m) => <m.BallotTwice desk={desk} own={own!} cast={right} edit={() => setChanging(true)} />}</Loaded>}
      {changing
        ? <Choose desk={desk} e={e} objected={objection} voted={stands.is === "sent"} finish={finish} />
        : <Act look={isDue ? "main" : "plain"} class="wide" onClick={() => setChanging(true)}>{t(isDue ? consulted ? "web/advice-give" : "web/vote-now" : consulted ? "web/advice-change" : "web/vote-change")}</Act>}
    </div>
  );
}

function Choose({ desk, e, objected, voted, finish }: { desk: Desk; e: ElectorJson; objected: boolean; voted: boolean; finish: () => void }) {
  const who = e.participant ?? "", consulted = isConsulted(e);
  const [choice, choose] = useState<Given | undefined>(undefined), [reason, write] = useState(""), [lacks, setLacks] = useProblem();
  const id = `ballot-${desk.id}-${who}`, first = useRef<HTMLInputElement>(null);
  // Whoever carries the ballot of somebody else gives their reason too: the record says who said it, and for whom.
  const rounds = !consulted && inRounds(desk.d.charter?.rule), own = who === desk.mine, objects = choice === "CHOICE_AGAINST" && rounds;
  useLayoutEffect(() => { // on a phone the choices and what confirms them are seen together, unless that would hide the question
    const stage = first.current?.closest(".stage"), question = stage?.querySelector(".sheet .asks") ?? stage?.querySelector("#now");
    first.current?.focus({ preventScroll: true });
    for (const part of [first.current?.form, question]) part?.scrollIntoView({ block: "nearest", behavior: "instant" });
  }, []);
  const close = () => {
    forgetChoice(desk.id);
    keep(fieldKey(`${id}-reason`), undefined);
    finish();
  };
  const confirm = () => {
    const missing = !choice ? "web/vote-lacks-choice" : objects && !reason.trim() ? "web/vote-lacks-reason" : undefined;
    setLacks(missing);
    if (!choice) first.current?.focus();
    else if (missing) focusOn(`${id}-reason`);
    if (missing || !choice) return;

    cast(desk, e, { choice });
    if (objects) object(desk, who, "ACT_KIND_OBJECTION_RAISED", reason.trim());
    else if (rounds && objected) object(desk, who, "ACT_KIND_OBJECTION_WITHDRAWN");
    close();
  };
  return (
    <form noValidate class="choose" onSubmit={(event) => { event.preventDefault(); confirm(); }}>
      <Choices d={desk.d} id={id} legend={consulted ? "web/advice-question" : "web/vote-question"} lacks={lacks?.key === "web/vote-lacks-choice" ? lacks : undefined}>
        {choicesOf(desk, consulted).map((c, i) => (
          <label key={c} class="big-choice"><input ref={i === 0 ? first : null} type="radio" name={id} value={c} checked={choice === c} onChange={() => { choose(c); noteChoice(desk.id, voted); }} /> <span>{c === "CHOICE_ABSTAIN" && !rounds ? (consulted ? t("web/i-abstain") : abstainLabel(desk.d)) : choiceName(desk, c, consulted)}</span></label>
        ))}
      </Choices>
      {objects && (
        <Field id={`${id}-reason`} lines={3} max={4000} label={own ? t("web/vote-reason") : t("web/vote-reason-other", { who: named(desk.all, who) })} hint={t("web/vote-reason-hint")}
          wrong={lacks?.key === "web/vote-lacks-reason" ? lacks : undefined} value={reason} set={write} />
      )}
      <OwnReaders named line={consulted ? "web/who-reads-advice" : rounds ? (own ? "web/who-reads-objection" : "web/who-reads-proxy-objection") : own ? "web/who-reads-open-ballot" : "web/who-reads-proxy-ballot"}
        unquoted={rounds && own && !consulted ? "web/who-reads-objection-unquoted" : undefined} />
      <div class="acts">
        <Act look="main" class="wide" submit>{t(consulted ? "web/advice-confirm" : "web/vote-confirm")}</Act>
        <Act look="small" onClick={close}>{t("web/form-cancel")}</Act>
      </div>
      <p class="note d-block">{closes(desk.d)}</p>
    </form>
  );
}

// object records an objection with its reason, or that it was taken back, after the ballot and in the same order.
const object = (desk: Desk, who: string, kind: "ACT_KIND_OBJECTION_RAISED" | "ACT_KIND_OBJECTION_WITHDRAWN", reason = ""): void =>
  sendAfterBallot("DecisionService/RecordAct", { ...of(desk), ...roundOf(desk), act: { kind, by: desk.mine!, objector: who }, ...(reason ? { reason: { clear: reason } } : {}) }, aboutObjection(desk.id, who), reason);

const Tick = () => <svg class="sign" viewBox="0 0 24 24" aria-hidden="true" focusable="false"><circle cx="12" cy="12" r="10" /><path d="M7 12.5l3.5 3.5L17 9" /></svg>;
