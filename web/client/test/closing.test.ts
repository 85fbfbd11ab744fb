import assert from "node:assert/strict";
import { test } from "node:test";
import { closingEffect } from "../src/deciding/closing";

test("Closing says its effect in the terms of the rule", () => {
  const consent = { charter: { rule: { method: "METHOD_CONSENT" } } } as const;
  assert.equal(closingEffect(consent, 2), "silence");
  assert.equal(closingEffect(consent, 0), undefined);
  const acts = [{ act: { kind: "ACT_KIND_OBJECTION_RAISED", objector: "u1" } } as const];
  assert.equal(closingEffect({ ...consent, acts }, 0), "objection");
  assert.equal(closingEffect({ ...consent, quorumsNow: [{ needed: 5, present: 4 }] }, 0), "no-quorum");
  assert.equal(closingEffect({ charter: { rule: { base: "BASE_MEMBERS" } } }, 1), "missing-is-no");
  assert.equal(closingEffect({ charter: { rule: { base: "BASE_CAST" } } }, 1), "missing-is-lost");
});
