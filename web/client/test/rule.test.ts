import assert from "node:assert/strict";
import { test } from "node:test";
import type { ElectorJson } from "../src/gen/tavolo/event/v1/decision_pb";
import { needed, votersN, votes } from "../src/rule";

test("A threshold is more than half, at least a share, or at least so many", () => {
  for (const [base, n] of [[7, 4], [8, 5], [1, 1], [0, 1]] as const) assert.equal(needed({ majority: true }, base), n);
  assert.equal(needed(undefined, 8), 5);
  for (const [base, n] of [[120, 80], [31, 21], [3, 2]] as const) assert.equal(needed({ fraction: { numerator: 2, denominator: 3 } }, base), n);
  assert.equal(needed({ votes: "12" }, 99), 12);
});

test("Who is only asked, or stays out, has no vote", () => {
  const elector = (participant: string, more: Partial<ElectorJson> = {}): ElectorJson => ({ participant, standing: "STANDING_BINDING_VOTE", ...more });
  const electors = [elector("a"), elector("b", { recused: true }), elector("c", { standing: "STANDING_INFORMED" })];
  assert.deepEqual(electors.filter(votes).map((e) => e.participant), ["a"]);
  assert.equal(votersN({ electors }), 1);
  assert.equal(votersN({ turnout: { voters: 300 } }), 300);
});
