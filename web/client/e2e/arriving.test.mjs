// What can go wrong on the way in. The journey (story.test.mjs) has the way on which nothing does.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { phone } from "./committee.mjs";
import { askToEnter } from "./entering.mjs";
import { inspect, photograph } from "./screens.mjs";
import { everythingStored } from "./stored.mjs";
import { enterAs, initiative, open, signIn, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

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
  for (const page of [other, elisa]) await askToEnter(page, link, "Elisa", { isAsked: true });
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

test("Newcomers by a forwarded link wait, and one tap lets in those who were not refused", async () => {
  const ottavia = facilitator.context();
  const { link, secret } = await tavolo.callAs(ottavia, "AccountService/Invite", { workspace, initiative });
  const [nadia, stranger] = [await newPhone(), await newPhone()];
  await askToEnter(nadia, link, "Nadia");
  await askToEnter(stranger, link, "Ignoto");
  for (const name of ["Piero", "Elisa"]) await enterAs(await browser.newContext(), tavolo.base, secret, name);
  await nadia.reload();
  await heading(nadia, "Nadia, ci sei quasi");
  await look(nadia, "enter-newcomer");

  await facilitator.goto(tavolo.base + group);
  await facilitator.getByText("Persone nuove chiedono di entrare").waitFor();
  await look(facilitator, "enter-newcomers");
  await press(facilitator, "Di' no a Ignoto");
  await heading(stranger, "Per ora non puoi entrare");
  await press(facilitator, "Fai entrare tutti");
  await facilitator.locator(".announcer", { hasText: "2 su 2" }).waitFor();
  await nadia.getByLabel("Nadia: la tua pagina").waitFor();
  await facilitator.getByText("Elisa chiede di entrare").waitFor();

  const { code } = await tavolo.call("AccountService/Invite", { workspace, initiative, uses: 1 });
  await stranger.reload();
  await stranger.getByText("Sei all'incontro e vedi un codice?").click();
  await stranger.getByLabel("Il tuo codice").fill(code);
  await press(stranger, "Avanti");
  await stranger.getByLabel("Come ti chiami?").fill("Ignazio");
  await press(stranger, "Entra");
  await stranger.getByLabel("Ignazio: la tua pagina").waitFor();
});

test("In a meeting, the room's code admits at once, and a second person on a tablet waits by a sent one", async () => {
  const session = `${initiative}:sera`;
  await tavolo.call("SessionService/PrepareSession", { workspace, session });
  await tavolo.call("SessionService/OpenSession", { workspace, session });
  await facilitator.goto(`${tavolo.base}/w/${workspace}/s/${session}`);
  await facilitator.getByText("Altre azioni").first().click();
  await facilitator.getByText("Invita una persona").click();
  await press(facilitator, "Invita altre persone");
  const shown = (await facilitator.locator(".big-code").innerText()).replace(/\s/g, "");
  await photograph(facilitator, "enter-room");
  await facilitator.keyboard.press("Escape");

  const tablet = await newPhone();
  const { name } = await enterAs(tablet.context(), tavolo.base, shown, "Rocco");
  assert.equal(name, "Rocco");

  const sent = await tavolo.callAs(facilitator.context(), "AccountService/Invite", { workspace, initiative, session });
  await askToEnter(tablet, `${tavolo.base}/enter#${sent.code}`, "Tina");
  await facilitator.getByText("Tina chiede di entrare").waitFor();
  await photograph(facilitator, "enter-in-meeting");
  await facilitator.locator(".waiting-card", { hasText: "Tina" }).getByRole("button", { name: "Fai entrare" }).click();
  await tablet.getByLabel("Tina: la tua pagina").waitFor();
});

test("A stand-in shows the room's code on her phone and on the projector", async () => {
  const session = `${initiative}:sera`;
  const page = await newPhone();
  const me = await signIn(page.context(), tavolo, { name: "Sabina", grant: "GRANT_TAKE_PART" });
  const { participant } = me.memberships[0];
  await tavolo.call("SessionService/SeatParticipants", { workspace, session, seats: [{ participant }] });
  await tavolo.call("SessionService/HandOverLead", { workspace, session, participant });

  await page.goto(`${tavolo.base}/w/${workspace}/s/${session}`);
  await page.getByText("Altre azioni").first().click();
  await page.getByText("Invita una persona").click();
  await press(page, "Invita altre persone");
  await page.locator(".big-code").waitFor();

  await page.goto(`${tavolo.base}/w/${workspace}/s/${session}/projector`);
  await press(page, "Mostra QR");
  const shown = await page.locator(".wall-code").innerText();
  const { name } = await enterAs(await browser.newContext(), tavolo.base, shown, "Tullio");
  assert.equal(name, "Tullio");
  await tavolo.call("SessionService/HandOverLead", { workspace, session });
});

test("Two people wait on one tablet, and the facilitator's start page shows both", async () => {
  const { link } = await tavolo.callAs(facilitator.context(), "AccountService/Invite", { workspace, initiative });
  const tablet = await newPhone();
  await tablet.goto(link);
  await tablet.getByLabel("Questo dispositivo lo usano più persone").check();
  await tablet.getByLabel("Come ti chiami?").fill("Ulisse");
  await press(tablet, "Entra");
  await press(tablet, "Non sono Ulisse");

  await tablet.getByText("Chi lo usa può scegliere il tuo nome").first().waitFor();
  await look(tablet, "enter-shared-next");
  await tablet.getByLabel("Come ti chiami?").fill("Wanda");
  await press(tablet, "Entra");
  await heading(tablet, "Wanda, ci sei quasi");

  await facilitator.goto(tavolo.base);
  await facilitator.locator(".waiting-card", { hasText: "Ulisse" }).getByText("Wanda").first().waitFor();
  await press(facilitator, "Fai entrare tutti");
  await tablet.getByLabel("Wanda: la tua pagina").waitFor();
  const { people } = await tavolo.callAs(tablet.context(), "AccountService/GetMe", {});
  assert.equal(people.map((person) => person.name).join(), "Ulisse,Wanda");
});
