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

// votersOf returns those who were asked in a recorded show of hands, because correcting it asks no one else.
export const votersOf = (d: DecisionViewJson | undefined): string[] | undefined =>
  d?.showOfHands ? d.ballots?.map(({ participant = "" }) => participant) : undefined;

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
