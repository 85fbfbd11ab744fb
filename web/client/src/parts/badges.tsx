// Small words with a look of their own. The look never says more than the word.
import { own } from "../typed";
import { isAdopted, outcomeLabel } from "./outcomelabel";
import { optionInLanguage } from "../gaps";
import type { Summarized } from "./summary";
import { type Key, label, list, t } from "../words";

const phases: Record<string, string> = { SESSION_PHASE_OPEN: "on", DECISION_PHASE_OPEN: "on", SESSION_PHASE_PREPARED: "soon", DECISION_PHASE_POSED: "soon" };

export function Phase({ phase }: { phase: string | number | undefined }) {
  const word = label("phase", phase);
  return word === undefined ? null : <span class={`state ${phases[String(phase)] ?? "over"}`}>{word}</span>;
}

// ItemPhase says where an item stands only when it is off the agenda: that it was proposed goes without saying.
export function ItemPhase({ phase }: { phase: string | number | undefined }) {
  return phase === "ITEM_PHASE_REFUSED" || phase === "ITEM_PHASE_WITHDRAWN" ? <Phase phase={phase} /> : null;
}

export const roleWord = (role: string): string => t(role === "none" ? "web/no-say" : `role/${role}` as Key);

export function RoleName({ role }: { role: string | undefined }) {
  const known = role === "none" || role === "consultative" || role === "decisive" || role === "other" ? role : "other";
  return <span class={`role-name ${known}`}>{roleWord(known)}</span>;
}

// StateName is the one label of an outcome.
export function StateName({ d }: { d: Summarized }) {
  const { label, tone } = outcomeLabel(d.summary);
  return label ? <strong class={`outcome ${tone}`}>{label}</strong> : null;
}

// Later is the label beside chosen options, if it says more than that the group chose them.
export const Later = ({ d }: { d: Summarized }) => isAdopted(d.summary) && d.summary?.label !== "decided" ? <> <StateName d={d} /></> : null;

// Listed is a decision in a list.
interface Listed extends Summarized {
  options?: number;
  winners?: string[];
  winnerTitles?: string[];
  tied?: string[];
  tiedTitles?: string[];
}

// named gives titles, and the id where the words are gone.
const named = (ids: string[] = [], titles: string[] = []): string => list(ids.map((id, i) => own(optionInLanguage(titles[i]) || id)));

// chosen says in words what was chosen; "" where nothing was, or people answered yes and no.
export const chosen = (d: Listed): string => named(d.winners, d.winnerTitles);

// Came says what came out of it: what was chosen, where people chose among options, or what became of the proposal.
export function Came({ d }: { d: Listed }) {
  if (d.winners?.length) return <><strong class="outcome adopted">{chosen(d)}</strong><Later d={d} /></>;
  if (d.tied?.length)
    return <strong class="outcome no_decision">{t("web/came-level", { what: named(d.tied, d.tiedTitles) })}</strong>;
  if (d.options && d.outcome === "OUTCOME_REJECTED")
    return <strong class="outcome rejected">{t("web/came-nothing")}</strong>;
  return <StateName d={d} />;
}
