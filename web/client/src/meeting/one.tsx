// The main button of the live session. It names the one thing that the person can do now, and never moves: take a
// seat, raise or lower the hand, end a turn, vote, change the vote.
import { useEffect } from "preact/hooks";
import { awaited, isConsulted } from "../deciding/ballots";
import { ballotsOf, onSlips } from "../deciding/box";
import { choiceName } from "../deciding/choicename";
import { standingHere } from "../deciding/delivered";
import { type Desk, castBy, deskOf } from "../deciding/desk";
import { useOwn } from "../deciding/voting";
import type { DecisionViewJson, ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { ElectorJson } from "../gen/tavolo/event/v1/decision_pb";
import { me } from "../me";
import { type Unsent, isBallot, outbox } from "../offline/outbox";
import { hush, said } from "../parts/announce";
import { Button } from "../parts/form";
import { named } from "../parts/people";
import { useIsSending } from "../parts/sending";
import { type Key, t } from "../words";
import type { Doing } from "./doing";
import { type Here, where } from "./here";
import { endTurn } from "./turn";

// Vote is an open vote on the current item in which the person here can vote or advise.
export interface Vote {
  d: DecisionViewJson;
  desk: Desk;
  // The next ballot to cast: one's own, or that of a person who gave a proxy.
  e: ElectorJson;
  // The ballot has not been cast yet.
  owes: boolean;
  // A ballot of this vote that is in the outbox.
  unsent: Unsent | undefined;
}

// findVote finds the open vote. People who have voted can change their ballot; a ballot in the outbox counts as cast.
export function findVote(here: Here, item: ItemViewJson | undefined): Vote | undefined {
  const mine = here.mine ?? "";
  if (!here.takesPart || !mine) return undefined;
  for (const d of item?.decisions ?? []) {
    if (d.phase !== "DECISION_PHASE_OPEN" || d.stopped || d.reworded) continue;
    const electors = d.electors ?? [],
      waits = (e: ElectorJson) => standingHere(d, e).is !== "none";
    const due = awaited(electors, ballotsOf(d)),
      can = onSlips(d) ? [] : castBy(mine, electors).filter((e) => e.present || e.proxy),
      advises = electors.find((e) => e.participant === mine && isConsulted(e));
    const next = can.find((e) => due.includes(e) && !waits(e) && (e.participant === mine ? !e.proxy : true)),
      advised = (d.advice ?? []).some((a) => a.participant === mine);
    const e = next ?? can[0] ?? advises;
    if (!e) continue;
    const desk = deskOf(here.workspace, d, here.view, [], here.view.sequence ?? "0");
    return {
      d,
      desk,
      e,
      owes: next !== undefined || (e === advises && !advised && !waits(e)),
      unsent: outbox().unsent.value.find((u) => isBallot(u) && !u.refused && u.about.includes(`:${d.id}:`)),
    };
  }
  return undefined;
}

interface Props {
  here: Here;
  item: ItemViewJson | undefined;
  doing: Doing;
  vote: Vote | undefined;
  open: () => void;
}

export function One(props: Props) {
  return (
    <div class="own-hand">
      {props.vote ? <VoteOne key="vote" {...props} vote={props.vote} /> : <HandOne key="hand" {...props} />}
    </div>
  );
}

function HandOne({ here, item, doing }: Props) {
  const { speaking, hands = [] } = here.view.floor ?? {},
    mine = here.mine ?? "",
    speaks = speaking === mine,
    up = hands.includes(mine),
    called = here.present && here.view.circle?.next?.[0] === mine;
  const says: Key = !here.present
    ? "web/room-i-am-here"
    : called
      ? "web/circle-finish"
      : speaks
        ? "web/room-end-turn"
        : up
          ? "web/room-hand-lower"
          : "web/room-hand-raise";
  const press = () => {
    if (!here.present) {
      const of = { workspace: here.workspace, session: here.session };
      return void doing.tell("SessionService/SeatParticipants", { ...of, seats: [{ participant: mine }] });
    }
    if (called)
      return void doing.tell("SessionService/AnswerCircle", {
        workspace: here.workspace,
        session: here.session,
        participant: mine,
      });
    if (!item) return;
    if (speaks) return void endTurn(here, item, mine, doing);
    void doing.tell(up ? "ItemService/LowerHand" : "ItemService/RaiseHand", {
      ...where(here, item),
      participant: mine,
    });
  };
  return (
    <Button
      class="one"
      look={up && !called ? "plain" : "main"}
      busy={doing.busy}
      disabled={here.present && !item && !called}
      onClick={press}
    >
      {t(says)}
    </Button>
  );
}

function VoteOne({ here, vote, open }: Props & { vote: Vote }) {
  const { d, desk, e, owes } = vote,
    who = e.participant ?? "";
  const advises = isConsulted(e),
    stands = standingHere(d, e, useOwn(desk)),
    isSending = useIsSending(stands.unsent);

  // A confirmation must not outlast its ballot, which another device can replace.
  const confirmed = said.value?.message.with;
  const isOutdated =
    confirmed?.who === named(here.all, who) &&
    confirmed.choice &&
    stands.choice &&
    confirmed.choice !== choiceName(desk, stands.choice, advises);
  useEffect(() => {
    if (isOutdated) hush();
  }, [isOutdated]);

  // A shared device must not show the choice to the next person.
  const isCastByOther =
    stands.origin === "BALLOT_ORIGIN_ENTERED" || (stands.origin === "BALLOT_ORIGIN_PROXY" && who === here.mine);
  const choice =
    stands.is !== "sent" || me.value?.shared || isCastByOther ? "" : choiceName(desk, stands.choice, advises);
  return (
    <Button class="one" look={owes ? "main" : "plain"} onClick={open}>
      {owes
        ? who === here.mine
          ? t(advises ? "web/advice-give" : "web/vote-now")
          : t("web/room-vote-for", { who: named(here.all, who) })
        : stands.is === "unsent"
          ? t(isSending ? "web/vote-sending" : "web/vote-unsent")
          : choice
            ? t("web/room-voted", { choice })
            : t(advises ? "web/advice-change" : stands.is === "none" && e.proxy ? "web/vote-now" : "web/vote-change")}
    </Button>
  );
}
