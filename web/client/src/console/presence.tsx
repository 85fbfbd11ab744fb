// Corrects whether one person was at the meeting, and for which of its outcomes (docs/rules/corrections.md). It also
// lists those who have left the group since.
import { useState } from "preact/hooks";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { ChoiceJson } from "../gen/tavolo/event/v1/decision_pb";
import { useGroup } from "../live";
import { Choice, Field, Form, type Problems } from "../parts/form";
import { named } from "../parts/people";
import { asks } from "../parts/summary";
import { openTasksOf } from "../record/tasks";
import { choiceIn, handsOf, handsRoom, peopleWith, totalsOf, withChoice } from "../record/showofhands";
import { handsResult, totalsResult } from "../record/handsresult";
import { PeopleChips } from "../sheets/chips";
import { Hand } from "../sheets/hand";
import { own } from "../typed";
import { type Key, t } from "../words";
import type { Book } from "./book";
import { allowedFor, isRefused, resultChange, taskLoss } from "./correctable";
import { decisionsOf, isClosed, isVote } from "./phase";
import { correct, hasAttended, leave, seat, seatOf } from "./seating";
import { type Tool, closeTool } from "./tool";

const maxReason = 500; // characters

// An Answer is a person's hand, or whether she was there for an outcome without ballots.
type Answer = ChoiceJson | "there" | "away";

const hands: [Answer, Key][] = [
  ["CHOICE_FOR", "choice/for"],
  ["CHOICE_AGAINST", "choice/against"],
  ["CHOICE_ABSTAIN", "choice/abstain"],
];

export function Presence({ book, tool }: { book: Book; tool: Tool }) {
  const [who, setWho] = useState(tool.changes ?? "");
  const enrolled = useGroup(book.workspace, book.initiative).data?.participants ?? book.members;
  const people = enrolled.filter((p) => {
    const hadLeft = Date.parse(p.membershipEnd?.at ?? "") < Date.parse(book.view.session?.openedAt ?? "");
    return hasAttended(book, p.participant ?? "") || !(hadLeft || p.forgotten || p.mergedInto);
  });

  if (who) {
    const name = named(new Map([...people.map((p) => [p.participant ?? "", p] as const), ...book.all]), who);
    const duplicates = [...enrolled, ...(book.view.seats ?? [])].filter((p) => p.mergedInto === who);
    const ids = [who, ...duplicates.map((p) => p.participant ?? "")];
    const seated = ids.find((id) => hasAttended(book, id)) ?? who;
    return <OfPerson book={book} who={seated} ids={ids} name={name} begins={tool.presence} />;
  }
  return (
    <fieldset class="ask">
      <legend>{t("web/presence-whose")}</legend>
      <PeopleChips people={people} isOn={() => false} press={setWho} />
    </fieldset>
  );
}

function recordedAnswer(d: DecisionViewJson, who: string): Answer {
  const shown = handsOf(d);
  if (!d.correctable?.people?.includes(who)) return "away";
  return shown ? choiceIn(shown, who) : "there";
}

const choiceOf = (answer: Answer): ChoiceJson | undefined =>
  answer === "there" || answer === "away" ? undefined : answer;

// countingIds returns those of a person's ids that an outcome counts.
const countingIds = (d: DecisionViewJson, ids: string[]): string[] =>
  ids.filter((id) => d.correctable?.people?.includes(id));

// Saving her hand also takes the second ballot of a person who was merged after a show of hands.
const losesSecondBallot = (book: Book, d: DecisionViewJson, ids: string[]): boolean =>
  Boolean(handsOf(d) && allowedFor(book, d).people) && countingIds(d, ids).length > 1;

function effectOn(book: Book, d: DecisionViewJson, ids: string[], answer: Answer | undefined): Key | undefined {
  const [who = ids[0] ?? "", ...duplicates] = countingIds(d, ids);
  if (!answer || (answer === recordedAnswer(d, who) && !losesSecondBallot(book, d, ids))) return undefined;

  const people = peopleWith(d, who, answer !== "away").filter((id) => !duplicates.includes(id));
  const room = handsRoom(book.view, people, book.members, d);
  const totals = totalsOf(d);
  if (totals) return resultChange(d, totalsResult(room, totals));

  const shown = handsOf(d);
  if (!shown) return undefined;
  const withoutDuplicates = duplicates.reduce((left, id) => withChoice(left, id, undefined), shown);
  return resultChange(d, handsResult(room, withChoice(withoutDuplicates, who, choiceOf(answer))));
}

interface PersonProps {
  book: Book;
  who: string;
  // A person who joined twice can count in an outcome under either id.
  ids: string[];
  name: string;
  begins: Tool["presence"];
}

function OfPerson({ book, who, ids, name, begins }: PersonProps) {
  const idIn = (d: DecisionViewJson) => countingIds(d, ids)[0] ?? who;
  const all = (book.view.items ?? []).flatMap(decisionsOf).filter(isClosed);
  const outcomes = all.filter((d) => d.correctable?.inNotebook);
  const wasListed = hasAttended(book, who);
  const isInRoom = Boolean(seatOf(book, who)?.present);
  const [came, setCame] = useState(begins ? begins !== "never" : wasListed || undefined);
  const [isHere, setHere] = useState(begins === "left" ? undefined : isInRoom || !wasListed);
  const [given, setGiven] = useState<Record<string, Answer>>({});
  const [reason, setReason] = useState("");
  const asksIfHere = came && !book.closed;

  // Nothing is assumed about a person who counts nowhere yet.
  const countsSomewhere = outcomes.some((d) => recordedAnswer(d, idIn(d)) !== "away");
  const answerFor = (d: DecisionViewJson): Answer | undefined => {
    if (came === false) return "away";
    const isSettled = countsSomewhere || !allowedFor(book, d).people;
    return given[d.id ?? ""] ?? (isSettled ? recordedAnswer(d, idIn(d)) : undefined);
  };
  const changed = outcomes.filter(
    (d) => answerFor(d) && (answerFor(d) !== recordedAnswer(d, idIn(d)) || losesSecondBallot(book, d, ids)),
  );

  const problemOf = (d: DecisionViewJson): Key | undefined => {
    const allowed = allowedFor(book, d);
    if (!answerFor(d)) return "web/presence-lacks";
    if (changed.includes(d) && !allowed.people) return "web/presence-fixed";
    return isRefused(allowed, effectOn(book, d, ids, answerFor(d))) ? "web/presence-result-fixed" : undefined;
  };
  const check = (): Problems => {
    if (came === undefined) return { "presence-came": { key: "web/presence-lacks-came" } };
    if (asksIfHere && isHere === undefined) return { "presence-here": { key: "web/presence-lacks-here" } };
    return Object.fromEntries(
      outcomes.flatMap((d, i) => {
        const key = problemOf(d);
        return key ? [[came ? `presence-${i}` : "presence-came", { key, with: { what: asks(d) } }]] : [];
      }),
    );
  };
  const save = async () => {
    const answers = changed.map((d) => {
      const answer = answerFor(d) ?? "away";
      const choice = choiceOf(answer);
      return { decision: d.id ?? "", present: answer !== "away", ...(choice && { choice }) };
    });
    if (came !== wasListed || answers.length > 0) {
      correct(book, {
        ...(came ? { present: wasListed ? [] : [who] } : { absent: [who] }),
        byOutcome: { participant: who, outcomes: answers },
        ...(reason.trim() && { reason: { clear: reason.trim() } }),
      });
    }

    if (asksIfHere && isHere !== (isInRoom || !wasListed)) {
      if (isHere) seat(book, [who]);
      else leave(book, who);
    }
    closeTool();
  };

  return (
    <Form action={t("web/save")} check={check} send={save}>
      <YesOrNo id="presence-came" label={t("web/absent-ask-meeting", { who: name })} value={came} set={setCame} />
      {came && outcomes.length > 0 && (
        <div class="ask by-outcome">
          <p>
            <b>{t("web/presence-which", { who: name })}</b>
          </p>
          {outcomes.map((d, i) => (
            <InOutcome
              key={d.id}
              id={`presence-${i}`}
              d={d}
              isFixed={!allowedFor(book, d).people}
              answer={answerFor(d)}
              set={(answer) => setGiven({ ...given, [d.id ?? ""]: answer })}
            />
          ))}
        </div>
      )}
      {asksIfHere && (
        <YesOrNo id="presence-here" label={t("web/presence-here-now", { who: name })} value={isHere} set={setHere} />
      )}
      <div role="status">
        {came === false && changed.length > 0 && <p>{t("web/presence-leaves", { who: name })}</p>}
        {changed.map((d) => (
          <Effect key={d.id} book={book} d={d} says={effectOn(book, d, ids, answerFor(d))} />
        ))}
      </div>
      {all.some(isVote) && <p class="hint">{t("web/presence-votes-stay")}</p>}
      {book.closed && (
        <Field
          id="late-reason"
          label={t("web/late-reason")}
          hint={t("web/late-reason-hint")}
          value={reason}
          set={setReason}
          max={maxReason}
        />
      )}
    </Form>
  );
}

interface YesOrNoProps {
  id: string;
  label: string;
  value: boolean | undefined;
  set: (value: boolean) => void;
}

function YesOrNo({ id, label, value, set }: YesOrNoProps) {
  return (
    <div class="side-by-side">
      <Choice
        id={id}
        label={label}
        value={value === undefined ? undefined : String(value)}
        set={(chosen) => set(chosen === "true")}
        options={[
          { value: "true", label: t("web/presence-came") },
          { value: "false", label: t("web/presence-never") },
        ]}
      />
    </div>
  );
}

interface OutcomeProps {
  id: string;
  d: DecisionViewJson;
  isFixed: boolean;
  answer: Answer | undefined;
  set: (answer: Answer) => void;
}

function InOutcome({ id, d, isFixed, answer, set }: OutcomeProps) {
  const there: [Answer, Key][] = handsOf(d) ? hands : [["there", "web/presence-there"]];
  const options = [...there, ["away", "web/presence-away"] as [Answer, Key]];
  return (
    <fieldset class="hands-of" id={id}>
      <legend>{own(asks(d))}</legend>
      {isFixed ? (
        <p class="quiet">{t("web/presence-by-sides")}</p>
      ) : (
        <Hand name={id} options={options.map(([value, says]) => [value, t(says)])} value={answer} set={set} />
      )}
    </fieldset>
  );
}

function Effect({ book, d, says }: { book: Book; d: DecisionViewJson; says: Key | undefined }) {
  if (!says) return null;
  return (
    <p class="notice know">
      <b class="d-block">{own(asks(d))}</b> {t(says)} {openTasksOf(book.view, d).length > 0 && taskLoss(says)}
    </p>
  );
}
