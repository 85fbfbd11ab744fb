// The vote or the result of an item, with only what the next step needs. The rest is in a drawer.
import { useEffect } from "preact/hooks";
import { Unlock } from "../choosing/later";
import { After } from "../deciding/after";
import { awaited } from "../deciding/ballots";
import { ballotsOf, boxed, onSlips } from "../deciding/box";
import { type Desk, inRounds } from "../deciding/desk";
import { useDesk } from "../deciding/itemdecisions";
import { Objections, Rounds, Rule } from "../deciding/later";
import { CloseVote, Hands, Late, LeadRounds, Missing } from "../deciding/lead";
import { missing } from "../deciding/missing";
import { Outcome } from "../deciding/outcome";
import { OwnRole } from "../deciding/ownrole";
import { OwnVote } from "../deciding/ownvote";
import { SecondCall, canCallAgain } from "../deciding/secondcall";
import { Preamble, Standing } from "../deciding/stands";
import { Terms } from "../deciding/terms";
import { turnoutOf } from "../deciding/turnout";
import { Voting } from "../deciding/ownballots";
import type { DecisionViewJson, ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { Here } from "../meeting/here";
import { hush } from "../parts/announce";
import { closes } from "../parts/closes";
import { Button } from "../parts/form";
import { Above } from "../parts/heading";
import { isAdopted } from "../parts/outcomelabel";
import { A } from "../parts/screen";
import { asks } from "../parts/summary";
import { address } from "../route";
import { own } from "../typed";
import { t } from "../words";
import { Drawer, type DrawerState } from "./drawer";
import { OfferMiscount } from "./miscount";
import { RequestActs, UsersRole } from "./outcomes";
import { opens } from "./tool";

const maxSeats = 40; // more seats are too narrow to tell apart

interface Props {
  here: Here;
  item: ItemViewJson;
  details: DrawerState;
}

export function Decisions({ votes, ...props }: Props & { votes: DecisionViewJson[] }) {
  const isOpen = votes.some((d) => d.phase === "DECISION_PHASE_OPEN");
  useEffect(() => (isOpen ? hush : undefined), [isOpen]); // "the vote is open" must not outlast the vote

  return (
    <Above.Provider value={3}>
      {votes.map((d) => (
        <Decision key={d.id} {...props} told={d} />
      ))}
    </Above.Provider>
  );
}

function Decision({ here, item, details, told }: Props & { told: DecisionViewJson }) {
  const desk = useDesk(here.workspace, here.view, told);
  const { d } = desk;
  const isOpen = d.phase === "DECISION_PHASE_OPEN";
  const isClosed = d.phase === "DECISION_PHASE_CLOSED";

  return (
    <section class="decided" aria-labelledby={`d-${d.id}`}>
      <h3 id={`d-${d.id}`} class={asks(d) === item.title ? "visually-hidden" : undefined}>
        {own(asks(d))}
      </h3>
      {isOpen || isClosed ? <Preamble desk={desk} /> : <Standing desk={desk} />}
      {isOpen && (onSlips(d) ? <OpenOnSlips desk={desk} /> : <OpenVote desk={desk} />)}
      {isClosed && <Result desk={desk} />}
      {isClosed && <OfferMiscount here={here} d={told} />}
      <Drawer name="decisions" state={details}>
        <p>
          <A href={address.decision(desk.workspace, desk.id)}>{t("web/console-decision-page")}</A>
        </p>
        {isOpen && <Rule desk={desk} />}
        {isClosed && (
          <>
            <OwnRole desk={desk} />
            <OwnVote desk={desk} />
            <Objections desk={desk} />
            <After desk={desk} />
          </>
        )}
      </Drawer>
    </section>
  );
}

// OpenVote has the names of a large room below its buttons, because that list shrinks with each ballot.
function OpenVote({ desk }: { desk: Desk }) {
  const { d } = desk;
  return (
    <>
      <Rounds desk={desk} />
      <Turnout desk={desk} />
      <div class="console-terms">
        <Terms d={d} all={desk.all} />
        <p class="note">
          {t(boxed(d) ? "web/console-secret" : "web/console-open")} {closes(d)}
        </p>
      </div>
      <Objections desk={desk} />
      {inRounds(d.charter?.rule) && <LeadRounds desk={desk} />}
      <Voting desk={desk} />
      <div class="console-foot">
        {boxed(d) ? <Unlock desk={desk} /> : <Hands desk={desk} />}
        <div class="last">
          <CloseVote desk={desk} />
        </div>
      </div>
      {desk.folded && !boxed(d) && <Missing desk={desk} />}
    </>
  );
}

function OpenOnSlips({ desk }: { desk: Desk }) {
  return (
    <>
      <div class="console-panel">
        <p>{t("web/slips-lead")}</p>
      </div>
      <div class="console-terms">
        <Terms d={desk.d} all={desk.all} />
        {desk.d.comparable?.[0] && <p class="note">{t("web/slips-comparable")}</p>}
      </div>
      <Voting desk={desk} />
      <CloseVote desk={desk} />
    </>
  );
}

// Turnout says how many have voted and, unless the vote is secret, who has not.
function Turnout({ desk }: { desk: Desk }) {
  const { d } = desk;
  const { voted, awaited: left, advised, consulted } = turnoutOf(d);
  const all = voted + left;
  const waiting = boxed(d) || desk.folded ? [] : awaited(d.electors ?? [], ballotsOf(d));

  return (
    <div class="console-panel">
      <p class="tally speaks" role="status">
        {t("web/voted-of", { n: voted, all })}
        {consulted > 0 && ` ${t("web/advised-of", { n: advised, all: consulted })}`}
      </p>
      {all <= maxSeats && (
        <div class="console-seats" aria-hidden="true">
          {Array.from({ length: all }, (_, n) => (
            <i key={`${n}`} class={n < voted ? "voted" : undefined} />
          ))}
        </div>
      )}
      {waiting.length > 0 && <p>{t("web/awaited", { who: missing(waiting, desk.all) })}</p>}
      {!desk.folded && <Late desk={desk} />}
    </div>
  );
}

function Result({ desk }: { desk: Desk }) {
  const { d } = desk;
  const addTask = opens("task", { item: d.item, belongsTo: d.id });

  return (
    <>
      <div class="console-panel">
        <Outcome d={d} all={desk.all} />
      </div>
      {isAdopted(d.summary) && (
        <div class="console-foot">
          <RequestActs d={d} />
          <Button look="small" onClick={addTask}>
            {t("web/duty-add")}
          </Button>
        </div>
      )}
      <p class="median">
        <UsersRole decision={desk.id} />
      </p>
      {canCallAgain(desk) && <SecondCall desk={desk} />}
    </>
  );
}
