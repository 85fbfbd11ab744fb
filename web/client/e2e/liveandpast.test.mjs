// Two equal groups have one meeting: the first holds it live, and the second enters its minutes.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { foundCommittee, laptop, withoutOfflineCopy } from "./committee.mjs";
import { activeItem, agree, endMeeting, writeNotes } from "./console.mjs";
import { bring, button, confirmAll, previewed, record, rowOf, sheetOf } from "./past.mjs";
import { inspect, photograph } from "./screens.mjs";
import { becomes, open, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

const [title, note, wording] = ["Gita", "Mino Trabucchi conosce il posto.", "Si decide di andare al lago."];

let tavolo, browser;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

async function foundWithLastMinutes(id) {
  const committee = await foundCommittee(tavolo, browser, id);
  await withoutOfflineCopy(committee.marta.context);
  const file = {
    format: "tavolo-minutes/1",
    department: { id: workspace },
    initiative: { id, title: "Comitato del Centro diurno" },
    session: { id: "last", opened_at: "2025-12-10", closed_at: "2025-12-10" },
    participants: [],
    items: [],
  };
  await tavolo.call("MinutesService/ImportMinutes", { name: "last.json", file: btoa(JSON.stringify(file)) });
  return committee;
}

// Both notebooks take apologies and a guest through the same controls.
async function addGuestAndApologies(page, excused) {
  await page.locator("#here-add").click();
  await button(page, "Chi manca e ha avvisato").click();
  for (const name of excused) await button(sheetOf(page), name).click();
  await button(sheetOf(page), "Fatto").click();
  await page.locator("#here-add").click();
  await button(page, /^Un ospite/).click();
  await sheetOf(page).getByLabel("Nome", { exact: true }).fill("Elena Sarti");
  await button(sheetOf(page), "Aggiungi").click();
  await sheetOf(page).waitFor({ state: "detached" });
}

async function holdLive(committee) {
  const meeting = await committee.prepare([title]);
  await committee.call("SessionService/OpenSession", { session: meeting.session });
  await committee.call("SessionService/SetCurrentItem", { session: meeting.session, item: meeting.items[0] });
  const page = await meeting.show(committee.marta);
  await addGuestAndApologies(page, ["Franca", "Irene"]);
  await button(page, "Ci sono tutti").click();
  await page.getByRole("button", { name: "Bruno", exact: true, pressed: true }).click();
  await button(page, /^Lo approviamo/).click();
  await button(activeItem(page), "Scegli").click();
  await button(sheetOf(page), "Hanna").click();
  await sheetOf(page).waitFor({ state: "detached" });
  await writeNotes(page, title, `${note}\n`);
  await agree(page, { wording });
  await becomes(async () => (await meeting.view()).items[0].decisions.length, 1);
  await endMeeting(page);
  return { page, session: meeting.session };
}

async function enterAsPast({ marta, initiative }) {
  const page = await open(marta.context, tavolo.base, `/w/${workspace}/i/${initiative}/past`, "it");
  await page.setViewportSize(laptop);
  await bring(page, {
    name: "verbale.txt",
    text: `Verbale del 14 gennaio 2026
Presenti: Ada, Enzo, Giorgio, Hanna, Marta, Mino
Assenti giustificati: Franca
Assenti: Bruno

1. Verbale precedente
Si approva il verbale della seduta precedente.

2. ${title}
${note}
${wording}`,
  });
  await addGuestAndApologies(page, ["Irene"]);
  await button(page, /^Si approva il verbale precedente: Si approva/).click();
  await page.getByRole("button", { name: /verbale del 10 dicembre/, pressed: true }).waitFor();
  await button(page, /^Lo decidiamo noi: Si decide/).click();
  await rowOf(page, wording).waitFor();
  await page.getByRole("article", { name: title }).locator(".proposers button").click();
  await button(sheetOf(page), "Hanna").click();
  await button(page, "Usa il testo come appunti").click();
  await confirmAll(page);
  await becomes(async () => (await previewed(page)).join(), "Decisionale");
  await inspect(page, "it");
  await photograph(page, "past-as-live");
  return { page, session: await record(page) };
}

async function recordOf({ call, members }, { page, session }) {
  const names = new Map((await members()).map(({ participant, name }) => [participant, name]));
  const { seats, guests, items, previousMinutes } = await call("SessionService/GetSession", { session });
  const { decisions } = await call("RoleService/ListRoles", { session });
  const describe = ({ who, participant, role, reason }) => `${names.get(participant) ?? who} ${role} ${reason}`;
  const seated = (matches) =>
    seats
      .filter(matches)
      .map(({ participant }) => names.get(participant))
      .sort();

  await page.goto(`${tavolo.base}/w/${workspace}/s/${session}/minutes`);
  const minutes = await page.locator("main").innerText();
  for (const words of [/Assenti giustificati\s+Franca e Irene/, /Una persona conosce il posto/])
    assert.match(minutes, words);

  return {
    members: [...names.values()].sort(),
    present: seated(({ absent }) => !absent),
    excused: seated(({ excused }) => excused),
    guests: guests.map(({ name }) => name),
    proposer: names.get(items.at(-1).proposedBy),
    approvedLastMinutes: previousMinutes.approval.approvedIn === session,
    roles: decisions.map(({ roles }) => roles.map(describe).sort()),
  };
}

test("A past meeting gives the roles and the attendance of that meeting held live", async () => {
  const [first, second] = [await foundWithLastMinutes("dal-vivo"), await foundWithLastMinutes("dal-verbale")];
  const live = await recordOf(first, await holdLive(first));
  const past = await recordOf(second, await enterAsPast(second));

  assert.deepEqual(past, live);
  assert.deepEqual(
    [live.present.length, live.guests, live.proposer, live.approvedLastMinutes],
    [6, ["Elena Sarti"], "Hanna", true],
  );
  assert.ok(live.roles[0].includes("users:strict decisive agreed"), live.roles.join("\n"));
});
