// An outcome on the projector, without names. Its code is loaded when there is one.
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { StateName } from "../parts/badges";
import { outcomeWords, sentences } from "../parts/outcomewords";
import { tallyWords, untold } from "../parts/result";
import { whyOutcome } from "../parts/sentence";

export function WallResult({ d }: { d: DecisionViewJson }) {
  const reason = whyOutcome(d),
    withheld = untold(d),
    totals = tallyWords(d);
  return (
    <>
      <p class="wall-count">
        <StateName d={d} />
      </p>
      {d.summary?.kind !== "decision" && <p>{sentences(outcomeWords(d.summary))}</p>}
      {reason && <p>{reason}</p>}
      {withheld && <p>{withheld}</p>}
      {totals && <p>{totals}</p>}
    </>
  );
}
