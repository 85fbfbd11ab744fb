// A stand-in does not read the sides that people hide, and a facilitator does. The vote must not depend on that.
import assert from "node:assert/strict";
import { test } from "node:test";
import { charterOf, choices, electorsOf, firstPlan, lackOf } from "../src/deciding/plan";
import { withShownSides } from "../src/deciding/totals";

// The first two people show their side.
const sides = ["professional", "user", "family", "user", "professional", "user"];
const forFacilitator = sides.map((constituency, i) => ({
  participant: `p${i}`,
  present: true,
  constituency,
  ...(i < 3 && { consents: [{ consent: "capacity_beside_name", given: i < 2 }] }),
}));

// The stand-in, p3, also reads the side that she hides.
const forStandIn = sides.map((constituency, i) => ({
  participant: `p${i}`,
  present: true,
  consents: [],
  ...((i < 2 || i === 3) && { constituency }),
}));

for (const choice of choices) {
  const plan = { ...firstPlan, rule: choice, holder: "p1" };

  test(`The guide writes the same vote under a stand-in: ${choice}`, () => {
    const electors = electorsOf(plan, withShownSides(forStandIn, false, "p3"));
    const facilitators = electorsOf(plan, withShownSides(forFacilitator, true));
    assert.deepEqual([charterOf(plan, electors), electors], [charterOf(plan, facilitators), facilitators]);
    assert.equal(lackOf(plan, electors), undefined);
  });
}
