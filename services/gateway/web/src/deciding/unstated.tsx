// Names the people in the room whose side is unknown, because a vote by sides leaves them out.
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { CharterJson } from "../gen/tavolo/event/v1/decision_pb";
import { runs } from "../me";
import { enumerate } from "../parts/many";
import { called } from "../parts/people";
import { address, initiativeOf } from "../route";
import { t } from "../words";

export const isBySides = (charter: CharterJson | undefined): boolean =>
  Boolean(charter?.electorate?.constituencies?.length || charter?.rule?.constituencies?.length);

interface Props {
  workspace: string;
  session: string;
  seats: ParticipantViewJson[] | undefined;
}

export function UnstatedSides({ workspace, session, seats = [] }: Props) {
  const initiative = initiativeOf(session);
  const unstated = seats.filter((seat) => seat.present && !seat.constituency);
  if (!runs(workspace, initiative) || unstated.length === 0) return null;

  const back = new URLSearchParams({ back: address.session(workspace, session) });
  return (
    <p class="notice">
      {t("web/sides-unstated", { n: unstated.length, who: enumerate(unstated.map(called)) })}{" "}
      <a href={`${address.initiative(workspace, initiative)}/people/sides?${back}`}>{t("web/sides-record")}</a>
    </p>
  );
}
