// The decisions on an agenda item. Each card says where the decision stands and what the person here can do about it.
import { useState } from "preact/hooks";
import type { DecisionViewJson, ItemViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { may } from "../me";
import { Act } from "../meeting/doing";
import { Phase } from "../parts/badges";
import { Above } from "../parts/heading";
import { A } from "../parts/screen";
import { asks } from "../parts/summary";
import { address, initiativeOf } from "../route";
import { t } from "../words";
import { type Desk, deskOf } from "./desk";
import { useLists, useStrangers } from "./listing";
import { near } from "./near";
import { NewDecision, tiedAmong } from "./newdecision";
import { Standing } from "./stands";

interface Props {
  workspace: string;
  view: SessionViewJson;
  item: ItemViewJson;
}

export function ItemDecisions({ workspace, view, item }: Props) {
  const [inGuide, setInGuide] = useState<string>(); // the guide shows its decision itself
  const goesOn = view.session?.phase === "SESSION_PHASE_OPEN";
  const shown = (item.decisions ?? []).filter((d) => d.phase !== "DECISION_PHASE_STRUCK" && d.id !== inGuide);
  if (goesOn) shown.reverse(); // the vote that is under way, or has just ended, comes first

  return (
    <>
      {shown.map((d) => (
        <DecisionCard key={d.id} workspace={workspace} view={view} told={d} />
      ))}
      {goesOn && may("GRANT_FACILITATE", workspace, initiativeOf(item.id ?? "")) && (
        <Above.Provider value={3}>
          <Another workspace={workspace} view={view} item={item} posing={setInGuide} />
        </Above.Provider>
      )}
    </>
  );
}

// Another offers a new decision, but not during a vote on the item, so that nobody votes on the wrong question.
function Another({ posing, ...props }: Props & { posing: (decision: string | undefined) => void }) {
  const [kind, setKind] = useState<"proposal" | "options">();
  const { decisions = [] } = props.item;
  const close = () => {
    setKind(undefined);
    posing(undefined);
  };

  if (kind) return <NewDecision {...props} among={kind === "options"} posing={posing} close={close} />;
  if (decisions.some((d) => d.phase === "DECISION_PHASE_OPEN")) return <p class="note">{t("web/decide-after")}</p>;
  return (
    <div class="acts new-one">
      <Act onClick={() => setKind("proposal")}>
        {t(decisions.length > 0 ? "web/decide-another" : "web/decide-here")}
      </Act>
      <Act onClick={() => setKind("options")}>
        {t(tiedAmong(props.item) ? "web/decide-again-among" : "web/decide-among")}
      </Act>
    </div>
  );
}

// useDesk adds the voter lists to a decision of a session, unless it is one of many or has many voters (near.ts).
export function useDesk(workspace: string, view: SessionViewJson, told: DecisionViewJson): Desk {
  const folded = told.turnout !== undefined && !near(view).has(told.id);
  const d = useLists(workspace, told, !folded);
  const others = useStrangers(workspace, d, view.seats ?? []);
  return deskOf(workspace, d, view, others, view.sequence ?? d.sequence ?? "0", folded);
}

function DecisionCard({ workspace, view, told }: Omit<Props, "item"> & { told: DecisionViewJson }) {
  const desk = useDesk(workspace, view, told);
  return (
    <section class="decided" aria-labelledby={`d-${desk.id}`}>
      <p class="kind">
        {t("web/decision")} {!desk.d.summary?.way && <Phase phase={desk.d.phase} />}
      </p>
      <h4 id={`d-${desk.id}`}>
        <A href={address.decision(workspace, desk.id)}>{asks(desk.d)}</A>
      </h4>
      <Standing desk={desk} />
    </section>
  );
}
