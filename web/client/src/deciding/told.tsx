// The result of a vote and one's own role in it, in words. Numbers, rule and explanation are on the page of the
// decision.
import { Chosen, several } from "../choosing/later";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { Here } from "../meeting/here";
import { Later, RoleName, StateName } from "../parts/badges";
import { wordsInGroup } from "../parts/outcomenames";
import { sentences } from "../parts/outcomewords";
import { A } from "../parts/screen";
import { whyOutcome } from "../parts/sentence";
import { address } from "../route";
import { own } from "../typed";
import { t } from "../words";
import { asks } from "../parts/summary";
import { useOwnRole } from "./ownrole";
import { Unconfirmed } from "./unconfirmed";
import { whoLeads } from "./voting";

export function Told({ here, d }: { here: Here; d: DecisionViewJson }) {
  const { workspace, mine = "" } = here,
    id = d.id ?? "";
  const { judged, hasName } = useOwnRole(workspace, d, mine, d.sequence ?? "0");
  return (
    <div class="told">
      <Unconfirmed d={d} leads={whoLeads({ seats: here.view.seats ?? [], all: here.all })} />
      <p class="asks clipped">
        <A href={address.decision(workspace, id)}>{own(asks(d))}</A>
      </p>
      <div class="big">
        {several(d) ? (
          <>
            <Chosen d={d} />
            <Later d={d} />
          </>
        ) : (
          <StateName d={d} />
        )}
      </div>
      {d.summary?.kind !== "decision" && <p>{sentences(wordsInGroup(d, here.all))}</p>}
      {judged && (
        <p>
          {hasName && (
            <>
              {t("web/own-role")} <RoleName role={judged.role} />
              <br />
            </>
          )}
          {judged.reason === "no_decision" ? `${whyOutcome(d) ?? t("web/outcome-none-what")}.` : judged.explanation}
        </p>
      )}
    </div>
  );
}
