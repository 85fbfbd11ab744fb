// Typed words outlast a killed browser and a closed tab, also beside other tabs, and go when their writer does.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { daysLeft, now, timeIn } from "./clock.mjs";
import { foundCommittee, hasCopy, laptop, phone } from "./committee.mjs";
import { readNotes, writeNotes } from "./console.mjs";
import { inspect, photograph } from "./screens.mjs";
import { everythingStored, holdDisk, leaveAsReleased, storedWith } from "./stored.mjs";
import { becomes, open, read, startBrowser, startLaptop, startTavolo, until, workspace } from "./tavolo.mjs";

const trip = "Gita di primavera";

let tavolo, browser, committee;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  committee = await foundCommittee(tavolo, browser);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

async function facilitator(t, name, device) {
  const context = device ?? (await browser.newContext());
  t.after(() => context.close());
  const writer = await committee.join(name, { grant: "GRANT_FACILITATE", context });
  return { ...writer, account: (await tavolo.callAs(context, "AccountService/GetMe", {})).account };
}

const savedHere = (page) => page.getByText("Salvato qui").waitFor();
const recorded = (meeting, text) => until(text, async () => (await meeting.notes()).join("\n") === text);
const cutOff = ({ context }) => context.route(/TakeNotes/, (route) => route.abort());
const reconnect = ({ context }) => context.unroute(/TakeNotes/);

async function tabWithoutClient({ context }) {
  const page = await context.newPage();
  await page.goto(`${tavolo.base}/livez`);
  return page;
}

test("A browser killed after Saved loses nothing", async (t) => {
  const profile = mkdtempSync(join(tmpdir(), "tavolo-profile-"));
  let device = await startLaptop(profile);
  t.after(async () => {
    await device.context.close();
    rmSync(profile, { recursive: true, maxRetries: 10 });
  });
  await facilitator(t, "Gina", device.context);
  const cookies = await device.context.cookies();
  const meeting = await committee.hold([trip]);
  const page = await meeting.show(device);

  await until("the copy", () => hasCopy(page));
  const expires = await page.evaluate(async () => (await caches.match("/copy/meetings")).headers.get("Expires"));
  assert.equal(Math.round(daysLeft(Date.parse(expires))), 180);

  const text = Array.from({ length: 10 }, (_, n) => `Frase numero ${n + 1}.`).join("\n");
  await device.context.setOffline(true);
  await writeNotes(page, trip, text);
  await savedHere(page);
  await device.kill();
  assert.deepEqual(await meeting.notes(), []);

  // She signed in only seconds ago, and Chromium writes cookies late.
  device = await startLaptop(profile);
  await device.context.addCookies(cookies);
  await meeting.show(device);
  await recorded(meeting, text);
});

test("A tab closed before the write loses nothing", async (t) => {
  const writer = await facilitator(t, "Elsa");
  const meeting = await committee.hold([trip]);
  const other = await tabWithoutClient(writer);
  const page = await meeting.show(writer);
  await cutOff(writer);
  await writeNotes(page, trip, "Si parte alle nove.\n");
  await savedHere(page);

  const freeDisk = await holdDisk(other);
  await page.keyboard.type("Alle sei");
  await page.getByText("Sto salvando…").waitFor();
  await page.close();
  await freeDisk();

  await reconnect(writer);
  await meeting.show(writer);
  await recorded(meeting, "Si parte alle nove.\nAlle sei");
  await until(
    "the sent words to go",
    async () => !/tavolo-(handover|notes|outbox)/.test(await everythingStored(other)),
  );
});

test("Two private tabs share what waits, and warn", async (t) => {
  const writer = await facilitator(t, "Nora");
  const meeting = await committee.hold([trip]);
  const [first, second] = [await meeting.show(writer), await meeting.show(writer)];
  await cutOff(writer);

  await writeNotes(first, trip, "Uno.\n");
  await becomes(() => readNotes(second, trip), "Uno.");
  await writeNotes(second, trip, "\nDue.\n");
  await savedHere(second);
  await second.close();

  await becomes(() => readNotes(first, trip), /Due\./);
  await first.getByText("Apri Tavolo da qui, con la linea, entro sette giorni.").waitFor();
  await savedHere(first);
  await photograph(first, "kept-private");
  await inspect(first, "it");
  await reconnect(writer);
  await recorded(meeting, "Uno.\nDue.");
});

// withDrafts opens a page on a device that has a draft and a past meeting of a released client.
async function withDrafts(writer, path) {
  const page = await tabWithoutClient(writer);
  await page.setViewportSize(laptop);
  await leaveAsReleased(page, `tavolo-draft:${writer.account}:/#words`, [now(), "Parole a metà"]);
  await leaveAsReleased(page, `tavolo-past:${writer.account}:comitato`, {
    title: "Parole di marzo",
    people: [],
    points: [],
  });
  await page.goto(tavolo.base + path);
  await storedWith(page, "Parole di marzo");
  return page;
}

const wordsGo = (page) => until("the words to go", async () => !/Parole/.test(await everythingStored(page)));

test("Signing out leaves no draft", async (t) => {
  const writer = await facilitator(t, "Paola");
  await tavolo.callAs(writer.context, "AccountService/MakeWayBack", {});
  const page = await withDrafts(writer, "/me?show=devices");

  await page.getByRole("button", { name: "Esci da qui" }).click();
  for (const words of ["Parole a metà", "Parole di marzo"]) await page.getByRole("dialog").getByText(words).waitFor();
  await page.getByRole("button", { name: "Esci lo stesso" }).click();
  await wordsGo(page);
});

test("An announced erasure leaves no words", async (t) => {
  const writer = await facilitator(t, "Rita");
  const meeting = await committee.hold([trip]);
  await tavolo.callAs(writer.context, "AccountService/AskToBeForgotten", {});
  const page = await withDrafts(writer, meeting.path);
  await cutOff(writer);
  await writeNotes(page, trip, "Parole finite.\nParole non finite");
  await savedHere(page);
  await page.goto(`${tavolo.base}/livez`);

  const erasure = { initiative: committee.initiative, participant: writer.participant, reason: "Prova", atOnce: true };
  await committee.call("AccountService/ForgetPerson", erasure);
  await until("the erasure", async () => !(await tavolo.callAs(writer.context, "AccountService/GetMe", {})).account);
  await page.goto(`${tavolo.base}/enter`);
  await wordsGo(page);
});

test("The start page without a connection names a meeting in her language", async (t) => {
  const { context } = await facilitator(t, "Lina", await browser.newContext({ viewport: phone, offlineCopy: true }));
  const session = `${committee.initiative}:senza-titolo`;
  const item = `${committee.initiative}:senza-titolo`;
  await committee.call("SessionService/PrepareSession", { session, startsAt: timeIn(0) });
  await committee.call("ItemService/ProposeItem", { item, title: { clear: trip } });
  await committee.call("SessionService/SetAgenda", { session, items: [item] });

  // A page of the server makes the copy, without the words of the client.
  const page = await open(context, tavolo.base, "/", "it");
  await until("the copy", () => hasCopy(page, session));
  await page.goto(`${tavolo.base}/livez`);
  await committee.call("SessionService/DescribeSession", {
    session,
    startsAt: timeIn(0),
    place: { clear: "Sala blu" },
  });
  await page.goto(`${tavolo.base}/help`);
  await until("the stable title in the copy", () => hasCopy(page, "Meeting of"));

  await context.setOffline(true);
  for (const path of [`/w/${workspace}/s/${session}`, "/"]) {
    await page.goto(tavolo.base + path);
    await read(page);
    assert.doesNotMatch(await page.locator("body").textContent(), /Meeting of/);
    if (path !== "/") await page.getByRole("heading", { name: /Incontro del/ }).waitFor();
  }
});

test("Chrome 109 works, and older browsers are told", async (t) => {
  const writer = await facilitator(t, "Sara");
  const meeting = await committee.hold([trip]);
  await writer.context.addInitScript(() => {
    for (const name of ["toSorted", "toSpliced", "toReversed", "with"]) delete Array.prototype[name];
  });
  const page = await meeting.show(writer);
  await writeNotes(page, trip, "Uno.\nDue.\n");
  await recorded(meeting, "Uno.\nDue.");
  const sentence = page.getByText("Questo browser è troppo vecchio per Tavolo.");
  assert.equal(await sentence.isVisible(), false);

  await page.addInitScript(() => delete Array.prototype.findLast);
  await page.reload();
  await sentence.waitFor();
  await photograph(page, "kept-old-browser");
});

test("Notes of a lost meeting can be copied", async (t) => {
  const writer = await facilitator(t, "Rita");
  const putBack = await tavolo.snapshot();
  const meeting = await committee.hold([trip]);
  const page = await meeting.show(writer);
  const text = "Si parte alle nove.\nIl pranzo è al sacco.";
  await cutOff(writer);
  await writeNotes(page, trip, `${text}\n`);
  await savedHere(page);

  await putBack();
  await reconnect(writer);
  await writer.context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.goto(`${tavolo.base}/`);
  await page.locator(".waiting summary").click();
  await page.locator(".waiting a").click();

  await becomes(() => page.getByLabel("Tavolo non ha questo incontro").inputValue(), text);
  await page.getByRole("button", { name: "Copia le parole" }).press("Enter");
  await becomes(() => page.evaluate(() => navigator.clipboard.readText()), text);
  await inspect(page, "it");
  await photograph(page, "lost-notes");

  page.once("dialog", (dialog) => dialog.accept());
  await page.getByRole("button", { name: "Butta via" }).click();
  await page.getByText("Le tue parole sono ancora qui").waitFor({ state: "detached" });
});
