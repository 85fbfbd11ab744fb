// Secret ballots of this device. While a secret vote is open the server publishes only the number of ballots, and
// tells each voter alone that theirs was cast.
import { signal } from "@preact/signals";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { keep, kept } from "../parts/kept";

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

const changeKey = (decision: string, participant: string): string => `changing:${decision}:${participant}`;

// noteChanging remembers, without the choice, that a ballot is on its way to replace another. If the page closes first,
// the earlier ballot is in the box, and the voter must not take it for her new one.
export function noteChanging(decision: string, participant: string, isOnItsWay: boolean): void {
  keep(changeKey(decision, participant), isOnItsWay || undefined);
  there.value = { ...there.value };
}

export const isChanging = (decision: string, participant: string): boolean =>
  kept(changeKey(decision, participant)) === true;

// ballotsOf returns the ballots of a decision, and in an open secret vote only those that this device knows to be final.
export const ballotsOf = (d: DecisionViewJson): { participant?: string; cast?: number }[] =>
  boxed(d) && d.phase === "DECISION_PHASE_OPEN"
    ? Object.entries(there.value[d.id ?? ""] ?? {})
        .filter(([participant]) => !isChanging(d.id ?? "", participant))
        .map(([participant, cast]) => ({ participant, cast }))
    : (d.ballots ?? []);

// votedN returns how many people have voted.
export const votedN = (d: DecisionViewJson): number =>
  d.box ? (d.box.ballots ?? 0) : d.turnout ? (d.turnout.voted ?? 0) : (d.ballots ?? []).length;
