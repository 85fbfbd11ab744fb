import assert from "node:assert/strict";
import { afterEach, test } from "node:test";
import { heard, latest, now } from "../src/clock";

const real = Date.now, minute = 60_000;
afterEach(() => { Date.now = real; });

test("The time is the server's, however wrong the device's clock is", () => {
  const start = real();
  let server = start, device = 0;
  Date.now = () => server + device;
  // An answer takes a while each way, and may tell its time to the second only.
  const answer = (there: number, back: number, within = 0) => {
    const asked = Date.now();
    server += there;
    const at = within ? Math.floor(server / within) * within : server;
    server += back;
    heard(at, asked, within);
  };
  assert.equal(now(), Date.now(), "nothing was heard yet");
  for (const wrong of [0, 7 * minute, -90 * minute, 0, 400]) {
    device = wrong;
    answer(300, 200, 1000);
    answer(40, 60, 1000);
    assert.ok(Math.abs(now() - server) <= 1500, `wrong by ${wrong}: off by ${now() - server}`);
    answer(30, 20);
    assert.ok(Math.abs(now() - server) <= Math.max(60, wrong === 400 ? 400 : 0), `wrong by ${wrong}: off by ${now() - server}`);
  }
  heard(Number.NaN, 0);
  assert.ok(Math.abs(now() - server) <= 400, "an answer without a time says nothing");
});

test("The latest time outlasts sleep and a clock that is set back", () => {
  const server = real() + 1000 * minute;
  let device = real();
  Date.now = () => device;
  heard(server, device);

  device += 5 * minute;
  assert.ok(latest() >= server + 5 * minute, "the phone slept");
  device -= 60 * minute;
  assert.ok(latest() >= server, "its clock was set back");
});
