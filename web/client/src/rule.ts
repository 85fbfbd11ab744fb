// Who has a vote, and how many votes are enough. How a vote was counted, and whether there was a quorum, says the server alone
// (DecisionView.count, quorumsNow).
import type { DecisionViewJson } from "./gen/tavolo/api/v1/record_pb";
import type { ElectorJson, FractionJson, ThresholdJson } from "./gen/tavolo/event/v1/decision_pb";

const binding = ["STANDING_BINDING_VOTE", "STANDING_CONSENT", "STANDING_VETO", "STANDING_DELEGATED"];

// votes tells whether an elector has a vote: a binding standing, and does not stay out.
export const votes = (e: ElectorJson): boolean => binding.includes(String(e.standing)) && !e.recused;

// votersN is how many have a vote, also where only the count is known.
export const votersN = (d: DecisionViewJson): number => d.turnout ? d.turnout.voters ?? 0 : (d.electors ?? []).filter(votes).length;

// needed is how many votes are enough if everybody votes, before anybody has: more than half, or at least a share, or at least so many.
export function needed(threshold: ThresholdJson | undefined, base: number): number {
  if (threshold?.votes !== undefined) return Number(threshold.votes);
  if (threshold?.fraction) return atLeast(threshold.fraction, base);
  return Math.floor(base / 2) + 1;
}

// atLeast is the least whole number that is a share of a base.
const atLeast = (f: FractionJson, base: number): number => Math.ceil(base * (f.numerator ?? 0) / (f.denominator || 1));
