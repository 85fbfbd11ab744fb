// One's own role in a closed decision, with the server's explanation.
import { useEffect } from "preact/hooks";
import { ask, useAsked } from "../api";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { RoleName, roleWord } from "../parts/badges";
import { Problem } from "../parts/screen";
import { rolesToSpeak } from "../parts/news";
import { speakAloud } from "../parts/voice";
import { address } from "../route";
import { spoken, t } from "../words";
import type { Desk } from "./desk";

// useOwnRole also speaks the role, if the decision has just got its result.
export function useOwnRole(workspace: string, d: DecisionViewJson, who: string, atLeastSequence: string) {
  const decision = d.id ?? "";
  const asked = useAsked(`${decision} ${who} ${atLeastSequence} ${spoken.value.language}`, (signal) =>
    who && d.phase === "DECISION_PHASE_CLOSED" // one member's request gives no role
      ? ask("RoleService/ListRoles", { workspace, decision, who, atLeastSequence }, signal)
      : Promise.resolve(undefined),
  );

  const judged = asked.data?.decisions?.[0]?.roles?.[0];
  // "Other" explains nothing, and pages name no role in an agreement that a member denied.
  const hasName = judged?.role !== "other" && !d.summary?.circumstances?.includes("denied");

  useEffect(() => {
    if (!judged || !rolesToSpeak.delete(decision)) return;
    if (hasName) speakAloud(`${t("web/own-role")} ${roleWord(judged.role ?? "other")}`);
    if (judged.explanation) speakAloud(judged.explanation);
  }, [judged]);
  return { asked, judged, hasName };
}

export function OwnRole({ desk }: { desk: Desk }) {
  const { workspace, id, mine = "", d } = desk;
  const { asked, judged, hasName } = useOwnRole(workspace, d, mine, d.sequence ?? desk.sequence);
  if (!desk.all.has(mine)) return null;
  if (asked.problem) return <Problem asked={asked} />;
  if (!judged) return null;

  const isToldByOutcome = judged.reason === "no_decision" && Boolean(d.undecided);
  return (
    <div class="own-role">
      {hasName && (
        <p class="median">
          <span>{t("web/own-role")}</span> <RoleName role={judged.role} />
        </p>
      )}
      {!isToldByOutcome && <p>{judged.explanation}</p>}
      <a class="link" href={`${address.decision(workspace, id)}/why`}>
        {t("web/own-why")}
      </a>
    </div>
  );
}
