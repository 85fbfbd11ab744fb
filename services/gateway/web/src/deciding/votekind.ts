// Whether a vote decides or asks, and the terms that record it. Only the group's usual rule chooses beforehand, because
// the answer decides the role of service users.
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { TextJson } from "../gen/tavolo/command/v1/text_pb";
import type { CharterJson } from "../gen/tavolo/event/v1/decision_pb";
import type { Problems } from "../parts/form";
import { type Kind, kindOf, lastWordOf } from "../sheets/kind";
import { type RequestTerms, daysToAnswer, hasValidDay, termsProblems, usualTerms } from "../sheets/requestterms";

export interface VoteKind {
  kind: Kind | undefined;
  terms: RequestTerms;
  // The member who answers this request for the management. Empty: as for the group's other requests.
  confirmer: string;
  usualLastWord: string | undefined;
  hasUsualConfirmer: boolean;
}

// ChosenKind is what the sheet of an agreement held before someone disagreed.
export type ChosenKind = Pick<VoteKind, "kind" | "terms">;

export const usualKind = ({ usualRule, management }: SessionViewJson): VoteKind => ({
  kind: kindOf(usualRule?.lastWord),
  terms: usualTerms(),
  confirmer: "",
  usualLastWord: usualRule?.lastWord,
  hasUsualConfirmer: Boolean(management?.participant),
});

export function kindProblems({ kind, terms }: VoteKind): Problems {
  if (!kind) return { "decide-kind": { key: "web/kind-lacks" } };
  return kind === "asked" ? termsProblems("decide", terms) : {};
}

// kindTerms states nothing until the kind is chosen.
export function kindTerms({ kind, terms, confirmer, usualLastWord }: VoteKind): {
  charter: CharterJson;
  ratifier?: TextJson;
} {
  if (kind !== "asked") return { charter: kind ? { ratification: "RATIFICATION_NONE" } : {} };

  const body = terms.body?.trim();
  // The first step announces these terms too. A wrong day must not be refused there, where it cannot be corrected.
  const confirmWithinDays = hasValidDay(terms) ? daysToAnswer(terms) : 0;
  const advice: CharterJson = { ratification: "RATIFICATION_NONE", onlyAdvises: true, openQuestion: terms.isQuestion };
  if (body) return { charter: { ...advice, toOtherBody: true, confirmWithinDays }, ratifier: { clear: body } };

  const isAdvice = terms.isQuestion || lastWordOf(kind, usualLastWord) === "LAST_WORD_ADVICE";
  return { charter: { ...(isAdvice ? advice : { ratification: "RATIFICATION_MERIT" }), confirmer, confirmWithinDays } };
}
