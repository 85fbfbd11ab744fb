// What to do now: one sentence for the person here, as the meeting stands, so that whoever is here for the first time need not guess.
import { awaits } from "../deciding/ballots";
import { ballotsOf } from "../deciding/box";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { type Unsent, outbox } from "../offline/outbox";
import { A } from "../parts/screen";
import { address } from "../route";
import { asks } from "../parts/summary";
import { type Key, t } from "../words";
import { type Here, current } from "./here";

export function Hint({ here }: { here: Here }) {
  const unsent = outbox().unsent.value, key = hintOf(here, unsent), elsewhere = voteElsewhere(here, unsent);
  return (
    <>
      {key && <p class="hint-now"><strong>{t("web/hint-now")}</strong> {t(key)}</p>}
      {elsewhere && <p class="hint-now"><A href={address.liveDecision(here.workspace, elsewhere.id ?? "")}>{t("web/hint-vote-elsewhere", { title: asks(elsewhere) })}</A></p>}
    </>
  );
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

// voteElsewhere is a vote that waits for this person on another item than the one the meeting is at.
function voteElsewhere(here: Here, unsent: Unsent[]): DecisionViewJson | undefined {
  if (!here.open || !here.takesPart) return undefined;
  return (here.view.items ?? []).filter((i) => i.id !== here.view.currentItem).flatMap((i) => i.decisions ?? []).find((d) => awaits(d, here.mine, unsent));
}
