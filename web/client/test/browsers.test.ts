import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
// @ts-expect-error: the build's files have no types.
import { missingInScript, missingInStyle, oldest } from "../browsers.mjs";

test("The build refuses scripts that old browsers lack", () => {
  const refused = [
    "a.toSorted()",
    "a?.toSpliced(1)",
    "f({ with: 1 }).with(0, 1)",
    "a.union(b)",
    "a.values().map(f)",
    "a.showPopover()",
    "Object.groupBy(a, f)",
    "AbortSignal.any(a)",
    "new CloseWatcher()",
  ];
  const accepted = ["a.findLast(f)", "a.showPopover?.()", '"Segmenter" in Intl && new Intl.Segmenter()'];
  for (const code of refused) assert.match(`${missingInScript(code)}`, /chrome 109/, code);
  for (const code of accepted) assert.deepEqual(missingInScript(code), [], code);
});

test("The build refuses styles that old browsers lack", () => {
  const refused = [
    "a{text-wrap:balance}",
    "a{color:color-mix(in srgb,red,blue)}",
    "a{grid-template-rows:subgrid}",
    "a:user-invalid{}",
    "a{width:1rlh}",
    "@starting-style{}",
  ];
  const accepted = ["a:has(b){height:100dvh}", "@supports (text-wrap:balance){a{text-wrap:balance}}"];
  for (const code of refused) assert.match(`${missingInStyle(code)}`, /chrome 109/, code);
  for (const code of accepted) assert.deepEqual(missingInStyle(code), [], code);
});

test("The manual states the build's oldest browsers", () => {
  const rule = readFileSync(`${import.meta.dirname}/../../docs/rules/offline.md`, "utf8").toLowerCase();
  const stated = [...rule.matchAll(/^\| (\w+) \| ([\d.]+) \|$/gm)].map(([, name, version]) => [name, Number(version)]);
  assert.deepEqual(Object.fromEntries(stated), oldest);
});
