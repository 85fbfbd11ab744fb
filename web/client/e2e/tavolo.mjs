// The real thing for the browser tests: the built program on a data folder of its own, and Chrome or Chromium. TAVOLO_BIN names another program.
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { chromium } from "playwright-core";
import { shareClock } from "./clock.mjs";
import { findBrowser } from "./findbrowser.mjs";
import { waitForForms } from "./formwait.mjs";
import { divertVoice } from "./screenreader.mjs";
import { nowhere } from "./typed.mjs";

const program = resolve(import.meta.dirname, process.env.TAVOLO_BIN ?? "../../../tavolo");
// One process for all pages of a context: a process of its own for each page doubles what it costs to open one.
const flags = ["--renderer-process-limit=1", "--headless", "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"];
// These save a fifth of the processor time: fewer helper processes, and no new frame for each page that is loaded.
// The list of features replaces Playwright's, so it repeats those on which Playwright relies.
const unusedFeatures = "RenderDocument,ProactivelySwapBrowsingInstance,BackForwardCache,SpareRendererForSitePerProcess,PaintHolding,AvoidUnnecessaryBeforeUnloadCheckSync,DestroyProfileOnBrowserClose,HttpsUpgrades,HttpsFirstBalancedModeAutoEnable,MediaRouter,ThirdPartyStoragePartitioning,OptimizationHints,NetworkTimeServiceQuerying,PreconnectToSearch,AimEnabled";
flags.push(`--disable-features=${unusedFeatures}`, "--disable-site-isolation-trials", "--in-process-gpu", "--enable-features=NetworkServiceInProcess2");

export const workspace = "dsm-esempio", initiative = "csm-orari";

const pollEvery = 100; // milliseconds

// until waits for a condition; the tests never wait for a time.
export async function until(what, condition, withinMs = 60_000) {
  const end = Date.now() + withinMs;
  for (;;) {
    const value = await condition();
    if (value) return value;
    if (Date.now() > end) throw new Error(`waited in vain: ${what}`);
    await new Promise((go) => setTimeout(go, pollEvery));
  }
}

// becomes waits until what is read on a screen is, or matches, what it should: a screen follows what was done to it a moment later.
export async function becomes(read, wanted, what) {
  const right = (value) => wanted instanceof RegExp ? wanted.test(value) : value === wanted;
  const end = Date.now() + 15_000;
  let value = await read();
  while (!right(value) && Date.now() < end) {
    await new Promise((go) => setTimeout(go, pollEvery));
    value = await read();
  }
  if (!right(value)) throw new assert.AssertionError({ message: what ?? `it became ${JSON.stringify(value)}`, actual: value, expected: wanted, operator: "becomes" });
}

// freePort returns a port below those that the system gives to outgoing connections, so that none of them takes it
// before the program starts, or while it starts again.
export async function freePort() {
  const port = randomInt(12_000, 32_000), server = createServer().listen(port, "127.0.0.1");
  try {
    await once(server, "listening");
  } catch (error) {
    if (error.code === "EADDRINUSE") return freePort();
    throw error;
  }
  await once(server.close(), "close");
  return port;
}

// startTavolo runs the program, with its example minutes unless told otherwise: with nothing, or with invented departments (year has the flags of "generate"); more are flags. stop and start keep data and address. call asks as the operator; link is what the program
// printed for the first facilitator, and void once somebody has entered. kill ends the program at once, as a crash does.
// tour is the language of a demo with its year, and linkOf gives the link of one of its people.
export async function startTavolo({ year, tour, demo = !year && !tour, more = [] } = {}) {
  const folder = mkdtempSync(join(tmpdir(), "tavolo-e2e-")), data = join(folder, "data"), port = await freePort(), base = `http://127.0.0.1:${port}`;
  if (year) await promisify(execFile)(program, ["generate", "--data", data, ...Object.entries(year).map(([flag, value]) => `--${flag}=${value}`)]);
  let child, link, said = "";
  const token = () => readFileSync(join(data, "operator-token"), "utf8").trim();
  const start = async () => {
    child = spawn(program, ["serve", "--data", data, ...demo ? ["--demo", "--demo-without-year"] : [], ...tour ? ["--tour"] : [], "--listen", `127.0.0.1:${port}`, ...more], { stdio: ["ignore", "pipe", "pipe"], env: { ...process.env, TAVOLO_LANG: tour ?? "en" } });
    let log = "", out = "";
    child.stdout.on("data", (text) => { out += text; said += text; });
    child.stderr.on("data", (text) => { log += text; said += text; });
    await until("the program to be ready", async () => {
      if (child.exitCode !== null) throw new Error(`the program ended: ${log}`);
      if (!out.includes("Ctrl-C")) return false;
      if (!demo) return true;
      const headers = { Authorization: `Bearer ${token()}` };
      return (await fetch(`${base}/v1/workspaces`, { headers }).then((r) => r.json()).catch(() => ({}))).workspaces?.[0]?.initiatives?.length;
    }, 60_000);
    link = /http\S+\/enter#\S+/.exec(out)?.[0];
  };
  const stop = async () => {
    child.kill("SIGTERM");
    if (child.exitCode === null && child.signalCode === null) await once(child, "exit");
  };
  const kill = async () => {
    child.kill("SIGKILL");
    if (child.exitCode === null && child.signalCode === null) await once(child, "exit");
  };
  const call = async (method, request) => {
    const r = await fetch(`${base}/tavolo.api.v1.${method}`, { method: "POST", headers: { "Content-Type": "application/json", Authorization: `Bearer ${token()}` }, body: JSON.stringify(request) });
    const answer = await r.json();
    if (!r.ok) throw new Error(`${method}: ${JSON.stringify(answer)}`);
    await untilProjected(request, answer);
    return answer;
  };
  // untilProjected waits until the views have a command's commits. Screens follow by themselves, but a server's page that
  // is loaded too early stays old. An import names its group only in the file, so the example group stands for it.
  const untilProjected = async (request, answer) => {
    const named = request.initiative ?? (request.session ?? request.item ?? request.decision)?.split(":")[0];
    const group = request.file ? { workspace, initiative } : { workspace: request.workspace, initiative: named };
    if (answer.commits && group.initiative) await call("InitiativeService/GetInitiative", { ...group, atLeastSequence: answer.sequence });
  };
  // callAs sends a request as the person who is signed in to a browser context. It costs a hundredth of opening a page for them.
  const callAs = async (context, method, request) => {
    const r = await context.request.post(`${base}/tavolo.api.v1.${method}`, { headers: { Origin: base }, data: request });
    if (!r.ok()) throw new Error(`${method}: ${await r.text()}`);
    const answer = await r.json();
    await untilProjected(request, answer);
    return answer;
  };
  // end stops the program, and looks whether anything that was typed into a watched browser lies in clear.
  const end = async () => {
    await stop();
    try { return nowhere(data, said); } finally { rmSync(folder, { recursive: true, force: true }); }
  };
  // snapshot copies the data folder, and returns a function that puts that copy back.
  const snapshot = async () => {
    const replace = async (to, from) => {
      await stop();
      rmSync(to, { recursive: true, force: true });
      await promisify(execFile)("cp", ["-a", from, to]);
      await start();
    };
    await replace(join(folder, "snapshot"), data);
    return () => replace(data, join(folder, "snapshot"));
  };
  const linkOf = (name) => new RegExp(`${name}, .* (http\\S+)`).exec(said)[1];
  await start();
  return { linkOf, base, port, start, stop, kill, snapshot, call, callAs, token, get link() { return link; }, get publicLink() { return /http\S+\/public\S*/.exec(said)[0]; }, end };
}

// audit returns what `tavolo audit` finds in the content of a minutes file.
export async function audit(minutes) {
  const folder = mkdtempSync(join(tmpdir(), "tavolo-audit-")), path = join(folder, "minutes.json");
  writeFileSync(path, minutes);
  try {
    return JSON.parse((await promisify(execFile)(program, ["audit", path, "--format", "json"], { maxBuffer: Infinity })).stdout);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

let entries = 0;

// enterAs signs a browser context in with the secret of an invitation, through the API. It gives who is there then (MeView). more are fields of
// EnterRequest: constituency, consentsGiven, shared …
export async function enterAs(context, base, secret, name, more = {}) {
  entries++;
  const id = `019aa000-0000-7000-8000-${(Date.now() * 1000 + entries % 1000).toString(16).padStart(12, "0").slice(-12)}`;
  const r = await context.request.post(`${base}/tavolo.api.v1.AccountService/Enter`, { headers: { Origin: base }, data: { secret, name, id, ...more } });
  if (!r.ok()) throw new Error(`Enter: ${await r.text()}`);
  return r.json();
}

// signIn has somebody enter the example's initiative by an invitation of the operator's, or of another grant: GRANT_READ, GRANT_TAKE_PART,
// GRANT_FACILITATE, GRANT_ADMINISTER. whole: into the whole workspace, without a seat.
export async function signIn(context, tavolo, { name = "Giulia", grant = "GRANT_FACILITATE", whole = false, ...more } = {}) {
  const { secret } = await tavolo.call("AccountService/Invite", { workspace, initiative: whole ? "" : initiative, grant });
  return enterAs(context, tavolo.base, secret, name, more);
}

// The browser is in Italy, as the meetings are, wherever the test runs.
async function launch(executablePath, more = []) {
  assert.ok(executablePath, "found no Chrome or Chromium: run `task test-programs`, or name one in CHROMIUM");
  const browser = await chromium.launch({ env: { ...process.env, TZ: "Europe/Rome" }, executablePath, args: [...flags, ...more] }), make = browser.newContext.bind(browser);
  browser.newContext = async ({ offlineCopy = Boolean(process.env.EVERY_CHECK), ...options } = {}) => {
    const context = await make({ reducedMotion: "reduce", locale: "it-IT", ...options }); // drawing animations costs processor time
    await shareClock(context);
    await context.addInitScript(divertVoice);
    context.once("page", waitForForms);
    // Without service workers, a facilitator's browser does not fetch the whole client for its copy.
    if (!offlineCopy) await context.addInitScript(() => delete Navigator.prototype.serviceWorker);
    return context;
  };
  return browser;
}
export const startBrowser = (...more) => launch(findBrowser(), more);

// startWholeBrowser is for what only a browser with windows can do, such as showing notices.
export const startWholeBrowser = () => launch(findBrowser({ whole: true }));

// startLaptop starts a browser with its profile in a folder. Other contexts keep everything in memory, as a private window does.
// kill ends all its processes at once, as a flat battery does.
// Only a whole browser also writes its history and its tabs there.
export async function startLaptop(profile, { whole = false, ...options } = {}) {
  const context = await chromium.launchPersistentContext(profile, { executablePath: findBrowser({ whole }), args: flags, reducedMotion: "reduce", locale: "it-IT", ...options });
  await shareClock(context);
  await context.addInitScript(divertVoice);
  context.once("page", waitForForms);
  const devtools = await context.browser().newBrowserCDPSession();
  const kill = async () => {
    const closed = new Promise((resolve) => context.once("close", resolve));
    for (const { id } of (await devtools.send("SystemInfo.getProcessInfo")).processInfo) {
      try {
        if (id > 0) process.kill(id, "SIGKILL");
      } catch (error) {
        if (error.code !== "ESRCH") throw error; // it ended with the first
      }
    }
    await closed;
  };
  return { context, kill };
}

// open opens an address in a language and waits until there is something to read. It shows what a first-time user sees,
// unless folds names the folds of the room that this person has opened before.
export async function open(context, base, path, language, folds = []) {
  const hasChosen = (await context.cookies(base)).some(({ name }) => name === "tavolo-language");
  if (language && !hasChosen) await context.addCookies([{ name: "tavolo-language", value: language, url: base }]);
  await context.addInitScript((open) => {
    if (localStorage.getItem("tavolo-open") === null) localStorage.setItem("tavolo-open", JSON.stringify(open));
  }, folds);
  const page = await context.newPage();
  if (process.env.PATIENCE) page.setDefaultTimeout(Number(process.env.PATIENCE)); // milliseconds: to see sooner what a change broke
  await page.goto(base + path);
  await read(page);
  return page;
}

// holds waits until a function returns true in a page, also across the loading of another one. Playwright's own function would first load a large script
// into each page.
export const holds = (page, condition, arg) => until(`${condition}`, () => page.evaluate(condition, arg).catch((error) => {
  if (!error.message.includes("context was destroyed")) throw error;
}));

export const read = (page) => holds(page, () => document.querySelector("h1")?.checkVisibility() && !document.querySelector(".loading, main[aria-busy=true]"));
