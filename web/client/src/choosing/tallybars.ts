// What the projector draws of a vote for and against.
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { TallyJson } from "../gen/tavolo/event/v1/decision_pb";
import type { Key } from "../words";

interface TallyBar {
  choice: "for" | "against" | "abstain";
  label: Key;
  votes: number | undefined;
}

// tallyBars returns no bars if no votes were counted, as in an agreement.
export function tallyBars(tally: TallyJson = {}): TallyBar[] {
  const abstentions = tally.abstainUnknown ? undefined : Number(tally.abstain ?? 0);
  const bars: TallyBar[] = [
    { choice: "for", label: "web/count-for", votes: Number(tally.for ?? 0) },
    { choice: "against", label: "web/count-against", votes: Number(tally.against ?? 0) },
    { choice: "abstain", label: "web/count-abstain", votes: abstentions },
  ];
  return bars.some(({ votes }) => votes) ? bars : [];
}

const looksAdopted = ({ outcome, tally }: DecisionViewJson): boolean =>
  outcome === "OUTCOME_REJECTED" && Number(tally?.for ?? 0) > Number(tally?.against ?? 0);

// minimumInVotes returns the rule's minimum of people in favour, or 0 if the bars count weights and not people.
// The projector gets no list of voters, so it finds equal weights above 1 by comparing the heads with the votes.
function minimumInVotes({ charter, count, ruleNotes, tally }: DecisionViewJson): number {
  const minimum = charter?.rule?.minMembersFor ?? 0;
  const headsMatchVotes = count?.conditions?.some(
    (c) => !c.of?.length && Number(c.needed) === minimum && c.for === tally?.for,
  );
  return headsMatchVotes && !ruleNotes?.includes("RULE_NOTE_WEIGHTS_DIFFER") ? minimum : 0;
}

// shortfall returns the votes that a rejected proposal would have needed, if its bars alone would suggest that it passed.
export function shortfall(d: DecisionViewJson): number | undefined {
  const [threshold] = d.count?.conditions ?? [];
  const byThreshold = threshold?.of?.length ? 0 : Number(threshold?.needed ?? 0);
  const needed = Math.max(byThreshold, minimumInVotes(d));
  return looksAdopted(d) && needed > Number(d.tally?.for ?? 0) ? needed : undefined;
}

// lacksRequiredYes reports whether a proposal with enough votes failed for want of certain people's.
export function lacksRequiredYes(d: DecisionViewJson): boolean {
  const { requiresFor = [], minMembersFor = 0 } = d.charter?.rule ?? {};
  return looksAdopted(d) && shortfall(d) === undefined && (requiresFor.length > 0 || minMembersFor > 0);
}
