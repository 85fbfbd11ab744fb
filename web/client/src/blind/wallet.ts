// The ballot papers on this device, in localStorage, separately for each account. A paper never contains a choice.
import { signal } from "@preact/signals";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { me } from "../me";
import type { Unsigned } from "./signing";

// Signed is a paper that can be cast. It has nothing that connects it with the request for its signature.
export interface Signed {
  modulus: string;
  serial: string;
  signature: string;
  // The receipt of the last ballot that was cast with it.
  receipt?: string;
  // A later ballot was sent without a response, and may have replaced the one of the receipt.
  unsure?: boolean;
}

type Paper = Unsigned | Signed;

export const isSigned = (paper: Paper | undefined): paper is Signed => paper !== undefined && "signature" in paper;

const prefix = "tavolo-paper ",
  keptFor = 35 * 24 * 60 * 60 * 1000, // milliseconds after the last change
  changes = signal(0);

// A struck decision can be opened again under its id, so the time of the opening is part of the key.
const keysOf = (d: DecisionViewJson): string => `${prefix}${me.value?.account} ${d.id} ${d.openedAt} `;

// slotOf returns the key of a voter's paper. One's own omits the pseudonym, which changes when participants are merged.
export const slotOf = (d: DecisionViewJson, participant: string, mine: string | undefined): string =>
  keysOf(d) + (participant === mine ? "" : participant);

function stored(slot: string): { paper: Paper; at: number } | undefined {
  try {
    return JSON.parse(localStorage.getItem(slot) ?? "null") ?? undefined;
  } catch {
    return undefined; // the browser stores nothing
  }
}

// paperIn returns a stored paper. A component that calls it renders again when a paper changes.
export const paperIn = (slot: string): Paper | undefined => (changes.value >= 0 ? stored(slot)?.paper : undefined);

// papersOf returns the signed papers of the person here in one vote.
export const papersOf = (d: DecisionViewJson): Signed[] =>
  canHoldPaper()
    ? Object.keys(localStorage)
        .filter((slot) => slot.startsWith(keysOf(d)))
        .map(paperIn)
        .filter(isSigned)
    : [];

// store stores a paper and deletes old ones. It throws if the browser cannot store it.
export function store(slot: string, paper: Paper): void {
  for (const old of Object.keys(localStorage))
    if (old.startsWith(prefix) && (stored(old)?.at ?? 0) < Date.now() - keptFor) localStorage.removeItem(old);
  localStorage.setItem(slot, JSON.stringify({ paper, at: Date.now() }));
  changes.value++;
}

// canHoldPaper reports whether this device can compute a paper, keep it over a reload, and keep it from other people.
export function canHoldPaper(): boolean {
  try {
    localStorage.getItem(prefix);
    return isSecureContext && !me.value?.shared;
  } catch {
    return false;
  }
}
