// What a member meets before a meeting: its place, its date poll, her own proposal, and a second group.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { day, dayIn, timeIn } from "./clock.mjs";
import { gather } from "./group.mjs";
import { inspect, photograph, turn } from "./screens.mjs";
import { holdRequests } from "./slowline.mjs";
import { becomes, initiative, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

let tavolo, browser, group, lead, ada;
const home = `/w/${workspace}/i/${initiative}`;
const press = (page, name) => page.getByRole("button", { name }).click();
const call = (method, request) => tavolo.call(method, { workspace, ...request });

async function look(page, name) {
  await inspect(page, "it");
  await photograph(page, name);
}

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser, { waits: true });
  [lead, ada] = await Promise.all([group.at("giulia"), group.at("ada")]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("A member learns who still reads a withdrawn proposal", async () => {
  const item = `${initiative}:ascolto`;
  await call("ItemService/ProposeItem", { item, title: { clear: "Nessuno ascolta" }, proposedBy: group.of.ada });
  await call("SessionService/SetAgenda", { session: group.session, items: [item] });
  await ada.locator(".item-head", { hasText: "Nessuno ascolta" }).getByRole("button").click();
  await ada.getByText("la leggono ancora, con il tuo nome").waitFor();
  await look(ada, "withdraw");

  await press(ada, "Ritira la mia proposta");
  await ada.getByRole("heading", { name: "Nessuno ascolta" }).waitFor({ state: "detached" });
});

test("Moving a poll's day warns, and asks again", async () => {
  const { session } = group;
  await call("SessionService/AskDates", { session, startsAt: [2, 3].map((n) => `${dayIn(n)}T16:00:00Z`) });
  const { dates } = await call("SessionService/GetSession", { session });
  await ada.goto(`${tavolo.base}/when/${workspace}/${session}/${dates.link}`);
  await ada.getByRole("checkbox").first().check();
  await press(ada, "Manda la risposta");
  await lead.getByText("va bene a più persone").waitFor();

  await press(lead, "Cambia i giorni");
  await lead.locator("#date-hour-0").fill("17:30");
  await lead.getByText("parte senza risposte").waitFor();
  await look(lead, "poll-warning");
  await press(lead, /^Salva$/);
  await lead.getByText("Risposte che mancano: 1").waitFor();
  await photograph(lead, "poll-moved");

  await ada.goto(tavolo.base + home);
  await ada.locator('a[href^="/when/"]').click();
  await ada.getByText("Le date sono cambiate, Ada.").waitFor();
  assert.equal(await ada.getByRole("checkbox", { checked: true }).count(), 0, "she never said that no day suits her");
  await ada.getByRole("checkbox", { name: "Data nuova" }).check();
  await press(ada, "Manda la risposta");
  await lead.locator("li", { hasText: "17:30" }).getByText("va bene a più persone").waitFor();
});

test("A call's address is a link for members", async () => {
  const address = "https://meet.example/j/81234567890?pwd=QWxsIG5hbWVzIGFyZSBpbnZlbnRlZA";
  const place = { clear: `${address}, codice 4711` };
  const link = ada.locator(`a[href="${address}"]`);
  await call("SessionService/DescribeSession", { session: group.session, startsAt: timeIn(day), place });
  await ada.goto(tavolo.base + home);
  await link.waitFor();
  await look(ada, "place");

  await turn(ada, group.path);
  await link.waitFor();
  await group.begin();
  await ada.locator(".room").locator(link).waitFor();
  await look(ada, "place-room");
});

test("Items that are typed on a slow line stay apart, and keep their order", async () => {
  const session = `${initiative}:lenta`;
  const titles = ["Turni della cucina", "Varie"];
  await call("SessionService/PrepareSession", { session, startsAt: timeIn(9 * day) });
  await turn(lead, `/w/${workspace}/s/${session}`);
  const line = await holdRequests(lead, /ProposeItem/);

  await lead.getByLabel("Scrivi un altro punto").focus();
  for (const title of titles) {
    await lead.keyboard.type(title);
    await lead.keyboard.press("Enter");
    await lead.getByText(new RegExp(`Invio in corso… .?${title}`)).waitFor();
  }
  await photograph(lead, "slow-items");

  line.release();
  const agenda = async () => (await call("SessionService/GetSession", { session })).items.map((i) => i.title).join("|");
  await becomes(agenda, titles.join("|"));
});

test("Opening the meeting does not bring a withdrawn proposal back", async () => {
  const [session, item] = [`${initiative}:autunno`, `${initiative}:rumore`];
  await call("SessionService/CloseSession", { session: group.session });
  await call("SessionService/PrepareSession", { session, kind: "SESSION_KIND_MEETING" });
  await call("ItemService/ProposeItem", { item, title: { clear: "Troppo rumore" }, proposedBy: group.of.ada });
  await call("SessionService/SetAgenda", { session, items: [item, group.item] });
  await Promise.all([lead, ada].map((page) => page.goto(`${tavolo.base}/w/${workspace}/s/${session}`)));
  await ada.locator(".item-head", { hasText: "Troppo rumore" }).getByRole("button").click();
  await press(ada, "Ritira la mia proposta");
  await ada.getByRole("heading", { name: "Troppo rumore" }).waitFor({ state: "detached" });

  await press(lead, "Apri l'incontro");
  await ada.locator(".room").waitFor();
  const { items } = await call("SessionService/GetSession", { session });
  assert.deepEqual(
    items.map(({ title }) => title),
    ["Il giardino"],
  );
});

test("Joining a second group offers the six words", async () => {
  await call("InitiativeService/OpenInitiative", { initiative: "orto", title: { clear: "Gruppo orto" } });
  const { secret } = await call("AccountService/Invite", { initiative: "orto", grant: "GRANT_TAKE_PART" });
  await ada.goto(`${tavolo.base}/enter#${secret}`);
  await press(ada.getByRole("main"), "Ada");
  await ada.locator("details").getByText("Sei in più di un gruppo.").waitFor();
  await look(ada, "second-group");

  await press(ada, "sei parole segrete");
  await ada.locator(".way-words li").nth(5).waitFor();
});
