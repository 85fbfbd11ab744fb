// Opening a vote from one sheet: the question, filled in from the agenda item, the standing rule of the group in a
// sentence, and what each constituency can do. The guide, one tap away, has all other options.
import { useRef, useState } from "preact/hooks";
import { ask, tell, useAsked } from "../api";
import { Blindly } from "../blind/later";
import { now } from "../clock";
import type { InitiativeViewJson, ItemViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { RuleJson } from "../gen/tavolo/event/v1/decision_pb";
import { runs } from "../me";
import { standing } from "../meeting/said";
import { announce } from "../parts/announce";
import { Button, Field, Form, Notice } from "../parts/form";
import { Loading, Problem } from "../parts/screen";
import { initiativeOf } from "../route";
import { t } from "../words";
import { newId } from "../uuid";
import { votes } from "./desk";
import { canBeSecret, firstPlan, withRule } from "./plan";
import { PowerPanel } from "./power";
import { ruleNames } from "./rulenames";
import { Sides, sideSays, sidesOfVote } from "./sides";
import { shortForm } from "./shortform";
import { Secretly } from "../choosing/secretly";

interface Props {
  workspace: string;
  view: SessionViewJson;
  item: ItemViewJson;
  // more opens the guide, which offers every rule, with what was entered here.
  more: (begun: { question: string; secret: boolean }) => void;
  close: () => void;
}

export function Decide(props: Props) {
  const { workspace, view } = props,
    initiative = initiativeOf(view.session?.id ?? "");
  const asked = useAsked(`rule ${initiative}`, (signal) =>
    ask("InitiativeService/GetInitiative", { workspace, initiative }, signal),
  );
  // No vote opens before the group's rule is known.
  if (!asked.data) return asked.problem ? <Problem asked={asked} /> : <Loading />;
  return <Sheet {...props} group={asked.data} />;
}

function Sheet({ workspace, view, item, more, close, group }: Props & { group: InitiativeViewJson }) {
  const session = view.session?.id ?? "",
    reads = runs(workspace, initiativeOf(session));
  const proposal = standing(item.contributions ?? []).at(-1),
    [question, set] = useState(item.title ?? ""),
    [decision] = useState(() => `${session}:${newId("d")}`),
    [figures, show] = useState(false),
    [secret, setSecret] = useState(false),
    [blind, setBlind] = useState(false),
    [shared, share] = useState<RuleJson>(), // a proposed rule, chosen instead of the standing rule
    posed = useRef(false);
  const { charter, plan, rule, electors } = shortForm({ view, group, reads, chosen: shared, now: now() });
  const may = canBeSecret({ ...rule, tie: plan.tie }, electors.filter(votes).length);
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
      charter: { ...charter, ...(secret && may ? { boxed: true } : {}) },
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
              {t("web/decide-share", { rule: t(ruleNames[withRule(firstPlan, fairer, electors).rule]) })}
            </Button>
          </Notice>
        )}
        <Secretly id="decide-secret" may={may} value={secret} set={setSecret}>
          <Blindly id="decide-blind" value={blind} set={setBlind} />
        </Secretly>
      </Form>
      <div class="acts">
        <Button look="small" onClick={() => more({ question, secret })}>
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
