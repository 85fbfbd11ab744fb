// Names the missing voters for the facilitator before a vote is closed.
import type { ElectorJson } from "../gen/tavolo/event/v1/decision_pb";
import { enumerate, seen } from "../parts/many";
import { type People, named } from "../parts/people";
import { constituency, list, t } from "../words";

// missing lists the people who have not voted. For long lists it counts them by constituency instead, so that the
// facilitator notices if a whole constituency is missing.
export function missing(waiting: ElectorJson[], all: People): string {
  if (seen(waiting).length === waiting.length || !waiting.some((e) => e.constituency))
    return enumerate(waiting.map((e) => named(all, e.participant)));
  const sides = new Map<string, number>();
  for (const { constituency: code = "" } of waiting) sides.set(code, (sides.get(code) ?? 0) + 1);
  return list(
    [...sides].sort(([, a], [, b]) => b - a).map(([code, n]) => `${constituency(code)} (${t("web/people-n", { n })})`),
  );
}
