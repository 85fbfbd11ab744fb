import assert from "node:assert/strict";
import { test } from "node:test";
import cases from "../../../pkg/domain/decision/testdata/hands.json";
import type { RuleJson } from "../src/gen/tavolo/event/v1/decision_pb";
import { handsResult, totalsResult } from "../src/record/handsresult";
import { tallyOf } from "../src/record/totals";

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

test("Totals assume no one's vote", () => {
  const outcome = (rule: RuleJson, yes: string, against: string) =>
    totalsResult({ rule, voters, absent: 0, chair: "u3" }, { for: yes, against }).outcome;

  assert.equal(outcome({ method: "METHOD_MAJORITY" }, "3", "1"), "adopted");
  assert.equal(outcome({ method: "METHOD_MAJORITY", base: "BASE_PRESENT" }, "3", "1"), "rejected");
  assert.equal(outcome({ method: "METHOD_MAJORITY", tie: "TIE_CHAIR" }, "3", "3"), "rejected");
  assert.equal(outcome({ method: "METHOD_CONSENT" }, "5", "0"), "undecided");
});

test("A total that is not typed never becomes zero", () => {
  assert.deepEqual(tallyOf({ for: "3", against: "0", abstain: "" }), { for: "3", against: "0", abstainUnknown: true });
  assert.equal(tallyOf({ for: "3", against: "", abstain: "" }), undefined);
  assert.equal(tallyOf({ for: "3", against: "1", abstain: "-1" }), undefined);
});

test("Under a rule that counts sides, the sheet announces nothing", () => {
  for (const rule of [{ constituencies: [{ of: ["user"] }] }, { quorum: { constituencies: { user: 1 } } }]) {
    const result = handsResult({ rule, voters, absent: 0, chair: undefined }, { against: ["u1"], abstaining: [] });
    assert.deepEqual(result, { inFavour: 5, outcome: undefined });
  }
});
