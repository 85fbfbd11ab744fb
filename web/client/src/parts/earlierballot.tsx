// Says whether another ballot counts in place of a refused one. Only the record knows, because that ballot may have come
// from another phone or from the facilitator.
import { insist, useAsked } from "../api";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { type Unsent, isLost } from "../offline/outbox";
import { t } from "../words";

function hasBallot(d: DecisionViewJson, voter: string, refused: Unsent): boolean {
  if (d.phase !== "DECISION_PHASE_OPEN" && d.phase !== "DECISION_PHASE_CLOSED") return false;
  if (d.reworded) return false; // everyone is asked again

  const isAdvice = refused.about.startsWith("advice:");
  if (isAdvice || !d.box) return (isAdvice ? d.advice : d.ballots)?.some((b) => b.participant === voter) ?? false;

  // A secret vote says who took part only after its count, and only with enough ballots.
  const { tookPart = [] } = d.box;
  return tookPart.length > 0 ? tookPart.includes(voter) : refused.ballot?.replaces === true;
}

export function EarlierBallot({ refused }: { refused: Unsent }) {
  const [, decision = "", voter = ""] = /:(.+):(.+)/.exec(refused.about) ?? [];
  const { workspace } = refused.ballot ?? (refused.request as { workspace?: string });
  const needsRecord = !isLost(refused) && refused.refused?.key !== "decision/overtaken"; // that reason says it
  const { data } = useAsked(refused.id, async (signal) =>
    workspace && needsRecord ? insist("DecisionService/GetDecision", { workspace, decision }, signal) : undefined,
  );

  if (isLost(refused) && refused.ballot?.replaces) return <p>{t("web/ballot-earlier-may-count")}</p>;
  return data && hasBallot(data, voter, refused) ? <p>{t("web/ballot-earlier-counts")}</p> : null;
}
