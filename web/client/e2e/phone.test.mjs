// How soon the room can be used on a phone with a poor line: 1.6 Mbit/s down, 750 kbit/s up, 150 ms to and fro, the processor of a mid-range phone.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { holds, initiative, open, signIn, until, startBrowser, startTavolo, workspace } from "./tavolo.mjs";
import { settled } from "./screens.mjs";
import { item, prepareRoom, session } from "./room.mjs";
import { foundCommittee } from "./committee.mjs";
import { notesOf, readNotes } from "./console.mjs";

const line = { offline: false, latency: 150, downloadThroughput: 1.6e6 / 8, uploadThroughput: 750e3 / 8 };
// How much slower such a phone is depends on the machine that plays it. The measure is Lighthouse's BenchmarkIndex: strings of 10,000 letters grown, and arrays of
// 100,000 numbers copied, in a tenth of a second, the mean of both. Chrome's own tools call a phone mid-range at 1000 (a Pixel 5), low-end at 264.
const midRange = 1000;
// What is asserted is what makes the time, and is the same on every machine: how often the phone waits for the line, for what, and how much comes. The times
// themselves, whose target is a second, are measured on request: PHONE_TIMES=1 node --test e2e/phone.test.mjs slows the processor down and tries five times.
// Eight answers are the page and seven files at once; what is behind the links of the room is not among them.
const answersMax = 8, bytesMax = 69 * 1024;
const path = `/w/${workspace}/s/${session}`, timed = Boolean(process.env.PHONE_TIMES), tries = timed ? 5 : 1;
let tavolo, browser, slower;

// index measures this browser as it is; the best of three, for the first has to warm up.
async function index() {
  const page = await browser.newPage(), tried = [];
  for (let i = 0; i < 3; i++) tried.push(await page.evaluate(() => {
    const tenths = (act) => {
      const begun = performance.now();
      let times = 0, took = 0;
      for (; took < 300; took = performance.now() - begun) act(times++);
      return times / took * 100;
    };
    const numbers = Array.from({ length: 100_000 }, (_, n) => n), both = [numbers, [...numbers]];
    const grown = tenths(() => {
      let text = "";
      for (let n = 0; n < 10_000; n++) text += "a";
      if (text.length === 1) throw new Error("so that the loop is not left out");
    });
    const copied = tenths((time) => {
      const from = both[time % 2], to = both[1 - time % 2];
      for (let n = 0; n < from.length; n++) to[n] = from[n];
    });
    return (grown + copied) / 2;
  }));
  await page.close();
  return Math.max(...tried);
}

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  slower = timed ? Math.max(1, await index() / midRange) : 1;
  await prepareRoom(tavolo);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// usable opens the room and gives when its first control was there to be pressed, in milliseconds since the navigation began, and what had come by then: the
// address, the bytes over the line, and who asked for it ("parser": the page itself named it).
async function usable(page, cdp, address = path) {
  const askedBy = new Map(), ask = ({ request, initiator }) => { askedBy.set(request.url, initiator.type); };
  cdp.on("Network.requestWillBeSent", ask);
  await page.goto(tavolo.base + address, { waitUntil: "commit" });
  await holds(page, () => window.usable);
  const { at, came } = await page.evaluate(() => window.usable);
  cdp.off("Network.requestWillBeSent", ask);
  return { at, came: came.map((c) => ({ ...c, by: askedBy.get(c.url) })) };
}

async function signedIn(name) {
  const context = await browser.newContext({ viewport: { width: 360, height: 740 } });
  await signIn(context, tavolo, { name, grant: "GRANT_TAKE_PART", constituency: "user" });
  return context;
}

// phone gives a page on the poor line, which notes when its first control is there.
async function phone(context, control) {
  await context.addInitScript((control) => {
    performance.setResourceTimingBufferSize(1000);
    new MutationObserver((_, me) => {
      if (!document.querySelector(control)) return;
      me.disconnect();
      const seen = performance.now(); // what comes later kept nobody from it
      requestAnimationFrame(() => setTimeout(() => { // once it is painted, and what is to be done first is done
        const came = [...performance.getEntriesByType("navigation"), ...performance.getEntriesByType("resource")]
          .filter((e) => e.responseEnd <= seen && !e.name.endsWith(".woff2")); // fonts come after the text that they are for, and nobody waits for them
        window.usable = { at: performance.now(), came: came.map((e) => ({ url: e.name, bytes: e.transferSize })) };
      }));
    }).observe(document, { childList: true, subtree: true });
  }, control);
  const page = await context.newPage(), cdp = await context.newCDPSession(page);
  await cdp.send("Network.enable");
  await cdp.send("Network.emulateNetworkConditions", line);
  await cdp.send("Emulation.setCPUThrottlingRate", { rate: slower });
  return { context, page, cdp };
}

const middle = (list) => [...list].sort((a, b) => a - b)[Math.floor(list.length / 2)], quickest = (list) => Math.min(...list);
const told = (list) => `${list.map((n) => Math.round(n)).join(", ")} ms, the quickest ${Math.round(quickest(list))}, in the middle ${Math.round(middle(list))}`;

test("On a poor line the room waits twice: for its page, and for the files that the page names", async (t) => {
  const cold = [], warm = [];
  for (let i = 0; i < tries; i++) {
    const { context, page, cdp } = await phone(await signedIn("Ada"), ".own-hand button:not([disabled])");
    await cdp.send("Network.clearBrowserCache");
    const { at, came } = await usable(page, cdp), [own, ...files] = came, bytes = came.reduce((sum, c) => sum + c.bytes, 0);
    const what = came.map((c) => `${c.by} ${c.bytes} ${c.url}`).join("\n");
    cold.push(at);
    assert.equal(own.url, tavolo.base + path, what);
    assert.ok(files.length >= 4 && came.length <= answersMax && bytes < bytesMax, `${came.length} answers, ${bytes} bytes:\n${what}`);
    for (const { url, by } of files) assert.ok(by === "parser" && new URL(url).pathname.startsWith("/assets/"), `waited for ${url}, which ${by} asked for:\n${what}`);
    if (i === 0) t.diagnostic(`${Math.round(bytes / 1024)} KB in ${came.length} answers`);
    await settled(page);
    const again = await usable(page, cdp);
    warm.push(again.at);
    assert.deepEqual(again.came.filter((c) => c.bytes > 0).map((c) => c.url), [own.url], "a file that was kept came again");
    await context.close();
  }
  if (!timed) return;
  t.diagnostic(`the processor slowed down ${slower.toFixed(1)} times, to a mid-range phone's`);
  t.diagnostic(`cold ${told(cold)}`);
  t.diagnostic(`warm ${told(warm)}`);
});

test("The notebook needs only its page and the files that the page names", async (t) => {
  const committee = await foundCommittee(tavolo, browser, "taccuino"), meeting = await committee.hold(["Gita"]);
  const edits = [{ paragraph: "p0", text: { clear: "Ada propone il lago." } }];
  await committee.call("SessionService/TakeNotes", { session: meeting.session, item: meeting.items[0], edits });
  const cookies = await committee.marta.context.cookies(), cold = [];
  await committee.marta.context.close();

  for (let i = 0; i < tries; i++) {
    const context = await browser.newContext({ viewport: { width: 360, height: 740 }, locale: "it" });
    await context.addCookies(cookies);
    const { page, cdp } = await phone(context, ".ProseMirror"), held = [];
    // Whatever the page does not name stays unanswered, so the notebook opens only if it needs none of that.
    const html = await (await context.request.get(tavolo.base + meeting.path, { headers: { "Accept-Language": "it" } })).text();
    const isUnnamed = ({ pathname }) => pathname !== meeting.path && !pathname.endsWith(".woff2") && !html.includes(`"${pathname}">`) && !html.includes(`"${pathname}" `);
    if (!timed) await page.route(isUnnamed, (route) => { held.push(route.request().url()); });

    const { at, came } = await usable(page, cdp, meeting.path).catch((cause) => assert.fail(`${cause}; unanswered:\n${held.join("\n")}`));
    assert.match(await readNotes(page, "Gita"), /Ada propone il lago/);
    cold.push(at);
    if (i === 0) t.diagnostic(`${Math.round(came.reduce((sum, c) => sum + c.bytes, 0) / 1024)} KB in ${came.length} answers`);
    await context.close();
  }
  if (timed) t.diagnostic(`cold ${told(cold)}`);
});

test("What happens between the page and its scripts is on the screen, and the page asks for nothing that it brought", async () => {
  const context = await signedIn("Carla"), page = await context.newPage(), asked = [];
  page.on("request", (r) => { if (/GetMe|GetSession/.test(r.url())) asked.push(r.url()); });
  let stopped, release;
  const reached = new Promise((go) => { stopped = go; }), held = new Promise((go) => { release = go; });
  await page.route("**/assets/session-*.js", async (route) => { stopped(); await held; await route.continue(); });
  await page.goto(tavolo.base + path, { waitUntil: "commit" });
  await reached;
  await tavolo.call("SessionService/SetCurrentItem", { workspace, session, item });
  release();
  await page.getByRole("heading", { level: 2, name: "La porta sul retro" }).waitFor();
  await settled(page);
  assert.deepEqual(asked, []);
  await context.close();
});

test("On a phone a vote is three taps without scrolling, from the first screen", async () => {
  const context = await browser.newContext({ viewport: { width: 360, height: 740 }, hasTouch: true, reducedMotion: "reduce" });
  const me = await signIn(context, tavolo, { name: "Bruna", grant: "GRANT_TAKE_PART", constituency: "user" });
  const participant = me.memberships.find((m) => m.participant).participant, item = `${initiative}:luce`, decision = `${session}:luce`;
  await tavolo.call("SessionService/SeatParticipants", { workspace, session, seats: [{ participant }] });
  await tavolo.call("ItemService/ProposeItem", { workspace, item, title: { clear: "La luce del corridoio" } });
  await tavolo.call("ItemService/AdmitItem", { workspace, item, reason: { clear: "Riguarda tutti." } });
  await tavolo.call("SessionService/SetAgenda", { workspace, session, items: [`${initiative}:porta`, item] });
  await tavolo.call("SessionService/SetCurrentItem", { workspace, session, item });
  await tavolo.call("DecisionService/PoseDecision", { workspace, decision, item, question: { clear: "Lasciarla accesa?" } });
  await tavolo.call("DecisionService/WriteCharter", { workspace, decision, charter: { rule: { method: "METHOD_MAJORITY", threshold: { fraction: { numerator: 1, denominator: 2 } }, base: "BASE_CAST" }, ratification: "RATIFICATION_NONE" } });
  await tavolo.call("DecisionService/OpenVoting", { workspace, decision, electors: [{ participant, standing: "STANDING_BINDING_VOTE", weight: "1", present: true }] });
  const page = await open(context, tavolo.base, path, "it", []), own = page.locator(".sheet");
  await settled(page);
  const reach = async (what) => {
    await until("the button to take a tap", () => what.evaluate((e) => !e.matches(".settling"))); // one that has just changed its meaning takes none
    const box = await what.boundingBox();
    assert.ok(box.y >= 0 && box.y + box.height <= 740 && box.height >= 44, `${JSON.stringify(box)} is under the thumb`);
    await page.touchscreen.tap(box.x + box.width / 2, box.y + box.height / 2);
  };
  await reach(page.locator(".dock").getByRole("button", { name: /^Vota/ }));
  await own.getByRole("radio").first().waitFor();
  await reach(own.locator(".big-choice", { hasText: "A favore" }));
  await reach(own.getByRole("button", { name: "Conferma il voto" }));
  await page.locator(".line").getByText("Il tuo voto è registrato: A favore.").waitFor();
  await page.locator(".dock").getByRole("button", { name: "Hai votato: A favore. Cambia" }).waitFor();
  await context.close();
});

// keyTimes types a text, and returns for each key the milliseconds until the next paint, and what the keys cost otherwise.
async function keyTimes(page, text) {
  await page.evaluate(() => {
    Object.assign(window, { painted: [], redrawn: 0 });
    addEventListener("keydown", ({ timeStamp }) => requestAnimationFrame(() => setTimeout(() => window.painted.push(performance.now() - timeStamp))));
    new MutationObserver((changes) => { window.redrawn += changes.length; }).observe(document.body, { childList: true, characterData: true, subtree: true });
  });
  for (const [n, key] of [...text].entries()) {
    await page.keyboard.press(key);
    await holds(page, (keys) => window.painted.length === keys, n + 1);
  }
  return page.evaluate(() => ({ times: window.painted, redrawn: window.redrawn }));
}

test("With 20,000 characters of notes, a key redraws one paragraph and sends nothing", async (t) => {
  const committee = await foundCommittee(tavolo, browser), meeting = await committee.hold(["Gita"]);
  const paragraph = (n) => `${n}. Ada propone il lago e Giorgio il mare, ma per Hanna il viaggio è lungo. `.repeat(3).padEnd(250, "x");
  const edits = Array.from({ length: 80 }, (_, n) => ({ paragraph: `p${n}`, after: n > 0 ? `p${n - 1}` : "", text: { clear: paragraph(n) } }));
  await committee.call("SessionService/TakeNotes", { session: meeting.session, item: meeting.items[0], edits });
  await committee.call("SessionService/SetCurrentItem", { session: meeting.session, item: meeting.items[0] });
  const page = await meeting.show(committee.marta, { width: 360, height: 740 }), sent = [];
  await notesOf(page, "Gita").focus();
  await page.keyboard.press("Control+End");
  assert.ok((await readNotes(page, "Gita")).length >= 20_000);

  page.on("request", (r) => { if (/TakeNotes/.test(r.url())) sent.push(r.url()); });
  await (await page.context().newCDPSession(page)).send("Emulation.setCPUThrottlingRate", { rate: slower });
  const typed = timed ? " Enzo dice che ripararla costa novanta euro e che non conviene farlo." : " Enzo";
  const { times, redrawn } = await keyTimes(page, typed);
  assert.deepEqual(sent, []);
  assert.ok(redrawn <= 3 * typed.length, `got ${redrawn} changes of the page for ${typed.length} keys`);
  if (timed) t.diagnostic(`a key: in the middle ${Math.round(middle(times))} ms, the slowest ${Math.round(Math.max(...times))} ms`);
  await page.context().close();
});
