// The votes that a group had beside those that were needed, when the rule was recorded, and the figures beside a role.
import type { CalculationJson, WhyResponseJson } from "../gen/tavolo/api/v1/roles_pb";
import { dayAndTime, duration, has, t } from "../words";

export function Calculation({ a }: { a: WhyResponseJson }) {
  return (
    <>
      {(a.calculations ?? []).map((c) => (
        <p key={(c.of ?? []).join()}>{needed(c, a.judgement?.who ?? "")}</p>
      ))}
      {a.ruleRecordedAfter && (
        <p class="under">{t("web/votes-rule-late", { when: dayAndTime(a.ruleRecordedAt ?? "") })}</p>
      )}
      <Figures a={a} />
    </>
  );
}

function Figures({ a }: { a: WhyResponseJson }) {
  const { pivotal } = a.judgement ?? {};
  const s = a.strength ?? {};
  const figures: string[] = [];
  if (pivotal === "true" || pivotal === "false") {
    figures.push(t(pivotal === "true" ? "web/pivotal" : "web/not-pivotal"));
  }
  if ((s.margin ?? 0) > 0) figures.push(t("web/margin", { n: s.margin ?? 0 }));
  if ((s.secondsAll ?? 0) > 0) {
    figures.push(t("web/spoke", { time: duration(s.seconds ?? 0), all: duration(s.secondsAll ?? 0) }));
  }
  if ((s.adviceGiven ?? 0) > 0) {
    figures.push(t("web/advice-answered", { given: s.adviceGiven ?? 0, answered: s.adviceAnswered ?? 0 }));
  }
  if (figures.length === 0) return null;
  return (
    <ul class="figures">
      {figures.map((f) => (
        <li key={f}>{f}</li>
      ))}
    </ul>
  );
}

// needed compares the votes of a group with those that the rule asked for, and says who had as many.
function needed(c: CalculationJson, who: string): string {
  const side = (code: string) => {
    const key = `constituency/${code || "undeclared"}`;
    return has(key) ? t(key) : code;
  };
  const whose = who.startsWith("constituency:")
    ? side(who.slice("constituency:".length))
    : t(who === "users:broad" ? "web/users-broad" : "web/users-strict");
  if (Number(c.all) === 1) return t("web/votes-alone", { side: c.constituency ? side(c.constituency) : whose });
  const votes = { whose, votes: String(c.votes ?? 0), needed: String(c.needed ?? 0), all: String(c.all ?? 0) };
  return [
    (c.of ?? []).length > 0 && t("web/votes-of", { sides: (c.of ?? []).map(side).join(", ") }),
    t("web/votes-needed", votes),
    (c.people ?? 0) > 0 &&
      t("web/votes-others", { n: c.people ?? 0, have: String(c.have ?? 0), side: side(c.constituency ?? "") }),
  ]
    .filter(Boolean)
    .join(" ");
}
