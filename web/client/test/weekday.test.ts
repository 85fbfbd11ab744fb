import assert from "node:assert/strict";
import { test } from "node:test";
import { inDays } from "../src/record/weekday";

test("Days are counted from today in Italy, also across a change of the clocks", (t) => {
  t.mock.method(Date, "now", () => Date.parse("2026-10-20T00:30:00+02:00"));
  assert.deepEqual([0, 1, 30].map(inDays), ["2026-10-20", "2026-10-21", "2026-11-19"]);
});
