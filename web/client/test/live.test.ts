// The live connection of a phone that slept or lost its Wi-Fi, tested with a mock clock: no browser event reports a
// connection that died silently.
import assert from "node:assert/strict";
import { beforeEach, mock, test } from "node:test";

class FakeSocket {
  static readonly CONNECTING = 0;
  static readonly OPEN = 1;
  static readonly CLOSED = 3;
  static all: FakeSocket[] = [];
  readyState = FakeSocket.CONNECTING;
  sent: string[] = [];
  onopen?: () => void;
  onmessage?: (event: { data: string }) => void;
  onclose?: (event: { code: number }) => void;

  constructor() {
    FakeSocket.all.push(this);
  }
  send(text: string): void {
    this.sent.push(text);
  }
  close(): void {
    this.readyState = FakeSocket.CLOSED;
  }
  accept(): void {
    this.readyState = FakeSocket.OPEN;
    this.onopen?.();
  }
  says(message: object): void {
    this.onmessage?.({ data: JSON.stringify(message) });
  }
}

const events = new EventTarget();
Object.assign(globalThis, {
  WebSocket: FakeSocket,
  addEventListener: events.addEventListener.bind(events),
  document: { hidden: false },
  location: {
    protocol: "http:",
    host: "tavolo.example",
    pathname: "/",
    href: "http://tavolo.example/",
    hash: "",
    search: "",
  },
  fetch: () => Promise.reject(new Error("no network in this test")),
});
mock.timers.enable({ apis: ["setTimeout", "setInterval", "Date"] });
const { follow, state } = await import("../src/live");

const of = { workspace: "dsm", topic: "room:orari:s" };
const pings = (socket: FakeSocket) => socket.sent.filter((text) => text === '{"ping":{}}').length;
function last(): FakeSocket {
  const socket = FakeSocket.all.at(-1);
  assert.ok(socket, "no connection was opened");
  return socket;
}
let shown: { title?: string } | undefined;
let end = () => {};

beforeEach(() => {
  end();
  FakeSocket.all = [];
  shown = undefined;
  end = follow({
    ...of,
    since: "5",
    document: { title: "old" },
    show: (document) => (shown = document as typeof shown),
  });
});

function connect(): FakeSocket {
  last().accept();
  last().says({ current: { ...of, sequence: "5" } });
  assert.equal(state.value, "live");
  return last();
}

for (const event of ["visibilitychange", "pageshow", "online"])
  test(`A connection that died silently is replaced within 6 seconds of ${event}`, () => {
    const dead = connect();
    events.dispatchEvent(new Event(event));
    mock.timers.tick(1000); // phones wait for a random time before they use a network that has returned
    assert.equal(pings(dead), 1);
    mock.timers.tick(4000);
    assert.equal(state.value, "broken");
    mock.timers.tick(1000);
    assert.equal(FakeSocket.all.length, 2);
    last().accept();
    last().says({ change: { ...of, sequence: "6", data: { title: "new" } } });
    assert.equal(shown?.title, "new");
    dead.says({ change: { ...of, sequence: "4", data: { title: "late" } } });
    assert.equal(shown?.title, "new");
  });

test("A connection that answers is kept", () => {
  const socket = connect();
  for (let i = 0; i < 20; i++) {
    events.dispatchEvent(new Event("visibilitychange"));
    mock.timers.tick(3000);
    socket.says({ pong: {} });
  }
  assert.equal(FakeSocket.all.length, 1);
  assert.equal(state.value, "live");
});

test("Without any event a dead connection is replaced within 20 seconds", () => {
  connect();
  mock.timers.tick(15_000);
  mock.timers.tick(4000);
  mock.timers.tick(1000);
  assert.equal(FakeSocket.all.length, 2);
});

test("An unanswered handshake is abandoned after 10 seconds", () => {
  const unanswered = last();
  mock.timers.tick(9999);
  assert.equal(FakeSocket.all.length, 1);
  mock.timers.tick(1);
  assert.equal(unanswered.readyState, FakeSocket.CLOSED);
  mock.timers.tick(2000); // the wait between attempts grows
  assert.equal(FakeSocket.all.length, 2);
  connect();
});

test("A handshake from before the phone slept is abandoned when the page is shown", () => {
  mock.timers.setTime(Date.now() + 3_600_000); // the clock advances while timers are suspended
  events.dispatchEvent(new Event("visibilitychange"));
  assert.equal(FakeSocket.all.length, 2);
  connect();
});

test("A phone that waits to connect again does it at once when the page is shown", () => {
  for (let i = 0; i < 6; i++) {
    last().onclose?.({ code: 1006 });
    mock.timers.tick(15_000);
  }
  last().onclose?.({ code: 1006 });
  const before = FakeSocket.all.length;
  events.dispatchEvent(new Event("pageshow"));
  assert.equal(FakeSocket.all.length, before + 1);
});
