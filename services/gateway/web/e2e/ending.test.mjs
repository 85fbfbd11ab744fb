// A meeting that no one ended, and entries that come home after its minutes were approved.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { now, timeIn } from "./clock.mjs";
import { foundCommittee, laptop, phone, withoutOfflineCopy } from "./committee.mjs";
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
