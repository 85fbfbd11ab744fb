import assert from "node:assert/strict";
import { test } from "node:test";
import { lacksRequiredYes, shortfall, tallyBars } from "../src/choosing/tallybars";
import type { DecisionViewJson } from "../src/gen/tavolo/api/v1/record_pb";
import type { RuleNoteJson } from "../src/gen/tavolo/feed/v1/rulenote_pb";

test("Unknown abstentions are no zero", () => {
  const votes = (abstainUnknown: boolean) => tallyBars({ for: "5", against: "2", abstainUnknown }).map((b) => b.votes);
  assert.deepEqual(votes(false), [5, 2, 0]);
  assert.deepEqual(votes(true), [5, 2, undefined]);
});

test("An outcome without totals has no bars", () => {
  for (const tally of [undefined, {}, { abstainUnknown: true }]) assert.deepEqual(tallyBars(tally), []);
});

test("Only a missed threshold of everyone is named", () => {
  const rejected = (against: string, needed: string, of: string[] = []): DecisionViewJson => ({
    outcome: "OUTCOME_REJECTED",
    tally: { for: "5", against },
    count: { conditions: [{ of, needed }] },
  });
  assert.equal(shortfall(rejected("3", "6")), 6);
  assert.equal(shortfall(rejected("7", "8")), undefined, "the bars explain it");
  assert.equal(shortfall(rejected("1", "4")), undefined, "something else stopped it");
  assert.equal(shortfall(rejected("3", "6", ["user"])), undefined, "a side's threshold");
});

test("A rejected five to one always has a reason", () => {
  const rejected = (rule: { requiresFor?: string[]; minMembersFor?: number }, people = "5"): DecisionViewJson => ({
    outcome: "OUTCOME_REJECTED",
    tally: { for: "5", against: "1" },
    count: {
      conditions: [
        { for: "5", needed: "4" },
        { for: people, needed: String(rule.minMembersFor ?? 1) },
      ],
    },
    charter: { rule },
  });
  const reasons = (d: DecisionViewJson) => [shortfall(d), lacksRequiredYes(d)];
  assert.deepEqual(reasons(rejected({ minMembersFor: 6 })), [6, false]);
  assert.deepEqual(reasons(rejected({ requiresFor: ["ada"] })), [undefined, true]);
  assert.deepEqual(reasons(rejected({ minMembersFor: 3 }, "2")), [undefined, true], "two people with five votes");
  assert.deepEqual(reasons({ ...rejected({ requiresFor: ["ada"] }), outcome: "OUTCOME_ADOPTED" }), [undefined, false]);
});

test("A minimum of people is not shown as a number of weighted votes", () => {
  for (const of of [[], ["user"]]) {
    const reasons = (people: string, ruleNotes: RuleNoteJson[]) => {
      const d: DecisionViewJson = {
        outcome: "OUTCOME_REJECTED",
        tally: { for: "4", against: "2" },
        count: {
          conditions: [
            { of, for: "4", needed: "4" },
            { for: people, needed: "5" },
          ],
        },
        charter: { rule: { minMembersFor: 5 } },
        ruleNotes,
      };
      return [shortfall(d), lacksRequiredYes(d)];
    };
    assert.deepEqual(reasons("4", ["RULE_NOTE_WEIGHTS_DIFFER"]), [undefined, true], "only a no weighs two");
    assert.deepEqual(reasons("2", []), [undefined, true], "every vote weighs two");
  }
});
