// The group's usual rule and last word: the question, and the answer in words.
import { useState } from "preact/hooks";
import { tell } from "../api";
import { now } from "../clock";
import type { StandingRuleViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { ReceiptJson } from "../gen/tavolo/command/v1/command_pb";
import type { QuorumJson, RuleJson } from "../gen/tavolo/event/v1/decision_pb";
import { dayAndHour, momentOf } from "../hours";
import { Choice, Field, Form, type Problems } from "../parts/form";
import { own } from "../typed";
import { type Key, day, label, t } from "../words";
import type { Group } from "./group";
import "../parts/radiocards.css";

type LastWord = NonNullable<StandingRuleViewJson["lastWord"]>;

const rules: Record<string, RuleJson> = {
  METHOD_AGREEMENT: { method: "METHOD_AGREEMENT" },
  METHOD_MAJORITY: {
    method: "METHOD_MAJORITY",
    threshold: { majority: true },
    base: "BASE_CAST",
    tie: "TIE_STATUS_QUO",
  },
  METHOD_UNANIMITY: { method: "METHOD_UNANIMITY", base: "BASE_CAST" },
  METHOD_CONSENT: { method: "METHOD_CONSENT" },
};
const commonMethods = ["METHOD_AGREEMENT", "METHOD_MAJORITY"];

const lastWords: Record<string, [answer: Key, sentence: Key]> = {
  LAST_WORD_GROUP: ["web/usual-group", "web/usual-group-is"],
  LAST_WORD_MANAGEMENT: ["web/usual-management", "web/usual-management-is"],
  LAST_WORD_DEPENDS: ["web/usual-depends", "web/usual-depends-is"],
  LAST_WORD_ADVICE: ["web/usual-advice", "web/usual-advice-is"],
};

export const usualRuleOf = ({ view }: Group): StandingRuleViewJson | undefined => view.standingRules?.at(-1);

// describeRule returns the rule's name, and then a sentence for each of its terms.
export function describeRule({ rule, lastWord, source, since }: StandingRuleViewJson = {}): string[] {
  if (!rule) return [t("web/usual-none")];

  const { fraction, count = 0 } = rule.quorum ?? {};
  const share = rule.threshold?.fraction;
  const sentence = lastWords[lastWord ?? ""]?.[1];
  return [
    rule.method === "METHOD_AGREEMENT"
      ? t("web/usual-agree")
      : `${label("method", rule.method)}${share ? ` (${share.numerator}/${share.denominator})` : ""}`,
    quorumKind(rule.quorum) === "half" && t("web/usual-half-is"),
    quorumKind(rule.quorum) !== "half" &&
      fraction &&
      t("web/usual-share-is", { share: `${fraction.numerator}/${fraction.denominator}` }),
    count > 0 && t("web/usual-count-is", { n: count }),
    sentence && t(sentence),
    source && t("web/usual-source-is", { source: own(source) }),
    since && Date.parse(since) > now() && t("web/usual-since-is", { day: day(since) }),
  ].filter((line) => typeof line === "string" && line !== "") as string[];
}

// quorumKind returns "other" for a quorum that the form cannot state, which only a program can have set.
function quorumKind(quorum: QuorumJson | undefined): string {
  if (!quorum) return "none";
  const { fraction, count, byWeight, constituencies = {} } = quorum;
  if (byWeight || Object.keys(constituencies).length > 0 || (fraction && count)) return "other";
  if (!fraction) return "count";
  return (fraction.numerator ?? 0) * 2 === fraction.denominator ? "half" : "other";
}

interface Props {
  group: Group;
  // The first rule of a new group has always applied, and is asked for with as few questions as possible.
  isFirst?: boolean;
  // The rule is meant for past meetings, so it does not begin today.
  isPast?: boolean;
  action: string;
  done: (receipt: ReceiptJson) => unknown;
  cancel?: () => void;
}

export function RuleForm({ group, isFirst = false, isPast = false, action, done, cancel }: Props) {
  const [before] = useState(() => usualRuleOf(group));
  const [method, setMethod] = useState<string | undefined>(before?.rule?.method);
  const [isOther, setOther] = useState(method !== undefined && !commonMethods.includes(method));
  const [lastWord, setLastWord] = useState(Object.keys(lastWords).find((code) => code === before?.lastWord));
  const [quorum, setQuorum] = useState(quorumKind(before?.rule?.quorum));
  const [count, setCount] = useState(String(before?.rule?.quorum?.count || ""));
  const [source, setSource] = useState(before?.source ?? "");
  const [today] = dayAndHour(new Date(now()).toISOString());
  const [since, setSince] = useState(isFirst || isPast ? "" : today);
  const isDetailed = !isFirst || isOther;

  const check = (): Problems => ({
    ...(!method && { [isOther ? "usual-other" : "usual-how"]: { key: "web/usual-how-missing" } }),
    ...(!lastWord && { "usual-last": { key: "web/usual-last-missing" } }),
    ...(quorum === "count" && !(Number(count) >= 1) && { "usual-count": { key: "web/usual-count-missing" } }),
    ...(since > today && { "usual-since": { key: "web/usual-since-ahead" } }),
    ...(since && !momentOf(since, "00:00") && { "usual-since": { key: "web/day-wrong" } }),
  });

  // What the form does not ask, such as a threshold or a second call, stays while its question is answered as before.
  const chosenRule = (): RuleJson => {
    const { quorum: oldQuorum, secondCall, ...oldRule } = before?.rule ?? {};
    const rule = method === oldRule.method ? oldRule : rules[method ?? ""];
    if (oldQuorum && quorum === quorumKind(oldQuorum) && Number(count) === (oldQuorum.count ?? 0)) {
      return { ...rule, quorum: oldQuorum, ...(secondCall && { secondCall }) };
    }
    if (quorum === "half") return { ...rule, quorum: { fraction: { numerator: 1, denominator: 2 } } };
    return { ...rule, ...(quorum === "count" && { quorum: { count: Math.floor(Number(count)) } }) };
  };
  const send = async () => {
    const from = momentOf(since, "00:00");
    const receipt = await tell("InitiativeService/SetStandingRule", {
      workspace: group.workspace,
      initiative: group.initiative,
      rule: chosenRule(),
      lastWord: lastWord as LastWord,
      ...(source.trim() && { source: { clear: source.trim() } }),
      ...(from && { since: from }),
    });
    await done(receipt);
  };

  const otherMethods = [...new Set([...Object.keys(rules), before?.rule?.method ?? "METHOD_CONSENT"])].filter(
    (code) => !commonMethods.includes(code),
  );
  const offeredLastWords = Object.entries(lastWords).filter(
    ([code]) => isDetailed || code === lastWord || code !== "LAST_WORD_ADVICE",
  );

  return (
    <Form action={action} cancel={cancel} check={check} send={send}>
      <div class="radio-cards unlabelled">
        <Choice
          id="usual-how"
          label={t("web/usual")}
          value={isOther ? "other" : method}
          set={(value) => {
            setOther(value === "other");
            setMethod(value === "other" ? undefined : value);
          }}
          options={[
            { value: "METHOD_AGREEMENT", label: t("web/usual-agree"), hint: t("web/usual-agree-what") },
            { value: "METHOD_MAJORITY", label: t("web/usual-vote"), hint: t("web/usual-vote-what") },
            { value: "other", label: t("web/usual-other"), hint: t("web/usual-other-what") },
          ]}
        />
      </div>
      {isOther && (
        <div class="radio-cards">
          <Choice
            id="usual-other"
            label={t("web/usual-which")}
            value={method}
            set={setMethod}
            options={otherMethods.map((value) => ({ value, label: label("method", value) ?? "" }))}
          />
        </div>
      )}
      <div class="radio-cards in-row">
        <Choice
          id="usual-last"
          label={t("web/usual-last")}
          value={lastWord}
          set={setLastWord}
          options={offeredLastWords.map(([value, [answer]]) => ({ value, label: t(answer) }))}
        />
      </div>
      {isDetailed && (
        <>
          <div class="radio-cards in-row">
            <Choice
              id="usual-quorum"
              label={t("web/usual-quorum")}
              value={quorum}
              set={setQuorum}
              options={[
                { value: "none", label: t("web/usual-quorum-none") },
                { value: "half", label: t("web/usual-quorum-half") },
                { value: "count", label: t("web/usual-quorum-count") },
                ...(quorumKind(before?.rule?.quorum) === "other"
                  ? [{ value: "other", label: t("web/usual-quorum-same") }]
                  : []),
              ]}
            />
          </div>
          {quorum === "count" && (
            <Field id="usual-count" type="number" label={t("web/usual-count")} value={count} set={setCount} />
          )}
          <details class="more">
            <summary>{t("web/usual-more")}</summary>
            <Field id="usual-source" label={t("web/usual-source")} value={source} set={setSource} max={200} />
            <Field
              id="usual-since"
              type="date"
              label={t("web/usual-since")}
              hint={t("web/usual-since-hint")}
              value={since}
              set={setSince}
            />
          </details>
        </>
      )}
    </Form>
  );
}
