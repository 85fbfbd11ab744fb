// What came out, in big words, and how it was counted, as the record says: quorum, base, what was needed and reached, a tie and what broke it.
import type { ConditionViewJson, CountViewJson, DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { wordsInGroup } from "../parts/outcomenames";
import { sentences } from "../parts/outcomewords";
import type { People } from "../parts/people";
import { tallyWords, untold } from "../parts/result";
import { whyOutcome } from "../parts/sentence";
import { Head, Row, Table } from "../parts/table";
import { type Key, constituency, label, list, number, t } from "../words";
import { Chosen, Lot, Receipts, several } from "../choosing/later";
import { Later, StateName } from "../parts/badges";
import { inRounds } from "./desk";

const whats: Record<string, Key> = { OUTCOME_REJECTED: "web/outcome-rejected-what", OUTCOME_NO_DECISION: "web/outcome-none-what" };

export function Outcome({ d, all }: { d: DecisionViewJson; all: People }) {
  const reason = whyOutcome(d), what = whats[String(d.outcome)], course = sentences(wordsInGroup(d, all)), totals = tallyWords(d);
  return (
    <div class="came-out">
      {several(d) ? <><Chosen d={d} /><Later d={d} /></> : <p class="big"><StateName d={d} /></p>}
      {course && <p class="text">{course}</p>}
      {(what || reason) && !several(d) && d.summary?.way !== "elsewhere" && <p>{what && !(reason && d.outcome === "OUTCOME_NO_DECISION") && t(what)}{reason && ` ${reason}.`}</p>}
      {totals && <p class="totals">{totals}</p>}
      {untold(d) && !several(d) && <p>{untold(d)}</p>}
      {d.count && !d.summary?.way && <Count d={d} count={d.count} />}
      {!several(d) && (d.lot?.among ?? []).length > 0 && <Lot d={d} />}
      {(d.box?.receipts ?? []).length > 0 && <Receipts d={d} />}
    </div>
  );
}

const n = (weight: string | number | undefined): string => number(Number(weight ?? 0));

function Count({ d, count }: { d: DecisionViewJson; count: CountViewJson }) {
  const conditions = count.conditions ?? [], quorums = count.quorums ?? [];
  return (
    <details class="fold counted">
      <summary>{t("web/count-how")}</summary>
      {(count.quorumNeeded ?? 0) > 0 && <p>{t("web/count-quorum", { needed: count.quorumNeeded ?? 0, present: count.quorumPresent ?? 0 })}</p>}
      {quorums.map((q) => <p key={q.constituency}>{t("web/count-quorum-of", { who: constituency(q.constituency), needed: q.needed ?? 0, present: q.present ?? 0 })}</p>)}
      {(count.quorumNeeded ?? 0) === 0 && quorums.length === 0 ? <p>{t("web/quorum-none")}</p> : <p><strong>{t(count.quorate ? "web/count-quorate" : "web/count-not-quorate")}</strong></p>}
      {conditions.map((c) => inRounds(d.charter?.rule) && !Number(c.needed ?? 0) ? <Consent key="consent" c={c} /> : <Condition key={(c.of ?? []).join()} c={c} base={baseOf(d, c)} abstainUnknown={d.tally?.abstainUnknown} />)}
      {count.tie && <p><strong>{d.charter?.rule?.constituencies?.length ? `${t("outcome_reason/tie_of_side")}.` : t("web/count-tie")}</strong> {label("tie", d.charter?.rule?.tie) ?? label("tie", "TIE_STATUS_QUO")}.</p>}
    </details>
  );
}

// Consent needs no number of votes in favour, but an answer from everyone and no objection.
function Consent({ c }: { c: ConditionViewJson }) {
  const silent = Number(c.base ?? 0) - Number(c.for ?? 0) - Number(c.against ?? 0) - Number(c.abstain ?? 0);
  return c.base ? <p>{t("web/count-consent", { for: n(c.for), against: n(c.against), silent: n(silent) })}</p> : null;
}

function baseOf(d: DecisionViewJson, c: ConditionViewJson): string | undefined {
  const rule = d.charter?.rule, own = (rule?.constituencies ?? []).find((r) => (r.of ?? []).join() === (c.of ?? []).join());
  return label("base", (c.of ?? []).length > 0 ? own?.base : rule?.base) ?? label("base", "BASE_CAST");
}

// Condition is one threshold: votes for as a bar out of the base, with a line at what was needed, and the same figures as a table.
function Condition({ c, base, abstainUnknown }: { c: ConditionViewJson; base: string | undefined; abstainUnknown: boolean | undefined }) {
  const whole = Number(c.base ?? 0), yes = Number(c.for ?? 0), needed = Number(c.needed ?? 0), scale = Math.max(whole, yes, needed, 1);
  const columns = [t("web/choice"), t("web/count-weight")];
  return (
    <div class="condition">
      <p class="who">{(c.of ?? []).length > 0 ? list((c.of ?? []).map(constituency)) : t("web/count-everyone")}: {t(c.passed ? "web/count-passed" : "web/count-not-passed")}</p>
      <svg class="chart" viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true" focusable="false">
        <rect class="yes" x="0" y="0" width={yes / scale * 100} height="8" />
        <line class="needed" x1={needed / scale * 100} x2={needed / scale * 100} y1="0" y2="8" />
      </svg>
      <Table narrow caption={base ? t("web/base", { base }) : t("web/count-how")} columns={columns}>
        {([["web/count-for", c.for], ["web/count-against", c.against], ["web/count-abstain", c.abstain], ["web/count-base", c.base], ["web/count-needed", c.needed]] as [Key, string | undefined][]).map(([key, value]) => (
          <Row key={key}><Head>{t(key)}</Head><td role="cell">{abstainUnknown && key === "web/count-abstain" ? t("web/tally-unknown") : n(value)}</td></Row>
        ))}
      </Table>
    </div>
  );
}
