// Names the people in the room who show no side, because a vote by sides counts them for none. It names all of them,
// whatever their side, because neighbours see the laptop.
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { CharterJson } from "../gen/tavolo/event/v1/decision_pb";
import { runs } from "../me";
import { enumerate } from "../parts/many";
import { called } from "../parts/people";
import { address, initiativeOf } from "../route";
import { t } from "../words";
import { shownSide } from "./totals";

export const isBySides = ({ electorate, rule }: CharterJson = {}): boolean =>
  [electorate?.constituencies, rule?.constituencies, rule?.requires, rule?.quorum?.constituencies].some(
    (sides) => Object.keys(sides ?? {}).length > 0,
  );

interface Props {
  workspace: string;
  session: string;
  seats: ParticipantViewJson[] | undefined;
}

export function HiddenSides({ workspace, session, seats = [] }: Props) {
  const initiative = initiativeOf(session);
  const hiding = seats.filter((seat) => seat.present && !shownSide(seat, true));
  if (!runs(workspace, initiative) || hiding.length === 0) return null;

  const round = new URLSearchParams({ show: "1", back: address.session(workspace, session) });
  return (
    <p class="notice">
      {t("web/sides-hidden", { n: hiding.length, who: enumerate(hiding.map(called)) })} {t("web/sides-hidden-phones")}{" "}
      <a href={`${address.initiative(workspace, initiative)}/people/sides?${round}`}>{t("web/sides-record")}</a>
    </p>
  );
}
