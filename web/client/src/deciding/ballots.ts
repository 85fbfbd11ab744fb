// Where a ballot stands: not given, on its way, or in the log. What is in the outbox is newer than what the record says.
import type { DecisionViewJson, OwnBallotJson } from "../gen/tavolo/api/v1/record_pb";
import type { BallotOriginJson, ChoiceJson, ElectorJson, SelectionJson } from "../gen/tavolo/event/v1/decision_pb";
import type { Delivery, Unsent } from "../offline/outbox";
import { ballotsOf, onSlips } from "./box";
import { votes } from "./desk";

export type Given = Extract<ChoiceJson, string>;

// Chosen has a choice, or a selection in a vote among options.
export interface Chosen {
  choice?: Given | undefined;
  selection?: SelectionJson | undefined;
}

export interface Standing extends Chosen {
  is: "none" | "unsent" | "sent";
  unsent?: Unsent;
  enteredBy?: string | undefined;
  origin?: BallotOriginJson | undefined;
}

// aboutBallot names the ballots of somebody in a decision in the outbox.
export const aboutBallot = (decision: string, participant: string): string => `ballot:${decision}:${participant}`;
export const aboutObjection = (decision: string, participant: string): string => `objection:${decision}:${participant}`;

export const isConsulted = (e: ElectorJson): boolean => e.standing === "STANDING_CONSULTED";

// aboutChoice names an elector's ballot or advice.
export const aboutChoice = ({ id = "" }: DecisionViewJson, e: ElectorJson): string =>
  isConsulted(e) ? `advice:${id}:${e.participant}` : aboutBallot(id, e.participant ?? "");

interface Sources {
  unsent?: Unsent | undefined;
  // The last ballot that this tab delivered.
  arrived?: Delivery | undefined;
  recorded?: OwnBallotJson | undefined;
  // The sequence at which `recorded` was read.
  readAt?: string | undefined;
}

// standingOf takes the newest of what is known about a ballot.
export function standingOf({ unsent, arrived, recorded, readAt }: Sources): Standing {
  if (unsent) return { is: "unsent", ...chosenIn(unsent.request), unsent };
  if (arrived && (!recorded || Number(arrived.receipt.sequence) > Number(readAt))) return { is: "sent", ...chosenIn(arrived.unsent.request) };

  const { selection, enteredBy, origin } = recorded ?? {};
  const choice = recorded?.choice === "CHOICE_UNSPECIFIED" ? undefined : (recorded?.choice as Given | undefined);
  return choice || selection ? { is: "sent", choice, selection, enteredBy, origin } : { is: "none" };
}

// chosenIn finds nothing in a secret ballot.
export function chosenIn(request: object): Chosen {
  const { ballots, advice } = request as { ballots?: Chosen[]; advice?: (Chosen & { advice?: Given })[] };
  return { choice: ballots?.[0]?.choice ?? advice?.[0]?.advice, selection: (ballots ?? advice)?.[0]?.selection };
}

// awaited gives the electors who can vote now and have not.
export function awaited(electors: ElectorJson[], ballots: { participant?: string }[]): ElectorJson[] {
  const voted = new Set(ballots.map((b) => b.participant));
  return electors.filter((e) => votes(e) && (e.present || e.proxy) && !voted.has(e.participant));
}

// owing gives the electors whose ballot somebody still has to cast in a vote: their own, or one that they carry. What is on its way in the outbox is cast.
const owing = (d: DecisionViewJson, mine: string | undefined, unsent: Unsent[]): ElectorJson[] =>
  d.phase !== "DECISION_PHASE_OPEN" || d.reworded || onSlips(d) || mine === undefined ? [] : awaited(d.electors ?? [], ballotsOf(d)).filter((e) =>
    (e.proxy ? e.proxy.to : e.participant) === mine && !unsent.some((u) => u.about === aboutBallot(d.id ?? "", e.participant ?? "") && !u.refused));

export const awaits = (d: DecisionViewJson, mine: string | undefined, unsent: Unsent[]): boolean => owing(d, mine, unsent).length > 0;
