// Whether a vote decides or asks, what it is about, and the terms that record both. Only the group's usual rule chooses
// the kind beforehand, because the answer decides the role of service users.
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { TextJson } from "../gen/tavolo/command/v1/text_pb";
import type { CharterJson } from "../gen/tavolo/event/v1/decision_pb";
import { textOf } from "../marks/fields";
import type { Problems } from "../parts/form";
import { type Kind, kindOf, lastWordOf } from "../sheets/kind";
import { type About, hasMatter, matterProblems, matterTerms } from "../sheets/matter";
import { type RequestTerms, daysToAnswer, hasValidDay, termsProblems, usualTerms } from "../record/requestterms";

export interface VoteKind extends About {
  kind: Kind | undefined;
  terms: RequestTerms;
  // The member who answers this request for the management. Empty: as for the group's other requests.
  confirmer: string;
  usualLastWord: string | undefined;
  hasUsualConfirmer: boolean;
}

// ChosenKind is what an agreement held before someone disagreed with it or denied it.
export type ChosenKind = Pick<VoteKind, "kind" | "terms" | keyof About>;

export const usualKind = ({ usualRule, management }: SessionViewJson): VoteKind => ({
  kind: kindOf(usualRule?.lastWord),
  terms: usualTerms(),
  confirmer: "",
  usualLastWord: usualRule?.lastWord,
  hasUsualConfirmer: Boolean(management?.participant),
});

export function kindProblems(vote: VoteKind): Problems {
  if (!vote.kind) return { "decide-kind": { key: "web/kind-lacks" } };
  return {
    ...(hasMatter(vote) && matterProblems("decide", vote)),
    ...(vote.kind === "asked" && termsProblems("decide", vote.terms)),
  };
}

// kindTerms states nothing until the kind is chosen.
export function kindTerms(vote: VoteKind): { charter: CharterJson; ratifier?: TextJson } {
  const { kind, terms, confirmer, usualLastWord } = vote;
  const matter = matterTerms(vote);
  if (kind !== "asked") return { charter: kind ? { ratification: "RATIFICATION_NONE", ...matter } : {} };

  const body = terms.body?.trim();
  // The first step announces these terms too. A wrong day must not be refused there, where it cannot be corrected.
  const confirmWithinDays = hasValidDay(terms) ? daysToAnswer(terms) : 0;
  const advice: CharterJson = { ratification: "RATIFICATION_NONE", onlyAdvises: true, openQuestion: terms.isQuestion };
  if (body) return { charter: { ...advice, toOtherBody: true, confirmWithinDays }, ratifier: textOf(body) };

  const isAdvice = terms.isQuestion || lastWordOf(kind, usualLastWord) === "LAST_WORD_ADVICE";
  const lastWord: CharterJson = isAdvice ? advice : { ratification: "RATIFICATION_MERIT" };
  return { charter: { ...lastWord, ...matter, confirmer, confirmWithinDays } };
}

// kindIn returns undefined if one person decides alone, which is not the group's decision.
export function kindIn({ onlyAdvises, ratification, rule }: CharterJson = {}): Kind | undefined {
  if (onlyAdvises || ratification === "RATIFICATION_MERIT") return "asked";
  return rule?.method === "METHOD_SOLE" ? undefined : "decided";
}
