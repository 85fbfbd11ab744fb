// Confirms in the room's status line that a ballot is in the log.
import { chosenIn, type Given } from "../deciding/ballots";
import { choiceName } from "../deciding/choicename";
import { useDelivered } from "../deciding/delivered";
import { type Desk, deskOf } from "../deciding/desk";
import { me } from "../me";
import { announce } from "../parts/announce";
import { named } from "../parts/people";
import type { Key } from "../words";
import type { Here } from "./here";

// confirmBallot has no choice for a secret ballot, or for one among options.
function confirmBallot(desk: Desk, who: string, choice: Given | undefined, isAdvice: boolean): void {
  const ballot: Key = who === desk.mine ? "web/vote-recorded" : "web/vote-recorded-other";
  announce({
    key: me.value?.shared || !choice ? "web/vote-recorded-shared" : isAdvice ? "web/advice-recorded" : ballot,
    with: { choice: choiceName(desk, choice, isAdvice), who: named(desk.all, who) },
  });
}

// useConfirmation confirms the ballots that arrive while the sheet is closed. An open sheet has a line for that.
export function useConfirmation(here: Here, isVoting: boolean): void {
  useDelivered(({ about, request }) => {
    const { decision } = request as { decision?: string };
    const [kind, who] = about.split(`:${decision}:`);
    const d = here.view.items?.flatMap((item) => item.decisions ?? []).find((other) => other.id === decision);
    if (isVoting || !d || !who || (kind !== "ballot" && kind !== "advice")) return;

    const { choice } = chosenIn(request);
    if (!choice && who !== here.mine) return; // the text without a choice says "your vote"
    confirmBallot(deskOf(here.workspace, d, here.view, [], "0"), who, choice, kind === "advice");
  });
}
