// After the vote: the way to the decision's history, and minutes that a member contests.
import { address } from "../route";
import { t } from "../words";
import type { Desk } from "./desk";
import { Contest } from "./dispute";

export function After({ desk }: { desk: Desk }) {
  return (
    <div class="after">
      <p>
        <a href={address.decision(desk.workspace, desk.id)}>{t("web/to-history")}</a>
      </p>
      {desk.d.phase === "DECISION_PHASE_CLOSED" && <Contest desk={desk} />}
    </div>
  );
}
