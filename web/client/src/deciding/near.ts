// Chooses the votes of a session for which complete voter lists are loaded. A live connection follows at most 32
// documents, so all other votes show totals, and load their lists when they are opened.
import type { DecisionViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";

// mostNear is the maximum number of such votes, mostNamed the maximum number of voters in each.
const mostNear = 12,
  mostNamed = 40;

// near returns their ids: open votes first, then those of the current item; within an item the latest first, as on
// the screen.
export function near({ items = [], currentItem }: SessionViewJson): Set<string | undefined> {
  const later = (d: DecisionViewJson) => (d.phase === "DECISION_PHASE_OPEN" ? 0 : 2) + (d.item === currentItem ? 0 : 1);
  return new Set(
    items
      .flatMap((i) => (i.decisions ?? []).map((d) => ({ ...d, item: i.id ?? "" })).reverse())
      .filter((d) => d.turnout && (d.turnout.voters ?? 0) <= mostNamed)
      .sort((a, b) => later(a) - later(b))
      .slice(0, mostNear)
      .map((d) => d.id),
  );
}
