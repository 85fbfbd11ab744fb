// Voting and giving advice, for the person here and for those who gave them a proxy: choose, confirm, and read that it is in the log. What cannot be sent
// now waits in the outbox, survives a reload, and counts once.
import { useEffect, useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { recordedIn, useAsked, useSlowly } from "../api";
import type { GetOwnBallotsResponseJson, OwnBallotJson } from "../gen/tavolo/api/v1/record_pb";
import type { ElectorJson } from "../gen/tavolo/event/v1/decision_pb";
import { me } from "../me";
import { Act, Trouble, useDoing } from "../meeting/doing";
import { outbox, send, whyWaiting } from "../offline/outbox";
import { closes } from "../parts/closes";
import { Field, focusOn, useProblem } from "../parts/form";
import { fieldKey, keep } from "../parts/kept";
import { Heading } from "../parts/heading";
import { Loaded } from "../parts/loaded";
import { choiceName } from "./choicename";
import { Choices } from "./choices";
import { NotYetSent } from "./sending";
import { named } from "../parts/people";
import { OwnReaders } from "../parts/ownreaders";
import { list, say, t, withWords } from "../words";
import { type Given, aboutAdvice, aboutBallot, aboutObjection } from "./ballots";
import { BallotStatus } from "./ballotstatus";
import { useStanding } from "./delivered";
import { ballotsOf, boxed, noteInBox } from "./box";
import { type Desk, inRounds, of, recorderOf, roundOf } from "./desk";
import { insist } from "./lists";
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

// useOwn asks for one's ballots, and anew when the screen shows that something happened to them, or slowly: nobody sees that a ballot became another one. It
// counts the answers. In a blind vote it sends nothing: a request with a cookie would tell the server who is about to vote.
export function useOwn(desk: Desk, cast: ElectorJson[]): { ballots: GetOwnBallotsResponseJson | undefined; answers: number } {
  const { workspace, session, mine = "", sequence, d } = desk, count = useRef(0), wanted = cast[0] && !d.box?.blind, whose = cast.map((e) => e.participant), slow = useSlowly(sequence);
  const leaving = boxed(d) ? outbox().unsent.value.filter((u) => u.about.startsWith(`ballot:${desk.id}:`)).length : 0; // once it has left, it is in the box
  const sent = recordedIn(workspace); // the session does not show that this page has changed a ballot
  const asked = useAsked(wanted ? JSON.stringify([session, mine, leaving, sent, slow, me.value?.mergedSeats, d.consentRound, cast, ballotsOf(d).filter((b) => whose.includes(b.participant))]) : "", async (signal) => {
    if (!wanted) return undefined;
    const ballots = await insist("DecisionService/GetOwnBallots", { workspace, session, participant: mine, atLeastSequence: String(Math.max(Number(sequence ?? 0), sent)) }, signal);
    return { ballots, answers: ++count.current };
  });
  useEffect(() => {
    for (const b of asked.data?.ballots.ballots ?? []) if (b.receipt) noteInBox(b.decision ?? "", b.participant ?? "");
  }, [asked.data]);
  return asked.data ?? { ballots: undefined, answers: count.current };
}

// choicesOf gives what can be chosen: standing aside is for consensus only, in consent one consents or objects.
export function choicesOf(desk: Desk, advice: boolean): Given[] {
  const method = desk.d.charter?.rule?.method;
  return method === "METHOD_CONSENT" && !advice ? ["CHOICE_FOR", "CHOICE_AGAINST"] : ["CHOICE_FOR", "CHOICE_AGAINST", "CHOICE_ABSTAIN"];
}

// Unsent shows what this person still has in the outbox for a vote that is over: it was on its way when the vote closed.
export function Unsent({ desk }: { desk: Desk }) {
  const mine = outbox().unsent.value.filter((u) => ["ballot", "advice", "objection"].some((kind) => u.about.startsWith(`${kind}:${desk.id}:`)));
  return (
    <>
      {mine.map((u) => (
        <div key={u.id} role="alert" class="trouble">
          {u.refused ? <p><strong>{t("web/vote-refused")}</strong> {say(u.refused)}</p> : <p><NotYetSent ballot={u} /></p>}
          {u.refused && <Act look="small" onClick={() => outbox().drop(u.id)}>{t("web/vote-understood")}</Act>}
        </div>
      ))}
    </>
  );
}

interface BallotProps {
  desk: Desk; e: ElectorJson; own?: { choice?: Given; enteredBy?: string } | undefined | object; advice?: Given | undefined; answers: number;
  // It is filled in at once, and whoever is done with it is told: the choice that was made, if any, and whether it is in the log.
  done?: (choice?: Given, arrived?: boolean) => void;
}

export function Ballot({ desk, e, own, advice, answers, done: leave }: BallotProps) {
  const consulted = e.standing === "STANDING_CONSULTED", who = e.participant ?? "", proxy = who !== desk.mine;
  const about = consulted ? aboutAdvice(desk.id, who) : aboutBallot(desk.id, who);
  const [changing, setChanging] = useState(leave !== undefined);
  const [stands, noteSent] = useStanding(about, consulted ? { choice: advice ?? "CHOICE_UNSPECIFIED" } : own, answers);
  const isWithheld = (own as OwnBallotJson | undefined)?.withheld, isDue = stands.is === "none" && !isWithheld;
  const [done, setDone] = useState(0), heading = useId();
  const finish = (choice: Given, arrived: boolean) => {
    if (arrived) noteSent(choice);
    setChanging(false);
    setDone(done + 1);
    leave?.(choice, arrived);
  };
  const objection = standing(desk.d).some((o) => o.by === who);
  // Somebody else wrote it down: whoever it belongs to says whether it is right, with one tap.
  const entered = !consulted && !proxy && stands.is === "sent" && stands.origin === "BALLOT_ORIGIN_ENTERED", doing = useDoing();
  const enteredNote = entered && t("web/entered-for-you", { who: stands.enteredBy ? named(desk.all, stands.enteredBy) : t("web/whoever-facilitates") });
  useSpoken(enteredNote); // also while the choices are open, and hide it
  const waiting = stands.is === "unsent" ? outbox().unsent.value.find((u) => u.id === stands.id) : undefined, noRoom = whyWaiting(waiting);
  const chosen = { choice: stands.is === "none" ? "" : choiceName(desk, stands.choice, consulted), who: named(desk.all, who) };
  const status = {
    sent: t(me.value?.shared ? "web/vote-recorded-shared" : consulted ? "web/advice-recorded" : proxy ? "web/vote-recorded-other" : "web/vote-recorded", chosen),
    unsent: `${t("web/vote-unsent-what", chosen)} ${noRoom ? t(noRoom) : ""}`,
    none: t(isWithheld ? "web/vote-withheld" : consulted ? "web/advice-none-yet" : "web/vote-none-yet"),
    refused: "",
  }[stands.is];
  const right = async (choice: Given) => {
    let arrived = false;
    if (await doing.work(async () => { arrived = await cast(desk, who, choice, false, about); })) finish(choice, arrived);
  };
  return (
    <div class={`ballot ${proxy ? "for-another" : ""}`} role="group" aria-labelledby={heading}>
      <Heading id={heading}>{t(consulted ? "web/vote-your-advice" : proxy ? "web/vote-for-other" : "web/vote-yours", { who: named(desk.all, who) })}{proxy && <span class="state soon">{t("web/vote-proxy")}</span>}</Heading>
      {proxy && <p class="note d-block">{t(e.proxy?.enteredBy === who ? e.proxy.instructed ? "web/vote-proxy-asked-how" : "web/vote-proxy-asked" : e.proxy?.instructed ? "web/vote-proxy-instructed" : "web/vote-proxy-free", { who: named(desk.all, who), by: recorderOf(desk, e.proxy) })}</p>}
      {e.mandate && <p class="note d-block">{t("web/mandate", { name: e.mandate })}</p>}
      <BallotStatus class={`given ${stands.is}`} text={status} unsent={waiting} moves={done} sign={stands.is === "sent" && <Tick />} />
      {stands.is === "refused" && (
        <div role="alert" class="trouble">
          <p><strong>{t("web/vote-refused")}</strong> {say(stands.says)}</p>
          <Act look="small" onClick={() => { outbox().drop(stands.id); setDone(done + 1); }}>{t("web/vote-understood")}</Act>
        </div>
      )}
      {entered && !changing && (
        <div class="notice">
          <p>{enteredNote}</p>
          <Act look="main" class="wide" busy={doing.busy} onClick={() => void right(stands.choice)}>{t("web/entered-right")}</Act>
          <Trouble of={doing} all={desk.all} />
        </div>
      )}
      {!changing && ((own as OwnBallotJson | undefined)?.otherChoice ?? "CHOICE_UNSPECIFIED") !== "CHOICE_UNSPECIFIED" && <Loaded file={twice}>{(m) => <m.BallotTwice desk={desk} own={own!} busy={doing.busy} cast={right} edit={() => setChanging(true)} />}</Loaded>}
      {changing
        ? <Choose desk={desk} who={who} about={about} consulted={consulted} objected={objection} voted={stands.is === "sent"} finish={finish} leave={() => { setChanging(false); setDone(done + 1); leave?.(); }} />
        : <Act look={isDue ? "main" : "plain"} class="wide" onClick={() => setChanging(true)}>{t(isDue ? consulted ? "web/advice-give" : "web/vote-now" : consulted ? "web/advice-change" : "web/vote-change")}</Act>}
    </div>
  );
}

function Choose({ desk, who, about, consulted, objected, voted, finish, leave }: { desk: Desk; who: string; about: string; consulted: boolean; objected: boolean; voted: boolean; finish: (choice: Given, arrived: boolean) => void; leave: () => void }) {
  const [choice, choose] = useState<Given | undefined>(undefined), [reason, write] = useState(""), [lacks, setLacks] = useProblem();
  const doing = useDoing(), id = `ballot-${desk.id}-${who}`, first = useRef<HTMLInputElement>(null);
  // Whoever carries the ballot of somebody else gives their reason too: the record says who said it, and for whom.
  const rounds = !consulted && inRounds(desk.d.charter?.rule), own = who === desk.mine, objects = choice === "CHOICE_AGAINST" && rounds;
  useLayoutEffect(() => { // on a phone the choices and what confirms them are seen together, unless that would hide the question
    const stage = first.current?.closest(".stage"), question = stage?.querySelector(".sheet .asks") ?? stage?.querySelector("#now");
    first.current?.focus({ preventScroll: true });
    for (const part of [first.current?.form, question]) part?.scrollIntoView({ block: "nearest", behavior: "instant" });
  }, []);
  const confirm = async () => {
    const missing = !choice ? "web/vote-lacks-choice" : objects && !reason.trim() ? "web/vote-lacks-reason" : undefined;
    setLacks(missing);
    if (!choice) first.current?.focus();
    else if (missing) focusOn(`${id}-reason`);
    if (missing || !choice) return;
    forgetChoice(desk.id);
    let arrived = false;
    const ok = await doing.work(async () => {
      outbox().dropAbout(about);
      arrived = await cast(desk, who, choice, consulted, about);
      if (!rounds) return;
      if (objects) await object(desk, who, "ACT_KIND_OBJECTION_RAISED", reason.trim());
      else if (objected) await object(desk, who, "ACT_KIND_OBJECTION_WITHDRAWN");
    });
    if (!ok) return;
    keep(fieldKey(`${id}-reason`), undefined);
    finish(choice, arrived);
  };
  return (
    <form noValidate class="choose" onSubmit={(event) => { event.preventDefault(); void confirm(); }}>
      <Choices d={desk.d} id={id} legend={consulted ? "web/advice-question" : "web/vote-question"} lacks={lacks?.key === "web/vote-lacks-choice" ? lacks : undefined}>
        {choicesOf(desk, consulted).map((c, i) => (
          <label key={c} class="big-choice"><input ref={i === 0 ? first : null} type="radio" name={id} value={c} checked={choice === c} onChange={() => { choose(c); noteChoice(desk.id, voted); }} /> <span>{c === "CHOICE_ABSTAIN" && !rounds ? (consulted ? t("web/i-abstain") : abstainLabel(desk.d)) : choiceName(desk, c, consulted)}</span></label>
        ))}
      </Choices>
      {objects && (
        <Field id={`${id}-reason`} lines={3} max={4000} label={own ? t("web/vote-reason") : t("web/vote-reason-other", { who: named(desk.all, who) })} hint={t("web/vote-reason-hint")}
          wrong={lacks?.key === "web/vote-lacks-reason" ? lacks : undefined} value={reason} set={(now) => { if (!doing.busy) write(now); }} />
      )}
      <Trouble of={doing} all={desk.all} />
      <OwnReaders named line={consulted ? "web/who-reads-advice" : rounds ? (own ? "web/who-reads-objection" : "web/who-reads-proxy-objection") : own ? "web/who-reads-open-ballot" : "web/who-reads-proxy-ballot"}
        unquoted={rounds && own && !consulted ? "web/who-reads-objection-unquoted" : undefined} />
      <div class="acts">
        <Act look="main" class="wide" submit busy={doing.busy}>{t(consulted ? "web/advice-confirm" : "web/vote-confirm")}</Act>
        <Act look="small" onClick={() => { forgetChoice(desk.id); keep(fieldKey(`${id}-reason`), undefined); leave(); }}>{t("web/form-cancel")}</Act>
      </div>
      <p class="note d-block">{closes(desk.d)}</p>
    </form>
  );
}

function cast(desk: Desk, who: string, choice: Given, consulted: boolean, about: string): Promise<boolean> {
  return consulted
    ? send("DecisionService/GiveAdvice", { ...of(desk), advice: [{ participant: who, advice: choice }] }, about)
    : send("DecisionService/CastBallots", { ...of(desk), ...roundOf(desk), ballots: [{ participant: who, choice }] }, about);
}

// object records an objection with its reason, or that it was taken back, after the ballot and in the same order.
const object = (desk: Desk, who: string, kind: "ACT_KIND_OBJECTION_RAISED" | "ACT_KIND_OBJECTION_WITHDRAWN", reason = ""): Promise<boolean> =>
  send("DecisionService/RecordAct", { ...of(desk), ...roundOf(desk), act: { kind, by: desk.mine!, objector: who }, ...(reason ? { reason: { clear: reason } } : {}) }, aboutObjection(desk.id, who), reason);

export const Tick = () => <svg class="sign" viewBox="0 0 24 24" aria-hidden="true" focusable="false"><circle cx="12" cy="12" r="10" /><path d="M7 12.5l3.5 3.5L17 9" /></svg>;
