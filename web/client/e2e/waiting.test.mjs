// What waits on a note-taker's laptop: on the server's pages, with a full storage, and across an upgrade.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { after, before, test } from "node:test";
import { now } from "./clock.mjs";
import { foundCommittee, hasCopy, laptop } from "./committee.mjs";
import { notesOf, readNotes, writeNotes } from "./console.mjs";
import { inspect, photograph } from "./screens.mjs";
import { fillStorage, leaveAsReleased } from "./stored.mjs";
import { becomes, holds, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const trip = "Gita di primavera";

let tavolo, browser;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("The minutes say what they lack, wait with printing, and show it when it has arrived", async () => {
  const committee = await foundCommittee(tavolo, browser, "minutes");
  const meeting = await committee.hold([trip]);
  const { context } = committee.marta;
  await context.addInitScript(() => {
    window.print = () => sessionStorage.setItem("printed", document.querySelector("main").textContent);
  });
  const page = await meeting.show(committee.marta);
  const dialogs = [];
  page.on("dialog", (dialog) => {
    dialogs.push(dialog.type());
    return dialog.dismiss();
  });
  const printed = () => page.evaluate(() => sessionStorage.getItem("printed"));

  await context.route(/TakeNotes/, (route) => route.abort());
  await writeNotes(page, trip, "Si parte alle nove.\nSi torna alle sei.\n");
  await page.getByText("2 cose non ancora inviate").waitFor();
  await page.close({ runBeforeUnload: true });
  await becomes(() => dialogs.join(), "beforeunload");

  await committee.call("SessionService/CloseSession", { session: meeting.session });
  await page.evaluate((address) => location.assign(address), `${meeting.path}/minutes/large?print`);
  await page.getByText("Nel verbale mancano 2 cose.").waitFor();
  await page.locator("[data-print]").click();
  assert.deepEqual([dialogs, await printed()], [["beforeunload", "confirm"], null]);

  await page.getByText("2 cose non ancora inviate").click();
  await page.getByText("Sono in questo browser, che le può perdere.").waitFor();
  await page.locator(".waiting").getByRole("link", { name: "Incontro di febbraio" }).waitFor();
  await photograph(page, "waiting-minutes");
  await inspect(page, "it");

  await context.unroute(/TakeNotes/);
  await holds(page, () => sessionStorage.getItem("printed"));
  assert.match(await printed(), /Si parte alle nove\.\s*Si torna alle sei\./);
  assert.doesNotMatch(await printed(), /mancano/);
  await page.getByText("È partito tutto").waitFor();
  await context.close();
});

test("Notes that waited bring back the item that another device removed", async () => {
  const committee = await foundCommittee(tavolo, browser, "removed");
  const meeting = await committee.hold(["Orari", trip]);
  const page = await meeting.show(committee.marta);
  await notesOf(page, trip).click();

  await page.context().setOffline(true);
  await writeNotes(page, trip, "Si parte alle nove.\n");
  await page.getByText("1 cosa non ancora inviata").waitFor();
  await committee.call("SessionService/SetAgenda", { session: meeting.session, items: [meeting.items[0]] });
  await page.context().setOffline(false);

  await page.getByText("È partito tutto").waitFor();
  await becomes(async () => (await meeting.notes(meeting.items[1])).join(), "Si parte alle nove.");

  await writeNotes(page, trip, "Si torna");
  assert.equal(await page.getByText("È partito tutto").count(), 0, "the sign stands beside unsent words");
  await page.context().close();
});

test("With a full storage the notebook sends directly, and says that it keeps no copy", async () => {
  const committee = await foundCommittee(tavolo, browser, "full");
  const meeting = await committee.hold([trip]);
  const page = await meeting.show(committee.marta, laptop, "/help");
  await fillStorage(page);
  await page.goto(tavolo.base + meeting.path);

  await writeNotes(page, trip, "Si parte alle nove.\n");
  await page.getByText("Il browser è pieno e non può tenere una copia. Con la linea").waitFor();
  await becomes(async () => (await meeting.notes()).join(" "), "Si parte alle nove.");

  await page.context().setOffline(true);
  await writeNotes(page, trip, "Si torna alle sei.\n");
  await page.getByText("1 cosa non ancora inviata").click();
  await page.getByText("Sono solo in questa pagina.").waitFor();
  await page.getByText("Non salvato.").waitFor();
  await photograph(page, "waiting-full");
  await page.context().setOffline(false);
  await becomes(async () => (await meeting.notes()).join(" "), "Si parte alle nove. Si torna alle sei.");
  await page.context().close();
});

// whileReleased runs work while the port has the worker of c6e25ef3, and an empty page for any other address.
async function whileReleased(work) {
  const worker = readFileSync(new URL("released/notebook-worker.js", import.meta.url));
  await tavolo.stop();
  const server = createServer(({ url }, response) => {
    const isWorker = url === "/notebook-worker.js";
    response.writeHead(200, { "Content-Type": isWorker ? "text/javascript" : "text/html" }).end(isWorker ? worker : "");
  }).listen(tavolo.port, "127.0.0.1");
  await once(server, "listening");
  try {
    await work();
  } finally {
    server.close().closeAllConnections();
    await tavolo.start();
  }
}

// keepReleasedCopy runs in a page, and stores the copy as that version did after each change.
async function keepReleasedCopy({ name, path, copy }) {
  const html = `<h1>Il vecchio Tavolo</h1><script type="application/json" id="copy">${JSON.stringify(copy)}</script>`;
  const headers = { "Content-Type": "text/html", Expires: new Date(globalThis.Date.now() + 864e5).toUTCString() };
  await (await caches.open(name)).put(path, new Response(html, { headers }));

  const script = trustedTypes.createPolicy("test", { createScriptURL: String }).createScriptURL("/notebook-worker.js");
  const { installing } = await navigator.serviceWorker.register(script, { scope: path });
  while (installing && !["activated", "redundant"].includes(installing.state)) {
    await new Promise((changed) => installing.addEventListener("statechange", changed, { once: true }));
  }
}

test("What the client of c6e25ef3 left arrives whole, and that client never comes back", async () => {
  const committee = await foundCommittee(tavolo, browser, "upgrade");
  const { initiative, call, marta } = committee;
  const meeting = await committee.hold([trip]);
  const { session, path } = meeting;
  const [item] = meeting.items;
  const { account } = await tavolo.callAs(marta.context, "AccountService/GetMe", {});
  const members = await committee.members();
  const irene = members.find(({ name }) => name === "Irene").participant;

  const entry = (name, request, text, failed = true) => {
    const written = { session, at: now() };
    return {
      id: randomUUID().replace(/(?<=^.{14})4/, "7"),
      name,
      request: { workspace, ...request },
      about: `entry:${session}`,
      text,
      failed,
      written,
    };
  };
  const note = (text, failed) => {
    const edits = [{ paragraph: randomUUID(), after: "unknown", text: { clear: text } }];
    return entry("SessionService/TakeNotes", { session, item, edits }, text, failed);
  };
  const lake = "Andiamo al lago.";
  const agreement = { decision: `${session}:d-1`, item, wording: { clear: lake }, lastWord: "LAST_WORD_GROUP" };
  const outbox = [
    note("Ada propone il lago."),
    note("Irene porta i panini."),
    entry("DecisionService/RecordAgreement", agreement, lake),
    entry(
      "InitiativeService/TakeTask",
      { initiative, session, item, text: { clear: "Chiedere i prezzi" } },
      "Chiedere i prezzi",
    ),
    note("Scritto mentre il portatile si chiudeva.", false),
  ];
  const names = members.map(({ name, participant }) => ({ text: name, participants: [participant] }));
  const released = { name: `notebook-2 ${account} ${workspace} ${session}`, path, copy: { notebook: { names } } };

  const page = await marta.context.newPage();
  await page.setViewportSize(laptop);
  const headingOffline = async (address) => {
    await marta.context.setOffline(true);
    await page.goto(tavolo.base + address);
    const heading = await page.locator("h1").innerText();
    await marta.context.setOffline(false);
    return heading;
  };
  await whileReleased(async () => {
    await page.goto(tavolo.base);
    await page.evaluate(keepReleasedCopy, released);
    await leaveAsReleased(page, `tavolo-outbox:${account}`, outbox);
    assert.equal(await headingOffline(path), "Il vecchio Tavolo");
  });
  await call("AccountService/ForgetPerson", { initiative, participant: irene, reason: "Prova", atOnce: true });
  await becomes(async () => (await committee.members()).find((m) => m.participant === irene).forgotten, true);

  await page.goto(`${tavolo.base}/w/${workspace}/i/${initiative}/decisions`);
  await holds(page, (text) => document.querySelector("main")?.textContent.includes(text), lake);
  await until("the new copy", () => hasCopy(page, "si chiudeva"));
  const [first, second, third] = await meeting.notes();
  assert.deepEqual([first, third], ["Ada propone il lago.", "Scritto mentre il portatile si chiudeva."]);
  assert.match(second, /^(?!Irene).* porta i panini\.$/);
  const { items, tasks } = await meeting.view();
  assert.deepEqual([items[0].decisions[0].summary.wording, tasks[0].text], [lake, "Chiedere i prezzi"]);

  // The old worker's script is gone from the server, so only the new client can remove that worker.
  await holds(page, async () => (await navigator.serviceWorker.getRegistrations()).length === 1);
  assert.equal(await headingOffline(path), "Incontro di febbraio");
  assert.match(await readNotes(page, trip), /^Ada propone il lago\./);
  await becomes(() => page.evaluate(async () => (await caches.keys()).join()), "notebook-3");

  // At the next upgrade, any page ends the kept client, also one that runs no script.
  await page.goto(`${tavolo.base}/livez`);
  await page.evaluate(async () => {
    const older = new Response("", { headers: { "Tavolo-Client": "/assets/older.js" } });
    await (await caches.open("notebook-3")).put("/copy/page", older);
  });
  await page.reload();
  assert.equal(await page.evaluate(async () => Boolean(await caches.match("/copy/page"))), false);
  await marta.context.close();
});
