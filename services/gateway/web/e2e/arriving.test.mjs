// What can go wrong on the way in. The journey (story.test.mjs) has the way on which nothing does.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { phone } from "./committee.mjs";
import { askToEnter } from "./entering.mjs";
import { inspect, photograph } from "./screens.mjs";
import { everythingStored } from "./stored.mjs";
import { initiative, open, signIn, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

const group = `/w/${workspace}/i/${initiative}`;
let tavolo;
let browser;
let facilitator;

const newPhone = async () => open(await browser.newContext({ viewport: phone }), tavolo.base, "/", "it");
const invite = () => tavolo.call("AccountService/Invite", { workspace, initiative });
const press = (page, name) => page.getByRole("button", { name, exact: true }).first().click();
const heading = (page, name) => page.getByRole("heading", { level: 1, name }).waitFor();

async function look(page, name) {
  await inspect(page, "it");
  await photograph(page, name);
}

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  const context = await browser.newContext({ viewport: phone });
  await signIn(context, tavolo, { name: "Ottavia" });
  const enrolments = ["Elisa", "Zita Rota"].map((clear) => ({ name: { clear } }));
  await tavolo.callAs(context, "InitiativeService/EnrolParticipants", {
    workspace,
    initiative,
    byName: true,
    enrolments,
  });
  facilitator = await open(context, tavolo.base, "/me", "it");
});

after(() => Promise.all([browser?.close(), tavolo?.stop()]));

test("Two claims to a seat warn the facilitator, and both outlast the link", async () => {
  const { id, link } = await invite();
  const [other, elisa] = [await newPhone(), await newPhone()];
  for (const page of [other, elisa]) await askToEnter(page, link, "Elisa");
  await tavolo.call("AccountService/RevokeInvitation", { workspace, initiative, id });
  await elisa.goto(tavolo.base);
  await elisa.goto(link);
  await heading(elisa, "Elisa, ci sei quasi");
  await look(elisa, "enter-wait");

  await facilitator.goto(tavolo.base + group);
  const warning = facilitator.getByText("più telefoni dicono di essere Elisa").first();
  await warning.waitFor();
  await look(facilitator, "enter-claims");
  await press(facilitator, "Non è Elisa");
  await warning.waitFor({ state: "detached" });
  await press(facilitator, "Fai entrare");

  await elisa.waitForURL((url) => url.pathname.startsWith("/w/"));
  await heading(other, "Per ora non puoi entrare");
  await Promise.all([other.context().close(), elisa.context().close()]);
});

test("A shortened name leaves no draft, is merged in one tap, and is separated on the person's page", async () => {
  const tablet = await newPhone();
  await tablet.goto((await invite()).link);
  await tablet.getByLabel("Come ti chiami?").fill("Zita");
  await tablet.getByLabel("Questo dispositivo lo usano più persone").check();
  assert.doesNotMatch(await everythingStored(tablet), /Zita/);
  await look(tablet, "enter-name");
  await press(tablet, "Entra");
  await tablet.waitForURL((url) => url.pathname !== "/enter");
  await tablet.context().close();

  await facilitator.goto(tavolo.base + group);
  const question = facilitator.getByText("«Zita» è Zita Rota?");
  await question.waitFor();
  await photograph(facilitator, "enter-same");
  await press(facilitator, "Sì, unisci");
  await question.waitFor({ state: "detached" });

  await facilitator.goto(`${tavolo.base}${group}/people`);
  await facilitator.getByRole("link", { name: "Zita Rota" }).click();
  await facilitator.getByRole("link", { name: "Separa «Zita» da Zita Rota" }).click();
  await press(facilitator, "Sì, separa");
  await facilitator.getByText("Non ha un telefono").waitFor();
});

test("A merge into a seat that has a phone warns the facilitator", async () => {
  await signIn(await browser.newContext(), tavolo, { name: "Ottavia Bo", grant: "GRANT_TAKE_PART" });
  await facilitator.goto(tavolo.base + group);
  const card = facilitator.locator(".waiting-card", { hasText: "«Ottavia Bo» è Ottavia?" });
  await card.getByText("Ottavia entra già da un altro telefono").waitFor();
});
