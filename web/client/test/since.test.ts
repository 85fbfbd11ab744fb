import assert from "node:assert/strict";
import { test } from "node:test";
import type { SessionViewJson } from "../src/gen/tavolo/api/v1/record_pb";
import { replacedEntries, withReports } from "../src/offline/entries/pendingreports";
import * as rows from "../src/record/openpoints";

test("A denied request has one row, and older drafts come last", () => {
  const view: SessionViewJson = {
    earlierMinutes: [{ id: "s1" }, { id: "s2" }],
    previousMinutes: { id: "s3" },
    previousAgreements: [{ decision: "b", answers: { anyDenied: true } }, { decision: "c" }],
    openPoints: [{ decision: "a" }, { decision: "b", task: { number: 1 } }, { decision: "b" }],
  };
  assert.deepEqual(
    rows.rowsOf(view).map(({ id }) => id),
    ["s3", "b", "a", "task-1", "s2", "s1"],
  );
});

test("Silence is reported only where someone could answer", () => {
  const says = (...couldBeDenied: boolean[]) =>
    rows.noOneDenied({ previousAgreements: couldBeDenied.map((could) => ({ answers: {}, couldBeDenied: could })) });
  assert.deepEqual([says(), says(true), says(true, false)], [false, true, false]);
});

test("An unsent step replaces those that it contradicts", () => {
  let view: SessionViewJson = { openPoints: [{ decision: "a" }] };
  const taps: [rows.Step, boolean, rows.Step[]][] = [
    [rows.notYet, false, [rows.notYet]],
    [rows.sent, false, [rows.sent]],
    [rows.yes, false, [rows.sent, rows.yes]],
    [rows.done, false, [rows.sent, rows.yes, rows.done]],
    [rows.inPart, false, [rows.sent, rows.done, rows.inPart]],
    [rows.inPart, true, [rows.sent]],
  ];
  for (const [step, undo, want] of taps) {
    const entry = { name: "DecisionService/RecordFollowUp", request: { decision: "a", step, undo } } as const;
    view = withReports(view, [entry, entry]);
    assert.deepEqual(
      view.openPoints?.[0]?.steps?.map((written) => written.step),
      want,
    );
  }
});

test("A step replaces only the waiting entries that nothing depends on", () => {
  const entry = (step: rows.Step, decision = "a") => ({
    name: "DecisionService/RecordFollowUp" as const,
    request: { decision, step },
  });
  const replaced = (step: rows.Step, undo: boolean, ...waiting: ReturnType<typeof entry>[]) =>
    replacedEntries(waiting, { decision: "a", step, undo }).map(({ request }) => request.step);

  assert.deepEqual(replaced(rows.yes, false, entry(rows.sent), entry(rows.no), entry(rows.yes, "b")), [rows.no]);
  assert.deepEqual(replaced(rows.inPart, false, entry(rows.yes), entry(rows.done)), []);
  assert.deepEqual(replaced(rows.no, true, entry(rows.no)), []);
});
