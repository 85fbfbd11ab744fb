// A decision of a past meeting in the notebook: what will be recorded, the resulting roles, and one open question.
import { Row } from "../console/row";
import type { PreviewedDecisionJson } from "../gen/tavolo/api/v1/preview_pb";
import { aboutWords } from "../parts/about";
import { RoleName } from "../parts/badges";
import { Button, Field, focusOn } from "../parts/form";
import { enumerate } from "../parts/many";
import { followings } from "../sheets/followed";
import { maxBody } from "../record/requestterms";
import { matters } from "../sheets/matter";
import { own } from "../typed";
import { type Key, constituency, label, t } from "../words";
import type { Draft } from "./draft";
import { type Answer, Guess } from "./guess";
import { hasVotes, isUnclear, kindAnswers, lacksKind, lacksMatter, matterIn, withKind } from "./kind";
import { withApprovalAnswer } from "./lastminutes";
import {
  type Decided,
  type Meeting,
  type Outcome,
  type Point,
  decided,
  excessVotes,
  hasSay,
  hasTotals,
  isRequest,
  presentIn,
  votersOf,
  withDecided,
} from "./meeting";
import { contraryOutcome, lacksAnswer, usersIn } from "./preview";
import { type Sentence, sentenceAfter, withApproval, withoutDecision } from "./sentence";
import { howOf } from "./terms";

export const outcomes: [Outcome, Key][] = [
  ["adopted", "web/past-adopted"],
  ["rejected", "web/past-rejected"],
  ["no_decision", "web/past-put-off"],
  ["", "web/past-unwritten"],
];

// otherOutcomes returns the answers for a proposal that did not pass.
export const otherOutcomes = (run: (answer: { outcome: Outcome }) => void): Answer[] =>
  outcomes.slice(1, 3).map(([outcome, says]) => [t(says), () => run({ outcome })]);

const outcomeText = (outcome: Outcome): string =>
  t(outcomes.find(([one]) => one === outcome)?.[1] ?? "web/past-unwritten");

interface Props {
  draft: Draft;
  item: Point;
  d: Decided;
}

export function DecisionRow(props: Props) {
  const { draft, item, d } = props;
  const previewed = draft.preview.decisions.get(d.id);
  const words = d.words || item.title;
  const question = openQuestion(props, previewed);

  const detail = (
    <div id={`past-decision-${d.id}`} tabIndex={-1}>
      {howDecided(draft, d)} {aboutWords(matterIn(d))}
      {isRequest(d) && d.outcome !== "no_decision" && <Addressee {...props} />}
      {d.outcome !== "no_decision" && !lacksKind(d) && <Roles previewed={previewed} />}
      {question && (
        <Guess
          isUnseen={d.line > 0 || lacksKind(d) || lacksMatter(d)}
          about={words}
          next={`past-decision-${d.id}`}
          answers={question.answers}
          others={question.others}
        >
          {d.line > 0 && !hasVotes(d) && <Sequel m={draft.m} after={{ line: d.source, words }} />}
          <p>{question.text}</p>
        </Guess>
      )}
    </div>
  );

  return (
    <Row kind={<State d={d} previewed={previewed} />} title={own(words)} detail={detail}>
      <Button
        look="small"
        name={t("web/row-change", { what: words })}
        onClick={() => draft.open({ name: "decision", item: item.id, decision: d })}
      >
        {t("web/sheet-change")}
      </Button>
    </Row>
  );
}

function Addressee({ draft: { m, put }, d }: Props) {
  const id = `past-body-${d.id}`;
  const set = (body: string) => put(withDecided(m, { ...d, body }));
  const ask = () => {
    set("");
    requestAnimationFrame(() => focusOn(id));
  };

  return d.body === undefined ? (
    <p>
      {t("web/ask-to-management")}{" "}
      <Button look="small" name={`${t("web/ask-others")}: ${d.words}`} onClick={ask}>
        {t("web/ask-others")}
      </Button>
    </p>
  ) : (
    <Field
      id={id}
      draft={false}
      label={t("web/ask-body")}
      hint={t("web/past-body-hint")}
      value={d.body}
      set={set}
      max={maxBody}
    />
  );
}

export function Sequel({ m, after }: { m: Meeting; after: Sentence }) {
  const words = sentenceAfter(m, after);
  if (!words) return null;

  return (
    <p>
      {t("web/past-sequel")} <q>{own(words)}</q>
    </p>
  );
}

// State calls nothing decided before its kind is known.
function State({ d, previewed }: { d: Decided; previewed: PreviewedDecisionJson | undefined }) {
  if (d.how === "elsewhere") return <strong class="outcome">{t("outcome/decided_by_others")}</strong>;

  const counted = /_(ADOPTED|REJECTED)$/.exec(String(previewed?.outcome))?.[1]?.toLowerCase() as Outcome | undefined;
  const outcome = d.outcome || counted || "";
  if (outcome === "rejected" || outcome === "no_decision")
    return <strong class="outcome">{outcomeText(outcome)}</strong>;
  if (!d.kind) return <strong class="outcome">{t("web/past-state-open")}</strong>;
  if (d.kind === "asked") return <strong class="outcome awaiting_management">{t("web/past-state-asked")}</strong>;
  return <strong class={`outcome ${outcome}`}>{t(outcome ? "web/past-state-decided" : "web/past-decided")}</strong>;
}

function howDecided({ m, terms }: Draft, d: Decided): string {
  if (d.how === "elsewhere") {
    const by = t(d.by === "management" ? "web/row-by-management" : "web/row-by-others");
    if (d.hearing !== "HEARING_HEARD_FIRST") return `${by} ${t("web/row-told")}`;

    const followed = followings.find(([code]) => code === d.followed);
    return `${by} ${t("web/row-heard")} ${followed ? `${t("web/elsewhere-followed")} ${t(followed[1])}.` : ""}`;
  }

  if (d.how === "member") {
    const who = m.people.find(({ id }) => id === d.askedBy);
    return who ? t("web/past-asked-by", { who: own(who.name) }) : `${t("web/member")}.`;
  }

  const how = d.outcome === "no_decision" ? d.how : howOf(d, terms);
  const named = (choice: string) => votersOf(m, d).filter((p) => d.ballots[p.id] === choice).length;
  const isAgreementKnown = d.outcome ? d.outcome !== "no_decision" : d.line > 0;
  const withoutSay = presentIn(m).filter((p) => !hasSay(p, d));

  return [
    how === "agreed" && isAgreementKnown && t(d.outcome === "rejected" ? "web/past-agreed-no" : "web/row-agreed"),
    how === "all" && t("web/past-unanimous"),
    how === "counted" &&
      (hasTotals(d)
        ? t("web/tally", { ...d.tally, abstain: d.tally.abstain || t("web/tally-unknown") })
        : t("web/past-no-totals")),
    how === "named" && t("web/tally", { for: named("for"), against: named("against"), abstain: named("abstain") }),
    d.kind === "asked" && d.outcome === "rejected" && t("web/past-only-opinion"),
    withoutSay.length > 0 && t("web/past-without-say", { who: enumerate(withoutSay.map((p) => own(p.name))) }),
  ]
    .filter(Boolean)
    .join(" ");
}

const sideOf = (who = ""): string | undefined => /^constituency:(?!user$|undeclared$)(.*)/.exec(who)?.[1];

function Roles({ previewed }: { previewed: PreviewedDecisionJson | undefined }) {
  const users = usersIn(previewed);
  if (!users) return null;

  const others = (previewed?.roles ?? []).flatMap(({ who, role }) => {
    const side = sideOf(who);
    return side ? [`${constituency(side)}: ${label("role", role)}`] : [];
  });
  return (
    <>
      <p class="past-users">
        {t("web/past-users-role")} <RoleName role={users.role} />
      </p>
      {others.length > 0 && <p>{others.join(" · ")}</p>}
    </>
  );
}

interface Question {
  text: string;
  answers: Answer[];
  others?: Answer[];
}

// openQuestion returns the first thing to settle: a contradiction, then the kind and the matter, then what a role lacks.
function openQuestion(props: Props, previewed: PreviewedDecisionJson | undefined): Question | undefined {
  const { draft, item, d } = props;
  const { m, terms, put } = draft;
  const set = (changed: Partial<Decided>) => () => put(withDecided(m, { ...d, ...changed }));
  const noVotes = { tally: decided().tally, ballots: {}, hint: undefined };

  const excess = excessVotes(m, d);
  if (excess) {
    return {
      text: t("web/past-more-votes", excess),
      answers: [
        [t("web/past-more-votes-no"), set({ ...noVotes, how: "" })],
        [t("web/past-more-votes-yes"), set({ confirmedVotes: excess.votes })],
      ],
    };
  }

  const outcome = contraryOutcome(previewed);
  if (outcome && d.outcome && outcome !== d.outcome && d.how !== "elsewhere") {
    const both = { words: outcomeText(d.outcome), votes: outcomeText(outcome) };
    return {
      text: t("web/past-clash", both),
      answers: [
        [t("web/past-clash-words", both), set({ ...noVotes, how: "counted", line: 0 })],
        [t("web/past-clash-votes", both), set({ outcome, line: 0 })],
      ],
    };
  }

  const dismiss: Answer = [t("web/past-dismiss"), () => put(withoutDecision(m, d))];
  if (d.line > 0 && !d.outcome && isUnclear(d)) {
    const answers = outcomes.slice(0, -1).map(([outcome, says]): Answer => [t(says), set({ outcome, line: 0 })]);
    return { text: t("web/past-doubt"), answers, others: [dismiss] };
  }

  if (lacksKind(d)) {
    const isWithoutDissent = d.outcome !== "rejected" && ["agreed", "all"].includes(howOf(d, terms));
    const dissent: Answer = [t("web/past-dissent"), set({ how: "counted" })];
    const ends =
      d.line > 0 && d.outcome !== "rejected" && !hasVotes(d)
        ? otherOutcomes((answer) => set({ ...answer, line: 0 })())
        : [];
    const answers = kindAnswers((answer) => put(withDecided(m, withKind(d, answer))));
    const others = [...(isWithoutDissent ? [dissent] : []), ...ends, dismiss];
    const approve = () => put(withApproval(withoutDecision(m, d), { line: d.source, words: d.words }, item));
    return { text: t("web/past-kind"), ...withApprovalAnswer({ answers, others }, item.title + d.words, approve) };
  }

  if (d.line > 0) {
    return { text: t("web/past-read-so"), answers: [[t("web/past-guess-ok"), set({ line: 0 })]], others: [dismiss] };
  }

  if (lacksMatter(d)) {
    return { text: t("web/matter"), answers: matters.map(([matter, name]) => [t(name), set({ matter })]) };
  }

  if (d.how === "elsewhere" && !d.by) {
    return {
      text: t("web/past-by"),
      answers: [
        [t("web/past-yes"), set({ by: "management" })],
        [t("web/past-no"), set({ by: "others" })],
      ],
    };
  }

  if (d.how === "elsewhere" && d.hearing === "HEARING_HEARD_FIRST" && !d.followed) {
    const answers = followings.map(([followed, says]): Answer => [t(says), set({ followed })]);
    return { text: t("web/elsewhere-followed"), answers };
  }

  if (d.how === "member" && d.askedBy === undefined && presentIn(m).length > 0) {
    const answers = presentIn(m).map((p): Answer => [own(p.name), set({ askedBy: p.id })]);
    return { text: t("web/member-who"), answers, others: [[t("web/past-unknown"), set({ askedBy: "" })]] };
  }

  return missingAnswer(props, previewed);
}

function missingAnswer({ draft, item, d }: Props, previewed: PreviewedDecisionJson | undefined): Question | undefined {
  const { m, put, open } = draft;
  const set = (changed: Partial<Decided>) => () => put(withDecided(m, { ...d, ...changed }));
  const goTo = (id: string): Answer => [t("web/past-answer"), () => document.getElementById(id)?.focus()];
  const ask = (question: Key, ...answers: Answer[]) => ({ text: `${t("web/past-missing")} ${t(question)}`, answers });

  const shown = [usersIn(previewed), ...(previewed?.roles ?? []).filter(({ who }) => sideOf(who))];
  switch (shown.find(lacksAnswer)?.missing) {
    case "MISSING_ANSWER_PEOPLE":
      return ask("web/past-missing-people", goTo("past-who"));
    case "MISSING_ANSWER_SIDES":
      return ask("web/past-missing-sides", [t("web/past-give-sides"), () => open({ name: "people" })]);
    case "MISSING_ANSWER_RULE":
      return ask("web/past-how", goTo("past-way"));
    case "MISSING_ANSWER_OUTCOME":
      return ask(
        "web/past-outcome",
        ...outcomes.slice(0, -1).map(([outcome, says]): Answer => [t(says), set({ outcome })]),
      );
    case "MISSING_ANSWER_VOTES": {
      const write: Answer = [t("web/past-write-votes"), () => open({ name: "decision", item: item.id, decision: d })];
      const mayBeUnanimous = !Object.values(d.tally).some(Boolean) && d.hint !== "majority";
      return mayBeUnanimous
        ? ask("web/past-missing-votes", [t("web/voted-all"), set({ how: "all" })], write)
        : ask("web/past-missing-votes", write);
    }
    default:
      return undefined;
  }
}
