import assert from "node:assert/strict";
import { test } from "node:test";
import cases from "../../../../pkg/domain/decision/testdata/hands.json";
import type { RuleJson } from "../src/gen/tavolo/event/v1/decision_pb";
import { handsResult } from "../src/record/handsresult";

const voters = ["u1", "u2", "u3", "u4", "u5", "u6"];
const letters = { adopted: "A", rejected: "R", undecided: "-", unknown: "?" };

// TestShowOfHandsGivesTheAnnouncedOutcome has the server count the same cases, and explains them.
test("The sheet announces the outcome that the server records", () => {
  for (const { rule, outcomes } of cases) {
    const room = { rule: rule as RuleJson, voters, absent: 2, chair: "u3" };
    const announced = outcomes.map((row, against) =>
      [...row]
        .map((_, abstaining) => {
          const hands = { against: voters.slice(0, against), abstaining: voters.slice(against, against + abstaining) };
          return letters[handsResult(room, hands).outcome ?? "unknown"];
        })
        .join(""),
    );
    assert.deepEqual(announced, outcomes, JSON.stringify(rule));
  }
});

test("Under a rule that counts sides, the sheet announces nothing", () => {
  for (const rule of [{ constituencies: [{ of: ["user"] }] }, { quorum: { constituencies: { user: 1 } } }]) {
    const result = handsResult({ rule, voters, absent: 0, chair: undefined }, { against: ["u1"], abstaining: [] });
    assert.deepEqual(result, { inFavour: 5, outcome: undefined });
  }
});
