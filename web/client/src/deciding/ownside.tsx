// What the constituency of the person here can do in a vote, shown above the ballot. The other constituencies are
// inside a fold. A person who has not named theirs sees only the fold. Only facilitators get these figures while the
// vote is open, because they change with each arrival.
import { useLayoutEffect } from "preact/hooks";
import { ask, useAsked } from "../api";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { ElectorJson } from "../gen/tavolo/event/v1/decision_pb";
import { runs } from "../me";
import type { Here } from "../meeting/here";
import { votersN } from "../rule";
import { t } from "../words";
import { Sides, sidesOfVote } from "./sides";

// there is called when the text is complete: from then on the choices below it do not move.
export function OwnSide({ here, d, there }: { here: Here; d: DecisionViewJson; there: () => void }) {
  const decision = d.id ?? "",
    outside = d.charter?.ratification === "RATIFICATION_MERIT",
    all = votersN(d);
  // Documents sent to a whole session do not name constituencies, so this device requests its user's own.
  const sits = (electors: ElectorJson[] = []) => electors.find((e) => e.participant === here.mine)?.constituency;
  const asked = useAsked(`side ${decision} ${all}`, async (signal) => {
    if (!runs(here.workspace, here.initiative)) return { groups: [], mine: undefined };
    const of = { workspace: here.workspace, decision };
    const [power, mine] = await Promise.all([
      ask("RoleService/Power", { recorded: of }, signal),
      sits(d.electors) || ask("DecisionService/GetDecision", of, signal).then((own) => sits(own.electors)),
    ]);
    return { groups: power.groups ?? [], mine };
  });
  const whole = outside || Boolean(asked.data || asked.problem);
  useLayoutEffect(() => {
    if (whole) there();
  }, [whole]);
  if (outside) return <p class="sides">{t("web/side-outside", { who: d.ratifier || t("web/side-management") })}</p>;
  const own = `constituency:${asked.data?.mine || "?"}`,
    sides = sidesOfVote(asked.data?.groups ?? []),
    of = { rule: d.charter?.rule, all };
  if (sides.length === 0) return null;
  return (
    <div class="own-side">
      <Sides groups={sides.filter((s) => s.who === own)} {...of} />
      {sides.some((s) => s.who !== own) && (
        <details class="more">
          <summary>{t("web/sides-other")}</summary>
          <Sides groups={sides.filter((s) => s.who !== own)} {...of} />
        </details>
      )}
    </div>
  );
}
