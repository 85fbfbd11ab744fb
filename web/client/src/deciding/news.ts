// What is new between two states of a decision, in a meeting and on the decision's own page.
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { chosen } from "../parts/badges";
import type { News } from "../parts/news";
import { outcomeLabel } from "../parts/outcomelabel";
import { label, t } from "../words";

export function decisionNews(old: DecisionViewJson | undefined, d: DecisionViewJson): News[] {
  const about = { question: d.summary?.wording ?? d.question ?? "" };
  if (d.phase === old?.phase) {
    const isCorrected = (d.correctedBallots ?? []).length > (old?.correctedBallots ?? []).length;
    return isCorrected ? [{ key: "web/news-corrected", with: about }, ...resultNews(d)] : [];
  }

  if (d.phase === "DECISION_PHASE_CANCELLED") return [{ key: "web/news-cancelled", with: about }];
  if (d.phase === "DECISION_PHASE_OPEN") return [{ key: "web/news-open", with: about }];
  if (d.phase !== "DECISION_PHASE_CLOSED") return [];
  return [
    { key: d.summary?.way || d.showOfHands ? "web/news-written" : "web/news-closed", with: about },
    ...resultNews(d),
  ];
}

// resultNews adds the label where it says more: a request that passed is "To be sent".
function resultNews(d: DecisionViewJson): News[] {
  const winners = (d.options ?? []).filter((o) => o.place).sort((a, b) => (a.place ?? 0) - (b.place ?? 0));
  const won = chosen({ winners: winners.map((o) => o.id ?? ""), winnerTitles: winners.map((o) => o.title ?? "") });
  const outcome =
    d.options?.length && d.outcome === "OUTCOME_REJECTED" ? t("web/came-nothing") : label("outcome", d.outcome);
  if (!outcome) return [];

  const later = d.outcome === "OUTCOME_ADOPTED" && d.summary?.label !== "decided" && outcomeLabel(d.summary).label;
  return [
    {
      key: "web/news-result",
      with: { result: [won || outcome, later].filter(Boolean).join(". ") },
      shown: true,
      resultOf: d.id ?? "",
    },
  ];
}
