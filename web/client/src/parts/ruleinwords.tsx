// The charter of a decision in words, with the figures that came of it.
import type { ComponentChildren } from "preact";
import { conditionNotes, voterNotes } from "./rulenotes";
import type { ConditionViewJson, DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { RuleJson, ThresholdJson } from "../gen/tavolo/event/v1/decision_pb";
import { votersN } from "../rule";
import { own } from "../typed";
import { constituency, day, label, list, t } from "../words";
import { type People, named } from "./people";
import { Empty } from "./screen";

export function RuleInWords({ d, all }: { d: DecisionViewJson; all: People }) {
  const charter = d.charter, rule = charter?.rule;
  if (!charter || !rule) return <Empty>{t("web/no-rule")}</Empty>;
  const names = (ids: string[] | undefined) => list((ids ?? []).map((p) => named(all, p)));
  const promised = label("role", charter.rolePromised), asked = label("role", charter.roleAsked);
  const conditions = conditionsOf(rule), quorum = quorumsOf(d), options = (d.options ?? []).filter((o) => o.id !== "none"), over = d.phase === "DECISION_PHASE_CLOSED";
  const voters = voterLines(d), notes = conditionNotes(d);
  return (
    <dl class="facts">
      <Fact of={t("web/rule-method")}>{label("method", rule.method)}</Fact>
      {options.length > 0 && <Fact of={t("web/rule-options")}>{list(options.map((o) => own(o.title || o.id || "")))}</Fact>}
      {d.standingRule && <Fact of={t("web/rule-standing")}>{d.standingRule.source}</Fact>}
      {voters.length > 0 && <Fact of={t("web/rule-electorate")}>{voters.map((line) => <p key={line}>{line}</p>)}</Fact>}
      {rule.holder && <Fact of={t("web/rule-holder")}>{named(all, rule.holder)}</Fact>}
      {conditions.length > 0 && <Fact of={t("web/rule-threshold")}>{conditions.map((c) => <Threshold key={c.of.join()} c={c} abstainUnknown={d.tally?.abstainUnknown} counted={d.count?.conditions?.find((x) => (x.of ?? []).join() === c.of.join())} />)}</Fact>}
      {notes.length > 0 && <Fact of={t("web/rule-conditions")}>{notes.map((line) => <p key={line}>{line}</p>)}</Fact>}
      {(rule.veto ?? []).length > 0 && <Fact of={t("web/rule-veto")}>{names(rule.veto)}</Fact>}
      {(rule.requiresFor ?? []).length > 0 && <Fact of={t("web/rule-requires")}>{names(rule.requiresFor)}</Fact>}
      {(rule.minMembersFor ?? 0) > 0 && <Fact of={t("web/rule-members")}>{t("web/at-least-people", { n: rule.minMembersFor ?? 0 })}</Fact>}
      <Fact of={t("web/rule-quorum")}>
        {quorum.length === 0 ? <p>{t(over ? "web/quorum-none" : "web/quorum-none-now")}</p> : quorum.map((q) => <p key={q}>{q}</p>)}
        {votersN(d) > 0 && <p class="note">{t("web/voters", { n: votersN(d) })}</p>}
      </Fact>
      {(conditions.length > 0 || options.length > 0) && rule.tie !== "TIE_UNSPECIFIED" && <Fact of={t("web/rule-tie")}>{label("tie", rule.tie)}{rule.chair && ` (${named(all, rule.chair)})`}</Fact>}
      <Fact of={t("web/rule-ratification")}>{label("ratification", charter.ratification) ?? t("ratification/none")}</Fact>
      {d.ratifier && <Fact of={t("web/rule-ratifier")}>{d.ratifier}</Fact>}
      {charter.precommittedBy && <Fact of={t("web/rule-precommitted")}>{named(all, charter.precommittedBy)}</Fact>}
      <Fact of={t("web/rule-ballots")}>{t(charter.onSlips ? "web/ballots-slips" : charter.secret ? "web/ballots-secret" : "web/ballots-open")}</Fact>
      {charter.implementer && <Fact of={t("web/rule-implementer")}>{named(all, charter.implementer)}</Fact>}
      {charter.due && <Fact of={t("web/rule-due")}>{day(charter.due)}</Fact>}
      {promised && <Fact of={t("web/role-promised")}>{promised}</Fact>}
      {asked && <Fact of={t("web/role-asked")}>{asked}</Fact>}
    </dl>
  );
}

// voterLines says "everyone" only if no note restricts it.
function voterLines(d: DecisionViewJson): string[] {
  const electorate = d.charter?.electorate?.rule, name = label("electorate_rule", electorate), notes = voterNotes(d);
  if (name && (notes.length === 0 || electorate === "ELECTORATE_RULE_LISTED")) return [name, ...notes];
  return electorate === "ELECTORATE_RULE_GROUP" ? [...notes, t("web/note-absent-have-vote")] : notes;
}

function Fact({ of, children }: { of: string; children: ComponentChildren }) {
  return <div><dt>{of}</dt><dd>{children}</dd></div>;
}

interface Condition {
  // Constituencies that it is about; none: everyone.
  of: string[];
  threshold: ThresholdJson | undefined;
  base: string;
}

// conditionsOf gives the thresholds of a rule; methods without one (consent, unanimity …) have none.
function conditionsOf(rule: RuleJson): Condition[] {
  const base = (b: unknown) => b === undefined || b === "BASE_UNSPECIFIED" ? "BASE_CAST" : String(b);
  const each = rule.method === "METHOD_CONSTITUENCIES" ? (rule.constituencies ?? []).map((c) => ({ of: c.of ?? [], threshold: c.threshold, base: base(c.base) })) : [];
  const overall = rule.method === "METHOD_MAJORITY" || rule.method === "METHOD_CONSTITUENCIES" && rule.threshold;
  return overall ? [...each, { of: [], threshold: rule.threshold, base: base(rule.base) }] : each;
}

// quorumsOf says each quorum with the figures of the record: those of the count, or before it who is there now.
function quorumsOf({ charter, count, quorumsNow = [] }: DecisionViewJson): string[] {
  const who = (codes: string | undefined) => codes ? list(codes.split("+").map(constituency)) : t(charter?.rule?.quorum?.byWeight ? "web/votes-of-present" : "web/everyone-with-vote");
  if (!count) {
    return quorumsNow.map((q) => {
      const of = { who: who(q.constituency), needed: q.needed ?? 0 };
      return q.present === undefined ? t("web/quorum-asks", of) : t("web/quorum-now", { ...of, there: q.present });
    });
  }
  const overall = (count.quorumNeeded ?? 0) > 0 ? [{ needed: count.quorumNeeded, present: count.quorumPresent, constituency: "" }] : [];
  return [...overall, ...count.quorums ?? []].map((q) => t("web/count-quorum-of", { who: who(q.constituency), needed: q.needed ?? 0, present: q.present ?? 0 }));
}

function Threshold({ c, counted, abstainUnknown }: { c: Condition; counted: ConditionViewJson | undefined; abstainUnknown: boolean | undefined }) {
  const n = (weight: string | undefined) => Number(weight ?? 0);
  return (
    <div class="condition">
      {c.of.length > 0 && <p class="who">{list(c.of.map(constituency))}</p>}
      <p>{thresholdText(c.threshold)}</p>
      <p class="note">{t("web/base", { base: label("base", c.base) ?? "" })}</p>
      {counted?.base && <p>{t("web/tally", { for: n(counted.for), against: n(counted.against), abstain: abstainUnknown ? t("web/tally-unknown") : n(counted.abstain) })} {t("web/needed", { n: n(counted.needed) })}</p>}
    </div>
  );
}

function thresholdText(of: ThresholdJson | undefined): string {
  if (of?.votes !== undefined) return t("web/threshold-votes", { n: Number(of.votes) });
  if (of?.fraction) return t("web/threshold-fraction", { fraction: `${of.fraction.numerator}/${of.fraction.denominator}` });
  return t("web/threshold-majority");
}
