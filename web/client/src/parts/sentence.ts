import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { type Key, label, t } from "../words";

// lacksSide reports whether a proposal failed for want of one side, which the totals alone do not show.
const lacksSide = (d: DecisionViewJson): boolean =>
  d.outcome === "OUTCOME_REJECTED" && d.charter?.rule?.method === "METHOD_CONSTITUENCIES" && Number(d.tally?.for ?? 0) > Number(d.tally?.against ?? 0);

// whyOutcome says whether the second call decided, and why there is no decision, what settled a tie, or that a side was missing.
export const whyOutcome = (d: DecisionViewJson): string | undefined => {
  if (d.count?.atOpening) return t("web/short-at-opening");
  const why = d.undecided ? t(`outcome_reason/${d.undecided}` as Key) : label("outcome_reason", d.outcomeReason) ?? (lacksSide(d) ? t("web/side-missing") : undefined);
  if (d.charter?.rule?.call !== 2 || d.phase !== "DECISION_PHASE_CLOSED") return why;
  return [t("outcome_reason/second_call"), why].filter(Boolean).join(". ");
};
