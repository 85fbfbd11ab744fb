// A show of hands: the facilitator enters the ballots and the advice of people without a device.
import { useState } from "preact/hooks";
import { tell } from "../api";
import type { BallotCastJson, ElectorJson } from "../gen/tavolo/event/v1/decision_pb";
import { Trouble, useDoing } from "../meeting/doing";
import { Button, useProblem } from "../parts/form";
import { Heading } from "../parts/heading";
import { Many } from "../parts/many";
import { named } from "../parts/people";
import { Settle } from "../parts/settle";
import { Hand } from "../sheets/hand";
import { say, t } from "../words";
import { choiceName } from "./choicename";
import { closingEffect } from "./closing";
import { type Desk, advisesHere, inRounds, of, roundOf, votes } from "./desk";
import "./showofhands.css";

type Choice = "CHOICE_FOR" | "CHOICE_AGAINST" | "CHOICE_ABSTAIN";

// Hands has the choice of each person, by pseudonym.
export type Hands = Record<string, Choice>;

const firstRows = 24;

const idOf = (person: ElectorJson | BallotCastJson): string => person.participant ?? "";

interface Props {
  desk: Desk;
  hands: Hands;
  setHands: (hands: Hands) => void;
  done: () => void;
}

export function ShowOfHands({ desk, hands, setHands, done }: Props) {
  const doing = useDoing();
  const [lacks, setLacks] = useProblem();
  const [wereAllFilled, setAllFilled] = useState(false);
  const { electors = [], ballots = [], advice = [], charter } = desk.d;
  const name = (e: ElectorJson) => named(desk.all, e.participant);

  // No one else can change a ballot that came from its voter's own phone.
  const voted = new Set(ballots.map(idOf));
  const byPhone = new Set(ballots.filter((b) => b.origin && b.origin !== "BALLOT_ORIGIN_ENTERED").map(idOf));
  const voters = electors
    .filter((e) => votes(e) && (e.present || e.proxy))
    .sort((a, b) => name(a).localeCompare(name(b)));
  const advisers = electors.filter(advisesHere).sort((a, b) => name(a).localeCompare(name(b)));
  const advised = new Set(advice.map((given) => given.participant));
  const newAdvice = advisers.map(idOf).flatMap((who) => (hands[who] ? [{ participant: who, advice: hands[who] }] : []));
  const uncounted = voters.map(idOf).filter((who) => !voted.has(who) && !hands[who]);
  const counted = voters.map(idOf).filter((who) => hands[who] && !byPhone.has(who));
  const isBlank = counted.length + newAdvice.length === 0;
  const count = (choice: Choice) => counted.filter((who) => hands[who] === choice).length;
  const choices: Choice[] = ["CHOICE_FOR", "CHOICE_AGAINST"];
  if (charter?.rule?.method !== "METHOD_CONSENT") choices.push("CHOICE_ABSTAIN");

  // A missing quorum and objections need the longer way to close, and absent voters may vote until a deadline.
  const isComplete = uncounted.length === 0 && counted.length > 0;
  const mayClose =
    isComplete &&
    !desk.d.closesAt &&
    !closingEffect(desk.d, 0) &&
    !(inRounds(charter?.rule) && count("CHOICE_AGAINST") > 0);

  const record = (closes: boolean) => async () => {
    setLacks(isBlank && "web/hands-lacks");
    if (isBlank) return;

    const entered = counted.map(
      (participant): BallotCastJson => ({
        participant,
        choice: hands[participant] ?? "CHOICE_UNSPECIFIED",
        ...(desk.mine && desk.mine !== participant && { enteredBy: desk.mine }),
      }),
    );

    // After "all in favour", a member who votes on her phone meanwhile is skipped instead of holding up the others.
    const onlyUncounted = wereAllFilled && !counted.some((who) => voted.has(who));
    const isRecorded = await doing.work(async () => {
      if (newAdvice.length > 0) await tell("DecisionService/GiveAdvice", { ...of(desk), advice: newAdvice });
      if (entered.length > 0) {
        await tell("DecisionService/CastBallots", { ...of(desk), ...roundOf(desk), ballots: entered, onlyUncounted });
      }
      if (closes) await tell("DecisionService/CloseVoting", of(desk));
    });

    // Advice from a person's own phone cannot be replaced, and must not hold up the next attempt.
    if (isRecorded) done();
    else setHands(Object.fromEntries(Object.entries(hands).filter(([who]) => !advised.has(who))));
  };
  const allInFavour = () => {
    setAllFilled(true);
    setHands({ ...hands, ...Object.fromEntries(uncounted.map((who) => [who, "CHOICE_FOR"])) });
  };

  const options = (who: string, offered: Choice[], isAdvice: boolean) => (
    <Hand
      name={`hands-${desk.id}-${who}`}
      options={offered.map((choice) => [choice, choiceName(desk, choice, isAdvice)])}
      value={hands[who]}
      set={(choice) => setHands({ ...hands, [who]: choice })}
    />
  );

  return (
    <form class="show-of-hands" noValidate aria-label={t("web/hands")} onSubmit={(event) => event.preventDefault()}>
      <div class="hands-tally" role="status">
        {uncounted.length > 0 ? (
          <Button onClick={allInFavour}>{t("web/hands-all-for")}</Button>
        ) : (
          counted.length > 0 &&
          t("web/hands-tally", {
            for: count("CHOICE_FOR"),
            against: count("CHOICE_AGAINST"),
            abstain: count("CHOICE_ABSTAIN"),
          })
        )}
      </div>
      <Many all={voters} name={name} first={firstRows}>
        {(some) =>
          some.map(idOf).map((who) => (
            <fieldset key={who} class="hands-of">
              <legend>
                {named(desk.all, who)}{" "}
                {voted.has(who) && !byPhone.has(who) && <span class="note">{t("web/has-voted")}</span>}
              </legend>
              {byPhone.has(who) ? <p class="quiet">{t("web/hands-by-phone")}</p> : options(who, choices, false)}
            </fieldset>
          ))
        }
      </Many>
      {advisers.length > 0 && (
        <>
          <Heading class="h6">{t("web/hands-advisers")}</Heading>
          <Many all={advisers} name={name} first={firstRows}>
            {(some) =>
              some.map(idOf).map((who) => (
                <fieldset key={who} class="hands-of">
                  <legend>
                    {named(desk.all, who)} {advised.has(who) && <span class="note">{t("web/hands-advised")}</span>}
                  </legend>
                  {options(who, ["CHOICE_FOR", "CHOICE_AGAINST", "CHOICE_ABSTAIN"], true)}
                </fieldset>
              ))
            }
          </Many>
        </>
      )}
      <p class="hint">
        {uncounted.length > 0 && <b>{t("web/hands-uncounted", { n: uncounted.length })}</b>}{" "}
        {t(mayClose ? "web/hands-closes" : "web/hands-what")}
      </p>
      {lacks && isBlank && <p class="wrong">{say(lacks)}</p>}
      <Trouble of={doing} all={desk.all} />
      <Settle by={String(mayClose)}>
        <div class="acts">
          <Button look={isComplete && !mayClose ? "main" : "plain"} busy={doing.busy} onClick={record(false)}>
            {t("web/hands-record")}
          </Button>
          {mayClose && (
            <Button busy={doing.busy} onClick={record(true)}>
              {t("web/hands-record-close")}
            </Button>
          )}
        </div>
      </Settle>
      <Away desk={desk} />
    </form>
  );
}

// Away lists the voters who are marked absent, in case one has arrived.
function Away({ desk }: { desk: Desk }) {
  const doing = useDoing();
  const away = (desk.d.electors ?? []).filter((e) => votes(e) && !e.present && !e.proxy).map(idOf);
  if (away.length === 0) return null;

  const arrive = (participant: string) =>
    doing.tell("DecisionService/NotePresence", { ...of(desk), participant, present: true });
  return (
    <>
      <Heading class="h6">{t("web/hands-away")}</Heading>
      <Many all={away} name={(who) => named(desk.all, who)}>
        {(some) => (
          <ul class="lines">
            {some.map((who) => (
              <li key={who} class="seat">
                <span class="who">{named(desk.all, who)}</span>
                <Button look="plain" busy={doing.busy} onClick={() => void arrive(who)}>
                  {t("web/hands-came")} <span class="visually-hidden">{named(desk.all, who)}</span>
                </Button>
              </li>
            ))}
          </ul>
        )}
      </Many>
      <Trouble of={doing} all={desk.all} />
    </>
  );
}
