// Tells a person without a role that they missed the meeting, as the decision's page does (site/absence.go).
import type { JudgementJson } from "../gen/tavolo/api/v1/roles_pb";
import { t } from "../words";
import type { Desk } from "./desk";

export function ownAbsence({ seats, mine, proposer }: Desk, { reason }: JudgementJson): string | undefined {
  const own = seats.filter((seat) => seat.participant === mine || seat.mergedInto === mine);
  const tookPart = reason !== "not_invited" && reason !== "absent";
  if (tookPart || seats.length === 0 || own.some((seat) => !seat.absent)) return undefined;

  const absence = t(own.some((seat) => seat.excused) ? "web/own-excused" : "web/own-absent");
  return proposer === mine ? `${t("web/own-proposed")} ${absence}` : absence;
}
