import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { SessionViewJson } from "../src/gen/tavolo/api/v1/record_pb";
import { type Json, merge } from "../src/mergepatch";
import { newsOf } from "../src/meeting/news";
import { address, initiativeOf, read, sessionOf } from "../src/route";

// RFC 7386, appendix A.
const cases: [Json, Json, Json][] = [
  [{ a: "b" }, { a: "c" }, { a: "c" }], [{ a: "b" }, { b: "c" }, { a: "b", b: "c" }], [{ a: "b" }, { a: null }, {}],
  [{ a: "b", b: "c" }, { a: null }, { b: "c" }], [{ a: ["b"] }, { a: "c" }, { a: "c" }], [{ a: "c" }, { a: ["b"] }, { a: ["b"] }],
  [{ a: { b: "c" } }, { a: { b: "d", c: null } }, { a: { b: "d" } }], [{ a: [{ b: "c" }] }, { a: [1] }, { a: [1] }], [["a", "b"], ["c", "d"], ["c", "d"]],
  [{ a: "b" }, ["c"], ["c"]], [{ a: "foo" }, null, null], [{ a: "foo" }, "bar", "bar"], [{ e: null }, { a: 1 }, { e: null, a: 1 }],
  [[1, 2], { a: "b", c: null }, { a: "b" }], [{}, { a: { bb: { ccc: null } } }, { a: { bb: {} } }],
];

test("A patch gives the next document and leaves this one as it was", () => {
  for (const [document, patch, next] of cases) {
    const before = structuredClone(document);
    assert.deepEqual(JSON.parse(JSON.stringify(merge(document, patch))), next);
    assert.deepEqual(document, before);
  }
  assert.equal(({} as Record<string, unknown>).polluted, undefined);
  merge({}, JSON.parse('{"__proto__":{"polluted":1}}') as Json);
  assert.equal(({} as Record<string, unknown>).polluted, undefined);
});

// What the gateway tells (services/gateway/live/lines_test.go) is what is understood here.
const told = JSON.parse(readFileSync(join(import.meta.dirname, "../../services/gateway/testdata/lines.json"), "utf8")) as { what: string; from: Json; to: Json; change: Json }[];

test("What changed in the lines of a list gives the next document, also to who has it already, and is refused about other lines", () => {
  const plain = (value: Json): Json => JSON.parse(JSON.stringify(value)) as Json;
  for (const { what, from, to, change } of told) {
    const before = structuredClone(from);
    assert.deepEqual(plain(merge(from, change)), to, what);
    assert.deepEqual(plain(merge(to, change)), to, what);
    assert.deepEqual(from, before, what);
  }
  assert.throws(() => merge({ floor: { hands: ["a", "x"] } }, told[0]!.change));
});

test("An address leads to its screen and back", () => {
  assert.deepEqual(read("/"), { screen: "home" });
  for (const id of ["orari", "orari:2026-03-05", "a b/c?d%è"]) {
    for (const [name, screen] of [["past", "past"], ["session", "session"], ["liveDecision", "decision"]] as const) {
      assert.deepEqual(read(address[name]("dsm x", id)), { screen, workspace: "dsm x", id });
    }
  }
  assert.equal(address.session("dsm", "orari:2026-03-05"), "/w/dsm/s/orari:2026-03-05");
  for (const path of ["/w/dsm", "/w/dsm/i/x/people", "/w/dsm/d/x", "/w/dsm/x/y", "/w/dsm/s/", "/w/dsm/s/%E0%A4%A", "/home"]) assert.deepEqual(read(path), { screen: "nowhere" });
  assert.equal(initiativeOf("orari:2026-03-05:apertura"), "orari");
  assert.equal(sessionOf("orari:2026-03-05:apertura"), "orari:2026-03-05");
});

test("News says what is new, once a kind", () => {
  const view = (said: number, phase: "DECISION_PHASE_OPEN" | "DECISION_PHASE_CLOSED", present: boolean): SessionViewJson => ({
    session: { phase: "SESSION_PHASE_OPEN" }, seats: [{ participant: "x", name: "Ada", present }],
    items: [{ id: "i", contributions: Array.from({ length: said }, (_, n) => ({ number: n + 1, by: "x" })), decisions: [{ id: "d", question: "Aprire?", phase }] }],
  });
  const keys = (a: SessionViewJson, b: SessionViewJson) => newsOf(a, b).map((m) => [m.key, m.with]);
  const before = view(1, "DECISION_PHASE_OPEN", true);
  assert.deepEqual(keys(before, before), []);
  assert.deepEqual(keys(before, view(2, "DECISION_PHASE_OPEN", true)), [["web/news-said", { who: "Ada" }]]);
  assert.deepEqual(keys(before, view(4, "DECISION_PHASE_CLOSED", false)),
    [["web/news-said-n", { n: 3 }], ["web/news-closed", { question: "Aprire?" }], ["web/news-there", { n: 0 }]]);
});

test("The result follows the close, and a correction", () => {
  const view = (d: object): SessionViewJson => ({ items: [{ decisions: [{ id: "d", phase: "DECISION_PHASE_CLOSED", ...d }] }] });
  const results = (d: object, before = view({ phase: "DECISION_PHASE_OPEN" })) => newsOf(before, view(d)).slice(1).map((m) => m.with?.result);
  const adopted = { outcome: "OUTCOME_ADOPTED", summary: { label: "decided" } }, options = [{ title: "Lago", place: 2 }, { title: "Città" }, { title: "Mare", place: 1 }];
  assert.deepEqual(results(adopted), ["outcome/adopted"]);
  assert.deepEqual(results({ ...adopted, summary: { label: "unsent" } }), ["outcome/adopted. web/outcome-not-sent"]);
  assert.deepEqual(results({ ...adopted, options }), ["Mare e Lago"]);
  assert.deepEqual(results({ outcome: "OUTCOME_REJECTED", options: [{}] }), ["web/came-nothing"]);
  assert.deepEqual(results({ outcome: "OUTCOME_REJECTED", correctedBallots: [{}] }, view(adopted)), ["outcome/rejected"]);
  assert.deepEqual(results(adopted, view(adopted)), []);
});

test("An agreement is not announced as a vote", () => {
  const agreed: SessionViewJson = { items: [{ decisions: [{ id: "d", phase: "DECISION_PHASE_CLOSED", summary: { way: "agreement", wording: "Al lago." } }] }] };
  assert.deepEqual(newsOf({}, agreed), [{ key: "web/news-written", with: { question: "Al lago." } }]);
});
