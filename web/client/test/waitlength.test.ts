import assert from "node:assert/strict";
import { test } from "node:test";
import waits from "../../../pkg/wording/outcometext/testdata/waits.json";
import { waitLength } from "../src/home/waitlength";

test("A wait is as long as the server says", () => {
  for (const { name, since, now, n, inMonths = false } of waits) {
    assert.deepEqual(waitLength(Date.parse(since), Date.parse(now)), { n, inMonths }, name);
  }
});
