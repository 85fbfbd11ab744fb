// What is shown is old, and the screen says so: what was sent from here is missing, or nothing new comes at all. The live line is held as it is when the views stop.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { becomes, initiative, open, signIn, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";
import { inspectInEachLanguage, photograph, settled } from "./screens.mjs";

const session = `${initiative}:2026-10-01`, path = `/w/${workspace}/s/${session}`;
let tavolo, browser, context, page, line;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  await tavolo.call("SessionService/PrepareSession", { workspace, session, title: { clear: "Incontro di ottobre" }, kind: "SESSION_KIND_WORKING_GROUP" });
  ({ context, page, line } = await held("Dina"));
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// held gives a page whose live line says that nothing has changed until it is let go; tell sends it a message.
async function held(name) {
  const context = await browser.newContext({ viewport: { width: 360, height: 740 }, reducedMotion: "reduce" });
  await signIn(context, tavolo, { name, grant: "GRANT_TAKE_PART", constituency: "user" });
  const line = { hold: false, kept: [], seen: {} };
  await context.routeWebSocket(/v1\/live/, (ws) => {
    const server = ws.connectToServer();
    line.tell = (message) => ws.send(JSON.stringify(message));
    line.go = () => { line.hold = false; for (const text of line.kept.splice(0)) ws.send(text); };
    server.onMessage((text) => {
      const message = JSON.parse(text), said = message.snapshot ?? message.change ?? message.current;
      if (!line.hold || !said) {
        if (said) line.seen[said.topic] = said.sequence;
        return ws.send(text);
      }
      line.kept.push(text);
      if (line.seen[said.topic]) ws.send(JSON.stringify({ current: { ...said, data: undefined, sequence: line.seen[said.topic] } }));
    });
  });
  const page = await open(context, tavolo.base, path, "it");
  await settled(page);
  return { context, page, line };
}

test("A proposal that is saved and does not show yet is told so, until it shows", async (t) => {
  await page.getByText("La pagina si aggiorna da sola").waitFor();
  line.hold = true;
  await page.locator("#propose-title").fill("Una tettoia per le biciclette");
  await page.getByRole("button", { name: "Proponi", exact: true }).click();
  await page.getByText("Quello che hai inviato è salvato. Qui non si vede ancora").waitFor();
  assert.equal(await page.getByText("La pagina si aggiorna da sola").count(), 0, "and the page does not say that it is live");
  await photograph(page, "unseen");
  await until("it to be in the record", async () => (await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative })).items.some((i) => i.title === "Una tettoia per le biciclette"));
  line.go();
  await page.getByText("Una tettoia per le biciclette").first().waitFor();
  await page.getByText("La pagina si aggiorna da sola").waitFor();
  assert.equal(await page.getByText("Qui non si vede ancora").count(), 0);
  t.diagnostic("shown again");
});

test("When the views do not get on, every screen says until when it is right, in every language", async (t) => {
  line.tell({ standing: { workspace, currentUntil: "2026-05-04T10:05:00Z", code: "projection/not-stored" } });
  await page.getByText("Questa pagina è indietro. Ultimo aggiornamento: 4 maggio 2026").waitFor();
  await inspectInEachLanguage(page, (text) => t.diagnostic(text));
  await photograph(page, "behind");
  line.tell({ standing: { workspace } });
  await page.getByText("La pagina si aggiorna da sola").waitFor();
  assert.equal(await page.getByText("Questa pagina è indietro").count(), 0);
});

test("A proposal made without a line waits, survives a reload, and is made once", async () => {
  await context.route(/ProposeItem/, (route) => route.fulfill({ status: 200, contentType: "text/html", body: "<title>Hotel</title>" })); // the login page of another network
  await page.locator("#propose-title").fill("Un orologio in sala");
  await page.getByRole("button", { name: "Proponi", exact: true }).click();
  await page.locator(".unsent", { hasText: "Un orologio in sala" }).waitFor();
  await becomes(() => page.locator("#propose-title").inputValue(), "");
  await page.locator("#propose-title").fill("Scritto a metà");
  await page.reload();
  await page.locator(".unsent", { hasText: "Un orologio in sala" }).waitFor();
  await photograph(page, "proposal-unsent");
  await until("what was being typed to be there", async () => await page.locator("#propose-title").inputValue().catch(() => "") === "Scritto a metà");
  await context.unroute(/ProposeItem/);
  await until("nothing to wait any more", async () => await page.locator(".unsent").count() === 0);
  const { items } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative });
  assert.equal(items.filter((i) => i.title === "Un orologio in sala").length, 1);
});

test("On a full disk a proposal says why it waits, and goes out when there is room", async () => {
  const body = JSON.stringify({ code: "unavailable", message: "", details: [{ debug: { code: "eventlog/no-room", args: {} } }] });
  await context.route(/ProposeItem/, (route) => route.fulfill({ status: 503, contentType: "application/json", headers: { "Tavolo-Code": "eventlog/no-room", "Tavolo-Correlation": "c" }, body }));
  await page.locator("#propose-title").fill("Una tenda per il sole");
  await page.getByRole("button", { name: "Proponi", exact: true }).click();
  await page.locator(".unsent", { hasText: "Il disco di Tavolo è pieno." }).waitFor();
  await photograph(page, "no-room");
  assert.doesNotMatch(await page.locator("main").innerText(), /^\s*0\s*$/m, "a count of nothing stands on the screen");
  await context.unroute(/ProposeItem/);
  await until("nothing to wait any more", async () => await page.locator(".unsent").count() === 0);
  const { items } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative });
  assert.equal(items.filter((i) => i.title === "Una tenda per il sole").length, 1);
});
