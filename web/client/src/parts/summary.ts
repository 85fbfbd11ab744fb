// Reads the summary of a decision, which the server computes (docs/rules/decision-rules.md).
import { wordingInLanguage } from "../gaps";
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { SummaryJson } from "../gen/tavolo/feed/v1/summary_pb";
import { own } from "../typed";
import { t } from "../words";

export interface Summarized {
  id?: string;
  outcome?: string | number;
  summary?: SummaryJson;
}

// asks returns the current wording, or a note that the text was deleted.
export const asks = (d: Summarized): string => wordingInLanguage(d.summary?.wording) || t("web/text-gone");

// titleOf returns the title of an item, a meeting or a group, or a note that it was deleted.
export const titleOf = ({ title }: { title?: string | undefined }): string => own(title || t("web/text-gone"));

// isOutcome reports whether a decision has closed, or is one member's request.
export const isOutcome = ({ phase }: { phase?: string }): boolean =>
  phase === "DECISION_PHASE_CLOSED" || phase === "DECISION_PHASE_ASKED";

// hasAgreements reports whether a meeting has an outcome that took those present from the attendance.
export const hasAgreements = (view: SessionViewJson | undefined): boolean =>
  (view?.items ?? []).some((item) =>
    item.decisions?.some((d) => (d.summary?.way || d.showOfHands) && d.phase === "DECISION_PHASE_CLOSED"),
  );

// pending reports whether the decision waits to be carried out.
export const pending = (d: Summarized): boolean => d.summary?.waitsFor === "implementation";
