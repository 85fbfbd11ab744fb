// A participant who leads one meeting may not read the constituencies of the others. The vote must not depend on that.
import assert from "node:assert/strict";
import { test } from "node:test";
import { charterOf, choices, electorsOf, firstPlan, lackOf } from "../src/deciding/plan";
import { commonSides } from "../src/deciding/totals";

// A professional has left, and a family member is present.
const seats = ["professional", "user", "family", "user", "professional", "user"].map((constituency, i) => ({
  participant: `p${i}`,
  constituency,
  present: i > 0,
}));
const hidden = seats.map(({ constituency: _, ...seat }) => seat);

for (const choice of choices.filter((c) => c !== "double")) {
  const plan = { ...firstPlan, rule: choice, holder: "p1" };

  test(`The guide writes the same charter under a stand-in: ${choice}`, () => {
    const electors = electorsOf(plan, hidden);
    assert.deepEqual(charterOf(plan, electors, commonSides), charterOf(plan, electorsOf(plan, seats)));
    assert.equal(lackOf(plan, electors, false), undefined);
  });
}

test("A stand-in's double majority sets the users against every other side", () => {
  const plan = { ...firstPlan, rule: "double" as const };
  const [users, others] = charterOf(plan, electorsOf(plan, hidden), commonSides).rule?.constituencies ?? [];
  assert.deepEqual(users?.of, ["user"]);
  assert.ok(others?.of?.includes("family") && others.of.includes("professional") && !others.of.includes("user"));
});
