// What closing an open vote does now, in the terms of its rule (docs/rules/decision-rules.md). It predicts no result
// from ballots, which stay hidden until the close.
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { standing } from "./objections";

export type Effect = "no-quorum" | "objection" | "silence" | "missing-is-no" | "missing-is-lost";

// closingEffect returns what the leader must know; undefined if everyone has voted and nothing stands in the way.
export function closingEffect(d: DecisionViewJson, awaited: number): Effect | undefined {
  const rule = d.charter?.rule;
  if (d.quorumsNow?.some((q) => q.present !== undefined && q.present < (q.needed ?? 0))) return "no-quorum";
  if (rule?.method === "METHOD_CONSENT" || rule?.method === "METHOD_CONSENSUS") {
    if (standing(d).length > 0) return "objection";
    return awaited > 0 ? "silence" : undefined;
  }
  if (awaited === 0) return undefined;

  const bases = [rule, ...(rule?.constituencies ?? [])].map((part) => part?.base);
  return bases.includes("BASE_PRESENT") || bases.includes("BASE_MEMBERS") ? "missing-is-no" : "missing-is-lost";
}
