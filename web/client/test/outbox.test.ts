import assert from "node:assert/strict";
import { test } from "node:test";
import { Refusal, isOfTheHouse, noAnswer as noLine } from "../src/api";
import { me } from "../src/me";
import { outbox, send, whyWaiting } from "../src/offline/outbox";
import { type Lock, Outbox } from "../src/offline/outbox/box";
import { Shelf } from "../src/offline/outbox/shelf";
import { type Unsent, datingHeaders, thisMoment } from "../src/offline/outbox/unsent";
import type { Database } from "../src/offline/store/database";
import { Store } from "../src/offline/store/store";
import { Disk } from "./disk";

const refusal = () => new Refusal({ key: "catalogue/missing", with: { code: "x" } }, "item/nothing-said");

// ledger takes commands while there is a line, each id once, and can lose its answer on the way back.
function ledger() {
  const log: string[] = [],
    seen = new Set<string>(),
    on = { line: true, answers: true, refuses: "" };
  const tell = async (_: unknown, request: { n?: string }, id: string) => {
    await Promise.resolve();
    if (!on.line) throw noLine();
    if (request.n === on.refuses) throw refusal();
    if (!seen.has(id)) log.push(request.n ?? "");
    seen.add(id);
    if (!on.answers) throw noLine();
  };
  return { log, on, tell };
}

type Tell = (name: string, request: { n?: string }, id: string) => Promise<void>;

const boxOn = (key: string, disk: Database, tell: Tell, lock?: Lock) =>
  new Outbox(
    new Shelf(new Store(disk), key),
    ({ name, request, id }) => tell(name, request, id).then(() => ({})),
    lock,
  );

const say = (box: Outbox, n: string) => box.send("ItemService/RecordContributions", { n }, "item:a", `text ${n}`);

test("With a line a command goes out at once and leaves nothing behind", async () => {
  const kept = new Disk(),
    { log, tell } = ledger(),
    box = boxOn("k", kept, tell);
  assert.equal(await say(box, "1"), true);
  assert.deepEqual(log, ["1"]);
  await box.flush();
  assert.equal(kept.texts.size, 0);
});

test("Without a line commands wait, survive a reload, and go out in order, once", async () => {
  const kept = new Disk(),
    { log, on, tell } = ledger();
  on.line = false;
  const box = boxOn("k", kept, tell);
  assert.equal(await say(box, "1"), false);
  assert.equal(await say(box, "2"), false);
  assert.deepEqual(
    box.unsent.value.map((u) => [u.text, u.state]),
    [
      ["text 1", "waiting"],
      ["text 2", "waiting"],
    ],
  );

  const reloaded = boxOn("k", kept, tell);
  await reloaded.flush();
  assert.deepEqual(
    reloaded.unsent.value.map((u) => u.about),
    ["item:a", "item:a"],
  );
  on.line = true;
  await reloaded.flush();
  assert.deepEqual(log, ["1", "2"]);
  assert.equal(kept.texts.size, 0);
  await reloaded.flush();
  assert.deepEqual(log, ["1", "2"]);
});

test("When the answer is lost the same command is sent again, and counts once", async () => {
  const { log, on, tell } = ledger(),
    box = boxOn("k", new Disk(), tell);
  on.answers = false;
  assert.equal(await say(box, "1"), false);
  on.answers = true;
  await box.flush();
  assert.deepEqual([log, box.unsent.value], [["1"], []]);
});

test("A refusal comes to whoever waits for it, and does not hold up the others", async () => {
  const { log, on, tell } = ledger(),
    box = boxOn("k", new Disk(), tell);
  on.refuses = "bad";
  const [bad, good] = await Promise.allSettled([say(box, "bad"), say(box, "good")]);
  assert.equal(bad.status, "rejected");
  assert.deepEqual(good, { status: "fulfilled", value: true });
  assert.deepEqual([log, box.unsent.value], [["good"], []]);
});

test("A refusal after whoever sent it has gone on stays to be read, tried again or taken out", async () => {
  const { log, on, tell } = ledger(),
    box = boxOn("k", new Disk(), tell);
  on.line = false;
  await say(box, "bad");
  await say(box, "good");
  Object.assign(on, { line: true, refuses: "bad" });
  await box.flush();
  assert.deepEqual(log, ["good"]);
  assert.deepEqual(
    box.unsent.value.map((u) => [u.text, u.refused?.key]),
    [["text bad", "catalogue/missing"]],
  );
  on.refuses = "";
  await box.again(box.unsent.value[0]?.id ?? "");
  assert.deepEqual([log, box.unsent.value], [["good", "bad"], []]);
});

test("Two tabs of one person send each command once, and both end empty", async () => {
  const kept = new Disk(),
    { log, tell } = ledger();
  let last = Promise.resolve();
  const alone: Lock = (work) => {
    last = last.then(work);
    return last;
  }; // as the browser's lock: one after the other
  const one = boxOn("k", kept, tell, alone),
    two = boxOn("k", kept, tell, alone);
  assert.deepEqual(await Promise.all([say(one, "1"), say(two, "2"), say(one, "3")]), [true, true, true]);
  assert.deepEqual(log.toSorted(), ["1", "2", "3"]);
  await Promise.all([one.flush(), two.flush()]);
  assert.deepEqual([one.unsent.value, two.unsent.value, kept.texts.size], [[], [], 0]);
});

test("People who take turns on a device each have their own box", async () => {
  const kept = new Disk(),
    { on, tell } = ledger();
  on.line = false;
  await say(boxOn("ada", kept, tell), "1");
  const next = boxOn("bruno", kept, tell);
  await next.flush();
  assert.deepEqual(next.unsent.value, []);
});

test("What is kept and cannot be read is no reason to stop", async () => {
  const kept = new Disk();
  kept.texts.set("tavolo-outbox:k:1", "{");
  assert.equal(await say(boxOn("k", kept, ledger().tell), "2"), true);
});

test("Only entries reach the disk before they wait", async () => {
  const written = async (about: string) => {
    const kept = new Disk();
    const { on, tell } = ledger();
    const box = boxOn("k", kept, tell);
    await box.send("DecisionService/CastBallots", { n: "first" }, about);
    on.line = false;
    await box.send("DecisionService/CastBallots", { n: "second" }, about);
    return ["first", "second"].filter((n) => `${kept.writes}`.includes(n));
  };

  assert.deepEqual(await written("ballot:d:p"), ["second"]);
  assert.deepEqual(await written("item:a"), ["second"]);
  assert.deepEqual(await written("entry:g:s1"), ["first", "second"]);
});

const secretBallot = (id: string, more: Partial<Unsent> = {}): Unsent => ({
  id,
  name: "DecisionService/CastSecretBallot",
  request: { n: id, choice: "CHOICE_AGAINST" },
  about: "ballot:d:p",
  text: "",
  state: "sending",
  ...more,
});

test("A secret ballot waits without being written", async () => {
  const disk = new Disk();
  const { log, on, tell } = ledger();
  const box = boxOn("k", disk, tell);
  on.line = false;
  assert.equal(await box.submit(secretBallot("a")), false);
  assert.deepEqual([states(box), disk.writes, box.shelf.store.unwritten.size], [["a waiting"], [], 0]);

  on.line = true;
  await box.flush();
  assert.deepEqual([log, states(box)], [["a"], []]);
  assert.doesNotMatch(`${disk.writes}`, /CHOICE/);
});

test("Stored secret ballots are sent, and never rewritten", async () => {
  const disk = new Disk();
  const refused = secretBallot("earlier", { state: "refused", refused: { key: "web/error-network" } });
  for (const unsent of [secretBallot("good"), secretBallot("late"), refused]) {
    disk.texts.set(`tavolo-outbox:k:${unsent.id}`, JSON.stringify([disk.texts.size + 1, unsent]));
  }
  const { log, on, tell } = ledger();
  on.line = false;
  await boxOn("k", disk, tell).flush();

  Object.assign(on, { line: true, refuses: "late" });
  const reloaded = boxOn("k", disk, tell);
  await reloaded.flush();
  assert.deepEqual([log, states(reloaded)], [["good"], ["late refused", "earlier refused"]]);
  assert.doesNotMatch(`${disk.writes} ${[...disk.texts]}`, /CHOICE/);
});

test("What was refused because nobody is signed in stays, in order, until whoever sent it has come in again", async () => {
  const kept = new Disk(),
    { log, tell } = ledger();
  let signedIn = false;
  const box = boxOn("ada", kept, (name, request, id) =>
    signedIn
      ? tell(name, request, id)
      : Promise.reject(new Refusal({ key: "account/signed-out" }, "account/signed-out", true)),
  );
  assert.deepEqual(await Promise.all([say(box, "1"), say(box, "2")]), [false, false], "they wait");
  assert.deepEqual(
    box.unsent.value.map((u) => [u.text, u.state, u.refused]),
    [
      ["text 1", "waiting", undefined],
      ["text 2", "waiting", undefined],
    ],
  );
  assert.notEqual(kept.texts.size, 0);
  signedIn = true;
  await box.flush();
  assert.deepEqual([log, box.unsent.value, kept.texts.size], [["1", "2"], [], 0]);
});

test("What Tavolo fails at holds up what is about the same, and nothing else", async () => {
  const log: string[] = [],
    on = { broken: true };
  const box = boxOn("k", new Disk(), async (_, request: { n?: string }) => {
    await Promise.resolve();
    if (on.broken && request.n === "bad") throw new Refusal({ key: "bus/internal" }, "bus/internal", true);
    log.push(request.n ?? "");
  });
  const send = (n: string, about: string) => box.send("ItemService/RecordContributions", { n }, about);
  assert.deepEqual(
    await Promise.all([send("bad", "ballot:d:p"), send("after it", "objection:d:p"), send("other", "item:a")]),
    [false, false, true],
  );
  assert.deepEqual([log, box.unsent.value.map((u) => u.state)], [["other"], ["waiting", "waiting"]]);
  on.broken = false;
  await box.flush();
  assert.deepEqual([log, box.unsent.value], [["other", "bad", "after it"], []]);
});

test("What waits for room on the disk says so, and what waits for the line does not", async () => {
  const fails = { with: "eventlog/no-room" };
  const box = boxOn("k", new Disk(), () => Promise.reject(new Refusal({ key: "web/error-network" }, fails.with, true)));
  await box.send("ItemService/RecordContributions", {}, "item:a");
  assert.equal(whyWaiting(box.unsent.value[0]), "web/unsent-no-room");
  fails.with = "";
  await box.flush();
  assert.equal(whyWaiting(box.unsent.value[0]), undefined);
});

test("Only a refusal by a rule takes a command out: any failure of the house, and what is refused on the way, is tried again", () => {
  for (const [connect, code] of [
    ["unauthenticated", "account/signed-out"],
    ["deadline_exceeded", "bus/timeout"],
    ["unavailable", "bus/unavailable"],
    ["unknown", "bus/internal"],
    ["unknown", "gateway/internal"],
    ["unavailable", "eventlog/storage"],
    ["aborted", "eventlog/conflict"],
    ["resource_exhausted", "gateway/too-fast"],
    ["unavailable", "gateway/stopping"],
    ["permission_denied", "gateway/wrong-host"],
  ] as const)
    assert.ok(isOfTheHouse(connect, code), code);
  for (const [connect, code] of [
    ["failed_precondition", "decision/not-open"],
    ["invalid_argument", "item/nothing-said"],
    ["permission_denied", "gateway/not-permitted"],
    ["not_found", "decision/unknown"],
    ["resource_exhausted", "gateway/too-large"],
  ] as const)
    assert.ok(!isOfTheHouse(connect, code), code);
});

test("A ballot goes out for the person who typed it, and waits when another has taken the tablet", async () => {
  const sent: [string, string | null][] = [],
    was = { fetch: globalThis.fetch, navigator: Object.getOwnPropertyDescriptor(globalThis, "navigator") };
  Object.defineProperty(globalThis, "navigator", { value: {}, configurable: true }); // without locks, as in an old browser
  globalThis.fetch = (async (_: string, request: RequestInit) => {
    const person = new Headers(request.headers).get("Tavolo-Person");
    sent.push([(JSON.parse(String(request.body)) as { decision: string }).decision, person]);
    await Promise.resolve(); // Ada has typed both ballots by now
    me.value = { account: "bruno" }; // while the first one is on its way
    const refused = sent.length > 1,
      headers = { "Tavolo-Correlation": "c", ...(refused ? { "Tavolo-Code": "account/other-person" } : {}) };
    return new Response(JSON.stringify(refused ? { code: "unauthenticated" } : {}), {
      status: refused ? 401 : 200,
      headers,
    });
  }) as typeof fetch;
  try {
    me.value = { account: "ada" };
    const box = outbox(),
      cast = (decision: string) =>
        send(
          "DecisionService/CastBallots",
          { workspace: "dsm", decision, ballots: [{ participant: "u1", choice: "CHOICE_FOR" }] },
          `ballot:${decision}:u1`,
        );
    assert.deepEqual(await Promise.all([cast("d1"), cast("d2")]), [true, false]);
    assert.deepEqual([...new Set(sent.map((one) => one.join()))], ["d1,ada", "d2,ada"], "however often it is tried");
    assert.deepEqual(
      box.unsent.value.map((u) => [u.about, u.refused]),
      [["ballot:d2:u1", undefined]],
      "it waits for Ada",
    );
    assert.deepEqual(outbox().unsent.value, [], "Bruno has nothing of it");
    await box.flush(); // the last round still needs the browser
  } finally {
    globalThis.fetch = was.fetch;
    if (was.navigator) Object.defineProperty(globalThis, "navigator", was.navigator);
    else Reflect.deleteProperty(globalThis, "navigator");
    me.value = undefined;
  }
});

const entry = (n: string, session = "g:s1", more: Partial<Unsent> = {}): Unsent => ({
  id: n,
  name: "SessionService/TakeNotes",
  request: { n },
  about: `entry:${session}`,
  text: n,
  state: "sending",
  ...more,
});
const states = (box: Outbox) => box.unsent.value.map(({ id, state }) => `${id} ${state}`);

test("A command is sending, then waiting, then refused, and waits again when it is retried", async () => {
  const { on, tell } = ledger(),
    box = boxOn("k", new Disk(), tell);
  on.line = false;
  box.add(entry("a"));
  assert.deepEqual(states(box), ["a sending"]);
  await box.flush();
  assert.deepEqual(states(box), ["a waiting"]);

  Object.assign(on, { line: true, refuses: "a" });
  await box.flush();
  on.line = false;
  box.add(entry("b"));
  await box.flush();
  assert.deepEqual(states(box), ["a refused", "b waiting"]);

  await box.again("a");
  assert.deepEqual([states(box), box.unsent.value[0]?.refused], [["a waiting", "b waiting"], undefined]);
});

test("An entry is dated back if it waited, also if its page closed before the first try", () => {
  const isDated = (state: Unsent["state"], age: number) =>
    "Tavolo-Written-Ago" in
    datingHeaders(entry("a", "g:s1", { state, written: { session: "g:s1", at: Date.now() - age } }));
  assert.deepEqual([isDated("sending", 0), isDated("waiting", 0), isDated("sending", 40 * 864e5)], [false, true, true]);
  assert.deepEqual(datingHeaders(entry("a", "g:s1", { state: "waiting" })), {});
});

const ballot = (id: string, more: Partial<Unsent> = {}): Unsent =>
  entry(id, "", { name: "DecisionService/CastBallots", about: "ballot:d:u1", chosen: thisMoment(), ...more });

const ageOf = (unsent: Unsent): number => Number(datingHeaders({ ...unsent, state: "waiting" })["Tavolo-Written-Ago"]);
const hour = 3_600_000;

test("A ballot's age outlasts sleep and a changed clock", () => {
  const now = thisMoment();
  const hoursOld = (chosen: typeof now) => Math.round(ageOf(ballot("a", { chosen })) / hour);

  assert.equal(hoursOld({ ...now, at: now.at - 2 * hour }), 2, "the phone slept");
  assert.equal(hoursOld({ ...now, at: now.at + hour, inPage: now.inPage - 2 * hour }), 2, "its clock was set back");
  assert.equal(hoursOld({ at: now.at - 2 * hour, page: 1, inPage: -9 * hour }), 2, "an earlier page");
});

test("A change of mind is younger than the slow ballot before it", async () => {
  const ages: number[] = [];
  const box: Outbox = new Outbox(new Shelf(new Store(new Disk()), "k"), async (unsent) => {
    ages.push(Math.round(ageOf(unsent) / hour));
    if (unsent.id === "slow") box.add(ballot("change", { chosen: { ...thisMoment(), at: Date.now() - hour } }));
    return {};
  });
  box.add(ballot("slow"));
  await box.flush();
  assert.deepEqual(ages, [0, 0]);
});

test("An objection is refused with its ballot, and keeps its words", async () => {
  const { log, on, tell } = ledger();
  const box = boxOn("k", new Disk(), tell);
  on.refuses = "against";
  box.add(ballot("against"));
  box.add(entry("reason", "", { about: "objection:d:u1" }));
  box.add(ballot("proxy", { about: "ballot:d:u2" }));
  await box.flush();
  assert.deepEqual([log, states(box)], [["proxy"], ["against refused", "reason refused"]]);
});

test("A refusal whose form is gone returns to the outbox", async () => {
  const { on, tell } = ledger();
  const box = boxOn("k", new Disk(), tell);
  on.refuses = "late";
  await say(box, "late").catch((refused: Refusal) => refused.keep?.());
  assert.deepEqual(
    box.unsent.value.map(({ text, state }) => [text, state]),
    [["text late", "refused"]],
  );
});

test("A later meeting does not overtake an earlier one of its group", async () => {
  const { log, tell } = ledger();
  const failure = new Refusal({ key: "bus/internal" }, "bus/internal", true);
  const box = boxOn("k", new Disk(), (name, request, id) =>
    id === "a" ? Promise.reject(failure) : tell(name, request, id),
  );
  for (const unsent of [entry("a", "g:s1"), entry("b", "g:s2"), entry("c", "other:s1")]) box.add(unsent);
  await box.flush();
  assert.deepEqual([log, states(box)], [["c"], ["a waiting", "b waiting"]]);
});

const throwing = (): never => {
  throw new Error("no room");
};

test("With a full storage commands are sent all the same, in order and once, and the outbox says that it is full", async () => {
  const { log, on, tell } = ledger(),
    store = new Disk();
  const box = boxOn("k", store, tell);
  on.line = false;
  await say(box, "1");
  assert.equal(box.isFull.value, false);

  store.isFull = true;
  await say(box, "2");
  assert.deepEqual([box.isFull.value, box.unsent.value.map((u) => u.state)], [true, ["waiting", "waiting"]]);
  on.line = true;
  assert.equal(await say(box, "3"), true);
  await box.flush();
  assert.deepEqual([log, box.unsent.value, store.texts.size, box.isFull.value], [["1", "2", "3"], [], 0, true]);

  store.isFull = false;
  await box.submit(entry("4"));
  assert.equal(box.isFull.value, false);
});

test("Two tabs that add at the same moment keep both commands", async () => {
  const kept = new Disk();
  const { on, tell } = ledger();
  on.line = false;
  await Promise.all([say(boxOn("k", kept, tell), "1"), say(boxOn("k", kept, tell), "2")]);
  assert.equal(kept.texts.size, 2);
});

test("A browser that forbids storage sends directly", async () => {
  const { log, tell } = ledger();
  const box = boxOn("k", { read: throwing, write: throwing }, tell);
  assert.deepEqual([await box.submit(entry("1")), log, box.isFull.value], [true, ["1"], true]);
});
