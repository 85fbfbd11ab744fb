import assert from "node:assert/strict";
import { test } from "node:test";
import type { Command } from "../src/api";
import { type Entry, type Known, correctionsBefore, eveningToShow, eveningsOf } from "../src/offline/copy/evenings";
import type { SessionViewJson } from "../src/gen/tavolo/api/v1/record_pb";
import { thingsIn } from "../src/offline/entries/count";

const day = 24 * 3600_000;
const iso = (days: number) => new Date(days * day).toISOString();

let entries = 0;
const entry = (session: string, days: number, name: Command, request: object = {}, text = ""): Entry => ({
  id: `e${++entries}`,
  name,
  request: { session, ...request },
  about: `entry:${session}`,
  text,
  state: "waiting",
  written: { session, at: days * day },
});

const kept = (id: string, days: number, more: SessionViewJson = {}): Known => ({
  room: { session: { id, phase: "SESSION_PHASE_PREPARED", startsAt: iso(days) }, ...more },
  sequence: 10,
  at: day,
});

const on = (days: number, known: Known[], list: Entry[]) => eveningsOf(known, list, new Map(), days * day);
const opening = (id: string, days: number) => entry(id, days, "SessionService/OpenSession");
const closing = (id: string, days: number) => entry(id, days, "SessionService/CloseSession");

test("The device shows the meeting that runs, and the next one once that is closed or left alone", () => {
  const known = [kept("g:forgotten", 2), kept("g:2", 40), kept("g:1", 10)];
  const shown = (days: number, ...list: Entry[]) => eveningToShow(on(days, known, list), days * day)?.id;

  assert.equal(shown(11, opening("g:1", 10)), "g:1");
  assert.equal(shown(13, opening("g:1", 10)), "g:2");
  assert.equal(shown(10, opening("g:1", 10), closing("g:1", 10)), "g:2");
  assert.equal(shown(70, opening("g:1", 10), opening("g:2", 40)), "g:2");
  assert.equal(shown(10), "g:1");
});

test("A first try at opening does not open a meeting that Tavolo has just sent", () => {
  const live = kept("g:1", 10, { sequence: "10" });
  const phase = (known: Known) =>
    on(10, [known], [{ ...opening("g:1", 10), state: "sending" }])[0]?.view.session?.phase;
  assert.deepEqual([phase(live), phase(kept("g:1", 10))], ["SESSION_PHASE_PREPARED", "SESSION_PHASE_OPEN"]);
});

const first = kept("g:1", 10, {
  items: [{ id: "g:a", title: "Gita" }],
  peopleNeeded: 5,
  previousMinutes: { id: "g:0", approval: { state: "MINUTES_STATE_DRAFT" } },
  openPoints: ["granted", "refused", "silent"].map((decision) => ({ decision, kind: "OPEN_POINT_KIND_WAITING" })),
});
const takeTask = entry("g:1", 10, "InitiativeService/TakeTask", { text: { clear: "Prezzi" } });
const firstEvening = [
  opening("g:1", 10),
  entry("g:1", 10, "DecisionService/RecordFollowUp", { decision: "granted", step: "FOLLOW_UP_STEP_YES" }),
  entry("g:1", 10, "DecisionService/RecordFollowUp", { decision: "refused", step: "FOLLOW_UP_STEP_NO" }),
  entry("g:1", 10, "DecisionService/RecordAgreement", {
    decision: "new",
    item: "g:a",
    lastWord: "LAST_WORD_MANAGEMENT",
  }),
  takeTask,
  entry("g:1", 10, "SessionService/PrepareSession", { session: "g:2", startsAt: iso(40) }, "Marzo"),
  entry("g:1", 10, "SessionService/SetAgenda", { session: "g:2", items: ["g:a"], append: true }),
  closing("g:1", 10),
];
const points = (view: SessionViewJson | undefined) =>
  view?.openPoints?.map(({ kind, decision, task }) => `${decision ?? task?.text} ${`${kind}`.slice(16)}`);

test("A meeting that was planned on the device takes over what the unsent one left open", () => {
  const view = on(40, [first], firstEvening)[1]?.view;
  assert.deepEqual([view?.session?.title, view?.items], ["Marzo", [{ id: "g:a", title: "Gita" }]]);
  assert.deepEqual([view?.previousMinutes?.id, view?.earlierMinutes?.map(({ id }) => id)], ["g:1", ["g:0"]]);
  assert.deepEqual(points(view), ["granted TO_DO", "silent WAITING", "new UNSENT", "Prezzi TASK"]);
  assert.equal(view?.peopleNeeded, 5);
});

test("A third meeting follows two unsent ones, of which the second was never ended", () => {
  const second = [
    opening("g:2", 40),
    entry("g:2", 40, "SessionService/AdoptMinutes", { session: "g:1", inSession: "g:2" }),
    entry("g:2", 40, "InitiativeService/ReviewTask", { takenIn: takeTask.id, step: "FOLLOW_UP_STEP_DONE" }),
    entry("g:2", 40, "DecisionService/RecordFollowUp", { decision: "new", step: "FOLLOW_UP_STEP_SENT" }),
  ];
  const view = on(70, [first, kept("g:3", 70)], [...firstEvening, ...second])[2]?.view;
  assert.deepEqual([view?.previousMinutes?.id, view?.earlierMinutes?.map(({ id }) => id)], ["g:2", ["g:0"]]);
  assert.deepEqual(points(view), ["granted TO_DO", "silent WAITING", "new WAITING"]);
});

test("Tavolo's own view of a meeting stands once it includes the one before", () => {
  const live = { ...kept("g:2", 40, { sequence: "30" }), sequence: 30 };
  const viewAfter = (sequence: number) =>
    on(
      40,
      [first, live],
      firstEvening.map((e) => ({ ...e, sequence })),
    )[1]?.view;
  assert.equal(viewAfter(30), live.room);
  assert.equal(viewAfter(31)?.previousMinutes?.id, "g:1");
});

test("What waits is counted as a person would", () => {
  const item = (["ItemService/ProposeItem", "SessionService/SetAgenda"] as const).map((name) =>
    entry("g:1", 1, name, {}, "Gita"),
  );
  const turn = entry("g:1", 1, "SessionService/SetCurrentItem");
  assert.deepEqual([thingsIn([]), thingsIn([turn]), thingsIn([...item, turn, opening("g:1", 1)])], [0, 1, 2]);
});

test("A correction that still waits is dated in the meeting that begins, behind its plan", () => {
  const undated = (name: Command, more: Partial<Entry> = {}): Entry => {
    const { written: _, ...rest } = entry("g:1", 0, name);
    return { ...rest, ...more };
  };
  const plan = [undated("SessionService/PrepareSession"), undated("SessionService/SetAgenda")];
  const sent = undated("SessionService/TakeNotes", { correctedAt: 11 * day, sequence: 12 });
  const waiting = undated("ItemService/ProposeItem", { correctedAt: 12 * day });

  assert.deepEqual(correctionsBefore("g:2", [closing("g:1", 10), sent, ...plan]), []);
  assert.deepEqual(
    correctionsBefore("g:2", [closing("g:1", 10), sent, waiting, ...plan]).map(({ id, written }) => [id, written]),
    [
      [waiting.id, { session: "g:2", at: 12 * day }],
      [plan[1]?.id, undefined],
    ],
  );
});

test("A decision with its own deadline stays unless the tick of its last task gets a yes", () => {
  const isOpenAfter = (due: string, ...answers: boolean[]) => {
    const task = { number: 1, decision: "bench", due: "2099-01-01" };
    const summary = { kind: "decision", label: "decided", due };
    const second = kept("g:2", 40, {
      openPoints: [{ kind: "OPEN_POINT_KIND_TASK", decision: "bench", task, summary }],
    });
    const ticks = answers.map((decisionDone) =>
      entry("g:2", 40, "InitiativeService/ReviewTask", { number: 1, step: "FOLLOW_UP_STEP_DONE", decisionDone }),
    );
    const view = on(70, [second, kept("g:3", 70)], [opening("g:2", 40), ...ticks])[1]?.view;
    return points(view)?.includes("bench TO_DO");
  };
  const own = "2099-06-01";
  assert.deepEqual(
    [
      isOpenAfter(own, false),
      isOpenAfter(own, false, true),
      isOpenAfter(own, false, true, false),
      isOpenAfter("", false),
    ],
    [true, false, true, false],
  );
});
