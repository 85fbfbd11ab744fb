// The decisions on an agenda item, as they stand on the screen of the session: each card says where the decision is and what the person here can do about
// it. What few need at once, such as writing the charter, comes when it is opened (later.tsx).
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { DecisionViewJson, ItemViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Begin } from "../choosing/later";
import { Act } from "../meeting/doing";
import { may } from "../me";
import { Phase } from "../parts/badges";
import { Above } from "../parts/heading";
import { A } from "../parts/screen";
import { address, initiativeOf } from "../route";
import { t } from "../words";
import { asks } from "../parts/summary";
import { deskOf } from "./desk";
import { Decide, Wizard } from "./later";
import { useLists, useStrangers } from "./listing";
import { near } from "./near";
import { Standing } from "./stands";

// ItemDecisions shows every decision of the item in this session, with what the person here can do about it. The facilitator's room arranges the cards and
// the buttons that begin a decision among its own tools.
export function ItemDecisions({ workspace, view, item, arrange = (cards, begin) => <>{cards}{begin}</> }: {
  workspace: string; view: SessionViewJson; item: ItemViewJson; arrange?: (cards: ComponentChildren, begin: ComponentChildren) => ComponentChildren;
}) {
  const [writing, setWriting] = useState<string | undefined>(undefined); // the one in the guide, which shows it whole
  const decisions = (item.decisions ?? []).filter((d) => d.phase !== "DECISION_PHASE_STRUCK"), goesOn = view.session?.phase === "SESSION_PHASE_OPEN";
  const shown = decisions.filter((d) => d.id !== writing);
  if (goesOn) shown.reverse(); // the vote that is under way, or has just ended, comes first
  const listed = near(view);
  return (
    <>{arrange(
      shown.map((d) => <DecisionCard key={d.id} workspace={workspace} view={view} d={d} folded={d.turnout !== undefined && !listed.has(d.id)} />),
      goesOn && may("GRANT_FACILITATE", workspace, initiativeOf(item.id ?? "")) && <Above.Provider value={3}><NewDecision workspace={workspace} view={view} item={item} posing={setWriting} decisions={decisions.filter((d) => d.id !== writing)} /></Above.Provider>,
    )}</>
  );
}

// NewDecision: an item may have several decisions, one after the other. While one is voted on no other is offered, so that nobody votes on the
// wrong one. The record would take it: two texts may be put to the vote side by side where minutes were written elsewhere.
function NewDecision({ workspace, view, item, posing, decisions }: { workspace: string; view: SessionViewJson; item: ItemViewJson; posing: (decision: string | undefined) => void; decisions: DecisionViewJson[] }) {
  const [open, setOpen] = useState<"" | "sheet" | { question: string; secret: boolean }>(""), [among, setAmong] = useState(false), tied = decisions.at(-1)?.outcome === "OUTCOME_NO_DECISION" && !decisions.at(-1)?.lot?.awaited && decisions.at(-1)?.options?.some((o) => o.tied) ? decisions.at(-1) : undefined;
  if (among) return <Begin workspace={workspace} session={view.session?.id ?? ""} item={item.id ?? ""} voters={(view.seats ?? []).filter((s) => s.present).length} users={[...view.seats ?? [], ...view.sides ?? []].some((s) => s.constituency === "user")} {...(tied ? { again: tied } : {})} close={() => setAmong(false)} />;
  if (!open && decisions.some((d) => d.phase === "DECISION_PHASE_OPEN")) return <p class="note d-block">{t("web/decide-after")}</p>;
  const close = () => { setOpen(""); posing(undefined); };
  if (open === "sheet") return <Decide workspace={workspace} view={view} item={item} more={setOpen} close={close} />;
  return open
    ? <Wizard workspace={workspace} session={view.session?.id ?? ""} item={item.id ?? ""} seats={view.seats ?? []} sides={view.sides ?? []} said={item.contributions ?? []} begun={open} posing={posing} close={close} />
    : <div class="acts new-one"><Act onClick={() => setOpen("sheet")}>{t(decisions.length > 0 ? "web/decide-another" : "web/decide-new")}</Act> <Act onClick={() => setAmong(true)}>{t(tied ? "web/decide-again-among" : "web/decide-among")}</Act></div>;
}

// DecisionCard shows one. Where it comes without its lists, they come when somebody opens what needs them.
function DecisionCard({ workspace, view, d: told, folded }: { workspace: string; view: SessionViewJson; d: DecisionViewJson; folded: boolean }) {
  const d = useLists(workspace, told, !folded), others = useStrangers(workspace, d, view.seats ?? []), desk = deskOf(workspace, d, view, others, view.sequence ?? d.sequence ?? "0", folded);
  return (
    <section class="decided" aria-labelledby={`d-${d.id}`}>
      <p class="kind">{t("web/decision")} <Phase phase={d.phase} /></p>
      <h4 id={`d-${d.id}`}><A href={address.decision(desk.workspace, d.id ?? "")}>{asks(d)}</A></h4>
      <Standing desk={desk} />
    </section>
  );
}
