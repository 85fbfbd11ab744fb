// A show of hands in the notebook: who votes in it, and how it reads before the server has counted it.
import type { DecisionViewJson, ParticipantViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { ChoiceJson } from "../gen/tavolo/event/v1/decision_pb";
import type { SummaryJson } from "../gen/tavolo/feed/v1/summary_pb";
import { type Hands, type HandsRoom, handsResult } from "./handsresult";

export function handsRoom(view: SessionViewJson, voters: string[], members: ParticipantViewJson[]): HandsRoom {
  const isAbsent = ({ participant = "", body, guest }: ParticipantViewJson) =>
    !body && !guest && !voters.includes(participant);
  const chair = view.seats?.find((seat) => seat.offices?.includes("OFFICE_CHAIR"))?.participant;
  return { rule: view.usualRule?.rule, voters, absent: members.filter(isAbsent).length, chair };
}

// votersOf returns the people whom a correction keeps, or undefined if those in the room count. Correcting a tap asks
// no one else, and nor does a correction after the close.
export function votersOf(view: SessionViewJson, d: DecisionViewJson | undefined): string[] | undefined {
  const isPastAgreement = view.session?.phase === "SESSION_PHASE_CLOSED" && d?.summary?.way === "agreement";
  const asked = d?.showOfHands ? d.ballots : isPastAgreement ? d.electors?.filter((e) => e.present) : undefined;
  const attended = new Set(view.seats?.filter((seat) => !seat.absent).map((seat) => seat.participant));
  return asked?.map(({ participant = "" }) => participant).filter((who) => attended.has(who));
}

export function handsOf({ showOfHands, ballots = [] }: DecisionViewJson): Hands | undefined {
  const chose = (choice: ChoiceJson) => ballots.filter((b) => b.choice === choice).map((b) => b.participant ?? "");
  if (!showOfHands) return undefined;
  return { against: chose("CHOICE_AGAINST"), abstaining: chose("CHOICE_ABSTAIN"), byMajority: true };
}

const labels = { rejected: "rejected", undecided: "no_decision", unknown: "voting" };

// uncounted returns the fields of an unsent show of hands. `adopted` is its summary if it passes.
export function uncounted(room: HandsRoom, hands: Hands, adopted: SummaryJson): DecisionViewJson {
  const { against, abstaining } = hands;
  const { inFavour, outcome = "unknown" } = handsResult(room, hands);
  const choiceOf = (who: string): ChoiceJson =>
    against.includes(who) ? "CHOICE_AGAINST" : abstaining.includes(who) ? "CHOICE_ABSTAIN" : "CHOICE_FOR";

  return {
    phase: "DECISION_PHASE_CLOSED",
    showOfHands: true,
    ballots: room.voters.map((participant) => ({ participant, choice: choiceOf(participant) })),
    tally: { for: `${inFavour}`, against: `${against.length}`, abstain: `${abstaining.length}` },
    summary: outcome === "adopted" ? adopted : { ...adopted, label: labels[outcome] },
  };
}
