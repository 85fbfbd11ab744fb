// What the notebook offers for an outcome, as the server has said (docs/rules/corrections.md).
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { CorrectablePartsJson } from "../gen/tavolo/command/v1/agreement_pb";
import { runs } from "../me";
import type { Here } from "../meeting/here";
import { isAdopted } from "../parts/outcomelabel";
import { type Hands, type HandsRoom, handsResult } from "../record/handsresult";
import type { Key } from "../words";

export interface Allowed extends CorrectablePartsJson {
  // The outcome has a page on which to correct it.
  change?: boolean;
}

export function allowedFor({ workspace, initiative, closed }: Here, d: DecisionViewJson): Allowed {
  const { inNotebook = false, inMeeting, afterClose, countsSides } = d.correctable ?? {};
  const parts = { ...(closed ? afterClose : inMeeting), change: inNotebook };
  if (runs(workspace, initiative)) return parts;

  // A stand-in strikes no vote, and must not try out whose side is which.
  if (!inNotebook || (countsSides && d.showOfHands)) return {};
  return { ...parts, people: Boolean(parts.people) && !countsSides };
}

// resultChange says what a correction does to the result, or nothing if it stays. Without hands, no one was against.
export function resultChange(d: DecisionViewJson, room: HandsRoom, hands: Hands | undefined): Key | undefined {
  const outcome = hands ? handsResult(room, hands).outcome : "adopted";
  if (!outcome) return "web/change-may-turn";
  if ((outcome === "adopted") === isAdopted(d.summary)) return undefined;
  return outcome === "adopted" ? "web/change-now-passes" : "web/change-now-fails";
}

// isRefused reports whether the server would refuse a correction with this effect.
export const isRefused = (allowed: Allowed, change: Key | undefined): boolean =>
  !allowed.result && change !== undefined && change !== "web/change-may-turn";
