// An outcome on the projector, without names. Its code is loaded when there is one.
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { StateName } from "../parts/badges";
import { OptionBar } from "../parts/optionbar";
import { outcomeWords, sentences } from "../parts/outcomewords";
import { untold } from "../parts/result";
import { whyOutcome } from "../parts/sentence";
import { number, t } from "../words";
import { lacksRequiredYes, shortfall, tallyBars } from "./tallybars";

export function WallResult({ d }: { d: DecisionViewJson }) {
  const reason = whyOutcome(d) ?? (lacksRequiredYes(d) ? t("web/count-lacks-yes") : undefined),
    withheld = untold(d),
    bars = withheld ? [] : tallyBars(d.tally),
    needed = bars.length > 0 && !reason ? shortfall(d) : undefined,
    most = Math.max(...bars.map(({ votes = 0 }) => votes));
  return (
    <>
      <p class="wall-count">
        <StateName d={d} />
      </p>
      {d.summary?.kind !== "decision" && <p>{sentences(outcomeWords(d.summary))}</p>}
      {reason && <p class="wall-reason">{reason}</p>}
      {needed && <p class="wall-reason">{`${t("web/count-needed")}: ${number(needed)}`}</p>}
      {withheld && <p>{withheld}</p>}
      {bars.length > 0 && (
        <ul class="option-bars">
          {bars.map(({ choice, label, votes }) => (
            <OptionBar key={choice} look={choice} votes={votes} most={most}>
              {t(label)}
            </OptionBar>
          ))}
        </ul>
      )}
      {bars.length > 0 && d.ruleNotes?.includes("RULE_NOTE_WEIGHTS_DIFFER") && <p>{t("web/note-weights-differ")}</p>}
    </>
  );
}
