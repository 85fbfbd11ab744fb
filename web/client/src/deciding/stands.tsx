// The current state of a decision, and what the person here can do about it.
import { closes } from "../parts/closes";
import { LazyFold } from "../parts/lazyfold";
import { Loaded } from "../parts/loaded";
import { isOutcome } from "../parts/summary";
import { t, withWords } from "../words";
import { awaited } from "./ballots";
import { ballotsOf, boxed, onSlips } from "./box";
import type { Desk } from "./desk";
import { missing } from "./missing";
import { After, Closed, Disputed, Lead, Objections, Proposal, Rounds, Rule } from "./later";
import { turnoutOf } from "./turnout";
import { Unconfirmed } from "./unconfirmed";
import { Voting } from "./ownballots";
import { whoLeads } from "./voting";

const posed = () => withWords(import("./posed"), "charter");
const Posed = (props: { desk: Desk }) => <Loaded file={posed}>{(m) => <m.Posed {...props} />}</Loaded>;

// Standing is shown on the session's card of a decision and on its own page. The page has separate sections for the
// rule and for what happened later, so these are left out there.
export function Standing({ desk, page = false }: { desk: Desk; page?: boolean }) {
  const { d } = desk;
  return (
    <>
      <Preamble desk={desk} />
      {d.phase === "DECISION_PHASE_POSED" && <Posed desk={desk} />}
      {d.phase === "DECISION_PHASE_OPEN" && <Open desk={desk} page={page} />}
      {d.phase === "DECISION_PHASE_CANCELLED" && desk.facilitates && <Lead desk={desk} />}
      {isOutcome(d) && (
        <>
          <Closed desk={desk} />
          {!page && (desk.takesPart || desk.facilitates) && <After desk={desk} />}
        </>
      )}
    </>
  );
}

// Preamble is what comes before the vote or the result: disputes, the text, and a choice that was not confirmed.
export function Preamble({ desk }: { desk: Desk }) {
  const { d } = desk;
  return (
    <>
      {(d.contested ||
        d.repeats ||
        d.stopped ||
        d.cancelledAt ||
        (d.disputes ?? []).length > 0 ||
        (d.correctedBallots ?? []).length > 0) && <Disputed desk={desk} />}
      <Proposal desk={desk} />
      <Unconfirmed d={d} leads={whoLeads(desk)} />
    </>
  );
}

function Open({ desk, page }: { desk: Desk; page: boolean }) {
  const { d } = desk;
  if (d.stopped) return desk.facilitates ? <Lead desk={desk} /> : null;
  const waiting = boxed(d) || onSlips(d) ? [] : awaited(d.electors ?? [], ballotsOf(d)),
    n = turnoutOf(d),
    leads = desk.facilitates && !page; // in the room the facilitator's own ballot comes last
  const frozen = <p class="note d-block">{t("web/frozen")}</p>;
  return (
    <>
      <Rounds desk={desk} />
      {!page && d.closesAt && <p>{closes(d)}</p>}
      {!leads && <Voting desk={desk} />}
      <p class="tally" role={desk.facilitates ? "status" : undefined}>
        {onSlips(d) ? t("web/slips-how") : t("web/voted-of", { n: n.voted, all: n.voted + n.awaited })}
        {n.consulted > 0 && ` ${t("web/advised-of", { n: n.advised, all: n.consulted })}`}
      </p>
      {desk.facilitates && !desk.folded && waiting.length > 0 && (
        <p class="note d-block">{t("web/awaited", { who: missing(waiting, desk.all) })}</p>
      )}
      <Objections desk={desk} />
      {page ? (
        frozen
      ) : (
        <LazyFold title={t("web/rule-of-this")}>
          {frozen}
          <Rule desk={desk} />
        </LazyFold>
      )}
      {desk.facilitates && <Lead desk={desk} />}
      {leads && <Voting desk={desk} />}
    </>
  );
}
