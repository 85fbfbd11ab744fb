// What whoever facilitates does with a decision: open and close the vote, write down a show of hands, lead the rounds of consent, settle objections.
import { Blindly } from "../blind/later";
import { HandsAmong, Unlock, several } from "../choosing/later";
import { useId, useRef, useState } from "preact/hooks";
import { now } from "../clock";
import { tell } from "../api";
import type { ElectorJson, RoundJson } from "../gen/tavolo/event/v1/decision_pb";
import { abroad, momentOf } from "../hours";
import { FieldNames, textOf } from "../marks/fields";
import { Act, Trouble, useDoing } from "../meeting/doing";
import { Field, Form, useProblem } from "../parts/form";
import { fieldKey, keep } from "../parts/kept";
import { Heading } from "../parts/heading";
import { LazyFold } from "../parts/lazyfold";
import { useInPlace } from "./inplace";
import { Loaded } from "../parts/loaded";
import { Many, enumerate } from "../parts/many";
import { named } from "../parts/people";
import { Settle } from "../parts/settle";
import { uuid } from "../uuid";
import { type Key, list, say, t, withWords } from "../words";
import { putAgain } from "./again";
import { awaited } from "./ballots";
import { missing } from "./missing";
import { boxed, onSlips, votedN } from "./box";
import { type Effect, closingEffect } from "./closing";
import { type Desk, followsRoom, inRounds, of, votes } from "./desk";
import { Listed } from "./listing";
import { objectionsOf, standing } from "./objections";
import { openingOf } from "./plan";
import { steps } from "./rounds";
import type { Hands as Raised } from "./showofhands";
import { turnoutOf } from "./turnout";
import { MarkAbsent } from "./markabsent";
import { hasNote } from "../parts/rulenotes";
import { HiddenSides } from "./hiddensides";

export function Lead({ desk }: { desk: Desk }) {
  const { d } = desk;
  return (
    <div class="lead-it"><Settle by={d.phase}>
      {!desk.over && d.phase === "DECISION_PHASE_OPEN" && <Unlock desk={desk} />}
      {!desk.over && inRounds(d.charter?.rule) && <LeadRounds desk={desk} />}
      {d.phase === "DECISION_PHASE_POSED" && !desk.over && d.charter?.rule && <OpenVote desk={desk} />}
      {d.phase === "DECISION_PHASE_OPEN" && <>{!d.stopped && !onSlips(d) && <>{desk.folded ? !boxed(d) && <Missing desk={desk} /> : <Late desk={desk} />}{!boxed(d) && <Hands desk={desk} />}</>}<CloseVote desk={desk} /><CancelVote desk={desk} /></>}
      {d.phase === "DECISION_PHASE_POSED" && <ThrowAway desk={desk} />}
      {d.phase === "DECISION_PHASE_CANCELLED" && !desk.over && !desk.begunAgain && <BeginAgain desk={desk} />}
    </Settle></div>
  );
}

function OpenVote({ desk }: { desk: Desk }) {
  const [sure, setSure] = useState(false), closes = useState("");
  if (!sure) return <div class="acts"><Act look="main" onClick={() => setSure(true)}>{t("web/open-vote")}</Act></div>;
  return <Listed desk={desk}>{(whole) => <SureToOpen desk={whole} closes={closes} notYet={() => setSure(false)} />}</Listed>;
}

function SureToOpen({ desk, closes: [closes, setCloses], notYet }: { desk: Desk; closes: [string, (at: string) => void]; notYet: () => void }) {
  const doing = useDoing(), [wrong, setWrong] = useProblem(), [blind, setBlind] = useState(false), id = useId(), inPlace = useInPlace();
  const here = desk.d.charter?.electorate?.rule === "ELECTORATE_RULE_HERE";
  const electors = openingOf(desk.d.plannedElectors ?? [], desk.seats).filter((e) => !here || e.present || e.proxy), there = electors.filter((e) => votes(e) && (e.present || e.proxy));
  const open = () => {
    const at = closes ? momentOf(closes.slice(0, 10), closes.slice(11, 16)) : undefined;
    const bad = closes !== "" && !(at && Date.parse(at) > now());
    setWrong(bad && "web/open-closes-wrong");
    if (!bad) void (async () => {
      // Whoever votes from outside the room has a place in the minutes too.
      const away = electors.filter((e) => !desk.seats.some((s) => s.participant === e.participant)).map((e) => ({ participant: e.participant ?? "", absent: true }));
      if (away.length > 0 && !await doing.tell("SessionService/SeatParticipants", { workspace: desk.workspace, session: desk.session, seats: away })) return;
      await doing.tell("DecisionService/OpenVoting", { ...of(desk), ...(followsRoom(desk.d.charter) ? {} : { electors }), ...(at ? { closesAt: at } : {}), ...(blind && { blind }) });
    })();
  };
  return (
    <div class="sure" role="group" aria-labelledby={id}>
      <Heading id={id}>{t("web/open-sure")}</Heading>
      <p>{t(here ? "web/open-freezes-here" : "web/open-freezes")} {t("web/open-there", { n: there.length, all: electors.filter(votes).length })}</p>
      {hasNote(desk.d, "RULE_NOTE_ONLY_SHOWN_SIDES") && <HiddenSides workspace={desk.workspace} session={desk.session} seats={desk.seats} />}
      {!onSlips(desk.d) && (
        <div class={`ask ${wrong ? "is-wrong" : ""}`}>
          <label for={`${id}-at`}>{t("web/open-closes")}</label>
          <p class="hint" id={`${id}-hint`}>{t("web/open-closes-hint")} {abroad() && t("web/hour-of-italy")}</p>
          {wrong && <p class="wrong" id={`${id}-wrong`}>{say(wrong)}</p>}
          <input id={`${id}-at`} type="datetime-local" class="form-control" value={closes} aria-invalid={wrong && true} aria-describedby={`${wrong ? `${id}-wrong ` : ""}${id}-hint`} onInput={(e) => setCloses(e.currentTarget.value)} />
        </div>
      )}
      {boxed(desk.d) && <Blindly id={`${id}-blind`} value={blind} set={setBlind} />}
      <Trouble of={doing} all={desk.all} />
      <div class="acts" ref={inPlace}><Act look="main" busy={doing.busy} onClick={open}>{t("web/open-yes")}</Act><Act look="small" onClick={notYet}>{t("web/not-yet")}</Act></div>
    </div>
  );
}

const warnings: Partial<Record<Effect, Key>> = { "no-quorum": "web/close-no-quorum", objection: "web/close-objection", silence: "web/close-silence", "missing-is-no": "web/close-missing-no" };

const slips = () => withWords(import("./slips"), "choosing");

export function CloseVote({ desk }: { desk: Desk }) {
  return onSlips(desk.d) ? <Loaded file={slips}>{(m) => <m.CountSlips desk={desk} />}</Loaded> : <CloseOnBallots desk={desk} />;
}

function CloseOnBallots({ desk }: { desk: Desk }) {
  const doing = useDoing(), [sure, setSure] = useState(false), id = useId(), { d } = desk, n = turnoutOf(d), inPlace = useInPlace();
  const effect = closingEffect(d, n.awaited), warning = effect && warnings[effect];
  if (!sure) return <div key="ask" class="acts" ref={inPlace}><Act look={n.awaited === 0 ? "main" : "plain"} onClick={() => setSure(true)}>{t("web/close-vote")}</Act></div>;
  return (
    <div key="sure" class="sure" role="group" aria-labelledby={id}>
      <Heading id={id}>{t("web/close-sure")}</Heading>
      {warning && <p><strong>{t(warning)}</strong></p>}
      {n.awaited === 0 ? <p>{t("web/close-all")}</p> : boxed(d) ? <p>{t("web/close-secret", { n: n.voted, all: n.voted + n.awaited })}</p> : (
        <Listed desk={desk}>{({ d: { electors = [], ballots = [] }, all }) => (
          <>
            <p>{t(effect === "missing-is-lost" ? "web/close-awaited" : "web/close-silent", { n: n.awaited, who: missing(awaited(electors, ballots), all) })}</p>
            {effect !== "missing-is-lost" && <MarkAbsent desk={desk} silent={awaited(electors, ballots)} />}
          </>
        )}</Listed>
      )}
      <Trouble of={doing} all={desk.all} />
      <div class="acts" ref={inPlace}><Act look="main" busy={doing.busy} onClick={() => void doing.tell("DecisionService/CloseVoting", of(desk))}>{t("web/close-yes")}</Act><Act look="small" onClick={() => setSure(false)}>{t("web/not-yet")}</Act></div>
    </div>
  );
}

// Late: who came into the room while the vote is open can vote, and whoever facilitates sees it.
export function Late({ desk }: { desk: Desk }) {
  const voted = new Set((desk.d.ballots ?? []).map((b) => b.participant)), late = (desk.d.arrived ?? []).filter((who) => !voted.has(who));
  return <div role="status">{late.length > 0 && <p class="notice">{t("web/late-can-vote", { n: late.length, who: enumerate(late.map((who) => named(desk.all, who))) })}</p>}</div>;
}

// Missing has, where many vote, the names of those who are awaited behind a line to open.
export function Missing({ desk }: { desk: Desk }) {
  if (turnoutOf(desk.d).awaited === 0) return null;
  return <LazyFold title={t("web/awaited-who")}><Listed desk={desk}>{(whole) => <Names desk={whole} />}</Listed></LazyFold>;
}

function Names({ desk }: { desk: Desk }) {
  const name = (e: ElectorJson) => named(desk.all, e.participant);
  return <><Late desk={desk} /><Many all={awaited(desk.d.electors ?? [], desk.d.ballots ?? [])} name={name}>{(some) => <p>{list(some.map(name))}</p>}</Many></>;
}

// Hands: for people without a device, the ballots that whoever facilitates saw or heard; each is marked with who wrote it down.
export function Hands({ desk }: { desk: Desk }) {
  return several(desk.d) ? <HandsAmong desk={desk} /> : <HandsOnProposal desk={desk} />;
}

const showOfHands = () => import("./showofhands");

function HandsOnProposal({ desk }: { desk: Desk }) {
  const [open, setOpen] = useState(false), [hands, setHands] = useState<Raised>({});
  const done = () => { setHands({}); setOpen(false); };
  return (
    <>
      <div class="acts"><Act expanded={open} onClick={() => setOpen(!open)}>{t("web/hands")}</Act></div>
      <div hidden={!open}>{open && <Listed desk={desk}>{(whole) => <Loaded file={showOfHands}>{(m) => <m.ShowOfHands desk={whole} hands={hands} setHands={setHands} done={done} />}</Loaded>}</Listed>}</div>
    </>
  );
}

// CancelVote takes back a vote that was opened by mistake, with a reason that everybody reads.
function CancelVote({ desk }: { desk: Desk }) {
  const [open, setOpen] = useState(false), doing = useDoing(), untouched = isUntouched(desk);
  const mistaken = () => void doing.tell("DecisionService/CancelVoting", { ...of(desk), reason: { clear: t("web/cancel-mistake") } });
  // Until somebody has voted, one tap takes it back.
  if (!open) return <div class="acts">{untouched && <span>{t("web/vote-is-open")}</span>}<Act look="small" busy={doing.busy} onClick={untouched ? mistaken : () => setOpen(true)}>{t("web/cancel-vote")}</Act><Trouble of={doing} all={desk.all} /></div>;
  return <CancelForm desk={desk} close={() => setOpen(false)} />;
}

const isUntouched = ({ d }: Desk): boolean => !d.stopped && !onSlips(d) && votedN(d) === 0 && turnoutOf(d).advised === 0;

export function CancelForm({ desk, close }: { desk: Desk; close: () => void }) {
  const [reason, set] = useState(isUntouched(desk) ? t("web/cancel-mistake") : ""), id = `cancel-${desk.id.split(":").at(-1)}`;
  return (
    <Form check={() => reason.trim() ? {} : { [id]: { key: "web/lacks-reason" } }} send={() => tell("DecisionService/CancelVoting", { ...of(desk), reason: { clear: reason.trim() } }).then(close)} action={t("web/cancel-yes")} cancel={close} label={t("web/cancel-vote")}>
      <p>{t("web/cancel-what")}</p>
      <Field id={id} lines={2} max={1000} label={t("web/cancel-why")} value={reason} set={set} />
    </Form>
  );
}

// ThrowAway is for a question that was only begun: nobody was asked anything.
function ThrowAway({ desk }: { desk: Desk }) {
  const doing = useDoing();
  return <div class="acts"><Act look="small" busy={doing.busy} onClick={() => void doing.tell("DecisionService/StrikeDecision", of(desk))}>{t("web/throw-away")}</Act><Trouble of={doing} all={desk.all} /></div>;
}

// BeginAgain puts the question of a cancelled vote once more, with everything that was written down for it.
function BeginAgain({ desk }: { desk: Desk }) {
  const { d } = desk, [open, setOpen] = useState(false), [question, set] = useState(d.summary?.wording ?? ""), next = useRef(""), id = `again-${desk.id.split(":").at(-1)}`;
  const send = async () => {
    next.current ||= `${desk.session}:d-${uuid().slice(-8)}`;
    await putAgain(desk, next.current, question.trim(), d.charter);
    setOpen(false);
  };
  if (!open) return <div class="acts"><Act onClick={() => setOpen(true)}>{t("web/vote-again")}</Act></div>;
  return (
    <Form check={() => question.trim() ? {} : { [id]: { key: "web/lacks-question" } }} send={send} action={t("web/vote-again-yes")} cancel={() => setOpen(false)} label={t("web/vote-again")}>
      <Field id={id} lines={3} max={d.summary?.amended ? 8000 : 2000} label={t(d.summary?.amended ? "web/plan-text" : "web/plan-question")} hint={t("web/vote-again-what")} value={question} set={set} />
      <FieldNames field={id} text={question} isPublished />
    </Form>
  );
}

const goOn: Record<string, Key> = { ROUND_PRESENT: "web/go-present", ROUND_CLARIFY: "web/go-clarify", ROUND_REACT: "web/go-react", ROUND_AMEND: "web/go-amend" };

// LeadRounds goes from step to step. An objection is integrated by changing the text, taken back, or set aside by the group; then everyone is asked anew.
export function LeadRounds({ desk }: { desk: Desk }) {
  const { d } = desk, doing = useDoing(), [form, setForm] = useState<{ kind: "amend" | "dismiss"; objector: string } | undefined>(undefined);
  const at = steps.findIndex(([round]) => round === d.round), open = d.phase === "DECISION_PHASE_OPEN", left = standing(d);
  // Before the vote the steps go one after the other; opening it is the first consent round. Once an objection is settled, everyone is asked anew.
  const next = open ? undefined : steps.slice(0, -1)[at + 1]?.[0], anew = open && left.length === 0 && (d.round === "ROUND_AMEND" || objectionsOf(d).length > 0);
  const begin = (round: Extract<RoundJson, string>) => void doing.tell("DecisionService/BeginRound", { ...of(desk), round });
  return (
    <>
      {left.map((o) => (
        <div key={o.by} class="objection">
          <p>{t("web/objection-what-now", { who: named(desk.all, o.by) })}</p>
          <div class="acts">
            <Act onClick={() => setForm({ kind: "amend", objector: o.by })}>{t("web/objection-integrate")}</Act>
            <Act onClick={() => void doing.tell("DecisionService/RecordAct", { ...of(desk), act: { kind: "ACT_KIND_OBJECTION_WITHDRAWN", by: desk.mine ?? "", objector: o.by } })}>{t("web/objection-withdraw")}</Act>
            <Act onClick={() => setForm({ kind: "dismiss", objector: o.by })}>{t("web/objection-dismiss")}</Act>
          </div>
        </div>
      ))}
      {form?.kind === "amend" && <Amend key={form.objector} desk={desk} objector={form.objector} done={() => setForm(undefined)} />}
      {form?.kind === "dismiss" && <Dismiss key={form.objector} desk={desk} objector={form.objector} done={() => setForm(undefined)} />}
      <Trouble of={doing} all={desk.all} />
      <div class="acts">
        {next && <Act look="main" busy={doing.busy} onClick={() => begin(next)}>{t(goOn[next]!)}</Act>}
        {anew && <Act look="main" busy={doing.busy} onClick={() => begin("ROUND_CONSENT")}>{t("web/go-consent-again")}</Act>}
        {!form && left.length === 0 && <Act onClick={() => setForm({ kind: "amend", objector: "" })}>{t("web/amend")}</Act>}
      </div>
      {open && (anew || form?.kind === "amend") && <p class="note d-block">{t("web/go-consent-again-what")}</p>}
    </>
  );
}

function Amend({ desk, objector, done: close }: { desk: Desk; objector: string; done: () => void }) {
  const id = `amend-${desk.id}-${objector}`, done = () => { keep(fieldKey(id), undefined); close(); };
  const now = desk.d.proposal || desk.d.question || "", [text, set] = useState(now), [lacks, setLacks] = useProblem(), doing = useDoing();
  const save = async () => {
    // The same text once more would say of an objection that the text meets it, and nothing would have changed.
    const wrong = !text.trim() ? "web/amend-lacks" : text.trim() === now.trim() ? "web/amend-same" : undefined;
    setLacks(wrong);
    if (!wrong && await doing.tell("DecisionService/AmendProposal", { ...of(desk), text: textOf(text.trim()), ...(objector ? { objector } : {}) })) done();
  };
  return (
    <form noValidate class="contribute" onSubmit={(e) => { e.preventDefault(); void save(); }}>
      <Field id={id} lines={4} max={8000} label={objector ? t("web/amend-for", { who: named(desk.all, objector) }) : t("web/amend-text")} wrong={lacks} locked={doing.busy} value={text} set={set} />
      <FieldNames field={id} text={text} isPublished />
      <Trouble of={doing} all={desk.all} />
      <div class="acts"><Act look="main" submit busy={doing.busy}>{t("web/amend-save")}</Act><Act look="small" onClick={done}>{t("web/form-cancel")}</Act></div>
    </form>
  );
}

function Dismiss({ desk, objector, done: close }: { desk: Desk; objector: string; done: () => void }) {
  const id = `dismiss-${desk.id}-${objector}`, done = () => { keep(fieldKey(id), undefined); close(); };
  const [reason, set] = useState(""), [lacks, setLacks] = useProblem(), doing = useDoing();
  const save = async () => {
    setLacks(!reason.trim() && "web/lacks-reason");
    if (reason.trim() && await doing.tell("DecisionService/RecordAct", { ...of(desk), act: { kind: "ACT_KIND_OBJECTION_DISMISSED", byElectorate: true, objector, allowedByRule: true }, reason: { clear: reason.trim() } })) done();
  };
  return (
    <form noValidate class="contribute" onSubmit={(e) => { e.preventDefault(); void save(); }}>
      <p class="notice">{t("web/dismiss-what", { who: named(desk.all, objector) })}</p>
      <Field id={id} lines={3} max={4000} label={t("web/dismiss-reason")} wrong={lacks} locked={doing.busy} value={reason} set={set} />
      <Trouble of={doing} all={desk.all} />
      <div class="acts"><Act look="main" submit busy={doing.busy}>{t("web/dismiss-save")}</Act><Act look="small" onClick={done}>{t("web/form-cancel")}</Act></div>
    </form>
  );
}
