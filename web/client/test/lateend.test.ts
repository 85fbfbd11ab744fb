import assert from "node:assert/strict";
import { test } from "node:test";
import { endToConfirm } from "../src/record/lateend";

const start = "2026-12-09T12:00:00Z";
const lastEntryAt = "2026-12-09T13:00:00.000123Z";
const hoursIn = (hours: number) => Date.parse(start) + hours * 3_600_000;
const view = (more = {}) => ({ session: { startsAt: start, openedAt: start, minutes: 90, ...more }, lastEntryAt });

test("The end is asked after two idle hours, and past the planned end", () => {
  assert.equal(endToConfirm(view(), [], hoursIn(2.9)), undefined);
  assert.equal(endToConfirm(view(), [], hoursIn(3)), lastEntryAt);
  assert.equal(endToConfirm(view({ minutes: 480 }), [], hoursIn(7)), undefined);
  assert.equal(endToConfirm(view({ writtenLater: true }), [], hoursIn(20)), undefined);
});

test("An entry that waits on the device counts as the last", () => {
  assert.equal(endToConfirm(view(), [hoursIn(2)], hoursIn(3)), undefined);
  assert.equal(endToConfirm(view(), [hoursIn(2)], hoursIn(4)), "2026-12-09T14:00:00.000Z");
});

test("An entry on the next morning is not offered as the end", () => {
  assert.equal(endToConfirm(view(), [hoursIn(20)], hoursIn(20)), lastEntryAt);
  const corrected = { ...view(), lastEntryAt: "2026-12-10T08:00:00Z", earlierEndAt: lastEntryAt };
  assert.equal(endToConfirm(corrected, [], hoursIn(20)), lastEntryAt);
});

test("A reopened meeting is offered its end until it goes on", () => {
  const reopened = { ...view(), lastEntryAt: "2026-12-09T13:30:00Z", earlierEndAt: lastEntryAt };
  assert.equal(endToConfirm(reopened, [], hoursIn(1.5)), lastEntryAt);
  assert.equal(endToConfirm(reopened, [hoursIn(1.6)], hoursIn(1.7)), undefined);
});
