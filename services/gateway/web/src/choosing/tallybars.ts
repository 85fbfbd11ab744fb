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

// shortfall returns the votes that a rejected proposal would have needed, if its bars alone would suggest that it passed.
export function shortfall({ outcome, tally, count }: DecisionViewJson): number | undefined {
  const inFavour = Number(tally?.for ?? 0);
  const needed = Number(count?.conditions?.find(({ of }) => !of?.length)?.needed ?? 0);
  const looksAdopted = outcome === "OUTCOME_REJECTED" && inFavour > Number(tally?.against ?? 0);
  return looksAdopted && needed > inFavour ? needed : undefined;
}
