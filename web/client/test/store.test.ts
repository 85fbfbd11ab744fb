import assert from "node:assert/strict";
import { test } from "node:test";
import { followErasures } from "../src/offline/outbox/erasure";
import { Shelf } from "../src/offline/outbox/shelf";
import { store as storeOfPage } from "../src/offline/store/page";
import { Store } from "../src/offline/store/store";
import { transfer } from "../src/offline/store/transfer";
import { Disk } from "./disk";

const outboxKey = "tavolo-outbox:ada";
const pastKey = "tavolo-past:ada:csm";

// leave fills localStorage as a released client does, and returns it.
function leave(values: Record<string, unknown>): Record<string, string> {
  const items = Object.create({
    getItem: (key: string) => items[key] ?? null,
    removeItem: (key: string) => delete items[key],
  });
  for (const [key, value] of Object.entries(values)) items[key] = JSON.stringify(value);
  Object.defineProperty(globalThis, "localStorage", { configurable: true, value: items });
  return items;
}

async function openOn(disk: Disk): Promise<Store> {
  const store = new Store(disk);
  await transfer(store, "tavolo-");
  await store.save();
  return store;
}

const states = (store: Store) => new Shelf(store, "ada").read().map(({ id, state }) => `${id} ${state}`);

test("Entries of earlier versions keep their meaning", async () => {
  const tick = { name: "InitiativeService/ReviewTask", about: "entry:g:2" };
  const step = "FOLLOW_UP_STEP_DONE";
  leave({
    [outboxKey]: [
      { id: "a", name: "SessionService/OpenSession", about: "", request: { session: "g:2", withoutWithdrawn: true } },
      { id: "b", ...tick, request: { step } },
      { id: "c", ...tick, request: { step, decisionDone: false } },
    ],
  });

  const requests = new Shelf(await openOn(new Disk()), "ada").read().map(({ request }) => request);
  assert.deepEqual(requests, [{ session: "g:2" }, { step, decisionDone: true }, { step, decisionDone: false }]);
});

test("Keys typed during a write share the next", async () => {
  const disk = new Disk();
  const store = new Store(disk);
  for (const text of ["l", "la", "lag", "lago"]) {
    store.set("draft", text);
    assert.equal(store.get("draft"), text);
    await Promise.resolve();
  }

  assert.equal(await store.save(), true);
  assert.deepEqual(disk.writes, [[["draft", '"l"']], [["draft", '"lago"']]]);
});

test("A full storage deletes, and later catches up", async () => {
  const disk = new Disk();
  const store = new Store(disk);
  store.set("sent", 1);
  await store.save();

  disk.isFull = true;
  store.set("sent", undefined);
  store.set("own", 2);
  assert.deepEqual([await store.save(), disk.texts.size], [false, 0]);
  disk.texts.set("of another tab", "3");
  await store.refresh();
  assert.deepEqual(store.keys(""), ["of another tab", "own"]);

  disk.isFull = false;
  assert.deepEqual([await store.save(), disk.texts.get("own")], [true, "2"]);
});

test("A released outbox keeps its order and states", async () => {
  const left = leave({
    [outboxKey]: [
      { id: "d", failed: true, refused: { key: "session/closed" } },
      { id: "c", failed: true, refused: { key: "gateway/written-too-long-ago" } },
      { id: "b", failed: true },
      { id: "a", failed: false },
    ],
  });
  const disk = new Disk();
  await openOn(disk);

  assert.deepEqual(Object.keys(left), []);
  assert.deepEqual(states(await openOn(disk)), ["d refused", "c waiting", "b waiting", "a sending"]);
});

test("What could not be transferred stays", async () => {
  const left = leave({ [outboxKey]: [{ id: "a" }], "tavolo-outbox:bruno": "no list" });
  const disk = new Disk();
  disk.isFull = true;
  assert.deepEqual([states(await openOn(disk)), Object.keys(left).length], [["a sending"], 2]);

  disk.isFull = false;
  await openOn(disk);
  assert.deepEqual(Object.keys(left), ["tavolo-outbox:bruno"]);
});

test("What a released tab adds meanwhile is kept", async () => {
  const left = leave({ [outboxKey]: [{ id: "b" }] });
  const disk = new Disk();
  const opening = openOn(disk);
  left[outboxKey] = JSON.stringify([{ id: "b" }, { id: "a" }]);
  await opening;

  assert.deepEqual(states(await openOn(disk)), ["b sending", "a sending"]);
});

test("An item that comes back replaces nothing newer", async () => {
  const disk = new Disk();
  leave({ [pastKey]: "older" });
  const store = await openOn(disk);
  store.set(pastKey, "newer");
  await store.save();

  const left = leave({ [pastKey]: "older" });
  assert.deepEqual([(await openOn(disk)).get(pastKey), Object.keys(left)], ["newer", []]);
});

const ballot = { id: "a", name: "DecisionService/CastSecretBallot", request: { choice: "CHOICE_FOR" } };
const note = { id: "b", name: "SessionService/TakeNotes" };
const shelved = (command: { id: string }, n: number) => [
  `${outboxKey}:${command.id}`,
  JSON.stringify([n + 1, { ...command, state: "sending" }]),
];

for (const [kind, item] of Object.entries({
  list: { [outboxKey]: [ballot, note] },
  handover: { "tavolo-handover:1": [ballot, note].map(shelved) },
})) {
  test(`A ${kind} keeps its secret ballot until sent`, async () => {
    const left = leave(item);
    const disk = new Disk();
    const first = await openOn(disk);
    first.set(`${outboxKey}:b`, undefined);
    await first.save();

    const next = await openOn(disk);
    assert.deepEqual([states(next), Object.keys(left).length], [["a sending"], 1]);

    next.set(`${outboxKey}:a`, undefined);
    await next.save();
    await next.save(); // its receipt follows the ballot
    await new Promise(setImmediate);
    assert.deepEqual(Object.keys(left), []);
    assert.doesNotMatch(`${disk.writes}`, /CHOICE/);

    leave(item); // a killed browser brings it back
    assert.deepEqual(states(await openOn(disk)), []);
  });
}

test("A receipt does not tell a ballot's length", async () => {
  const { length } = leave({ [outboxKey]: [{ id: "a", request: { choice: "CHOICE_FOR" } }] })[outboxKey] ?? "";
  const receipts = (await openOn(new Disk())).keys("tavolo-transferred:");

  assert.equal(receipts.length, 1);
  assert.doesNotMatch(`${receipts}`, new RegExp(`\\b${length}\\b`));
});

test("Only an announced erasure deletes unsent words", () => {
  const staysAfter = (...views: Parameters<typeof followErasures>[0][]) => {
    storeOfPage.set(`${outboxKey}:1`, "words");
    views.forEach(followErasures);
    return storeOfPage.keys(outboxKey).length > 0;
  };
  const announced = { account: "ada", forgottenAt: "2020-01-01T00:00:00Z" };
  const unknown = { signedOut: "SIGNED_OUT_UNKNOWN" } as const;

  assert.equal(staysAfter({ account: "ada" }, unknown), true, "after a restore");
  assert.equal(staysAfter(announced, { account: "ada" }, unknown), true, "after she changed her mind");
  assert.equal(staysAfter(announced, unknown), false);
  assert.equal(staysAfter(announced, { shared: true, people: [{ account: "ada" }] }), true);
  assert.equal(staysAfter(announced, { shared: true, people: [{ account: "bruno" }] }), false);
});
