// The totals of a vote without names, as they are typed from paper.
import type { TallyJson } from "../gen/tavolo/event/v1/decision_pb";

// An empty total is unknown.
export type TypedTotals = Record<"for" | "against" | "abstain", string>;

export const isCount = (s: string): boolean => /^\d+$/.test(s.trim());

export const votesIn = ({ for: yes, against, abstain }: TallyJson = {}): number =>
  Number(yes ?? 0) + Number(against ?? 0) + Number(abstain ?? 0);

export function typedTotals(tally: TallyJson | undefined): TypedTotals {
  if (!tally) return { for: "", against: "", abstain: "" };

  const { for: yes = "0", against = "0", abstain = "0", abstainUnknown } = tally;
  return { for: yes, against, abstain: abstainUnknown ? "" : abstain };
}

// tallyOf returns nothing unless the votes for and against are both known, and someone voted.
export function tallyOf(typed: TypedTotals): TallyJson | undefined {
  const { for: yes, against, abstain } = typed;
  if (![yes, against, abstain || "0"].every(isCount) || votesIn(typed) === 0) return undefined;

  const abstentions = abstain ? { abstain: `${Number(abstain)}` } : { abstainUnknown: true };
  return { for: `${Number(yes)}`, against: `${Number(against)}`, ...abstentions };
}
