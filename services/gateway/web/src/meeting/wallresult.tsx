// The result of a vote for and against on the projector. Its code is loaded when the vote closes.
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { StateName } from "../parts/badges";
import { tallied, untold } from "../parts/result";
import { whyOutcome } from "../parts/sentence";
import { number, t } from "../words";

const weight = (of: string | number | undefined): string => number(Number(of ?? 0));

export function WallResult({ d }: { d: DecisionViewJson }) {
  const reason = whyOutcome(d),
    withheld = untold(d);
  return (
    <>
      <p class="wall-count">
        <StateName d={d} />
      </p>
      {reason && <p>{reason}</p>}
      {withheld && <p>{withheld}</p>}
      {tallied(d) && (
        <p>
          {t("web/tally", {
            for: weight(d.tally?.for),
            against: weight(d.tally?.against),
            abstain: weight(d.tally?.abstain),
          })}
        </p>
      )}
    </>
  );
}
