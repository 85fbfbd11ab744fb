// A meeting that was ended late or by no one, what it leaves to the next, and entries that come home after its minutes
// were approved.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { day, dayIn, now, timeIn } from "./clock.mjs";
import { foundCommittee, laptop, phone, withoutOfflineCopy } from "./committee.mjs";
import { endMeeting } from "./console.mjs";
import { inspect } from "./screens.mjs";
import { leaveAsReleased } from "./stored.mjs";
import { startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const fiveDays = 5 * 86_400_000;
let tavolo;
let browser;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

async function look(page, name) {
  await inspect(page, "it");
  for (const size of process.env.SHOTS ? [phone, laptop] : []) {
    await page.setViewportSize(size);
    await page.screenshot({ path: `${process.env.SHOTS}/${name}-${size.width}.png` });
  }
}

test("An end is confirmed with one tap, and late words become a note", async () => {
  const { call, marta, prepare, hold } = await foundCommittee(tavolo, browser);
  const first = await prepare(["Gita"]);
  const { session } = first;
  const startsAt = timeIn(-fiveDays);
  await call("SessionService/DescribeSession", { session, title: { clear: "Incontro di marzo" }, startsAt });
  await marta.context.request.post(`${tavolo.base}/tavolo.api.v1.SessionService/OpenSession`, {
    headers: { Origin: tavolo.base, "Tavolo-Written-In": session, "Tavolo-Written-Ago": `${fiveDays}` },
    data: { workspace, session },
  });
  await marta.context.request.post(`${tavolo.base}/tavolo.api.v1.SessionService/SeatParticipants`, {
    headers: { Origin: tavolo.base, "Tavolo-Written-In": session, "Tavolo-Written-Ago": `${fiveDays}` },
    data: { workspace, session, seats: [{ participant: marta.participant }] },
  });
  await call("SessionService/CloseSession", { session, ifIdle: true });

  await withoutOfflineCopy(marta.context);
  const page = await first.show(marta);
  const isOver = page.getByRole("button", { name: "Sì, è finito" });
  for (const [name, path] of [
    ["notebook", first.path],
    ["minutes", `${first.path}/minutes`],
    ["home", "/"],
  ]) {
    await page.goto(tavolo.base + path);
    await isOver.waitFor();
    await look(page, name);
  }
  await isOver.click();
  await isOver.waitFor({ state: "detached" });
  assert.equal((await first.view()).session.endUnconfirmed, false);

  const second = await hold(["Caffè"]);
  const approval = { session, inSession: second.session };
  await call("SessionService/AdoptMinutes", { ...approval, read: { sequence: "1" } });
  await page.goto(tavolo.base + second.path);
  await page.getByText("L'approvazione non vale").waitFor();
  await page.getByRole("button", { name: "Lo approviamo" }).click();
  await until("the approval", async () => (await first.view()).session.approval.approvedAt);

  // This is how the released client stored an unsent paragraph.
  const { account } = await tavolo.callAs(marta.context, "AccountService/GetMe", {});
  const left = ["Ada propone il lago.", "Mino porta il tè."].map((clear, n) => ({
    id: `019aa000-0000-7000-8000-00000000070${n}`,
    name: "SessionService/TakeNotes",
    request: { workspace, session, item: first.items[0], edits: [{ paragraph: `p${n}`, text: { clear } }] },
    about: `entry:${session}`,
    text: clear,
    failed: true,
    written: { session, at: now() - fiveDays },
  }));
  await leaveAsReleased(page, `tavolo-outbox:${account}`, left);

  const add = page.getByRole("button", { name: "Aggiungi come nota" });
  for (const [name, path] of [
    ["later-meeting", first.path],
    ["later-minutes", `${first.path}/minutes`],
  ]) {
    await page.goto(tavolo.base + path);
    await page.locator(".later-note", { hasText: "Mino porta il tè." }).waitFor();
    await look(page, name);
  }
  await add.click();
  await page
    .locator(".later", { hasText: /Nota aggiunta.*Ada propone il lago\.\s*Una persona porta il tè\./s })
    .waitFor();
  await look(page, "added");
});

test("A meeting that is ended next morning keeps its true end", async () => {
  const { call, marta, prepare } = await foundCommittee(tavolo, browser, "sera");
  const { session, items, path, show } = await prepare(["Gita"]);
  const start = Date.parse(`${dayIn(-1)}T13:30+01:00`);
  const enter = async (method, minutes, request) => {
    const ago = `${now() - start - minutes * 60_000}`;
    const response = await marta.context.request.post(`${tavolo.base}/tavolo.api.v1.SessionService/${method}`, {
      headers: { Origin: tavolo.base, "Tavolo-Written-In": session, "Tavolo-Written-Ago": ago },
      data: { workspace, session, ...request },
    });
    assert.ok(response.ok(), await response.text());
  };
  await call("SessionService/DescribeSession", { session, startsAt: new Date(start).toISOString(), minutes: 90 });
  await enter("OpenSession", 2);
  await enter("SeatParticipants", 3, { seats: [{ participant: marta.participant }] });
  await enter("TakeNotes", 75, { item: items[0], edits: [{ paragraph: "p1", text: { clear: "Si va al lago." } }] });
  const nextMorning = [{ paragraph: "p2", text: { clear: "In treno." } }];
  await call("SessionService/TakeNotes", { session, item: items[0], edits: nextMorning });

  await withoutOfflineCopy(marta.context);
  const page = await show(marta);
  await page.locator("#console-end").click();
  const [endDay, endHour] = [page.getByLabel("Giorno della fine"), page.getByLabel("Ora di fine")];
  assert.deepEqual([await endDay.inputValue(), await endHour.inputValue()], [dayIn(-1), "14:45"]);
  await look(page, "late-end");

  const close = page.getByRole("button", { name: "Chiudi e leggi il verbale" });
  await endHour.fill("13:00");
  await close.click();
  await page.getByText("Scegli un giorno e un'ora già passati").first().waitFor();
  await endHour.fill("15:00");
  await close.click();
  await page.waitForURL(`**${path}/minutes`);
  assert.match(await page.getByRole("article").innerText(), /16 novembre 2026, ore 13:32\s*–\s*15:00/);

  await call("SessionService/ReopenSession", { session });
  await page.goto(`${tavolo.base}${path}`);
  await page.locator("#console-end").click();
  assert.deepEqual([await endDay.inputValue(), await endHour.inputValue()], [dayIn(-1), "15:00"]);
});

test("Unfinished items pass a public event by, and are offered if they get lost", async () => {
  const { initiative, call, marta, hold } = await foundCommittee(tavolo, browser, "natale");
  const [party, snowedOff, january] = ["festa", "neve", "gennaio"].map((id) => `${initiative}:${id}`);
  const plan = (session, days, more) =>
    call("SessionService/PrepareSession", { session, startsAt: timeIn(days * day), ...more });
  const titlesOf = async (session) =>
    ((await call("SessionService/GetSession", { session })).items ?? []).map(({ title }) => title);
  await plan(party, 10, { kind: "SESSION_KIND_PUBLIC_EVENT", title: { clear: "Festa di Natale" } });
  await plan(snowedOff, 20);
  await plan(january, 50);

  await withoutOfflineCopy(marta.context);
  const titles = ["Gita", "Caffè", "Orto"];
  const page = await (await hold([...titles, "Varie ed eventuali"])).show(marta);
  await endMeeting(page);
  assert.match(await page.getByRole("article").innerText(), /Punti non conclusi.*7 dicembre/s);
  await page.getByText("Punti non conclusi").scrollIntoViewIfNeeded();
  await look(page, "unfinished-minutes");
  assert.deepEqual([await titlesOf(party), await titlesOf(snowedOff)], [[], titles]);

  await page.goto(`${tavolo.base}/w/${workspace}/s/${party}`);
  await page.getByRole("heading", { name: "Punti rimasti aperti" }).waitFor();
  const minutes = page.getByRole("link", { name: /verbale del 17 novembre/i });
  assert.equal(await minutes.count(), 0);

  await call("SessionService/CallOffSession", { session: snowedOff });
  await page.goto(`${tavolo.base}/w/${workspace}/s/${january}`);
  await minutes.waitFor();
  const offered = page.locator("#unfinished + ul > li");
  await page.getByRole("heading", { name: "Punti rimasti aperti" }).scrollIntoViewIfNeeded();
  assert.equal(await offered.count(), 3);
  await look(page, "unfinished");
  await offered
    .first()
    .getByRole("button", { name: /^(Aggiungi|Metti).*Gita/ })
    .click();
  await until("the item is on the agenda", async () => (await titlesOf(january)).includes("Gita"));
});
