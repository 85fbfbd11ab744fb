// Says why a person had their role, in the words of the decision's page (internal/peopletext).
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { sentence } from "../parts/sentence";
import { type Key, t } from "../words";

const keys: Record<string, Key> = {
  absent: "web/you-vote-unused",
  advice_adopted: "web/you-advice-adopted",
  advice_given: "web/you-advice-given",
  agreed: "web/you-agreed",
  binding_vote: "web/you-binding-vote",
  consent: "web/you-consent",
  delegated_power: "web/you-delegated-power",
  implementation_refused: "web/you-implementation-refused",
  informed_only: "web/you-informed-only",
  objection_dismissed: "web/you-objection-dismissed",
  overridden: "web/you-overridden",
  precommitted: "web/you-precommitted",
  proxy_out_of_constituency: "web/you-proxy-out-of-constituency",
  silent: "web/you-silent",
  through_delegate: "web/you-through-delegate",
  token_vote: "web/you-token-vote",
  veto: "web/you-veto",
  voice_only: "web/you-voice-only",
};

export function ownReason({ summary }: DecisionViewJson, reason = ""): string {
  const isRequest = reason === "needs_ratification" || (reason === "advice_given" && summary?.kind === "request");
  if (isRequest) return t(summary?.request?.toOtherBody ? "web/you-asked-others" : "web/you-needs-ratification");

  const key = keys[reason];
  return key ? t(key) : sentence("reason", reason);
}
