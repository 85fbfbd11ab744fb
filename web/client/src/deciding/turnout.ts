// How many people can vote in an open vote, and how many have voted.
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { awaited } from "./ballots";
import { boxed, votedN } from "./box";

interface Turnout {
  voted: number;
  // People who can vote now and have not.
  awaited: number;
  // People who are asked for advice, and those who have given it.
  consulted: number;
  advised: number;
}

// turnoutOf counts the people of an open vote, from the totals of the server if it sent them, and otherwise from the
// voter lists.
export function turnoutOf(d: DecisionViewJson): Turnout {
  const { electors = [], ballots = [], advice = [], turnout: t } = d,
    voted = votedN(d);
  const can = t ? (t.awaited ?? 0) : awaited(electors, boxed(d) ? [] : ballots).length; // a secret vote names no voters
  return {
    voted,
    awaited: boxed(d) ? Math.max(can - voted, 0) : can,
    advised: t ? (t.advised ?? 0) : advice.length,
    consulted: t ? (t.consulted ?? 0) : electors.filter((e) => e.standing === "STANDING_CONSULTED").length,
  };
}
