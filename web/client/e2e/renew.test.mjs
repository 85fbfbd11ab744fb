// An old tab after an upgrade. Yesterday's client is today's under other names: its pages name files that are gone once the program is today's.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, request } from "node:http";
import { connect } from "node:net";
import { after, before, test } from "node:test";
import { becomes, initiative, read, signIn, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";
import { everyCheck, photograph } from "./screens.mjs";
import { item, prepareRoom, session } from "./room.mjs";

const path = `/w/${workspace}/s/${session}`, file = /([\w-]+-[A-Z0-9]{8})\.js/g;
let tavolo, browser;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  await prepareRoom(tavolo);
  await tavolo.call("SessionService/SetCurrentItem", { workspace, session, item });
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// yesterday gives a browser at an address of its own, where Tavolo is an earlier program until upgrade() is called. loads counts pages; never has every answer name
// a client that no page has, as a proxy does that keeps old pages.
async function yesterday(t, name) {
  let old = true, names = (client) => client;
  const front = createServer(async (asked, answer) => {
    const body = await new Response(asked).arrayBuffer();
    const to = request({ port: tavolo.port, host: "127.0.0.1", method: asked.method, path: old ? asked.url.replace("-old.js", ".js") : asked.url, headers: { ...asked.headers, "accept-encoding": "identity" } }, async (given) => {
      const headers = { ...given.headers }, data = Buffer.from(await new Response(given).arrayBuffer());
      delete headers["transfer-encoding"];
      if (headers["tavolo-client"]) headers["tavolo-client"] = names(old ? headers["tavolo-client"].replace(".js", "-old.js") : headers["tavolo-client"]);
      const renamed = old && /html|javascript|json/.test(headers["content-type"] ?? "") ? Buffer.from(data.toString().replaceAll(file, "$1-old.js")) : data;
      answer.writeHead(given.statusCode, { ...headers, "content-length": renamed.length }).end(asked.method === "HEAD" ? undefined : renamed);
    });
    to.on("error", () => answer.writeHead(502).end());
    to.end(Buffer.from(body));
  });
  front.on("upgrade", (asked, browser, head) => { // the live line goes through as it is
    const line = connect(tavolo.port, "127.0.0.1", () => {
      line.write(`GET ${asked.url} HTTP/1.1\r\n${asked.rawHeaders.reduce((all, word, i) => all + word + (i % 2 ? "\r\n" : ": "), "")}\r\n`);
      line.write(head);
      line.pipe(browser).pipe(line);
    });
    for (const [end, other] of [[line, browser], [browser, line]]) end.on("error", () => other.destroy()).on("close", () => other.destroy());
  });
  await once(front.listen(0, "127.0.0.1"), "listening");
  const context = await browser.newContext({ viewport: { width: 360, height: 740 }, reducedMotion: "reduce" });
  t.after(async () => {
    await context.close();
    front.closeAllConnections();
    front.close();
  });
  await signIn(context, tavolo, { name, grant: "GRANT_FACILITATE", constituency: "user" });
  await context.addInitScript(() => localStorage.setItem("tavolo-open", JSON.stringify(["more", "said"])));
  const page = await context.newPage(), seen = { loads: 0 };
  page.setDefaultTimeout(90_000);
  page.on("load", () => { seen.loads++; });
  return { page, seen, base: `http://127.0.0.1:${front.address().port}`, upgrade: () => { old = false; }, never: () => { names = () => "/assets/never-ARRIVES0.js"; } };
}
const isOld = (page) => page.evaluate(() => [...document.scripts].some((s) => s.src.endsWith("-old.js")));
// outlast waits for longer than the page takes to load itself anew: for that it asks for its own address once, and has begun before.
const outlast = (page) => page.evaluate(async () => { for (const _ of [1, 2]) await (await fetch(location.href, { cache: "no-store" })).text(); });
const hide = (page) => page.evaluate(() => {
  Object.defineProperty(document, "hidden", { value: true, configurable: true });
  document.dispatchEvent(new Event("visibilitychange", { bubbles: true }));
});

test("In the background an old page is loaded anew, once, and not while something is being typed", async (t) => {
  const { page, seen, base, upgrade } = await yesterday(t, "Anna");
  await page.goto(base + path);
  await read(page);
  assert.ok(await isOld(page));
  // The form's file arrives after the room. If the upgrade came first, the page would have to load itself anew for it.
  const field = page.getByLabel("Che cosa vuoi dire");
  await page.getByRole("button", { name: "Scrivi un intervento" }).first().click();
  await field.waitFor();
  await read(page);
  await tavolo.stop();
  await page.getByText("Il collegamento si è interrotto").waitFor();
  upgrade();
  const asked = page.waitForResponse(/livez/);
  await tavolo.start();
  await asked; // the line is back, and the page hears that the program is another
  await page.getByText("Il collegamento si è interrotto").waitFor({ state: "hidden" });
  assert.equal(seen.loads, 1, "whoever is reading goes on reading");
  await field.fill("Vorrei dire");
  await hide(page);
  await outlast(page);
  assert.equal(seen.loads, 1, "nor is it loaded anew under somebody's hands");
  await field.fill("");
  await hide(page).catch(() => {}); // an answer that came meanwhile has it loaded anew already
  await until("the page to be today's", async () => !await isOld(page).catch(() => true));
  await read(page);
  await becomes(() => seen.loads, 2); // it can be read before its last picture is there
});

test("What an old page cannot do any more is said while somebody types; what they typed is there in the new one", async (t) => {
  const { page, seen, base, upgrade } = await yesterday(t, "Bice");
  await page.goto(`${base}/w/${workspace}/i/${initiative}/past`);
  await read(page);
  const field = page.locator("#past-place");
  await field.fill("Sala blu");
  upgrade();
  await page.getByRole("button", { name: "Scrivi la regola" }).click(); // its file is gone
  await page.getByText("questa pagina è ancora quella vecchia").waitFor();
  await photograph(page, "older");
  await becomes(() => field.inputValue(), "Sala blu");
  assert.equal(seen.loads, 1);
  await page.getByRole("alert").getByRole("button", { name: "Riprova" }).click();
  await until("the page to be today's", async () => !await isOld(page).catch(() => true));
  await becomes(() => field.inputValue(), "Sala blu");
  await page.getByRole("button", { name: "Scrivi la regola" }).click();
  await page.locator("#usual-how").waitFor();
});

test("On the way to another screen an old page becomes today's; a proxy that goes on giving old ones makes no loop", async (t) => {
  const { page, seen, base, upgrade, never } = await yesterday(t, "Cora");
  await page.goto(base);
  await read(page);
  upgrade();
  await page.locator(`a[href="${path}"]`).first().click();
  await until("the page to be today's", async () => !await isOld(page).catch(() => true));
  await page.getByRole("heading", { level: 1, name: "Quinto incontro" }).waitFor();
  await becomes(() => seen.loads, 2);

  never();
  const heard = page.waitForEvent("requestfinished", (r) => r.url().includes("/tavolo.api.v1."));
  await page.goto(base);
  await heard;
  await read(page);
  const before = seen.loads;
  for (const _ of everyCheck ? [1, 2, 3] : [1, 2]) {
    await page.locator(`a[href="${path}"]`).first().click();
    await until("the one new load that each version gets", () => seen.loads > before);
    await page.getByRole("heading", { level: 1, name: "Quinto incontro" }).waitFor();
    await outlast(page);
    await page.goBack();
    await read(page);
    await outlast(page);
  }
  assert.equal(seen.loads - before, 1);
});
