// Says what an outcome was before a correction, like outcometext.Former.
import type { FormerKindJson, OutcomeChangeJson } from "../gen/tavolo/event/v1/comparison_pb";
import type { FollowedJson, MatterJson, OutcomeJson } from "../gen/tavolo/event/v1/decision_pb";
import { type Key, t } from "../words";

const kinds: Partial<Record<FormerKindJson, Key>> = {
  FORMER_KIND_DECISION: "web/former-decision",
  FORMER_KIND_REQUEST: "web/former-request",
  FORMER_KIND_REQUEST_TO_OTHERS: "web/former-request-others",
  FORMER_KIND_QUESTION: "web/former-question",
  FORMER_KIND_QUESTION_TO_OTHERS: "web/former-question-others",
  FORMER_KIND_MEMBER_REQUEST: "web/former-member",
  FORMER_KIND_MEMBER_REQUEST_TO_OTHERS: "web/former-member-others",
  FORMER_KIND_MANAGEMENT_TOLD: "web/former-management-told",
  FORMER_KIND_MANAGEMENT_HEARD: "web/former-management-heard",
  FORMER_KIND_OTHERS_TOLD: "web/former-others-told",
  FORMER_KIND_OTHERS_HEARD: "web/former-others-heard",
};

const matters: Partial<Record<MatterJson, Key>> = {
  MATTER_UNSPECIFIED: "web/former-no-matter",
  MATTER_PLANS: "web/former-plans",
  MATTER_SERVICE: "web/former-service",
  MATTER_GROUP: "web/former-group",
};

const results: Partial<Record<OutcomeJson, Key>> = {
  OUTCOME_UNSPECIFIED: "web/former-result",
  OUTCOME_ADOPTED: "web/former-adopted",
  OUTCOME_REJECTED: "web/former-rejected",
  OUTCOME_NO_DECISION: "web/former-undecided",
};

const followed: Partial<Record<FollowedJson, Key>> = {
  FOLLOWED_YES: "web/former-followed",
  FOLLOWED_IN_PART: "web/former-followed-in-part",
  FOLLOWED_NO: "web/former-not-followed",
};

export function formerWords(change: OutcomeChangeJson = {}): string {
  const keys: (Key | false | undefined)[] = [
    change.kindBefore && kinds[change.kindBefore],
    change.matter && matters[change.matterBefore ?? "MATTER_UNSPECIFIED"],
    change.result && results[change.outcomeBefore ?? "OUTCOME_UNSPECIFIED"],
    change.followedBefore && followed[change.followedBefore],
    change.count && "web/former-count",
    change.wording && "web/former-wording",
  ];
  return keys.flatMap((key) => (key ? t(key) : [])).join(" ");
}
