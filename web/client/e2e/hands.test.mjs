// A first evening with one dissenter: the show of hands in the agreement's sheet, and sides that are stated afterwards.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { laptop } from "./committee.mjs";
import { activeItem, agree, endMeeting } from "./console.mjs";
import { askInPrivate, found } from "./founding.mjs";
import { inspect, photograph } from "./screens.mjs";
import { becomes, open, startBrowser, startTavolo } from "./tavolo.mjs";

const sides = {
  Marta: "Lavoro nei servizi",
  Ada: "Uso i servizi",
  Bruno: "Uso i servizi",
  Enzo: "Uso i servizi",
  Franca: "Uso i servizi",
  Giorgio: "Sono un familiare",
  Hanna: "Lavoro nei servizi",
  Irene: "Preferisco non dirlo",
  Mino: "Uso i servizi",
};

let tavolo, browser, page, ids, sheet;
const press = (name, where = page) => where.getByRole("button", { name, exact: true }).click();
const call = (method, request) => tavolo.call(method, { workspace: ids.workspace, ...request });
const outcomes = async () =>
  (await call("SessionService/GetSession", { session: ids.session })).items[0].decisions ?? [];
const counted = async () =>
  (await outcomes()).map(({ outcome, tally }) => `${outcome} ${tally.for} ${tally.against} ${tally.abstain}`).join();
const tap = (row, name) => press(name, sheet.getByRole("group", { name: row }));

async function look(picture) {
  await inspect(page, "it");
  await photograph(page, picture);
  await page.setViewportSize(laptop);
}

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo({ demo: false }), startBrowser()]);
  page = await open(await browser.newContext({ viewport: laptop }), tavolo.link, "", "it", []);
  sheet = page.getByRole("dialog");
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("A dissenter and an abstention are recorded without a connection, and corrected", async () => {
  const atStep = (step) => step === "meeting" && page.getByText("9 persone non hanno ancora detto").waitFor();
  ids = await found(page, { names: Object.keys(sides).slice(1), day: "now", look: atStep });
  const item = `${ids.initiative}:gita`;
  await call("ItemService/ProposeItem", { item, title: { clear: "Gita di primavera" } });
  await call("SessionService/SetAgenda", { session: ids.session, items: [item] });
  await call("SessionService/SetCurrentItem", { session: ids.session, item });
  await page.locator(".attendance .everyone").click();
  await page.getByText("9 persone non hanno ancora detto").waitFor();

  await press("Siamo d'accordo", activeItem(page));
  await sheet.getByLabel("Su che cosa?").fill("Andiamo al lago.");
  await page.context().setOffline(true);
  await press("Qualcuno non è d'accordo", sheet);
  await tap("Chi è contrario?", "Enzo");
  await tap("Chi è contrario?", "Bruno");
  await tap("Chi si astiene?", "Enzo");
  await sheet.getByText("stavolta decide la maggioranza?").waitFor();
  assert.equal(await sheet.getByLabel("Su che cosa?").count(), 0, "no field appears and moves the names");
  await press("Sì, decide la maggioranza", sheet);
  await sheet.getByText("Così è approvata.").waitFor();
  await look("hands-against");
  await press("Scrivi che è approvata", sheet);

  const row = page.locator(".topic-outcomes > li", { hasText: "Andiamo al lago." });
  assert.match(await row.innerText(), /Approvata.*7.*1.*1.*Da salvare/s);
  await page.context().setOffline(false);
  await becomes(counted, "OUTCOME_ADOPTED 7 1 1");
  await row.getByText("Da salvare").waitFor({ state: "detached" });

  await row.getByRole("button", { name: /^Cambia/ }).click();
  for (const name of ["Ada", "Franca", "Mino"]) await tap("Chi è contrario?", name);
  await sheet.getByText("la proposta non è più approvata").waitFor();
  await press("Salva", sheet);
  await becomes(counted, "OUTCOME_REJECTED 4 4 1");
  await row.getByText("Respinta").waitFor();
  await look("hands-row");
});

test("The minutes lead to the missing sides, until everyone was asked", async () => {
  await agree(page, { wording: "Andiamo al mare." });
  await endMeeting(page);
  await page.getByRole("link", { name: "Chiedi in privato a 9 persone" }).click();

  await askInPrivate(page, Object.fromEntries(Object.entries(sides).map(([name, side]) => [name, [side]])));

  await page.waitForURL(/\/minutes/);
  const minutes = await page.locator("main").innerText();
  assert.doesNotMatch(minutes, /Chiedi in privato/);
});
