// What to do now: one sentence for the person here, as the meeting stands, so that whoever is here for the first time need not guess.
import { awaits } from "../deciding/ballots";
import { ballotsOf } from "../deciding/box";
import { type Unsent, outbox } from "../offline/outbox";
import { type Key, t } from "../words";
import { type Here, current } from "./here";

export function Hint({ here }: { here: Here }) {
  const key = hintOf(here, outbox().unsent.value);
  return key ? <p class="hint-now"><strong>{t("web/hint-now")}</strong> {t(key)}</p> : null;
}

// hintOf chooses the sentence; a ballot that waits for the line is not asked for again. Undefined: there is nothing to say, or the screen says it already.
export function hintOf(here: Here, unsent: Unsent[] = []): Key | undefined {
  if (!here.takesPart && !here.facilitates) return here.closed ? undefined : "web/hint-reads";
  if (here.view.session?.forgotten || here.view.session?.endUnconfirmed) return undefined;
  if (here.prepared) return here.facilitates ? (here.view.items ?? []).length === 0 ? "web/hint-prepare-lead" : "web/hint-begin" : "web/hint-prepare";
  if (!here.open || here.view.paused) return undefined;
  if (here.takesPart && !here.present) return "web/hint-sit";
  return votingHint(here, unsent) ?? ownHint(here);
}

function votingHint(here: Here, unsent: Unsent[]): Key | undefined {
  const list = current(here.view)?.decisions ?? [], open = list.find((d) => d.phase === "DECISION_PHASE_OPEN" && !d.reworded);
  if (list.some((d) => awaits(d, here.mine, unsent))) return "web/hint-vote";
  if (open) return ballotsOf(open).some((b) => b.participant === here.mine) ? "web/hint-voted" : undefined;
  return list.some((d) => d.phase === "DECISION_PHASE_POSED") ? "web/hint-posed" : undefined;
}

function ownHint(here: Here): Key | undefined {
  const { speaking, hands = [] } = here.view.floor ?? {};
  const isVoting = current(here.view)?.decisions?.some((d) => d.phase === "DECISION_PHASE_OPEN" && d.charter?.onSlips);
  if (isVoting || !current(here.view) || hands.includes(here.mine ?? "")) return undefined; // the dock says it
  return speaking === here.mine ? "web/hint-speaking" : "web/hint-listen";
}
