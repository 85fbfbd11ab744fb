// A show of hands in the notebook: who votes in it, and how it reads before the server has counted it.
import type { DecisionViewJson, ParticipantViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { ChoiceJson, TallyJson } from "../gen/tavolo/event/v1/decision_pb";
import { type Hands, type HandsResult, type HandsRoom, handsResult, totalsResult } from "./handsresult";
import { votesIn } from "./totals";

// handsRoom takes the rule of `recorded` if that is a show of hands, because a correction keeps it.
export function handsRoom(
  view: SessionViewJson,
  voters: string[],
  members: ParticipantViewJson[],
  recorded?: DecisionViewJson,
): HandsRoom {
  const isAbsent = ({ participant = "", body, guest }: ParticipantViewJson) =>
    !body && !guest && !voters.includes(participant);
  const chair = view.seats?.find((seat) => !seat.absent && seat.offices?.includes("OFFICE_CHAIR"))?.participant;
  const rule = (recorded?.showOfHands && recorded.charter?.rule) || view.usualRule?.rule;
  return { rule, voters, absent: members.filter(isAbsent).length, chair };
}

// lacksNames reports whether an outcome is a vote of which only the result or the totals were written down.
export const lacksNames = (d: DecisionViewJson): boolean => Boolean(d.showOfHands) && !d.ballots?.length;

// totalsOf returns the totals of such a vote, if it has any.
export const totalsOf = (d: DecisionViewJson): TallyJson | undefined =>
  lacksNames(d) && votesIn(d.tally) > 0 ? d.tally : undefined;

export function handsOf({ showOfHands, ballots = [] }: DecisionViewJson): Hands | undefined {
  const chose = (choice: ChoiceJson) => ballots.filter((b) => b.choice === choice).map((b) => b.participant ?? "");
  if (!showOfHands || ballots.length === 0) return undefined;
  return { against: chose("CHOICE_AGAINST"), abstaining: chose("CHOICE_ABSTAIN"), byMajority: true };
}

export const choiceIn = ({ against, abstaining }: Hands, who: string): ChoiceJson =>
  against.includes(who) ? "CHOICE_AGAINST" : abstaining.includes(who) ? "CHOICE_ABSTAIN" : "CHOICE_FOR";

// withChoice returns the hands after one person's is corrected. Without a choice she raised none.
export function withChoice(hands: Hands, who: string, choice: ChoiceJson | undefined): Hands {
  const row = (names: string[], ofRow: ChoiceJson) => [
    ...names.filter((name) => name !== who),
    ...(choice === ofRow ? [who] : []),
  ];
  return {
    ...hands,
    against: row(hands.against, "CHOICE_AGAINST"),
    abstaining: row(hands.abstaining, "CHOICE_ABSTAIN"),
  };
}

// peopleWith returns who was there for an outcome, once that is corrected for one person.
export function peopleWith({ correctable }: DecisionViewJson, who: string, wasThere: boolean): string[] {
  const others = (correctable?.people ?? []).filter((other) => other !== who);
  return wasThere ? [...others, who] : others;
}

const labels = { rejected: "rejected", undecided: "no_decision", unknown: "voting" };

const withResult = (d: DecisionViewJson, { outcome }: HandsResult): DecisionViewJson => ({
  ...d,
  showOfHands: true,
  summary: { ...d.summary, way: "", ...(outcome !== "adopted" && { label: labels[outcome ?? "unknown"] }) },
});

// withHands returns an outcome as an unsent show of hands. Its summary must be that of an outcome that passed.
export function withHands(d: DecisionViewJson, room: HandsRoom, hands: Hands): DecisionViewJson {
  const result = handsResult(room, hands);
  return {
    ...withResult(d, result),
    ballots: room.voters.map((participant) => ({ participant, choice: choiceIn(hands, participant) })),
    tally: { for: `${result.inFavour}`, against: `${hands.against.length}`, abstain: `${hands.abstaining.length}` },
  };
}

// withTotals is withHands for a vote without names.
export const withTotals = (d: DecisionViewJson, room: HandsRoom, tally: TallyJson): DecisionViewJson => ({
  ...withResult(d, totalsResult(room, tally)),
  tally,
});
