// What the notebook offers for an outcome, as the server has said (docs/rules/corrections.md).
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { CorrectablePartsJson } from "../gen/tavolo/command/v1/agreement_pb";
import { runs } from "../me";
import type { Here } from "../meeting/here";
import { isAdopted } from "../parts/outcomelabel";
import type { HandsResult } from "../record/handsresult";
import { totalsOf } from "../record/showofhands";
import { type Key, t } from "../words";
import { type OutcomeDraft, isRequest } from "./outcomedraft";

export interface Allowed extends CorrectablePartsJson {
  // The outcome has a page on which to correct it.
  change?: boolean;
}

// isLateChange reports whether a change to an outcome, or a new one, has the rules of a closed meeting.
export const isLateChange = ({ closed }: Here, d?: DecisionViewJson): boolean =>
  closed || Boolean(d?.correctable?.beforeReopening);

export function allowedFor(here: Here, d: DecisionViewJson): Allowed {
  const { inNotebook = false, inMeeting, afterClose, countsSides } = d.correctable ?? {};
  const parts = { ...(isLateChange(here, d) ? afterClose : inMeeting), change: inNotebook };
  if (runs(here.workspace, here.initiative)) return parts;

  // A stand-in strikes no vote, and must not try out whose side is which.
  return inNotebook && !countsSides ? parts : {};
}

const kindRefusals: Record<string, Key> = {
  "decision/kind-fixed": "web/change-kind-late",
  "decision/answer-stays": "web/change-kind-answer",
  "decision/block-stays": "web/change-kind-block",
  "decision/doubt-stays": "web/change-kind-doubt",
  "decision/delay-stays": "web/change-kind-delay",
};

export const whyKindStays = ({ kindRefusal = "" }: Allowed): Key | undefined => kindRefusals[kindRefusal];

// resultChange says what a correction does to the result, or nothing if it stays. Without a count, it passes.
export function resultChange(d: DecisionViewJson, count: HandsResult | undefined): Key | undefined {
  const outcome = count ? count.outcome : "adopted";
  if (!outcome) return "web/change-may-turn";
  if ((outcome === "adopted") === isAdopted(d.summary)) return undefined;
  return outcome === "adopted" ? "web/change-now-passes" : "web/change-now-fails";
}

// taskLoss says what a change of the result does to the outcome's open tasks.
export function taskLoss(change: Key): string {
  if (change === "web/change-now-passes") return "";
  return t(change === "web/change-now-fails" ? "web/change-drops-tasks" : "web/change-may-drop-tasks");
}

// lossBy warns of what another kind or way does to an outcome. An outcome whose result is fixed has steps, unless it
// is a request that no one sent in time.
export function lossBy(d: DecisionViewJson, allowed: Allowed, was: OutcomeDraft, is: OutcomeDraft): Key | undefined {
  const changesKind = isRequest(was) !== isRequest(is) || (was.way === "elsewhere") !== (is.way === "elsewhere");
  const changesAddressee = isRequest(was) && (was.terms.body === undefined) !== (is.terms.body === undefined);
  const hasSteps = !allowed.result && (d.summary?.stage || d.summary?.label) !== "unsent";
  if ((changesKind || changesAddressee) && hasSteps) return "web/change-drops-steps";
  if (totalsOf(d) && is.way !== "voted") return "web/change-drops-totals";
  if (!was.hands || is.way === "agreement") return undefined;
  return isAdopted(d.summary) ? "web/change-drops-hands" : "web/change-now-passes";
}

// rewordingNote says, before anything is typed, what other words do to a request that has left the group.
export function rewordingNote({ answerStays, wordingWasSent }: Allowed): Key | undefined {
  if (answerStays) return "web/change-answer-stays";
  return wordingWasSent ? "web/change-send-again" : undefined;
}

// isRefused reports whether the server would refuse a correction with this effect.
export const isRefused = (allowed: Allowed, change: Key | undefined): boolean =>
  !allowed.result && change !== undefined && change !== "web/change-may-turn";
