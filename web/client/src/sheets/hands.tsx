// "Someone disagrees": who is against and who abstains, and what the group's rule makes of it.
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Button, Form, type Problems } from "../parts/form";
import { own } from "../typed";
import { type Key, t } from "../words";
import type { Agreement, Disagreement } from "./agreement";
import { PeopleChips } from "./chips";
import {
  type Hands,
  type HandsResult,
  type HandsRoom,
  countsSides,
  goesByObjection,
  handsResult,
  talksUntilAgreed,
} from "../record/handsresult";
import { withChoice } from "../record/showofhands";
import "./hands.css";

export interface Voting {
  room: HandsRoom;
  // The voters with their names.
  people: ParticipantViewJson[];
}

export interface Alternative {
  label: Key;
  run: (wording: string) => void;
}

interface Props extends Voting, Disagreement {
  id: string;
  // What the group can do instead of counting hands.
  alternatives: Alternative[];
  save: (answers: Agreement) => void;
}

const rows = [
  ["against", "CHOICE_AGAINST", "web/hands-against"],
  ["abstaining", "CHOICE_ABSTAIN", "web/hands-abstaining"],
] as const;

export const verdicts = {
  adopted: "web/hands-adopted",
  rejected: "web/hands-rejected",
  undecided: "web/hands-undecided",
  unknown: "web/hands-unknown",
} as const;

export function ShowOfHands(props: Props) {
  const { answers, alternatives } = props;
  return (
    <>
      <HandsForm {...props} />
      <Alternatives alternatives={alternatives} wording={answers.wording.trim()} />
    </>
  );
}

function HandsForm({ id, room, people, answers, change, check, questions, save }: Props) {
  const isVoter = (who: string) => room.voters.includes(who);
  const { against = [], abstaining = [], byMajority = false } = answers.hands ?? {};
  const value: Hands = { against: against.filter(isVoter), abstaining: abstaining.filter(isVoter), byMajority };
  const set = (hands: Hands) => change({ hands });
  const wording = answers.wording.trim();
  const isRequest = answers.kind === "asked";

  const result = handsResult(room, value);
  const awaitsMajority = talksUntilAgreed(room.rule) && !value.byMajority;
  const isAnyoneNamed = value.against.length + value.abstaining.length > 0;

  const problems = (): Problems => ({
    ...check(),
    ...(!isAnyoneNamed && { [`${id}-against`]: { key: "web/hands-lacks-names" } }),
  });
  const send = async () =>
    awaitsMajority ? set({ ...value, byMajority: true }) : save({ ...answers, wording, hands: value });

  return (
    <Form
      action={t(awaitsMajority ? "web/hands-majority-yes" : actionKey(result, isRequest))}
      check={problems}
      send={send}
    >
      {questions || <p class="hands-wording">{own(wording)}</p>}
      <HandsFields id={id} people={people} value={value} set={set} />
      <div class="over-panel" role="status">
        <p class="hint">{t("web/hands-ask-others")}</p>
        <p class="hands-counts">
          <Count n={result.inFavour} of="web/hands-for" />
          <Count n={value.against.length} of="web/hands-no" />
          <Count
            n={value.abstaining.length}
            of={value.abstaining.length === 1 ? "web/hands-abstention" : "web/hands-abstentions"}
          />
        </p>
        {awaitsMajority ? (
          <p>
            {room.rule && t("web/hands-rule-talk")} <b>{t("web/hands-majority-ask")}</b>
          </p>
        ) : (
          <p>
            <b>{isAnyoneNamed && t(verdicts[result.outcome ?? "unknown"])}</b> {ruleWords(room, result)}
          </p>
        )}
      </div>
    </Form>
  );
}

interface FieldsProps {
  id: string;
  people: ParticipantViewJson[];
  value: Hands;
  set: (hands: Hands) => void;
}

export function HandsFields({ id, people, value, set }: FieldsProps) {
  return (
    <>
      {rows.map(([row, choice, asks]) => (
        <fieldset key={row} class="ask" id={`${id}-${row}`} tabIndex={-1}>
          <legend>{t(asks)}</legend>
          <PeopleChips
            people={people}
            isOn={(who) => value[row].includes(who)}
            press={(who) => set(withChoice(value, who, value[row].includes(who) ? undefined : choice))}
          />
        </fieldset>
      ))}
    </>
  );
}

const Count = ({ n, of }: { n: number; of: Key }) => (
  <span>
    <b>{n}</b> {t(of)}{" "}
  </span>
);

function actionKey({ outcome }: HandsResult, isRequest: boolean): Key {
  if (outcome === "adopted") return isRequest ? "web/hands-write-asked" : "web/hands-write-decided";
  return outcome === "rejected" ? "web/hands-write-rejected" : "web/hands-write";
}

export function ruleWords({ rule }: HandsRoom, { needs }: HandsResult): string {
  if (countsSides(rule)) return t("web/hands-rule-sides");
  if (talksUntilAgreed(rule)) return t("web/hands-rule-this-time");
  if (goesByObjection(rule)) return t("web/hands-rule-consent");
  if (!needs) return t("web/hands-rule-majority");

  const { numerator, denominator } = rule?.threshold?.fraction ?? {};
  const isTwoThirds = numerator === 2 && denominator === 3 && !rule?.minMembersFor;
  return t(isTwoThirds ? "web/hands-rule-two-thirds" : "web/hands-rule-needs", { n: needs.votes, of: needs.of });
}

function Alternatives({ alternatives, wording }: { alternatives: Alternative[]; wording: string }) {
  return (
    <p class="hands-instead">
      {alternatives.map(({ label, run }) => (
        <Button key={label} look="small" class="as-text" onClick={() => run(wording)}>
          {t(label)}
        </Button>
      ))}
    </p>
  );
}
