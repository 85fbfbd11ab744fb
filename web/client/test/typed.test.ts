import assert from "node:assert/strict";
import { test } from "node:test";
import { over, own } from "../src/typed";

// The same cases as pkg/text/usertext has.
test("Characters are counted as people do", () => {
  for (const [text, most, n] of [["abc", 3, 0], ["abcd", 3, 1], ["👩‍👩‍👧".repeat(80), 80, 0], ["👩‍👩‍👧".repeat(82), 80, 2], ["perche\u0301", 6, 0], [`a${"\u0301".repeat(99)}`, 9, 1]] as const) assert.equal(over(text, most), n, text.slice(0, 20));
});

test("A name turns only itself", () => {
  for (const same of ["", "Ada", "Perché? 3/4", "Ада", "心", "Ada, \u2068סרה\u2069 e Bruno"]) assert.equal(own(same), same);
  assert.equal(own("סרה"), "\u2068סרה\u2069");
  assert.equal(own("Ada\u202e"), "\u2068Ada\u2069");
  assert.equal(own("a\u2069b\u2067"), "\u2068ab\u2069");
  assert.equal(own(own("\u2069סרה")), own("סרה"));
});
