// Correcting a counted ballot: its voter states what they chose, people who were present confirm or reject it, and
// both counts stay readable.
import { useState } from "preact/hooks";
import { Picker } from "../choosing/picker";
import { type Marks, said, selectionOf, titled } from "../choosing/marks";
import type {
  CorrectedBallotViewJson,
  DecisionViewJson,
  OpenDisputeViewJson,
  OwnBallotJson,
} from "../gen/tavolo/api/v1/record_pb";
import type { SelectionJson, TallyJson } from "../gen/tavolo/event/v1/decision_pb";
import { Act, Trouble, useDoing } from "../meeting/doing";
import { Field, Form } from "../parts/form";
import { named } from "../parts/people";
import { OwnReaders } from "../parts/ownreaders";
import { Spoken } from "../parts/voice";
import { day, label, list, number, t } from "../words";
import type { Given } from "./ballots";
import { choiceName } from "./choicename";
import { type Desk, of } from "./desk";
import { choicesOf } from "./voting";

const saying = (desk: Desk, choice: string | number | undefined, selection: SelectionJson | undefined): string =>
  selection ? said(desk.d, selection) : choiceName(desk, String(choice));

// isCountedTwice reports whether a person joined twice, and both her ballots count.
export const isCountedTwice = (desk: Desk, person: string | undefined): boolean =>
  (desk.d.countedTwice ?? []).includes(person ?? "");

// WrongBallot is the form in which a voter states what they chose.
export function WrongBallot({ desk, counted }: { desk: Desk; counted: OwnBallotJson }) {
  const [open, setOpen] = useState(false),
    [choice, choose] = useState<Given | undefined>(undefined),
    [marks, mark] = useState<Marks>({}),
    [text, write] = useState(""),
    doing = useDoing(),
    id = `not-mine-${desk.id.split(":").at(-1)}`;
  const selection = selectionOf(marks),
    among = counted.selection !== undefined,
    chosen = among ? (selection.marks ?? []).length > 0 : choice !== undefined;
  const save = async () => {
    const request = {
      ...of(desk),
      by: desk.mine ?? "",
      ballot: among ? { selection } : { choice: choice ?? "CHOICE_UNSPECIFIED" },
      ...(text.trim() ? { text: { clear: text.trim() } } : {}),
    };
    if (await doing.tell("DecisionService/ContestMinutes", request)) setOpen(false);
  };
  return (
    <>
      <div class="acts">
        <Act look="small" expanded={open} onClick={() => setOpen(!open)}>
          {t("web/contest-vote")}
        </Act>
      </div>
      {open && (
        <Form
          check={() => (chosen ? {} : { [id]: { key: "web/vote-lacks-choice" } })}
          send={save}
          action={t("web/claim-send")}
          cancel={() => setOpen(false)}
          label={t("web/contest-vote")}
        >
          <p>{t("web/claim-counted", { choice: saying(desk, counted.choice, counted.selection) })}</p>
          <fieldset class="big-choices">
            <legend>{t("web/claim-question")}</legend>
            {among ? (
              <Picker d={desk.d} id={id} marks={marks} set={mark} options={desk.d.options ?? []} />
            ) : (
              choicesOf(desk, false)
                .filter((c) => c !== counted.choice || isCountedTwice(desk, desk.mine))
                .map((c, i) => (
                  <label key={c} class="big-choice">
                    <input
                      id={i === 0 ? id : undefined}
                      type="radio"
                      name={id}
                      checked={choice === c}
                      onChange={() => choose(c)}
                    />{" "}
                    <span>{choiceName(desk, c)}</span>
                  </label>
                ))
            )}
          </fieldset>
          <Field id={`${id}-text`} lines={2} max={4000} label={t("web/claim-text")} value={text} set={write} />
          <p class="note d-block">{t("web/claim-how")}</p>
          <Trouble of={doing} all={desk.all} />
          <OwnReaders named line="web/who-reads-claim" unquoted="web/who-reads-claim-unquoted" />
        </Form>
      )}
    </>
  );
}

// Claim shows the requested correction and who has to confirm it, and lets the person here answer.
export function Claim({ desk, dispute }: { desk: Desk; dispute: OpenDisputeViewJson }) {
  const claim = dispute.ballot,
    doing = useDoing(),
    mine = desk.mine ?? "";
  if (!claim) return null;
  const who = named(desk.all, dispute.by),
    said = { who, choice: saying(desk, claim.choice, claim.selection) },
    agreed = claim.agreed ?? [],
    answer = agreed.includes(mine) ? "yes" : (claim.disagreed ?? []).includes(mine) ? "no" : undefined,
    asked = desk.takesPart && dispute.by !== mine && (claim.asked ?? []).includes(mine),
    leads = desk.facilitates && mine !== "" && dispute.by !== mine && !claim.changesOutcome;
  const tell = (yes: boolean) =>
    void doing.tell("DecisionService/AnswerBallotClaim", {
      ...of(desk),
      by: mine,
      claimedBy: dispute.by ?? "",
      agreed: yes,
    });
  return (
    <div class="claim">
      <p>
        {isCountedTwice(desk, dispute.by)
          ? t("web/claim-says-once", said)
          : `${t("web/claim-says", said)} ${t("web/claim-record", { choice: saying(desk, claim.counted, claim.countedSelection) })}`}
      </p>
      <p>
        {claim.changesOutcome
          ? `${t("web/claim-changes", { outcome: label("outcome", claim.outcome) ?? "" })} ${t("web/claim-needs", { needed: claim.needed ?? 0, n: agreed.length })}`
          : t("web/claim-same")}
      </p>
      {answer && (
        <p>
          <Spoken>{t(answer === "yes" ? "web/claim-said-yes" : "web/claim-said-no")}</Spoken>
        </p>
      )}
      {(asked || leads) && (
        <div class="acts">
          {answer !== "yes" && (
            <Act look="main" busy={doing.busy} onClick={() => tell(true)}>
              {t(isCountedTwice(desk, dispute.by) ? "web/claim-yes-once" : "web/claim-yes", said)}
            </Act>
          )}
          {answer !== "no" && (
            <Act busy={doing.busy} onClick={() => tell(false)}>
              {t("web/claim-no")}
            </Act>
          )}
        </div>
      )}
      <Trouble of={doing} all={desk.all} />
    </div>
  );
}

// Corrected shows a corrected ballot with the count before and after.
function Corrected({ desk, c }: { desk: Desk; c: CorrectedBallotViewJson }) {
  const count = (outcome: string | number | undefined, tally: TallyJson | undefined, winners: string[] = []): string =>
    [winners.length > 0 ? list(winners.map((id) => titled(desk.d, id))) : label("outcome", outcome), counted(tally)]
      .filter(Boolean)
      .join(", ");
  return (
    <div class="notice corrected">
      <p>
        <strong>{t("web/ballot-corrected", { day: day(c.at ?? "") })}</strong>{" "}
        {t(c.wasCountedTwice ? "web/ballot-counted-once" : "web/ballot-corrected-what", {
          who: named(desk.all, c.participant),
          choice: saying(desk, c.choice, c.selection),
          counted: saying(desk, c.counted, c.countedSelection),
        })}
      </p>
      <p>{t("web/ballot-corrected-now", { what: count(c.outcome, c.tally, c.winners) })}</p>
      <p>{t("web/ballot-corrected-before", { what: count(c.outcomeBefore, c.tallyBefore, c.winnersBefore) })}</p>
      <p class="note d-block">
        {t("web/ballot-corrected-agreed", { who: list((c.agreed ?? []).map((id) => named(desk.all, id))) })}
      </p>
    </div>
  );
}

const counted = (tally: TallyJson | undefined): string =>
  tally ? t("web/tally", { for: n(tally.for), against: n(tally.against), abstain: n(tally.abstain) }) : "";
const n = (weight: string | number | undefined): string => number(Number(weight ?? 0));

export const Corrections = ({ desk, d }: { desk: Desk; d: DecisionViewJson }) => (
  <>
    {(d.correctedBallots ?? []).map((c) => (
      <Corrected key={c.sequence} desk={desk} c={c} />
    ))}
  </>
);
