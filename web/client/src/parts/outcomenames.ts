// Gives the words of an outcome the names that its group may read.
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { type OutcomeWords, outcomeWords } from "./outcomewords";
import { type People, named } from "./people";

export function wordsInGroup({ summary, askedBy, request }: DecisionViewJson, all: People): OutcomeWords {
  const nameOf = (who = "") => (all.has(who) ? named(all, who) : undefined);
  const recordedBy = summary?.request?.answer ? request?.answerRecordedBy : request?.sendingRecordedBy;
  const words = outcomeWords(summary, { askedBy: nameOf(askedBy), recordedBy: nameOf(recordedBy) });

  // The summary lacks a reason that may not leave the group.
  return { ...words, reason: words.reason || (summary?.request?.answer && request?.reason) || "" };
}
