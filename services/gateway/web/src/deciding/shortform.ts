// What the short form for opening a vote shows and sends. The charter names no voters, and no rule where the group has
// one: the ledger builds both from the record, so they do not depend on what the leader may read.
import type { InitiativeViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { CharterJson, ElectorJson, RuleJson } from "../gen/tavolo/event/v1/decision_pb";
import { type Plan, electorsOf, firstPlan, ruleOf, withRule } from "./plan";
import { rollOf, withTotals } from "./totals";

export interface ShortForm {
  charter: CharterJson;
  // The expected rule and voters, only to describe them.
  plan: Plan;
  rule: RuleJson;
  electors: ElectorJson[];
}

interface Input {
  view: SessionViewJson;
  group: InitiativeViewJson;
  // The leader may read the constituency of each person.
  reads: boolean;
  // A rule that the leader chose instead of the standing rule.
  chosen?: RuleJson | undefined;
  now: number;
}

export function shortForm({ view, group, reads, chosen, now }: Input): ShortForm {
  const { seats = [], sides = [] } = view;
  const standing = (group.standingRules ?? []).findLast((r) => !r.since || Date.parse(r.since) <= now)?.rule;

  // A quorum refers to the whole group, so absent members belong to the electorate too.
  const quorum = standing?.quorum;
  const members = (group.participants ?? []).filter((p) => !p.forgotten && !p.mergedInto);
  const roll = quorum ? rollOf(seats, members) : seats;
  const came = new Set(seats.filter((s) => !s.absent).map((s) => s.participant));
  const counted = reads ? roll : withTotals(roll, came, { room: sides, enrolled: group.sides ?? [] });

  const first: Plan = quorum ? { ...firstPlan, who: "enrolled" } : firstPlan;
  const wanted = chosen ? { ...chosen, ...(quorum && { quorum }) } : standing;
  const plan = wanted ? withRule(first, wanted, electorsOf(first, counted)) : first;
  const electors = electorsOf(plan, counted);

  const charter: CharterJson = {
    ratification: "RATIFICATION_NONE",
    electorate: { rule: quorum ? "ELECTORATE_RULE_GROUP" : "ELECTORATE_RULE_HERE" },
  };
  if (standing && !chosen) {
    // The ledger knows who chairs; the description treats that tie as undecided.
    const rule: RuleJson = standing.tie === "TIE_CHAIR" ? { ...standing, tie: "TIE_DEFER", chair: "" } : standing;
    return { charter, plan, rule, electors };
  }

  const rule = ruleOf(plan, electors, sides);
  return { charter: { ...charter, rule }, plan, rule, electors };
}
