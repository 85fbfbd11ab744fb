// The one label of an outcome. It stands apart from outcomewords.ts, so that a list loads no code for sentences.
import type { SummaryJson } from "../gen/tavolo/feed/v1/summary_pb";
import { type Key, t } from "../words";

export interface OutcomeLabel {
  // A word or two, such as "Accepted in part".
  label: string;
  // Its colour. Empty: grey.
  tone: "go" | "wait" | "stop" | "";
}

const tones = {
  wait: ["voting", "questioned", "unsent", "waiting", "passed_on"],
  stop: ["refused", "reversed", "not_done", "overdue", "unanswered"],
  go: ["decided", "accepted", "accepted_in_part", "answered", "in_progress", "done"],
};

export const labelCode = (summary: SummaryJson | undefined): string => summary?.label ?? "";

// isAdopted reports whether something was decided, asked or told, whatever came of it.
export const isAdopted = (summary: SummaryJson | undefined): boolean =>
  !["", "struck", "preparing", "voting", "no_decision", "rejected"].includes(labelCode(summary));

export function outcomeLabel(summary: SummaryJson | undefined): OutcomeLabel {
  const code = labelCode(summary);
  const tone = (["wait", "stop", "go"] as const).find((name) => tones[name].includes(code)) ?? "";
  const { toOtherBody, body } = summary?.request ?? {};

  if (code === "waiting" && !toOtherBody) return { label: t("web/outcome-waits-management"), tone };
  if (/waiting|passed_on/.test(code) && body) return { label: t("web/outcome-waits-for", { body }), tone };
  if (code === "waiting") return { label: t("web/outcome-waits-answer"), tone };
  if (code === "unsent") return { label: t("web/outcome-not-sent"), tone };
  if (code === "replaced" && summary?.circumstances?.includes("asked_again")) {
    return { label: t("web/outcome-asked-again"), tone };
  }
  return { label: code && t(`outcome/${code}` as Key), tone };
}
