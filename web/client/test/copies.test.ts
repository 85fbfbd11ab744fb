import assert from "node:assert/strict";
import { test } from "node:test";
// @ts-expect-error: a plain script of the build
import { hasNoState } from "../copies.mjs";

test("a module of functions and texts may be copied", () => {
  const source = `import { t } from "./words";
    export type Size = number;
    export const most: Size = 3, name = "x", twice = (n: number) => 2 * n;
    export function Badge() { let shown = t(name); return <b>{shown}</b>; }`;
  assert.equal(hasNoState(source), true);
});

test("a module that can remember something is never copied", () => {
  for (const source of [
    "export let count = 0;",
    "export const open = signal(false);",
    "export const seen = new Map();",
    "export const state = { count: 0 };",
    "export const all = [];",
    "export const word = /a/g;",
    "export class Refusal extends Error {}",
    "addEventListener('online', send);",
  ])
    assert.equal(hasNoState(source), false, source);
});
