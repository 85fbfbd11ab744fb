// What the room must know during a vote: its rule, who has the last word, and the objections that stand.
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { type People, named } from "../parts/people";
import { own } from "../typed";
import { label, t } from "../words";
import { standing } from "./objections";

// Terms states the rule and the last word in one line.
export function Terms({ d }: { d: DecisionViewJson }) {
  const { rule, ratification } = d.charter ?? {};
  if (!rule) return null;

  const share = rule.threshold?.fraction;
  const who = d.ratifier || t("web/side-management");
  const ratified = ratification === "RATIFICATION_MERIT" || ratification === "RATIFICATION_LEGALITY";
  return (
    <p class="note d-block terms">
      {label("method", rule.method)}
      {share && ` (${share.numerator}/${share.denominator})`}.{" "}
      {rule.method === "METHOD_SOLE" && !ratified
        ? ""
        : t("web/last-word", { who: ratified ? who : t("web/last-word-group") })}
    </p>
  );
}

export function OpenObjections({ d, all }: { d: DecisionViewJson; all: People }) {
  return (
    <div role="status">
      {standing(d).map((objection) => (
        <p key={objection.by} class="notice">
          <strong>{t("web/act-objector", { who: named(all, objection.by) })}</strong> {own(objection.reason)}
        </p>
      ))}
    </div>
  );
}
