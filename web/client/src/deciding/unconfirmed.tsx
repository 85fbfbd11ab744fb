// Reports that a choice was not counted because the vote ended before the person confirmed it. The choice itself is
// not stored.
import { signal } from "@preact/signals";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { keep, kept } from "../parts/kept";
import { Loaded } from "../parts/loaded";
import { withWords } from "../words";

const notCounted = () => withWords(import("./notcounted"), "charter"),
  changes = signal(0),
  key = (decision: string): string => `unconfirmed:${decision}`;

// noteChoice remembers that a choice is not confirmed yet. `voted` means that an earlier ballot counts until then.
export const noteChoice = (decision: string, voted: boolean): void => keep(key(decision), voted ? "changes" : "first");

// forgetChoice is called when a choice was confirmed or discarded.
export function forgetChoice(decision: string): void {
  keep(key(decision), undefined);
  changes.value++;
}

export function Unconfirmed({ d, leads }: { d: DecisionViewJson; leads: string }) {
  const id = d.id ?? "",
    was = changes.value >= 0 ? kept<"changes" | "first">(key(id)) : undefined;
  if (!was || (d.phase !== "DECISION_PHASE_CLOSED" && !d.stopped)) return null;
  return (
    <Loaded file={notCounted}>
      {(m) => <m.NotCounted changes={was === "changes"} leads={leads} dismiss={() => forgetChoice(id)} />}
    </Loaded>
  );
}
