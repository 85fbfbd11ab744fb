// Opening a vote in two steps: the question and its rule, then secrecy and its kind. The server builds each rule
// and its electorate (docs/rules/decision-rules.md), and this sheet sends the chosen charter unchanged. The room reads
// it from the end of the first step on.
import { useEffect, useRef, useState } from "preact/hooks";
import { ask, useAsked } from "../api";
import { Blindly } from "../blind/later";
import type { VoteRuleJson } from "../gen/tavolo/api/v1/console_pb";
import type { ItemViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { FieldNames } from "../marks/fields";
import { standing } from "../meeting/said";
import { announce } from "../parts/announce";
import { Button, Choice, Field, Form, type Problems } from "../parts/form";
import { Loading, Problem } from "../parts/screen";
import { TakesNote } from "../sheets/takesnote";
import { own } from "../typed";
import { t } from "../words";
import { type Announcement, type Announcer, useAnnouncer, useAnnouncing } from "./announcing";
import { Prospect, obstacleOf, ruleHint, ruleName, secretObstacleOf } from "./commonrules";
import { KindFields } from "./kindfields";
import type { Begun } from "./plan";
import { SecretWay } from "./secretway";
import "./decide.css";
import { isBySides, HiddenSides } from "./hiddensides";
import { type VoteKind, kindProblems, kindTerms } from "./votekind";

interface Props {
  workspace: string;
  view: SessionViewJson;
  item: ItemViewJson;
  firstKind: VoteKind;
  isSecret: boolean;
  // more opens the guide, which offers every rule, with what was entered here.
  more: (begun: Begun) => void;
  // posing names the decision that this sheet is writing.
  posing: (decision: string) => void;
  // Changes to the sheet of an outside decision, which only the notebook has.
  toElsewhere?: ((wording: string) => void) | undefined;
  close: () => void;
}

interface Draft {
  question: string;
  // The code of the rule.
  code: string;
  secret: boolean;
  // Undefined until the facilitator chooses slips or phones.
  slips: boolean | undefined;
  blind: boolean;
  voteKind: VoteKind;
}

interface StepProps extends Props {
  draft: Draft;
  announcer: Announcer;
  // The room has seen the vote.
  isAnnounced: boolean;
  change: (changed: Partial<Draft>) => void;
  // turn goes to the other step.
  turn: () => void;
}

export function Decide(props: Props) {
  const { workspace, view } = props;
  const session = view.session?.id ?? "";
  const room = JSON.stringify([view.sides, view.seats?.filter((s) => s.present).length]);
  const asked = useAsked(`rules ${session} ${room}`, (signal) =>
    ask("SessionService/ListVoteRules", { workspace, session, atLeastSequence: view.sequence ?? "0" }, signal),
  );

  // The last answer stays if a later one fails, and with it what was typed.
  const rules = useRef<VoteRuleJson[]>(undefined);
  rules.current = asked.data?.rules ?? rules.current;
  if (!rules.current) return asked.problem ? <Problem asked={asked} /> : <Loading />;
  return <Sheet {...props} rules={rules.current} />;
}

function Sheet({ rules, ...props }: Props & { rules: VoteRuleJson[] }) {
  const [isSecond, setSecond] = useState(false);
  const [draft, setDraft] = useState<Draft>({
    question: firstQuestion(props.item),
    code: rules[0]?.code ?? "",
    secret: props.isSecret,
    slips: undefined,
    blind: false,
    voteKind: props.firstKind,
  });
  const { workspace, posing } = props;
  const announcer = useAnnouncer({
    workspace,
    session: props.view.session?.id ?? "",
    item: props.item.id ?? "",
    posing,
  });
  const [isAnnounced, setAnnounced] = useState(false);

  const progress = useRef<HTMLParagraphElement>(null);
  const hasTurned = useRef(false);
  useEffect(() => {
    if (hasTurned.current) progress.current?.focus();
    hasTurned.current = true;
  }, [isSecond]);

  const chosen = rules.find((r) => r.code === draft.code);
  const step: StepProps = {
    ...props,
    draft,
    announcer,
    isAnnounced,
    change: (changed) => setDraft((before) => ({ ...before, ...changed })),
    turn: () => {
      setAnnounced(true);
      setSecond(!isSecond);
    },
  };

  return (
    <div class="vote-sheet">
      <p class="under clipped" ref={progress} tabIndex={-1}>
        {t("web/decide-step", { n: isSecond && chosen ? 2 : 1 })}
        {isSecond && chosen && ` · ${ruleName(chosen)} · ${own(draft.question)}`}
      </p>
      {isSecond && chosen ? <Terms {...step} rule={chosen} /> : <Question {...step} rules={rules} />}
    </div>
  );
}

// proposalOf returns the written proposal that stands on an item. The vote is on its text.
const proposalOf = (item: ItemViewJson) => standing(item.contributions ?? []).at(-1);

const maxQuestion = 500; // characters

// firstQuestion returns what the sheet suggests as the question. A proposal comes before the item's title, which may
// say something else.
function firstQuestion(item: ItemViewJson): string {
  const text = proposalOf(item)?.text || item.title || "";
  return text.length > maxQuestion ? `${text.slice(0, maxQuestion - 1).replace(/\s+\S*$/, "")}…` : text;
}

// A slip does not show the side of its voter.
const countsSides = (offered: VoteRuleJson | undefined): boolean => Boolean(offered?.rule?.constituencies?.length);

function announcementOf(item: ItemViewJson, rule: VoteRuleJson | undefined, draft: Draft): Announcement {
  const { text, number: takesUp = 0 } = proposalOf(item) ?? {};
  const isSecret = draft.secret && !rule?.secretObstacle;
  const way = draft.slips && !countsSides(rule) ? { onSlips: true } : { boxed: true };
  const { charter, ...ratifier } = kindTerms(draft.voteKind);
  return {
    question: draft.question.trim(),
    proposal: text ? { text, takesUp } : undefined,
    terms: { charter: { ...rule?.charter, ...charter, ...(isSecret && way) }, ...ratifier },
  };
}

function Question({ rules, ...step }: StepProps & { rules: VoteRuleJson[] }) {
  const { workspace, view, item, draft, announcer, isAnnounced, change, turn, more, toElsewhere, close } = step;
  const chosen = rules.find((r) => r.code === draft.code);
  const obstacle = chosen ? obstacleOf(chosen) : "web/decide-rule";
  const text = proposalOf(item)?.text;
  const needsSides = isBySides({ ...chosen?.charter, ...(chosen?.rule && { rule: chosen.rule }) });
  const check = (): Problems => ({
    ...(!draft.question.trim() && { "decide-question": { key: "web/lacks-question" } }),
    ...(obstacle && { "decide-rule": { key: obstacle } }),
  });

  const next = () => announcer.write(announcementOf(item, chosen, draft)).then(turn);
  // If the announcement cannot be taken back now, it stays on the item, where the facilitator can discard it.
  const leave = (then: () => void) => void announcer.discard().then(then, then);

  return (
    <Form
      label={t("web/decide-new")}
      action={t("web/decide-next")}
      cancel={isAnnounced ? () => leave(close) : undefined}
      check={check}
      send={next}
    >
      <Field
        id="decide-question"
        label={t("web/decide-question")}
        value={draft.question}
        set={(question) => change({ question })}
        lines={2}
        draft={false}
        max={maxQuestion}
      />
      <FieldNames field="decide-question" text={draft.question} isPublished />
      {toElsewhere && <TakesNote wording={draft.question} toElsewhere={(words) => leave(() => toElsewhere(words))} />}
      {text && text !== draft.question && (
        <>
          <p class="note d-block">{t("web/plan-text")}</p>
          <p class="text clipped" id="decide-text" tabIndex={-1}>
            {text}
          </p>
          <FieldNames field="decide-text" text={text} isPublished />
        </>
      )}
      <Choice
        id="decide-rule"
        label={t("web/decide-rule")}
        value={draft.code}
        set={(code) => change({ code })}
        options={rules.map((r) => ({ value: r.code ?? "", label: ruleName(r), hint: ruleHint(r) }))}
      />
      {needsSides && <HiddenSides workspace={workspace} session={view.session?.id ?? ""} seats={view.seats} />}
      <Button
        look="small"
        onClick={() => leave(() => more({ ...draft, rule: chosen?.rule, electorate: chosen?.charter?.electorate }))}
      >
        {t("web/decide-more")}
      </Button>
    </Form>
  );
}

function Terms({ rule, ...step }: StepProps & { rule: VoteRuleJson }) {
  const { workspace, view, item, draft, announcer, change, turn, close } = step;
  const session = view.session?.id ?? "";
  const notSecret = secretObstacleOf(rule);
  const asksWay = draft.secret && !notSecret;
  const check = (): Problems => ({
    ...(draft.secret && notSecret && { "decide-secret": { key: notSecret } }),
    ...(asksWay && draft.slips === undefined && { "decide-way": { key: "web/way-lacks" } }),
    ...(asksWay && draft.slips && countsSides(rule) && { "decide-way": { key: "web/way-sides" } }),
    ...kindProblems(draft.voteKind),
  });

  const announcement = announcementOf(item, rule, draft);
  useAnnouncing(announcer, announcement);

  const open = async () => {
    await announcer.open(announcement, draft.secret && !draft.slips && draft.blind);
    announce({ key: "web/decide-opened" });
    close();
  };

  return (
    <Form
      label={t("web/decide-new")}
      action={t("web/open-vote")}
      cancel={turn}
      instead={t("web/decide-back")}
      check={check}
      send={open}
    >
      <Choice
        id="decide-secret"
        label={t("web/decide-secrecy")}
        value={draft.secret ? "secret" : "open"}
        set={(value) => change({ secret: value === "secret" })}
        options={[
          { value: "open", label: t("web/decide-open"), hint: t("web/decide-open-what") },
          {
            value: "secret",
            label: t("web/decide-secret"),
            hint: t(notSecret ?? "web/decide-secret-what"),
          },
        ]}
      />
      {asksWay && (
        <SecretWay
          id="decide-way"
          slips={draft.slips}
          set={(slips) => change({ slips })}
          countsSides={countsSides(rule)}
        />
      )}
      {asksWay && draft.slips === false && (
        <Blindly id="decide-blind" value={draft.blind} set={(blind) => change({ blind })} />
      )}
      <KindFields
        workspace={workspace}
        session={session}
        value={draft.voteKind}
        set={(voteKind) => change({ voteKind })}
      />
      <Prospect rule={rule} kind={draft.voteKind.kind} />
    </Form>
  );
}
