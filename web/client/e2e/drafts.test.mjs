// What happens in between: texts wait as drafts for their writer only, and a proxy lapses when its holder leaves.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { fromMenu } from "./console.mjs";
import { gather } from "./group.mjs";
import { accessible } from "./screens.mjs";
import { holdRequests } from "./slowline.mjs";
import { everythingStored, storedWith } from "./stored.mjs";
import { becomes, initiative, open, read, signIn, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const next = `${initiative}:2026-09-03`;
const nextPath = `/w/${workspace}/s/${next}`;
const items = [`${initiative}:orto`, `${initiative}:gita`];
let tavolo, browser, group;
const call = (method, request) => tavolo.call(method, { workspace, ...request });

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser);
  await call("SessionService/PrepareSession", { session: next, title: { clear: "Settembre" } });
  for (const item of items) {
    await call("ItemService/ProposeItem", { item, title: { clear: item.split(":")[1] }, proposedBy: group.of.ada });
    await call("ItemService/AdmitItem", { item, reason: { clear: "Riguarda tutti." } });
  }
  await call("SessionService/SetAgenda", { session: next, items });
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("Words for a meeting wait for their writer, and are gone once sent", async () => {
  const words = "Vorrei andare al lago.\nIn treno.";
  const first = await group.at("ada", "it", `${nextPath}/beforehand`);
  await first.locator("textarea").fill(words);
  await first.locator("select").selectOption(items[1]);
  await storedWith(first, items[1]);
  await first.close();

  const page = await group.at("ada", "it", `${nextPath}/beforehand`);
  await becomes(() => page.locator("textarea").inputValue(), words);
  assert.equal(await page.locator("select").inputValue(), items[1]);
  await page.getByText("non lo hai ancora inviato").waitFor();
  await accessible(page, "a restored draft");
  if (process.env.SHOTS) await page.screenshot({ path: `${process.env.SHOTS}/draft.png`, fullPage: true });

  await page.locator("main form button[type=submit]").click();
  await page.locator("#written").waitFor();
  await page.goto(`${tavolo.base}${nextPath}/beforehand`);
  assert.equal(await page.locator("textarea").inputValue(), "");
});

const proposing = `/w/${workspace}/i/${initiative}/items/new`;
const sendButton = (page) => page.locator("main form button[type=submit]");

async function proposals(title) {
  const { items: all } = await call("GroupService/ListGroupItems", { initiative });
  return all.map(({ item }) => item).filter((item) => item.title === title);
}

test("A proposal without a connection stays, also after the tab is closed", async () => {
  const title = "Un corso di cucina";
  const first = await group.at("ada", "it", proposing);
  await first.locator("textarea").fill(title);
  await first.context().setOffline(true);
  await sendButton(first).click();
  await first.getByRole("alert").getByText("Tavolo non ha confermato l'invio.").waitFor();
  assert.equal(await first.locator("textarea").inputValue(), title);
  await accessible(first, "a form that was not confirmed");
  if (process.env.SHOTS) await first.screenshot({ path: `${process.env.SHOTS}/unconfirmed.png` });
  await storedWith(first, '"command"');
  await first.context().setOffline(false);
  await first.close();

  const page = await group.at("ada", "it", proposing);
  await becomes(() => page.locator("textarea").inputValue(), title);
  await sendButton(page).click();
  await page.getByRole("listitem").getByText(title).waitFor();
  await page.goto(tavolo.base + proposing);
  await becomes(async () => (await everythingStored(page)).includes(title), false);
});

test("A proposal whose response was lost counts once, also after a reload", async () => {
  const title = "Una gita al mare";
  const page = await group.at("ada", "it", proposing);
  await page.locator("textarea").fill(title);
  await page.locator("select").selectOption("ITEM_PURPOSE_DECIDE");
  await page.locator("input[type=number]").fill("15");
  const loseResponse = async (route) => {
    await route.fetch();
    await route.abort();
  };
  await page.route("**/items/new", loseResponse, { times: 2 });
  for (let press = 0; press < 2; press++) await sendButton(page).click();
  await page.getByRole("alert").getByText("Tavolo non ha confermato l'invio.").waitFor();

  await page.reload();
  await becomes(() => page.locator("textarea").inputValue(), title);
  assert.equal(await page.locator("input[type=number]").inputValue(), "15");
  await sendButton(page).click();
  await page.getByRole("listitem").getByText(title).first().waitFor();
  assert.equal((await proposals(title)).length, 1);
});

test("A refused text keeps its draft, and so does one that is sent after signing out", async () => {
  const title = "Un tavolo da ping pong";
  const page = await group.at("elena", "it", proposing);
  await page.locator("textarea").fill(title);
  await page.locator("input[type=number]").fill("999999");
  await sendButton(page).click();
  await page.locator("main .problem").waitFor();
  await accessible(page, "a refused form");
  await page.reload();
  await becomes(() => page.locator("textarea").inputValue(), title);

  const cookies = await page.context().cookies();
  await page.context().clearCookies();
  await sendButton(page).click();
  await page.context().addCookies(cookies);
  await page.goto(tavolo.base + proposing);
  await becomes(() => page.locator("textarea").inputValue(), title);
  assert.deepEqual(await proposals(title), []);
});

test("The next person at a shared tablet does not get the draft", async () => {
  const tablet = await browser.newContext();
  const person = { grant: "GRANT_TAKE_PART", shared: true };
  const lia = await signIn(tablet, tavolo, { ...person, name: "Lia" });
  const page = await open(tablet, tavolo.base, `${nextPath}/beforehand`, "it");
  await page.locator("textarea").fill("Solo mio.");
  assert.doesNotMatch(await everythingStored(page, { lasting: true }), /Solo mio/);

  await signIn(tablet, tavolo, { ...person, name: "Ugo" });
  await page.goto(`${tavolo.base}${nextPath}/beforehand`);
  assert.equal(await page.locator("textarea").inputValue(), "");

  await tablet.request.post(`${tavolo.base}/me/switch`, {
    headers: { Origin: tavolo.base },
    form: { account: lia.account },
  });
  await page.goto(`${tavolo.base}${nextPath}/beforehand`);
  await becomes(() => page.locator("textarea").inputValue(), "Solo mio.");
  await page.getByRole("button", { name: "Butta via il testo" }).click();
  await page.goto(`${tavolo.base}${nextPath}/beforehand`);
  assert.equal(await page.locator("textarea").inputValue(), "");
});

test("A field of the client keeps its text until it is sent", async () => {
  const page = await group.at("bruno", "it", nextPath);
  const field = page.locator("#propose-title");
  const unfold = () =>
    field.evaluate((element) => {
      for (let fold = element.closest("details"); fold; fold = fold.parentElement.closest("details")) fold.open = true;
    });
  await unfold();
  await field.fill("Una panchina nuova");
  await page.locator("a.brand").click();
  await field.waitFor({ state: "detached" });
  await page.goBack();
  await becomes(() => field.inputValue(), "Una panchina nuova");

  await unfold();
  await page.locator("form:has(#propose-title) button[type=submit]").click();
  await becomes(() => field.inputValue(), "");
  await page.reload();
  await read(page);
  assert.equal(await field.inputValue(), "");
});

test("A text of silent writing is still there in the round that follows", async () => {
  const page = await group.at("ada");
  await call("SessionService/BeginWriting", { session: group.session });
  await page.getByRole("button", { name: "Scrivi", exact: true }).click();
  const field = page.getByLabel("Scrivi quello che pensi");
  await field.fill("Il cancello cigola.");

  await call("SessionService/EndWriting", { session: group.session });
  await page.getByRole("button", { name: "Ho scritto" }).waitFor({ state: "detached" });
  await page.reload();
  await becomes(() => field.inputValue(), "Il cancello cigola.");
  if (process.env.SHOTS) await page.screenshot({ path: `${process.env.SHOTS}/written.png` });
  await page.getByRole("button", { name: "Butta via il testo" }).click();
  await field.waitFor({ state: "detached" });
});

test("Words that are typed while a silent text is published stay", async () => {
  const page = await group.at("dario");
  await call("SessionService/BeginWriting", { session: group.session });
  await page.getByRole("button", { name: "Scrivi", exact: true }).click();
  const field = page.getByLabel("Scrivi quello che pensi");
  await field.fill("Manca l'ombra.");

  const line = await holdRequests(page, /RecordContributions/);
  await Promise.all([
    page.waitForRequest(/RecordContributions/),
    page.getByRole("button", { name: "Metti il testo nel verbale" }).click(),
  ]);
  await field.fill("Manca l'ombra. E l'acqua.");
  line.release();
  await becomes(() => field.inputValue(), "E l'acqua.");
  await call("SessionService/EndWriting", { session: group.session });
});

test("Newcomers who are typed on a slow line stay apart", async () => {
  const page = await group.at("giulia");
  await fromMenu(page, "Incarichi dei presenti");
  const line = await holdRequests(page, /EnrolParticipants/);
  await page.locator("#newcomer").focus();
  for (const name of ["Nina", "Oreste"]) {
    await page.keyboard.type(name);
    await page.keyboard.press("Enter");
    await becomes(() => page.locator("#newcomer").inputValue(), "");
  }

  line.release();
  const seated = async () => (await call("SessionService/GetSession", { session: group.session })).seats;
  await until(
    "both to be seated",
    async () => (await seated()).filter(({ name }) => /^(Nina|Oreste)$/.test(name)).length === 2,
  );
  await page.close();
});

test("A dispute that did not arrive is still there after a reload", async () => {
  const decision = `${group.session}:ombra`;
  const charter = { rule: { method: "METHOD_MAJORITY" } };
  await call("DecisionService/PoseDecision", { decision, item: group.item, question: { clear: "Un ombrellone?" } });
  await call("DecisionService/WriteCharter", { decision, charter, withGroupTerms: true });
  await call("DecisionService/OpenVoting", { decision });
  await call("DecisionService/CastBallots", {
    decision,
    ballots: [{ participant: group.of.bruno, choice: "CHOICE_FOR" }],
  });
  await call("DecisionService/CloseVoting", { decision });

  const page = await group.at("bruno", "it", `/w/${workspace}/d/${decision}/live`);
  const openForm = () => page.getByRole("button", { name: "Contesta il verbale di questa decisione" }).click();
  const field = page.getByLabel("Che cosa non è vero nel verbale?");
  await page.route(/ContestMinutes/, (route) => route.abort());
  await openForm();
  await field.fill("Manca quello che ho detto.");
  await page.getByRole("button", { name: "Contesta", exact: true }).click();
  await page.getByText("Tavolo non risponde.").waitFor();

  await page.reload();
  await openForm();
  await becomes(() => field.inputValue(), "Manca quello che ho detto.");
});

test("Carla reads that no one votes for her once Ada has left the group", async () => {
  const decision = `${group.session}:panchina`;
  const charter = { rule: { method: "METHOD_MAJORITY" }, electorate: { rule: "ELECTORATE_RULE_GROUP" } };
  await call("DecisionService/PoseDecision", { decision, item: group.item, question: { clear: "Una panchina?" } });
  await call("DecisionService/WriteCharter", { decision, charter });
  await call("DecisionService/OpenVoting", { decision });
  const as = (who, method, data) =>
    group.contexts[who].request.post(`${tavolo.base}/tavolo.api.v1.${method}`, {
      headers: { Origin: tavolo.base },
      data: { workspace, participant: group.of[who], ...data },
    });
  await as("carla", "DecisionService/GiveProxy", { decision, to: group.of.ada });
  const page = await group.at("carla", "it", `/w/${workspace}/d/${decision}/live`);
  await page.getByText("Per te vota Ada").waitFor();

  await as("ada", "InitiativeService/EndMembership", { initiative });
  await page.getByText("Ada non fa più parte del gruppo. Ora nessuno vota per te.").waitFor();
  assert.equal(await page.getByText("Per te vota Ada").count(), 0);
  if (process.env.SHOTS) await page.screenshot({ path: `${process.env.SHOTS}/lapsed.png`, fullPage: true });
});
