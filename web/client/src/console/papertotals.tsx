// The totals of a vote in a meeting that is written up from paper, and what the group's rule makes of them.
import type { Problems } from "../parts/form";
import { type HandsRoom, countsSides, goesByObjection, totalsResult } from "../record/handsresult";
import { type TypedTotals, tallyOf, votesIn } from "../record/totals";
import { ruleWords, verdicts } from "../sheets/hands";
import { Totals } from "../sheets/totals";
import { t } from "../words";

// totalsProblems refuses half of a count, which would otherwise be recorded as adopted.
export function totalsProblems(id: string, typed: TypedTotals, { voters }: HandsRoom, isRequired: boolean): Problems {
  const tally = tallyOf(typed);
  if (!tally && (isRequired || Object.values(typed).some(Boolean))) {
    return { [`${id}-${typed.for ? "against" : "for"}`]: { key: "web/totals-incomplete" } };
  }
  if (votesIn(tally) <= voters.length) return {};
  return { [`${id}-for`]: { key: "web/totals-too-many", with: { votes: votesIn(tally), people: voters.length } } };
}

interface Props {
  id: string;
  room: HandsRoom;
  // A recorded vote has its own rule, which must not be called the group's.
  isNew: boolean;
  value: TypedTotals;
  set: (totals: TypedTotals) => void;
}

export function PaperTotals({ id, room, isNew, value, set }: Props) {
  if (countsSides(room.rule)) return <p class="hint">{t("web/totals-count-sides")}</p>;

  const tally = tallyOf(value);
  const result = tally && totalsResult(room, tally);
  const lacksAnswers = result?.outcome === "undecided" && goesByObjection(room.rule);
  return (
    <div class="ask">
      <Totals id={id} tally={value} set={set} />
      <div class="over-panel" role="status">
        {result ? (
          <p>
            <b>{t(lacksAnswers ? "web/totals-not-all" : verdicts[result.outcome ?? "unknown"])}</b>{" "}
            {isNew && ruleWords(room, result)}
          </p>
        ) : (
          <p>{t("web/totals-none")}</p>
        )}
      </div>
    </div>
  );
}
