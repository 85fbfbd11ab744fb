// What the room must know during a vote: its rule, who has the last word, and the objections that stand.
import { useEffect, useRef, useState } from "preact/hooks";
import { optionInLanguage } from "../gaps";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { RuleJson } from "../gen/tavolo/event/v1/decision_pb";
import type { Here } from "../meeting/here";
import { aboutWords } from "../parts/about";
import { type People, named } from "../parts/people";
import { address } from "../route";
import { own } from "../typed";
import { constituency, label, list, t } from "../words";
import { AskedAs } from "./askedas";
import { standing } from "./objections";
import { conditionNotes, hasNote, voterNotes } from "../parts/rulenotes";
import { sentence, useSpoken } from "../parts/voice";

// Terms states the rule, the last word and the matter in one line, and whether members were removed shortly before the vote.
export function Terms({ d, all }: { d: DecisionViewJson; all?: People }) {
  const rule = d.charter?.rule ?? d.standingRule?.rule;
  if (!rule) return null;

  const removed = d.removed?.length ?? 0;
  const lastStep = d.charter?.ratification === "RATIFICATION_LEGALITY" ? "web/last-check" : "web/last-word";
  return (
    <>
      <p class="note d-block terms">
        {[`${ruleInShort(rule, d)}.`, ...voterNotes(d), ...conditionNotes(d)].join(" ")}{" "}
        {isLastWordOpen(d) ? t("web/terms-last-open") : t(lastStep, { who: lastWord(d, all) })}{" "}
        {aboutWords(d.charter?.matter)}
      </p>
      {removed > 0 && <p class="note d-block terms">{t("web/removed-before", { n: removed })}</p>}
    </>
  );
}

const isLastWordOpen = ({ phase, charter }: DecisionViewJson): boolean =>
  phase === "DECISION_PHASE_POSED" &&
  (charter?.ratification ?? "RATIFICATION_UNSPECIFIED") === "RATIFICATION_UNSPECIFIED" &&
  !charter?.rule?.holder;

// Announced is a vote that has not opened, on a phone.
export function Announced({ d, here }: { d: DecisionViewJson; here: Here }) {
  const options = (d.options ?? []).filter((o) => o.id !== "none").map((o) => own(optionInLanguage(o.title)));
  const box = useRef<HTMLDivElement>(null);
  const [shown, setShown] = useState<string>();
  useEffect(() => setShown([...(box.current?.children ?? [])].map((p) => sentence(p.textContent.trim())).join(" ")));
  useSpoken(shown);

  return (
    <div ref={box}>
      {options.length > 0 && <p>{options.join(" · ")}</p>}
      <Terms d={d} all={here.all} />
      <p class="note d-block">{t("web/terms-changeable")}</p>
      {/* Everyone gets this link, so that it tells a neighbour nothing. */}
      {here.takesPart && hasNote(d, "RULE_NOTE_ONLY_SHOWN_SIDES") && (
        <p>
          <a href={`${address.me}?show=side&seat=${here.mine}`}>{t("web/terms-show-side")}</a>
        </p>
      )}
    </div>
  );
}

// WallTerms adds what people without a phone could not read otherwise: the text of the proposal, and the objections.
export function WallTerms({ d, all }: { d: DecisionViewJson; all: People }) {
  return (
    <>
      {d.proposal && d.proposal !== d.summary?.wording && <p class="text">{own(d.proposal)}</p>}
      <AskedAs d={d} />
      <Terms d={d} all={all} />
      <OpenObjections d={d} all={all} />
    </>
  );
}

// ruleInShort names the method, or the sides if each of them must agree.
function ruleInShort(rule: RuleJson, d: DecisionViewJson): string {
  const { method, threshold, constituencies = [] } = rule;
  if (method === "METHOD_CONSTITUENCIES") {
    const sides = constituencies.map((side) => list((side.of ?? []).map(constituency)));
    return t("web/needs-sides", { who: [...sides, ...(threshold ? [t("web/all-together")] : [])].join("; ") });
  }

  if (method === "METHOD_CONSENT") return t("web/terms-consent");
  if (needsOnlyMoreFor(rule) && !hasNote(d, "RULE_NOTE_VETO")) return t("web/needs-more-for");

  const share = threshold?.fraction;
  return `${label("method", method)}${share ? ` (${share.numerator}/${share.denominator})` : ""}`;
}

function needsOnlyMoreFor({ method, threshold, base = "BASE_CAST", tie, ...more }: RuleJson): boolean {
  const isMajority = method === "METHOD_MAJORITY" && !threshold?.fraction && !threshold?.votes;
  const tieCanPass = tie === "TIE_CHAIR" || tie === "TIE_LOT";
  const hasConditions = more.veto?.length || more.requiresFor?.length || more.minMembersFor;
  return isMajority && /CAST|UNSPECIFIED/.test(base) && !tieCanPass && !hasConditions;
}

function lastWord({ charter, ratifier }: DecisionViewJson, all: People | undefined): string {
  const { ratification, rule } = charter ?? {};
  if (ratification === "RATIFICATION_MERIT" || ratification === "RATIFICATION_LEGALITY") {
    return ratifier ? own(ratifier) : t("web/side-management");
  }
  if (charter?.onlyAdvises) return t("web/terms-only-advises", { who: ratifier || t("web/side-management") });
  if (!rule?.holder) return t("web/last-word-group");
  return all?.has(rule.holder) ? named(all, rule.holder) : t("web/last-word-one");
}

export function OpenObjections({ d, all }: { d: DecisionViewJson; all: People }) {
  if (!d.consentRound) return null;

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
