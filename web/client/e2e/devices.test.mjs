// Devices are not all alike: one translates the page for who reads it, one is set to another country, one has a clock that is wrong. What they show is
// as true as on any other, and what is typed on them is meant as it is on any other.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { now } from "./clock.mjs";
import { everyCheck, turn } from "./screens.mjs";
import { startProxy } from "./silent.mjs";
import { becomes, initiative, open, read, signIn, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const session = `${initiative}:2026-09-03`, item = `${initiative}:cucina`, path = `/w/${workspace}/s/${session}`;
const folds = ["more", "said", "decisions", "self"];
let tavolo, browser, lead, ada;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  [lead, ada] = await Promise.all([comeIn("Giulia", "GRANT_FACILITATE", "professional"), comeIn("Ada", "GRANT_TAKE_PART", "user")]);
  await tavolo.call("SessionService/PrepareSession", { workspace, session, title: { clear: "Incontro di settembre" }, kind: "SESSION_KIND_WORKING_GROUP" });
  await tavolo.call("ItemService/ProposeItem", { workspace, item, title: { clear: "La cucina" }, proposedBy: ada.who });
  await tavolo.call("ItemService/AdmitItem", { workspace, item, reason: { clear: "Riguarda tutti." } });
  await tavolo.call("SessionService/SetAgenda", { workspace, session, items: [item] });
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

async function comeIn(name, grant, constituency) {
  const context = await browser.newContext({ viewport: { width: 360, height: 740 }, reducedMotion: "reduce" });
  const me = await signIn(context, tavolo, { name, grant, constituency });
  return { context, who: me.memberships.find((m) => m.initiative === initiative).participant };
}

// translate does what translators do, and goes on doing it as the page changes: each text goes, and something else stands in its place. The marks tell it
// from the page's own.
function translate(way) {
  const done = new WeakSet(), [begins, ends] = ["\u2039", "\u203a"];
  const replacement = (words) => {
    if (way === "text") return new Text(begins + words + ends);
    const outer = document.createElement("font"), inner = document.createElement("font");
    inner.append(new Text(begins + words + ends));
    outer.append(inner);
    return outer;
  };
  const all = () => {
    const walk = document.createTreeWalker(document.getElementById("app"), NodeFilter.SHOW_TEXT), texts = [];
    while (walk.nextNode()) if (walk.currentNode.data.trim() && !walk.currentNode.data.startsWith(begins) && !done.has(walk.currentNode.parentNode)) texts.push(walk.currentNode);
    for (const text of texts) {
      const by = replacement(text.data);
      if (way === "beside") { text.before(by); text.remove(); } else text.replaceWith(by);
    }
  };
  all();
  new MutationObserver(() => setTimeout(all)).observe(document.getElementById("app"), { subtree: true, childList: true, characterData: true });
}

// fromTheStart gives the script that has a page translated from its first text on, as browsers do that translate every page of a language.
const fromTheStart = (way) => `new MutationObserver((_, watch) => {
  if (!document.getElementById("app")?.firstChild) return;
  watch.disconnect();
  setTimeout(() => (${translate})(${JSON.stringify(way)}));
}).observe(document, { subtree: true, childList: true });`;

const call = (method, request) => tavolo.call(method, { workspace, ...request });

// meet has the session go on with both in the room, whichever test comes first.
async function meet() {
  const { session: now, currentItem } = await call("SessionService/GetSession", { session });
  if (now.phase === "SESSION_PHASE_PREPARED") await call("SessionService/OpenSession", { session });
  await call("SessionService/SeatParticipants", { session, seats: [{ participant: ada.who }, { participant: lead.who, offices: ["OFFICE_FACILITATOR"] }] });
  if (!currentItem) await call("SessionService/SetCurrentItem", { session, item });
}

// What a screen says, without the marks of a translator, the clocks and what differs by who looks.
const says = (page) => page.evaluate(() => document.getElementById("app").innerText.replace(/[\u2039\u203a]/g, "").replace(/\d+:\d\d/g, "0:00").replace(/\s+/g, " "));

// Translated pages, one for each way of translating, and one that is not translated follow the same meeting. "font" puts the element of "beside" in the
// place where "text" puts its text.
test("A page that the browser translates follows the meeting", async (t) => {
  const context = await browser.newContext({ viewport: { width: 360, height: 740 } }); // it keeps the chosen language
  t.after(() => context.close());
  await context.addCookies(await ada.context.cookies());
  const complaints = [], phones = {}, control = await open(context, tavolo.base, path, "it", ["more", "said", "decisions", "self"]);
  for (const way of everyCheck ? ["font", "beside", "text"] : ["beside", "text"]) {
    const phone = phones[way] = await context.newPage();
    phone.on("pageerror", (e) => complaints.push(e.message));
    if (way !== "beside") await phone.addInitScript({ content: fromTheStart(way) });
    await phone.goto(tavolo.base + path);
    await read(phone);
    if (way === "beside") await phone.evaluate(translate, way); // when the page has been there for a while
    await phone.getByText("\u2039").first().waitFor();
  }
  // same waits until the page that is not translated shows a text, and then until each other page says all that it says.
  const same = async (what, text) => {
    await becomes(() => says(control), new RegExp(text));
    for (const [way, phone] of Object.entries(phones)) {
      let [one, other] = ["", "-"];
      await until(what, async () => ([one, other] = await Promise.all([says(phone), says(control)]), one === other)).catch(() => {});
      assert.equal(one, other, `${what} (${way})`);
    }
  };
  const speak = async (language) => {
    for (const page of [control, ...Object.values(phones)]) await page.dispatchEvent(`.languages [lang="${language}"]`, "click");
  };
  const decision = `${session}:d-translated`, of = { item, session };
  await meet();
  await same("the session is open", "Alza la mano");
  await call("ItemService/RaiseHand", { ...of, participant: ada.who });
  await call("ItemService/GiveFloor", { ...of, participant: ada.who });
  await same("who speaks", "Ora parli tu");
  await call("ItemService/ReturnFloor", { ...of, participant: ada.who, text: { clear: "Serve una cucina." } });
  await same("what was said", "Serve una cucina.");
  await call("DecisionService/PoseDecision", { decision, item, question: { clear: "Si fa la cucina?" } });
  await call("DecisionService/WriteCharter", { decision, charter: { rule: { method: "METHOD_MAJORITY", threshold: { majority: true }, base: "BASE_CAST", tie: "TIE_STATUS_QUO" }, ratification: "RATIFICATION_NONE" } });
  await same("how it will be decided", "Si fa la cucina?");
  await speak("en");
  await same("in another language", "Agenda");
  await call("DecisionService/OpenVoting", { decision, electors: [ada.who, lead.who].map((participant) => ({ participant, standing: "STANDING_BINDING_VOTE", weight: "1", present: true })) });
  await control.locator(".ballot").getByRole("button").first().waitFor();
  await same("the vote is open", "Si fa la cucina?");
  // Ada votes on each page: one that did not send her ballot learns of it only after 15 to 30 seconds (useSlowly).
  // She uses the keyboard, because a click is lost if the translator replaces the text under the pointer between press and release.
  for (const page of [...Object.values(phones), control]) {
    await page.locator(".ballot button").first().press("Enter");
    await page.locator(".ballot input[type=radio]").first().press("Space");
    await page.locator(".ballot").getByRole("button", { name: /Confirm/ }).press("Enter");
    await page.getByText(/Your vote is recorded/).first().waitFor();
  }
  await same("the ballot is in", "You voted: For");
  await speak("it");
  await call("DecisionService/CloseVoting", { decision });
  await same("what came out", "Approvata");
  assert.deepEqual(complaints, []);
});

test("A phone on a Wi-Fi that falls silent shows the meeting again within seconds", async (t) => {
  const proxy = await startProxy(tavolo.port), of = { item, session, participant: ada.who };
  try {
    await meet();
    const phone = await open(ada.context, proxy.base, path, "it", folds); // live.test.ts counts the seconds, with a mock clock
    t.after(() => phone.close());
    const wake = () => phone.evaluate(() => document.dispatchEvent(new Event("visibilitychange", { bubbles: true })));
    const says = async (text) => {
      await call("ItemService/GiveFloor", of);
      await call("ItemService/ReturnFloor", { ...of, text: { clear: text } });
    };
    await says("Detto con la linea.");
    await phone.getByText("Detto con la linea.").first().waitFor();
    proxy.silence();
    await says("Detto mentre il telefono dormiva.");
    await wake();
    await phone.getByText("Detto mentre il telefono dormiva.").first().waitFor();
    if (!everyCheck) return;
    // The next handshake is not answered either, which takes ten seconds more. live.test.ts has the same with a mock clock.
    proxy.silence({ later: true });
    await wake();
    await until("a handshake that nobody answers", () => proxy.unanswered > 0);
    proxy.hear();
    await says("Detto durante la stretta di mano.");
    await phone.getByText("Detto durante la stretta di mano.").first().waitFor();
  } finally {
    proxy.end();
  }
});

// setClock has a page's device be wrong by so many minutes.
const setClock = (minutes) => {
  const Right = Date, by = minutes * 60_000, origin = performance.timeOrigin + by;
  window.Date = class extends Right {
    constructor(...given) { given.length > 0 ? super(...given) : super(Right.now() + by); }
    static now() { return Right.now() + by; }
  };
  Object.defineProperty(performance, "timeOrigin", { get: () => origin });
};

// elsewhere gives somebody another device, set to another country, with a clock that is wrong.
async function elsewhere({ context }, timezoneId, minutes) {
  const other = await browser.newContext({ viewport: { width: 360, height: 740 }, reducedMotion: "reduce", timezoneId });
  await other.addCookies(await context.cookies());
  await other.addInitScript(setClock, minutes);
  return { context: other };
}

const rome = (at) => new Intl.DateTimeFormat("sv-SE", { timeZone: "Europe/Rome", dateStyle: "short", timeStyle: "short" }).format(at).replace(" ", "T");

const wrongDevices = [["Asia/Tokyo", 12], ...everyCheck ? [["America/New_York", -12]] : []];

for (const [where, minutes] of wrongDevices) test(`A device set to ${where} whose clock is wrong by ${minutes} minutes`, async () => {
  const decision = `${session}:d-clock${minutes}`;
  await meet();
  const [wrong, right] = [await elsewhere(lead, where, minutes), ada];
  const [desk, phone] = [await open(wrong.context, tavolo.base, path, "it", []), await open(right.context, tavolo.base, path, "it", folds)];
  // Who speaks has spoken for as long as on every other screen.
  await call("ItemService/GiveFloor", { item, session, participant: ada.who });
  for (const page of [desk, phone]) await until("the seconds to go by", async () => /^(?!0:0[01])[0-4]:\d\d$/.test(await page.locator(".clock").innerText()));
  await call("ItemService/ReturnFloor", { item, session, participant: ada.who, mistaken: true });
  // A vote that closes in five minutes, as one says it in the room.
  await call("DecisionService/PoseDecision", { decision, item, question: { clear: `Si chiude in tempo? (${where})` } });
  await call("DecisionService/WriteCharter", {
    decision, charter: { rule: { method: "METHOD_MAJORITY", threshold: { majority: true }, base: "BASE_CAST", tie: "TIE_STATUS_QUO" }, ratification: "RATIFICATION_NONE" },
    electors: [ada.who, lead.who].map((participant) => ({ participant, standing: "STANDING_BINDING_VOTE", weight: "1", present: true })),
  });
  const card = desk.locator(".decided", { hasText: where }), at = now() + 5 * 60_000, hour = rome(at).slice(11);
  await card.getByRole("button", { name: "Apri la votazione" }).click();
  await card.getByText("Vale l'ora italiana.").waitFor();
  await card.getByLabel(/La votazione si chiude da sola/).fill(rome(at - 10 * 60_000));
  await card.getByRole("button", { name: /^Sì/ }).click();
  await card.getByText("Questa ora è già passata.").waitFor();
  await card.getByLabel(/La votazione si chiude da sola/).fill(rome(at));
  await card.getByRole("button", { name: /^Sì/ }).click();
  const { closesAt } = await until("the vote to be open", async () => {
    const d = await call("DecisionService/GetDecision", { decision });
    return d.phase === "DECISION_PHASE_OPEN" && d;
  });
  assert.equal(Date.parse(closesAt), Math.floor(at / 60_000) * 60_000);
  // Everybody reads when: in the room, on the ballot, on the wall; and abroad, that it is the hour of Italy.
  const says = new RegExp(`La votazione si chiude .*${hour}`), theirs = phone.locator(".decided", { hasText: where });
  await theirs.getByText(says).first().waitFor();
  await theirs.getByRole("button", { name: "Vota" }).click();
  await theirs.locator("form").getByText(says).waitFor();
  await card.getByText(new RegExp(`${says.source}.*ora italiana`)).first().waitFor();
  await wrong.context.close();
  await turn(phone, `${path}/projector`);
  await phone.getByText(says).waitFor();
  await phone.close();
  await call("DecisionService/CloseVoting", { decision });
});

// Somebody who may write to the server's disk changed what Ada was there for. No other device has to know of it.
test("A device that remembers another record says so, until somebody has read it", async () => {
  const page = await open(ada.context, tavolo.base, "/", "it"), others = page.getByText("non è quello che questo dispositivo ricorda");
  const kept = () => page.evaluate(() => Object.entries(localStorage).find(([key]) => key.startsWith("tavolo-record:")));
  const [key, value] = await until("the record to be remembered", kept);
  await call("SessionService/PrepareSession", { session: `${initiative}:2026-10-01`, title: { clear: "Incontro di ottobre" }, kind: "SESSION_KIND_WORKING_GROUP" });
  await page.reload();
  await until("the longer one to be remembered", async () => (await kept())[1] !== value); // it begins with what was remembered
  assert.equal(await others.count(), 0);
  await page.evaluate(([key, value]) => localStorage.setItem(key, value), [key, JSON.stringify({ ...JSON.parse(value), root: btoa("x".repeat(32)) })]);
  await page.reload();
  await others.waitFor();
  if (process.env.SHOTS) await page.screenshot({ path: `${process.env.SHOTS}/remembered.png` });
  await page.getByRole("button", { name: "Ho letto" }).click();
  await others.waitFor({ state: "detached" });
  await until("the present record to be remembered", async () => JSON.parse((await kept())[1]).size > JSON.parse(value).size);
  await page.close();
});
