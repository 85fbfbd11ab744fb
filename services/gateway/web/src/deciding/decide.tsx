// Opening a vote from one sheet: the question, filled in from the agenda item, the standing rule of the group in a
// sentence, and what each constituency can do. The guide, one tap away, has all other options.
import { useRef, useState } from "preact/hooks";
import { ask, tell, useAsked } from "../api";
import { Blindly } from "../blind/later";
import { now } from "../clock";
import type { ItemViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { RuleJson } from "../gen/tavolo/event/v1/decision_pb";
import { standing } from "../meeting/said";
import { announce } from "../parts/announce";
import { Button, Field, Form, Notice } from "../parts/form";
import { initiativeOf } from "../route";
import { t } from "../words";
import { newId } from "../uuid";
import { votes } from "./desk";
import { type Plan, canBeSecret, charterOf, electorsOf, firstPlan, lackOf, linesOf, ruleOf, withRule } from "./plan";
import { PowerPanel } from "./power";
import { ruleNames } from "./rulenames";
import { Sides, sideSays, sidesOfVote } from "./sides";
import { rollOf } from "./totals";
import { Secretly } from "../choosing/secretly";

interface Props {
  workspace: string;
  view: SessionViewJson;
  item: ItemViewJson;
  // more opens the guide, which offers every rule.
  more: () => void;
  close: () => void;
}

export function Decide({ workspace, view, item, more, close }: Props) {
  const session = view.session?.id ?? "",
    initiative = initiativeOf(session),
    seats = view.seats ?? [];
  const asked = useAsked(`rule ${initiative}`, (signal) =>
    ask("InitiativeService/GetInitiative", { workspace, initiative }, signal),
  );
  const proposal = standing(item.contributions ?? []).at(-1),
    [question, set] = useState(item.title ?? ""),
    [decision] = useState(() => `${session}:${newId("d")}`),
    [figures, show] = useState(false),
    [secret, setSecret] = useState(false),
    [blind, setBlind] = useState(false),
    [shared, share] = useState<RuleJson>(), // a proposed rule, chosen instead of the standing rule
    posed = useRef(false);
  // The standing rule that holds today. Without one, a simple majority of the people present decides.
  const own = (asked.data?.standingRules ?? []).filter((r) => !r.since || Date.parse(r.since) <= now()).at(-1)?.rule;
  // A quorum refers to the whole group, so absent members belong to the electorate too.
  const whole = own?.quorum !== undefined,
    roll = whole
      ? rollOf(
          seats,
          (asked.data?.participants ?? []).filter((p) => !p.forgotten),
        )
      : seats,
    from: Plan = whole ? { ...firstPlan, who: "enrolled" } : firstPlan,
    wanted = shared ? { ...shared, ...(own?.quorum && { quorum: own.quorum }) } : own,
    kept = wanted ? withRule(from, wanted, electorsOf(from, roll)) : from,
    lack = lackOf(kept, electorsOf(kept, roll)),
    plan = lack && lack !== "count" ? firstPlan : kept; // the server reports how many are missing
  const electors = electorsOf(plan, roll),
    rule = ruleOf(plan, electors);
  const may = canBeSecret(rule, electors.filter(votes).length);
  const power = useAsked(JSON.stringify([rule, electors]), (signal) =>
    electors.length > 0 ? ask("RoleService/Power", { rule, electors, once: true }, signal) : Promise.resolve(undefined),
  );
  // If one constituency decides alone, offer a rule under which the votes of service users count.
  const { groups = [], proposals = [] } = power.data ?? {},
    alone = sidesOfVote(groups).some((s) => s.who !== "constituency:user" && sideSays(s) === "web/side-decides"),
    fairer = alone ? (proposals.find((p) => p.kind === "double_majority") ?? proposals[0])?.rule : undefined;
  const send = async () => {
    const of = { workspace, decision },
      text = proposal?.text;
    // A retry continues with the first command that has not succeeded.
    if (!posed.current)
      await tell("DecisionService/PoseDecision", { ...of, item: item.id ?? "", question: { clear: question.trim() } });
    posed.current = true;
    if (text)
      await tell("DecisionService/AmendProposal", { ...of, text: { clear: text }, takesUp: proposal?.number ?? 0 });
    await tell("DecisionService/WriteCharter", {
      ...of,
      charter: { ...charterOf(plan, electors), ...(secret && may ? { boxed: true } : {}) },
      electors: linesOf(plan, roll),
    });
    await tell("DecisionService/OpenVoting", { ...of, ...(secret && may && blind && { blind }) });
    announce({ key: "web/decide-opened" });
    close();
  };
  return (
    <div class="wizard">
      <Form
        label={t("web/decide-new")}
        action={t("web/open-vote")}
        cancel={close}
        send={send}
        check={() => (question.trim() ? {} : { "decide-question": { key: "web/lacks-question" } })}
      >
        <Field id="decide-question" label={t("web/plan-question")} value={question} set={set} lines={2} max={500} />
        {proposal?.text && <p class="text clipped">{proposal.text}</p>}
        <p>
          <strong>{t(ruleNames[plan.rule])}.</strong> {t(secret && may ? "web/secret-what" : "web/decide-who")}{" "}
          {plan.quorum === "half" && t("web/decide-quorum-half")}
          {plan.quorum === "count" && t("web/decide-quorum-n", { n: plan.count })}
        </p>
        <Sides groups={power.data?.groups ?? []} rule={rule} all={electors.filter(votes).length} />
        {fairer && (
          <Notice>
            <p>{t("web/decide-alone")}</p>
            <Button look="plain" onClick={() => share(fairer)}>
              {t("web/decide-share", { rule: t(ruleNames[withRule(from, fairer, electors).rule]) })}
            </Button>
          </Notice>
        )}
        <Secretly id="decide-secret" may={may} value={secret} set={setSecret}>
          <Blindly id="decide-blind" value={blind} set={setBlind} />
        </Secretly>
      </Form>
      <div class="acts">
        <Button look="small" onClick={more}>
          {t("web/decide-more")}
        </Button>
        <Button look="small" expanded={figures} onClick={() => show(!figures)}>
          {t("web/decide-figures")}
        </Button>
      </div>
      {figures && <PowerPanel rule={rule} electors={electors} />}
    </div>
  );
}
