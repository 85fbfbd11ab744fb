// Notices by e-mail, confirmed by a link and ended with one tap, and by browser push. Mail server and push service
// are mocks.
import assert from "node:assert/strict";
import { createECDH, randomBytes } from "node:crypto";
import { createServer } from "node:http";
import { after, before, test } from "node:test";
import { timeIn } from "./clock.mjs";
import { gather } from "./group.mjs";
import { mailbox } from "./mailbox.mjs";
import { everyCheck, inspect, photograph, settled, speak, turn } from "./screens.mjs";
import { enterAs, freePort, open, startBrowser, startWholeBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

let tavolo, browser, group, mail, push;
const letters = [],
  pushed = [];

before(async () => {
  mail = await mailbox(letters);
  const port = await freePort();
  push = createServer((request, answer) => {
    const parts = [];
    request.on("data", (part) => parts.push(part));
    request.on("end", () => {
      pushed.push({ headers: request.headers, url: request.url, body: Buffer.concat(parts) });
      answer.writeHead(201).end();
    });
  }).listen(port, "127.0.0.1");
  push.port = port;
  [tavolo, browser] = await Promise.all([
    startTavolo({
      more: [
        "--smtp",
        `smtp://127.0.0.1:${mail.port}`,
        "--smtp-from",
        "avvisi@casa.example.it",
        "--news-every",
        "300ms",
        "--webhooks-to-this-machine",
      ],
    }),
    startBrowser(),
  ]);
  group = await gather(tavolo, browser);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
  mail?.server.close();
  push?.close();
});

const soon = (hours) => timeIn(hours * 3_600_000);

test("an e-mail address is confirmed, notified once and deleted", async () => {
  const ada = await group.at("ada", "it", "/me?show=notices");
  await ada.getByRole("heading", { name: "Avvisi" }).waitFor();
  await settled(ada);
  await ada.getByRole("textbox", { name: "Il tuo indirizzo e-mail" }).fill("ada@posta.example.it");
  await ada.getByRole("button", { name: "Avvisami per e-mail" }).click();
  await ada.getByText("Aspetta che tu apra il link nella posta.").waitFor();
  await photograph(ada, "news-me");
  await until("a letter with a link", () => letters.length === 1);
  const link = /http:\/\/127\.0\.0\.1:\d+\/news\/\S+/.exec(letters[0].text)[0];

  // The link in the letter also works in a browser in which nobody is signed in.
  const elsewhere = await browser.newContext({ reducedMotion: "reduce" }),
    page = await elsewhere.newPage();
  for (const language of everyCheck ? ["en", "it-x-facile", "it"] : ["it"]) {
    await page.goto(link.replace(/lang=.*/, `lang=${language}`));
    await inspect(page, language);
  }
  await photograph(page, "news-confirm");
  await page.getByRole("button", { name: "Sì, voglio gli avvisi" }).click();
  await page.getByText("Gli avvisi arrivano a questo indirizzo.").waitFor();

  const next = "csm-orari:2031-01-01";
  await tavolo.call("SessionService/PrepareSession", {
    workspace,
    session: next,
    title: { clear: "Gruppo di chi usa i servizi" },
    startsAt: soon(200), // too far away for a notice
  });
  await tavolo.call("SessionService/DescribeSession", {
    workspace,
    session: next,
    title: { clear: "Gruppo di chi usa i servizi" },
    startsAt: soon(20),
  });
  await until("a letter with what is new", () => letters.length === 2);
  assert.match(letters[1].text, /Un incontro è spostato: ora è /);
  assert.doesNotMatch(letters[1].text, /Gruppo|servizi|csm|dsm|Ada\b/);
  await tavolo.kill();
  await tavolo.start();
  await tavolo.call("SessionService/CallOffSession", { workspace, session: next });
  await until("a letter after the kill", () => letters.length === 3);
  assert.match(letters[2].text, /C'è 1 novità:[\s\S]*è annullato/, "what was told before is not told again");

  const stop = /^List-Unsubscribe:\s+<([^>]+)>/m.exec(letters[2].raw)[1];
  assert.match(letters[2].raw, /^List-Unsubscribe-Post: List-Unsubscribe=One-Click/m);
  const tap = await fetch(stop, {
    method: "POST",
    headers: { "Content-Type": "application/x-www-form-urlencoded" },
    body: "List-Unsubscribe=One-Click",
  });
  assert.equal(tap.status, 200);
  await ada.reload();
  await settled(ada);
  assert.equal(await ada.getByText("a…@posta.example.it").count(), 0);
  await Promise.all([ada.close(), elsewhere.close()]);
});

test("notices lead to the agenda a week before a meeting", async () => {
  const of = { workspace: "w-3f9a2c7b10", initiative: "i-3f9a2c7b10" },
    [last, next] = ["1", "2"].map((n) => ({ workspace: of.workspace, session: `${of.initiative}:s-000000000${n}` })),
    item = { workspace: of.workspace, item: `${of.initiative}:a-0000000001` };
  for (const [method, request] of [
    ["WorkspaceService/FoundWorkspace", { workspace: of.workspace, name: { clear: "Salute mentale" } }],
    ["InitiativeService/OpenInitiative", { ...of, title: { clear: "Il giardino" } }],
    ["SessionService/PrepareSession", { ...last, title: { clear: "Primo incontro" } }],
    ["SessionService/OpenSession", last],
    ["SessionService/CloseSession", last],
    ["SessionService/PrepareSession", { ...next, title: { clear: "Secondo incontro" }, startsAt: soon(6 * 24) }],
    ["ItemService/ProposeItem", { ...item, title: { clear: "Chi chiude il cancello" } }],
    ["ItemService/AdmitItem", { ...item, reason: { clear: "Riguarda tutti." } }],
    ["SessionService/SetAgenda", { ...next, items: [item.item] }],
  ])
    await tavolo.call(method, request);
  const { secret } = await tavolo.call("AccountService/Invite", { ...of, grant: "GRANT_TAKE_PART" }),
    context = await browser.newContext({ viewport: { width: 360, height: 740 }, reducedMotion: "reduce" }),
    had = letters.length;
  await enterAs(context, tavolo.base, secret, "Carla");
  const asked = await context.request.post(`${tavolo.base}/tavolo.api.v1.AccountService/AskForNews`, {
    headers: { Origin: tavolo.base },
    data: { mail: "carla@posta.example.it", language: "it" },
  });
  assert.ok(asked.ok(), await asked.text());
  await until("a letter with a link", () => letters.length === had + 1);
  const page = await context.newPage();
  await page.goto(/http\S+\/news\/\S+/.exec(letters[had].text)[0]);
  await page.getByRole("button", { name: "Sì, voglio gli avvisi" }).click();
  await until("the agenda", () => letters.length === had + 2);
  const { text } = letters[had + 1];
  assert.match(text, /C'è già qualcosa da leggere/);
  assert.doesNotMatch(text, /Salute|giardino|cancello|Carla/);
  const [agenda, minutes] = text.match(/http\S+\/s\/\S+/g);
  await page.goto(agenda);
  await page.getByText("Chi chiude il cancello").first().waitFor();
  await page.goto(minutes);
  await page.getByText("Primo incontro").first().waitFor();
  await context.close();
});

test("notices arrive by browser push; the worker caches no page", async (t) => {
  const whole = await startWholeBrowser(); // only this test shows a notice
  t.after(() => whole.close());
  const context = await whole.newContext({ viewport: { width: 360, height: 740 }, offlineCopy: true }),
    key = createECDH("prime256v1");
  key.generateKeys();
  await context.addCookies(await group.contexts.bruno.cookies());
  await context.grantPermissions(["notifications"], { origin: tavolo.base });
  // The real push service is outside; here is one of ours, with the keys that a browser would make.
  const keys = { p256dh: key.getPublicKey("base64url"), auth: randomBytes(16).toString("base64url") };
  await context.addInitScript(
    (json) => {
      // Tavolo was installed anew here: the subscription is of the key before.
      let before = {
        unsubscribe: async () => {
          before = null;
          return true;
        },
      };
      PushManager.prototype.getSubscription = async () => before;
      PushManager.prototype.subscribe = async ({ userVisibleOnly, applicationServerKey }) => {
        if (before) throw new DOMException("There is one with another key", "InvalidStateError");
        if (!userVisibleOnly || applicationServerKey.length !== 87) throw new Error("not as it should be");
        return { toJSON: () => json };
      };
    },
    { endpoint: `http://127.0.0.1:${push.port}/1`, keys },
  );
  const bruno = await open(context, tavolo.base, "/me?show=notices", "it");
  await bruno.getByRole("button", { name: "Avvisami su questo browser" }).click();
  await bruno.getByText("Un browser", { exact: true }).waitFor();
  await settled(bruno);
  await photograph(bruno, "news-browser");
  // The browser replaces its subscription by itself, while no page is open, and names no earlier one.
  await context.serviceWorkers()[0].evaluate(
    async (json) => {
      const event = new Event("pushsubscriptionchange");
      let renewed;
      event.newSubscription = { toJSON: () => json };
      event.waitUntil = (work) => {
        renewed = work;
      };
      self.dispatchEvent(event);
      await renewed;
    },
    { endpoint: `http://127.0.0.1:${push.port}/2`, keys },
  );
  await tavolo.call("SessionService/PrepareSession", {
    workspace,
    session: "csm-orari:2031-01-02",
    title: { clear: "Altro" },
    startsAt: soon(3),
  });
  await until("a message to the browser", () => pushed.length === 1);
  assert.equal(pushed[0].url, "/2");
  assert.equal(pushed[0].headers["content-encoding"], "aes128gcm");
  assert.ok(!pushed[0].body.includes("novit"));

  const line = await context.newCDPSession(bruno);
  let registrationId;
  line.on("ServiceWorker.workerRegistrationUpdated", ({ registrations }) => {
    registrationId ??= registrations[0]?.registrationId;
  });
  // Told by the browser itself: asking the page for its notices, again and again, makes it drop one that is about to be shown.
  const shown = [];
  line.on("BackgroundService.backgroundServiceEventReceived", ({ backgroundServiceEvent: { eventMetadata } }) => {
    shown.push(...eventMetadata.map(({ value }) => value));
  });
  await line.send("BackgroundService.startObserving", { service: "notifications" });
  await line.send("BackgroundService.setRecording", { service: "notifications", shouldRecord: true });
  await line.send("ServiceWorker.enable");
  await until("the worker", () => registrationId);
  const bodies = ["Hai 1 novità da leggere.", "Hai 2 novità da leggere."];
  for (const body of bodies) {
    const data = JSON.stringify({ title: "C'è una novità", body });
    await line.send("ServiceWorker.deliverPushMessage", { origin: tavolo.base, registrationId, data });
    await until("the notice", () => shown.includes(body));
  }
  const tags = await bruno.evaluate(async () => {
    const notices = await (await navigator.serviceWorker.ready).getNotifications();
    return notices.map(({ tag }) => tag);
  });
  assert.deepEqual(tags, ["", ""], "the second notice stands beside the first");
  assert.deepEqual(await bruno.evaluate(() => caches.keys()), []);

  await turn(bruno, "/me?show=devices");
  await bruno.getByRole("button", { name: "Esci da qui" }).click();
  await bruno.getByRole("button", { name: "Esci ora" }).click(); // he has no recovery words
  await until("nothing of it is left", () =>
    bruno.evaluate(async () => (await navigator.serviceWorker.getRegistrations()).length === 0),
  );
});

test("an iPhone is told of the home screen, where the same person is signed in", async () => {
  const iPhone = {
    userAgent:
      "Mozilla/5.0 (iPhone; CPU iPhone OS 18_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.5 Mobile/15E148 Safari/604.1",
    viewport: { width: 360, height: 740 },
    reducedMotion: "reduce",
  };
  const safari = await browser.newContext(iPhone);
  await safari.addCookies(await group.contexts.ada.cookies());
  await safari.addInitScript(() => {
    delete window.PushManager;
    navigator.standalone = false;
  });
  const page = await open(safari, tavolo.base, "/me?show=notices", "it");
  for (const [language, says] of [
    ["it", /nella schermata Home/],
    ["en", /on the home screen/],
    ["it-x-facile", /Su iPhone tocca/],
  ]) {
    if (language !== "it") await speak(page, language);
    await page.getByText(says).waitFor();
    await settled(page);
    await photograph(page, `news-iphone-${language}`);
  }
  await page.close();
  const manifest = await (await safari.request.get(`${tavolo.base}/app.webmanifest`)).json();
  assert.equal(manifest.name, "Tavolo");

  const icon = await browser.newContext(iPhone), // iOS shares no cookies with it
    app = await icon.newPage(),
    start = new URL(manifest.start_url, tavolo.base).href;
  await app.goto(start);
  await app.getByText("Ada", { exact: true }).last().waitFor();
  assert.equal(new URL(app.url()).pathname + new URL(app.url()).hash, "/me");
  await app
    .locator("main")
    .getByRole("button", { name: /facile/i, pressed: true })
    .waitFor();
  await photograph(app, "news-icon");
  await app.goto("about:blank");
  await app.goto(start); // the icon opens this address every time
  await app.waitForURL(`${tavolo.base}/`);
  await icon.clearCookies(); // iOS deletes unused cookies after a while
  await app.goto("about:blank");
  await app.goto(start);
  await app.getByText("Ada", { exact: true }).last().waitFor();
  await Promise.all([safari.close(), icon.close()]);
});
