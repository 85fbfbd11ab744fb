// Secret ballots of this device. While a secret vote is open the server publishes only the number of ballots, and
// tells each voter alone that theirs was cast.
import { signal } from "@preact/signals";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { isLost, outbox } from "../offline/outbox";

// The cast ballots of the person here and of those who gave them a proxy: by decision and participant, how often each
// was cast from this page. Each time replaces the receipt.
const there = signal<Record<string, Record<string, number>>>({});

export const boxed = (d: DecisionViewJson): boolean => d.charter?.boxed === true;
export const onSlips = (d: DecisionViewJson): boolean => d.charter?.onSlips === true;

// noteInBox remembers that a participant's ballot was cast. `cast` is 1 if this page has just cast it.
export function noteInBox(decision: string, participant: string, cast = 0): void {
  const known = there.value[decision] ?? {};
  if (cast > 0 || known[participant] === undefined)
    there.value = { ...there.value, [decision]: { ...known, [participant]: (known[participant] ?? 0) + cast } };
}

export const isInBox = (decision: string, participant: string): boolean =>
  there.value[decision]?.[participant] !== undefined;

// After a change that may not have arrived, the voter must not take the ballot in the box for her new one.
const isUnsure = (decision: string, participant: string): boolean =>
  outbox().unsent.value.some((u) => isLost(u) && u.about.endsWith(`:${decision}:${participant}`));

// ballotsOf returns the ballots of a decision, and in an open secret vote only those that this device knows to be final.
export const ballotsOf = (d: DecisionViewJson): { participant?: string; cast?: number }[] =>
  boxed(d) && d.phase === "DECISION_PHASE_OPEN"
    ? Object.entries(there.value[d.id ?? ""] ?? {})
        .filter(([participant]) => !isUnsure(d.id ?? "", participant))
        .map(([participant, cast]) => ({ participant, cast }))
    : (d.ballots ?? []);

// votedN returns how many people have voted.
export const votedN = (d: DecisionViewJson): number =>
  d.box ? (d.box.ballots ?? 0) : d.turnout ? (d.turnout.voted ?? 0) : (d.ballots ?? []).length;
