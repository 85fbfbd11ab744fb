// Writing the charter, step by step: question, rule, people, what is said beforehand. Each step is saved when it is left, so that everyone reads the charter
// as it is being written; opening the vote is a step of its own (lead.tsx). Whatever is typed is kept in the tab until it is saved.
import { useEffect, useRef } from "preact/hooks";
import { ask, useAsked } from "../api";
import type { ContributionViewJson, DecisionViewJson, ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { RuleJson } from "../gen/tavolo/event/v1/decision_pb";
import { FieldNames, hasNewMarks, textOf } from "../marks/fields";
import { Act, Trouble, useDoing } from "../meeting/doing";
import { useDraft } from "../meeting/draft";
import { Check, Choice, Field, Form, type Problems, Select } from "../parts/form";
import { Heading } from "../parts/heading";
import { Loaded } from "../parts/loaded";
import { people, someone } from "../parts/people";
import { runs, seat } from "../me";
import { initiativeOf } from "../route";
import { type Claim, matterProblems } from "../sheets/matter";
import { newId } from "../uuid";
import { type Key, constituency, t, withWords } from "../words";
import { votes } from "./desk";
import { HiddenSides } from "./hiddensides";
import { People } from "./wizardpeople";
import { SecondCallPlan } from "./secondcallplan";
import { type Begun, continuing, type Lack, type Plan, advises, asksOtherBody, expectsAnswer, canBeSecret, choices, charterOf, claimOf, electorsOf, firstPlan, hasBase, hasQuorum, hasSides, hasTie, lackOf, linesOf, planOf, ratifierOf, ruleOf, sidesOf, withRule } from "./plan";
import { PowerPanel } from "./power";
import { SecretWay } from "./secretway";
import { ruleNames, ruleWhats } from "./rulenames";
import { rollOf, withShownSides } from "./totals";

const matterField = () => withWords(import("../sheets/matterfield"), "notebook");

export interface WizardProps {
  workspace: string;
  // Full ids.
  session: string;
  item: string;
  seats: ParticipantViewJson[];
  // What was said on the item: proposals, of which the text to be decided can be taken.
  said: ContributionViewJson[];
  // The decision, when it is there already.
  posed?: DecisionViewJson;
  // What the leader entered in the short form.
  begun?: Begun;
  // Told the full id of a new decision, as soon as it has one.
  posing?: (decision: string) => void;
  close: () => void;
}

const steps = ["question", "rule", "people", "rest"] as const;
type Step = typeof steps[number];
const titles: Record<Step, Key> = { question: "web/step-question", rule: "web/step-rule", people: "web/step-people", rest: "web/step-rest" };

interface Draft {
  decision: string;
  question: string;
  text: string;
  takesUp: number;
  plan: Plan;
  step: Step;
  // What the record has of the first step, so that coming back to it sends only changes.
  savedQuestion?: string;
  savedText?: string;
}

export function Wizard(props: WizardProps) {
  const { workspace, session, item, seats, posed, close } = props, initiative = initiativeOf(session);
  const asked = useAsked(`${initiative} enrolled`, (signal) => ask("InitiativeService/GetInitiative", { workspace, initiative, recent: true }, signal));
  const roll = withShownSides(rollOf(seats, asked.data?.participants ?? []), runs(workspace, initiative), seat(workspace, initiative)), all = people(roll), doing = useDoing();
  const [draft, change, clear] = useDraft<Draft>(`charter:${posed?.id ?? `${session}:${item}`}`, {
    decision: posed?.id ?? "", question: posed?.question ?? props.begun?.question ?? "", text: posed?.proposal ?? "", takesUp: 0, plan: posed ? planOf(posed, seats) : firstPlan, step: posed ? "rule" : "question",
  });
  const plan = draft.plan, electors = electorsOf(plan, roll), rule = ruleOf(plan, electors), lack = lackOf(plan, electors);
  const mayBeSecret = canBeSecret(rule, electors.filter(votes).length);
  const setPlan = (by: Partial<Plan>) => change({ plan: { ...plan, ...by } });
  const heading = useRef<HTMLHeadingElement>(null), at = steps.indexOf(draft.step);
  useEffect(() => { if (props.begun && !draft.decision) change({ question: props.begun.question, plan: continuing(plan, props.begun) }); }, []);
  useEffect(() => heading.current?.focus(), [draft.step]);
  useEffect(() => { if (draft.decision) props.posing?.(draft.decision); }, [draft.decision]);

  const saveWording = async (of: { workspace: string; decision: string }): Promise<boolean> => {
    const { savedQuestion = posed?.question, savedText = posed?.proposal } = draft;
    const question = draft.question.trim();
    if (question !== savedQuestion || hasNewMarks(question)) {
      const reword = savedQuestion !== undefined;
      if (!await doing.tell("DecisionService/PoseDecision", { ...of, item, question: textOf(question), reword })) return false;
      change({ savedQuestion: question });
    }

    // A recorded text cannot be removed, so the question takes its place.
    const text = draft.text.trim() || (savedText && question);
    if (text && (text !== savedText || hasNewMarks(text))) {
      const takesUp = draft.text.trim() ? draft.takesUp : 0;
      if (!await doing.tell("DecisionService/AmendProposal", { ...of, text: textOf(text), takesUp })) return false;
      change({ savedText: text });
    }
    return true;
  };

  // save sends what a step says. The id is chosen once, so that a second try is the same decision.
  const save = async (to: Step | "done"): Promise<void> => {
    const decision = draft.decision || `${session}:${newId("d")}`, of = { workspace, decision };
    if (!draft.decision) change({ decision });
    const ok = draft.step === "question"
      ? await saveWording(of)
      : await doing.tell("DecisionService/WriteCharter", { ...of, charter: charterOf(plan, electors), electors: linesOf(plan, roll), ...ratifierOf(plan) });
    if (!ok) return;
    if (to === "done") { clear(); close(); } else change({ decision, step: to });
  };
  const claim = asksOtherBody(plan) ? undefined : claimOf(plan, rule);
  const checkRest = (): Problems => ({
    ...(claim && matterProblems("plan", claim)),
    ...(plan.secret && !mayBeSecret && { "plan-secret": { key: "web/secret-cannot" } }),
  });
  const next = steps[at + 1] ?? "done";
  return (
    <section class="wizard" aria-labelledby="wizard-title">
      <p class="kind">{t("web/wizard")}</p>
      <ol class="stepper">
        {steps.map((s, i) => <li key={s} aria-current={s === draft.step ? "step" : undefined}>{t(titles[s])}{i < at && <span class="visually-hidden"> {t("web/step-done")}</span>}</li>)}
      </ol>
      <Heading id="wizard-title" class="h4" at={heading} tabIndex={-1}>{t("web/step-of", { n: at + 1, all: steps.length, what: t(titles[draft.step]) })}</Heading>
      <Form key={draft.step} check={() => ({ ...check(draft.step, draft, lack), ...(draft.step === "rest" && checkRest()) })} send={() => save(next)} action={t(next === "done" ? "web/wizard-save" : "web/wizard-next")} cancel={close}>
        {draft.step === "question" && <Question draft={draft} change={change} said={props.said} posed={posed !== undefined} />}
        {draft.step === "rule" && (
          <>
            <Rule plan={plan} set={setPlan} electors={electors} roll={roll} />
            {(hasSides(plan.rule) || plan.rule === "users" || plan.users > 0) && <HiddenSides workspace={workspace} session={session} seats={seats} />}
            {lack === undefined || lack === "proxy" || lack === "count" ? <PowerPanel rule={rule} electors={electors} use={(r, kind) => change({ plan: used(plan, r, kind, electors) })} /> : <p class="note d-block">{t("web/power-not-yet")}</p>}
          </>
        )}
        {draft.step === "people" && <People plan={plan} set={setPlan} roll={roll} all={all} mine={seat(workspace, initiative)} />}
        {draft.step === "rest" && <Rest claim={claim} mayBeSecret={mayBeSecret} plan={plan} set={setPlan} roll={roll} />}
        <Trouble of={doing} all={all} />
      </Form>
      {at > 0 && !(posed && draft.step === "rule") && <Act look="small" onClick={() => change({ step: steps[at - 1]! })}>{t("web/wizard-back")}</Act>}
    </section>
  );
}

// used changes the plan to a proposal of the power panel.
function used(plan: Plan, rule: RuleJson, kind: string, electors: ReturnType<typeof electorsOf>): Plan {
  // The guide hands the decision over to the users, so that nobody else has a vote that cannot matter.
  if (kind === "users_decide") return { ...plan, rule: "users", written: undefined, chairs: Object.fromEntries(Object.entries(plan.chairs).map(([who, { part: _, ...c }]) => [who, c])) };
  if (kind !== "one_person_one_vote") return withRule(plan, rule, electors);
  return { ...plan, chairs: Object.fromEntries(Object.entries(plan.chairs).map(([who, c]) => [who, { ...c, weight: 1 }])) };
}

const lacks: Record<Lack, { field: string; says: Key }> = {
  holder: { field: "plan-holder", says: "web/lacks-holder" }, chair: { field: "plan-chair", says: "web/lacks-chair" }, nobody: { field: "plan-who", says: "web/lacks-voters" }, users: { field: "plan-rule", says: "web/lacks-users" },
  sides: { field: "plan-rule", says: "web/lacks-sides" }, count: { field: "plan-count", says: "web/lacks-count" }, proxy: { field: "plan-who", says: "web/lacks-proxy" },
};
const later: Record<Step, Lack[]> = { question: ["holder", "chair", "nobody", "users", "sides", "count", "proxy"], rule: ["nobody", "proxy"], people: ["holder", "chair", "count"], rest: [] };

function check(step: Step, draft: Draft, lack: Lack | undefined): Problems {
  if (step === "question" && !draft.question.trim()) return { "plan-question": { key: "web/lacks-question" } };
  if (!lack || later[step].includes(lack)) return {};
  const { field, says } = lacks[lack];
  return { [step === "people" ? "plan-who" : field]: { key: says } };
}

function Question({ draft, change, said, posed }: { draft: Draft; change: (by: Partial<Draft>) => void; said: ContributionViewJson[]; posed: boolean }) {
  const proposals = said.filter((c) => c.kind === "CONTRIBUTION_KIND_PROPOSAL" && c.text && !said.some((o) => o.amends === c.number));
  return (
    <>
      {posed ? <p><strong>{draft.question}</strong></p> : <Field id="plan-question" label={t("web/plan-question")} hint={t("web/plan-question-hint")} value={draft.question} set={(question) => change({ question })} max={500} />}
      {!posed && <FieldNames field="plan-question" text={draft.question} isPublished />}
      {proposals.length > 0 && (
        <Select id="plan-from" label={t("web/plan-from")} value={String(draft.takesUp)} set={(n) => change({ takesUp: Number(n), ...(n === "0" ? {} : { text: proposals.find((c) => c.number === Number(n))?.text ?? "" }) })}
          options={[{ value: "0", label: t("web/plan-from-none") }, ...proposals.map((c) => ({ value: String(c.number), label: `${c.number}. ${(c.text ?? "").slice(0, 60)}` }))]} />
      )}
      <Field id="plan-text" label={t("web/plan-text")} hint={t("web/plan-text-hint")} lines={4} draft={false} value={draft.text} set={(text) => change({ text })} max={8000} />
      <FieldNames field="plan-text" text={draft.text} isPublished />
    </>
  );
}

interface PlanProps { plan: Plan; set: (by: Partial<Plan>) => void; roll: ParticipantViewJson[] }

function Rule({ plan, set, roll, electors }: PlanProps & { electors: ReturnType<typeof electorsOf> }) {
  const offered = plan.written ? [...choices, "written" as const] : choices, sides = sidesOf(plan, electors);
  const voters = roll.filter((p) => electors.some((e) => e.participant === p.participant && votes(e)));
  return (
    <>
      <Choice id="plan-rule" label={t("web/plan-rule")} value={plan.rule} set={(rule) => set({ rule: rule as Plan["rule"] })} options={offered.map((c) => ({ value: c, label: t(ruleNames[c]), hint: t(ruleWhats[c]) }))} />
      {plan.rule === "qualified" && <Choice id="plan-share" label={t("web/plan-share")} value={plan.share} set={(share) => set({ share: share as Plan["share"] })} options={[{ value: "2/3", label: t("web/share-two-thirds") }, { value: "3/4", label: t("web/share-three-quarters") }]} />}
      {hasBase(plan.rule) && <Choice id="plan-base" label={t("web/plan-base")} value={plan.base} set={(base) => set({ base: base as Plan["base"] })} options={[{ value: "BASE_CAST", label: t("web/base-cast") }, ...(plan.rule === "qualified" ? [{ value: "BASE_PRESENT", label: t("web/base-present") }] : []), { value: "BASE_MEMBERS", label: t("web/base-members") }]} />}
      {hasSides(plan.rule) && [...sides.users, ...sides.others].filter((c) => c !== "" && c !== "user" && c !== "professional").map((code) => (
        <Choice key={code} id={`plan-side-${code}`} label={t("web/plan-side", { who: constituency(code) })} value={plan.withUsers.includes(code) ? "users" : "others"} set={(side) => set({ withUsers: side === "users" ? [...plan.withUsers, code] : plan.withUsers.filter((c) => c !== code) })}
          options={[{ value: "users", label: t("web/side-users") }, { value: "others", label: t(plan.rule === "ours" ? "web/side-all" : "web/side-others") }]} />
      ))}
      {plan.rule === "advisory" && <Select id="plan-holder" label={t("web/plan-holder")} hint={t("web/plan-holder-hint")} value={plan.holder} set={(holder) => set({ holder })} options={someone(roll, "web/room-choose")} />}
      {hasTie(plan.rule) && <Choice id="plan-tie" label={t("web/rule-tie")} value={plan.tie} set={(tie) => set({ tie: tie as Plan["tie"] })} options={[{ value: "TIE_STATUS_QUO", label: t("tie/status_quo") }, { value: "TIE_CHAIR", label: t("tie/chair") }, { value: "TIE_DEFER", label: t("tie/defer") }, { value: "TIE_LOT", label: t("tie/lot") }]} />}
      {hasTie(plan.rule) && plan.tie === "TIE_CHAIR" && <Select id="plan-chair" label={t("web/plan-chair")} value={plan.chair} set={(chair) => set({ chair })} options={someone(voters, "web/room-choose")} />}
      {hasQuorum(plan.rule) && (
        <>
          <Choice id="plan-quorum" label={t("web/plan-quorum")} value={plan.quorum} set={(quorum) => set({ quorum: quorum as Plan["quorum"] })} options={[{ value: "none", label: t("web/quorum-any") }, { value: "half", label: t("web/quorum-half") }, { value: "count", label: t("web/quorum-count") }]} />
          {plan.quorum === "count" && <Field id="plan-count" type="number" label={t("web/plan-count")} value={String(plan.count || "")} set={(n) => set({ count: Math.floor(Number(n)) || 0 })} />}
          {plan.quorum !== "none" && (plan.byWeight || electors.some((e) => votes(e) && Number(e.weight ?? 1) > 1)) && <Check id="plan-by-weight" label={t("web/quorum-by-weight")} value={plan.byWeight ?? false} set={(byWeight) => set({ byWeight })} />}
          {plan.quorum !== "none" && <SecondCallPlan plan={plan} set={set} />}
          <Field id="plan-users" type="number" label={t("web/plan-users")} hint={t("web/plan-users-hint")} value={String(plan.users)} set={(n) => set({ users: Math.max(0, Math.floor(Number(n)) || 0) })} />
        </>
      )}
    </>
  );
}

const roles = ["ROLE_UNSPECIFIED", "ROLE_CONSULTATIVE", "ROLE_DECISIVE"] as const;
const roleKeys: Record<typeof roles[number], Key> = { ROLE_UNSPECIFIED: "web/role-unsaid", ROLE_CONSULTATIVE: "role/consultative", ROLE_DECISIVE: "role/decisive" };

function Rest({ plan, set, roll, mayBeSecret, claim }: PlanProps & { mayBeSecret: boolean; claim: Claim | undefined }) {
  const changeClaim = ({ kind, ...about }: Claim) => set(kind ? { onlyAdvises: true, ratification: "RATIFICATION_NONE" } : about);
  const said = roles.map((r) => ({ value: r, label: t(roleKeys[r]) }));
  return (
    <>
      <Choice id="plan-ratification" label={t("web/plan-ratification")} value={advises(plan) ? "advice" : plan.ratification} set={(r) => set({ onlyAdvises: r === "advice", ratification: r === "advice" ? "RATIFICATION_NONE" : r as Plan["ratification"] })} options={[
        { value: "RATIFICATION_NONE", label: t("ratification/none") }, { value: "RATIFICATION_LEGALITY", label: t("ratification/legality") },
        { value: "RATIFICATION_MERIT", label: t("ratification/merit"), hint: t("web/ratification-merit-what") },
        { value: "advice", label: t("web/plan-advice") },
      ]} />
      {expectsAnswer(plan) && <Field id="plan-ratifier" label={t(advises(plan) ? "web/plan-body" : "web/plan-ratifier")} hint={t(advises(plan) ? "web/plan-body-hint" : "web/plan-ratifier-hint")} value={plan.ratifier ?? ""} set={(ratifier) => set({ ratifier })} max={200} />}
      {expectsAnswer(plan) && !asksOtherBody(plan) && <Select id="plan-confirmer" label={t("web/plan-confirmer")} value={plan.confirmer ?? ""} set={(confirmer) => set({ confirmer })} options={someone(roll, "web/plan-confirmer-link")} />}
      {expectsAnswer(plan) && <Field id="plan-confirm-days" type="number" label={t("web/plan-confirm-days")} value={String(plan.confirmDays ?? 30)} set={(n) => set({ confirmDays: Math.max(0, Math.floor(Number(n)) || 0) })} />}
      {claim && <Loaded file={matterField}>{(m) => <m.MatterField id="plan" value={claim} change={changeClaim} />}</Loaded>}
      <Select id="plan-precommitted" label={t("web/plan-precommitted")} hint={t("web/plan-precommitted-hint")} value={plan.precommitted} set={(precommitted) => set({ precommitted })} options={someone(roll, "web/nobody")} />
      <Choice id="plan-promised" label={t("web/role-promised")} value={plan.promised} set={(r) => set({ promised: r as Plan["promised"] })} options={said} />
      <Choice id="plan-asked" label={t("web/role-asked")} value={plan.asked} set={(r) => set({ asked: r as Plan["asked"] })} options={said} />
      {mayBeSecret || plan.secret ? <Check id="plan-secret" label={t("web/secret-vote")} hint={t("web/secret-what")} value={plan.secret ?? false} set={(secret) => set({ secret })} /> : <p class="note d-block">{t("web/secret-cannot")}</p>}
      {plan.secret && mayBeSecret && <SecretWay id="plan-way" slips={plan.slips ?? false} set={(slips) => set({ slips })} />}
      {!plan.secret && <p class="note d-block">{t("web/plan-open-only")}</p>}
    </>
  );
}
