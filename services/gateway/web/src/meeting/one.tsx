// The main button of the live session. It names the one thing that the person can do now, and never moves: take a
// seat, raise or lower the hand, end a turn, vote, change the vote.
import { signal } from "@preact/signals";
import { awaited, aboutBallot, aboutAdvice, type Given } from "../deciding/ballots";
import { ballotsOf, onSlips } from "../deciding/box";
import { choiceName } from "../deciding/choicename";
import { useStanding } from "../deciding/delivered";
import { type Desk, castBy, deskOf } from "../deciding/desk";
import { useIsSending } from "../deciding/sending";
import { useOwn } from "../deciding/voting";
import type { DecisionViewJson, ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { ElectorJson } from "../gen/tavolo/event/v1/decision_pb";
import { me } from "../me";
import { isSecret, outbox } from "../offline/outbox";
import { Button } from "../parts/form";
import { named } from "../parts/people";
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
  unsent: boolean;
  // The unsent ballot has only just left.
  isSending: boolean;
  // An unsent ballot is secret, and so lost if the page closes.
  needsPage: boolean;
}

// Ballots cast from this page that the live document may not contain yet.
const cast = signal<string[]>([]);
const ballotOf = (d: DecisionViewJson, e: ElectorJson): string => `${d.id} ${e.participant} ${d.consentRound ?? 0}`;
export const noteCast = ({ d, e }: Vote): void => {
  cast.value = [...cast.value, ballotOf(d, e)];
};

// useVote finds the open vote. People who have voted can change their ballot; a ballot in the outbox counts as cast.
export function useVote(here: Here, item: ItemViewJson | undefined): Vote | undefined {
  const mine = here.mine ?? "",
    unsent = outbox().unsent.value;
  const ballot = unsent.find((u) => !u.refused && u.about.startsWith("ballot:"));
  const isSending = useIsSending(ballot);
  if (!here.takesPart || !mine) return undefined;
  for (const d of item?.decisions ?? []) {
    if (d.phase !== "DECISION_PHASE_OPEN" || d.stopped || d.reworded) continue;
    const electors = d.electors ?? [],
      id = d.id ?? "",
      waits = (e: ElectorJson) =>
        cast.value.includes(ballotOf(d, e)) ||
        unsent.some(
          (u) => !u.refused && [aboutBallot, aboutAdvice].some((about) => u.about === about(id, e.participant ?? "")),
        );
    const due = awaited(electors, ballotsOf(d)),
      can = onSlips(d) ? [] : castBy(mine, electors).filter((e) => e.present || e.proxy),
      advises = electors.find((e) => e.participant === mine && e.standing === "STANDING_CONSULTED");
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
      unsent: ballot !== undefined,
      isSending,
      needsPage: unsent.some(isSecret),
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
  const asked = useOwn(desk, castBy(here.mine ?? "", d.electors ?? [])),
    advises = e.standing === "STANDING_CONSULTED",
    about = advises ? aboutAdvice(desk.id, who) : aboutBallot(desk.id, who);
  const given = advises
      ? { choice: d.advice?.find((a) => a.participant === who)?.advice as Given }
      : asked.ballots?.ballots?.find((b) => b.decision === desk.id && b.participant === who),
    [stands] = useStanding(about, given, asked.answers);
  // A shared device must not show the choice to the next person, and an entered ballot has a notice of its own.
  const choice =
    stands.is !== "sent" || me.value?.shared || stands.origin === "BALLOT_ORIGIN_ENTERED"
      ? ""
      : choiceName(desk, stands.choice, advises);
  return (
    <Button class="one" look={owes ? "main" : "plain"} onClick={open}>
      {owes
        ? who === here.mine
          ? t(advises ? "web/advice-give" : "web/vote-now")
          : t("web/room-vote-for", { who: named(here.all, who) })
        : stands.is === "unsent"
          ? t(vote.isSending ? "web/vote-sending" : "web/vote-unsent")
          : choice
            ? t("web/room-voted", { choice })
            : t(advises ? "web/advice-change" : stands.is === "none" && e.proxy ? "web/vote-now" : "web/vote-change")}
    </Button>
  );
}
