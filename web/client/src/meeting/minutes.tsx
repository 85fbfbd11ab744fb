// The way to the minutes, which write themselves while the group meets. Their page has the question to members.
import { address } from "../route";
import { t } from "../words";
import type { Here } from "./here";
import { minutesState } from "./previousminutes";

export function Minutes({ here: { workspace, session, view, closed, takesPart, facilitates } }: { here: Here }) {
  const look = closed && takesPart && !facilitates ? "btn btn-primary" : undefined;
  return (
    <>
      <p>{closed ? <strong>{minutesState(view.session?.approval)}</strong> : t("web/room-minutes-live")}</p>
      <p class="plain-list">
        <a class={look} href={`${address.session(workspace, session)}/minutes`}>
          {t("web/room-minutes-page")}
        </a>
      </p>
    </>
  );
}
