// Rights in a department: an administrator invites an evaluator until a last day, and withdraws rights while pages are open.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { day, timeIn } from "./clock.mjs";
import { everyCheck, inspect, languages, photograph } from "./screens.mjs";
import { enterAs, initiative, open, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

const viewport = { width: 360, height: 740 };
const rights = `/w/${workspace}/rights`;
let tavolo, browser, base, ada;

async function administrator(name, more = {}) {
  const { secret } = await tavolo.call("AccountService/Invite", { workspace, grant: "GRANT_ADMINISTER" });
  const context = await browser.newContext({ viewport, ...more });
  await enterAs(context, base, secret, name);
  return context;
}

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  base = tavolo.base.replace("127.0.0.1", "localhost"); // browsers know no passkeys for an address without a name
  ada = await administrator("Ada");
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("A withdrawn right ends the open pages of an evaluator", async (t) => {
  const bruno = await administrator("Bruno", { javaScriptEnabled: false });
  const plain = await bruno.newPage();
  await plain.goto(`${base}${rights}?lang=it`);
  await plain.getByRole("button", { name: "Crea l'invito" }).click();
  const link = await plain.locator("#link").innerText();
  await bruno.close();

  const rita = await browser.newContext({ viewport });
  await enterAs(rita, base, link.split("#")[1], "Rita");
  const figures = await open(rita, base, `/w/${workspace}/audit`, "it");
  await figures.getByText("Puoi leggere fino al").waitFor();
  const decision = await open(rita, base, `/w/${workspace}/d/${initiative}:2026-05-07:navetta/live`, "it");
  await decision.locator(".live-state.live").waitFor();

  const page = await ada.newPage();
  for (const language of everyCheck ? languages.toReversed() : ["it"]) {
    await page.goto(`${base}${rights}?lang=${language}`);
    await inspect(page, language, (text) => t.diagnostic(text));
    await photograph(page, `rights-${language}`);
  }
  await page.setViewportSize(viewport);
  const line = page.getByRole("listitem").filter({ hasText: "Rita" });
  assert.match(await line.innerText(), /Vale fino al.*\n?Usato l'ultima volta/);
  await line.getByRole("button", { name: "Ritira: Rita" }).click();
  await page.getByRole("status").filter({ hasText: "Rita non ha più questo permesso" }).waitFor();
  await photograph(page, "rights-withdrawn");

  assert.equal((await figures.reload()).status(), 403);
  await decision.getByText("Questa azione è riservata ad altre persone").waitFor();
  await photograph(figures, "rights-ended");
  await photograph(decision, "rights-ended-decision");
  await rita.close();
});

test("A withdrawn administrator's pages close, and the page offers to end his codes", async (t) => {
  const dario = await administrator("Dario");
  const asDario = (method, data) =>
    dario.request.post(`${base}/tavolo.api.v1.${method}`, { headers: { Origin: base }, data });
  const expiresAt = timeIn(day);
  await asDario("AccountService/CreateToken", {
    workspace,
    name: "Cruscotto",
    right: "TOKEN_RIGHT_FIGURES",
    expiresAt,
  });
  await asDario("FeedService/CreateSubscription", { label: "Familiari", scope: { places: [{ workspace }] } });

  const group = `/w/${workspace}/i/${initiative}`;
  const people = await open(dario, base, `${group}/people`, "it");
  const settings = await open(dario, base, `${group}/settings`, "it");
  await settings.locator(".summary-list").waitFor();
  assert.equal(await people.locator("body[data-rights]").count(), 1);

  const page = await open(ada, base, rights, "it");
  await page.getByRole("button", { name: "Ritira: Dario" }).click();
  await settings.locator(".summary-list").waitFor({ state: "detached" });
  await people.getByText("Questa azione è riservata ad altre persone").waitFor();
  await dario.close();

  const left = page.getByRole("region", { name: "Codici di chi non ha più il permesso" });
  assert.equal(await left.getByText("Lo ha creato Dario.").count(), 2);
  await photograph(page, "rights-left-behind");
  await inspect(page, "it", (text) => t.diagnostic(text));
  await left.getByRole("button", { name: "Ritira: Cruscotto" }).click();
  await left.getByRole("button", { name: "Ritira: Familiari" }).click();
  await left.waitFor({ state: "detached" });
  await page.close();
});

test("An administrator sees whose erasure she requested, and cancels it", async (t) => {
  const page = await open(ada, base, `/w/${workspace}/i/${initiative}/settings/erasure`, "it");
  await page.getByText("Cancella i dati di una persona").click();
  await page.locator("#forget-who").selectOption({ index: 1 });
  const name = await page.locator("#forget-who option:checked").textContent();
  await page.locator("#forget-why").fill("Lettera del 3 marzo");
  await page.getByRole("button", { name: "Cancella i suoi dati" }).click();

  const planned = page.getByRole("region", { name: "Cancellazioni in attesa" });
  await planned.getByText(name).waitFor();
  await photograph(page, "erasures-planned");
  await inspect(page, "it", (text) => t.diagnostic(text));
  await planned.getByRole("button", { name: /^Non cancellare/ }).click();
  await page.getByText("è annullata").first().waitFor();
  assert.deepEqual(await tavolo.call("AccountService/ListErasures", { workspace, initiative }), { erasures: [] });
  await page.close();
});

test("A member who expels an intruder gets new words, and the old ones end", async () => {
  const { secret } = await tavolo.call("AccountService/Invite", { workspace, initiative });
  const [own, other] = await Promise.all([browser.newContext({ viewport }), browser.newContext()]);
  const post = (context, method, data) =>
    context.request.post(`${base}/tavolo.api.v1.AccountService/${method}`, { headers: { Origin: base }, data });
  await enterAs(own, base, secret, "Rosa");
  const words = (await (await post(own, "MakeWayBack", {})).json()).words.map((word) => word.it).join(" ");
  assert.ok((await post(other, "ComeBack", { words })).ok());

  const page = await open(own, base, "/", "it");
  await page.getByRole("button", { name: "Non sono io: fallo uscire" }).click();
  await page.locator(".way-words li").first().waitFor();
  await page.getByText("Le parole di prima non valgono più").first().waitFor();
  await photograph(page, "intruder-new-words");
  assert.ok(!(await post(other, "ComeBack", { words })).ok());
  await Promise.all([own.close(), other.close()]);
});

test("A phone that an intruder has signed out still asks about him", async (t) => {
  const { secret } = await tavolo.call("AccountService/Invite", { workspace, initiative });
  const [own, other] = await Promise.all([browser.newContext({ viewport }), browser.newContext()]);
  const post = async (context, method, data = {}) => {
    const address = `${base}/tavolo.api.v1.AccountService/${method}`;
    return (await context.request.post(address, { headers: { Origin: base }, data })).json();
  };
  await enterAs(own, base, secret, "Vera");
  const words = (await post(own, "MakeWayBack")).words.map((word) => word.it).join(" ");
  await post(other, "ComeBack", { words });

  const page = await open(own, base, "/", "it");
  await page.getByText("Di' sì solo se quel dispositivo è tuo").waitFor();
  const { devices } = await post(other, "ListDevices");
  await post(other, "SignOut", { device: devices.find((device) => !device.here).id });
  await page.reload();
  await page.getByText("Poi ti fa rientrare chi facilita").waitFor();
  await photograph(page, "intruder-signed-her-out");
  await inspect(page, "it", (text) => t.diagnostic(text));

  await page.getByRole("button", { name: "Non sono io: fallo uscire" }).click();
  await page.getByText("Per rientrare apri l'ultimo link").first().waitFor();
  await photograph(page, "intruder-both-out");
  assert.ok(!(await post(other, "GetMe")).account);
  assert.ok(!(await post(other, "ComeBack", { words })).account);
  await Promise.all([own.close(), other.close()]);
});

test("An evaluator is asked before she joins a group, and the administrator is told", async (t) => {
  const invite = async (invitation) =>
    (await tavolo.call("AccountService/Invite", { workspace, ...invitation })).secret;
  const eva = await browser.newContext({ viewport });
  await enterAs(eva, base, await invite({ grant: "GRANT_READ" }), "Eva");

  const joining = await open(eva, base, `/enter#${await invite({ initiative })}`, "it");
  await joining.getByRole("button", { name: /Eva/ }).click();
  await joining.getByRole("heading", { name: "Vuoi entrare nel gruppo e smettere di valutare?" }).waitFor();
  await inspect(joining, "it", (text) => t.diagnostic(text));
  await photograph(joining, "rights-evaluator-joins");
  await joining.getByRole("button", { name: "Sì, entro nel gruppo" }).click();
  await joining.getByText("Non puoi valutare").waitFor();
  await eva.close();

  const home = await open(ada, base, "/", "it");
  const notice = home.getByText("non può più valutare");
  await notice.waitFor();
  await photograph(home, "rights-evaluation-ended");
  await home.getByRole("button", { name: "Va bene" }).click();
  await notice.waitFor({ state: "detached" });

  await home.goto(`${base}${rights}?lang=it`);
  await home.getByRole("region", { name: "Chi non può più valutare" }).getByText("Eva").waitFor();
  await photograph(home, "rights-evaluation-listed");
});

test("Withdrawing a right asks for the passkey where the department requires it", async () => {
  await administrator("Carla");
  await tavolo.call("AccountService/RequirePasskeys", { workspace, required: true });
  const page = await ada.newPage();
  const cdp = await ada.newCDPSession(page);
  await cdp.send("WebAuthn.enable");
  await cdp.send("WebAuthn.addVirtualAuthenticator", {
    options: {
      protocol: "ctap2",
      transport: "internal",
      hasResidentKey: true,
      hasUserVerification: true,
      isUserVerified: true,
      automaticPresenceSimulation: true,
    },
  });
  await page.goto(`${base}${rights}?lang=it`);
  await page.getByRole("button", { name: "Ritira: Carla" }).click();
  await page.getByRole("alert").getByText("Per questo serve una passkey").waitFor();
  await photograph(page, "rights-passkey");
  await page.getByRole("button", { name: "Crea una passkey" }).click();
  await page.getByRole("status").filter({ hasText: "Carla non ha più questo permesso" }).waitFor();
  assert.equal(await page.getByRole("button", { name: "Ritira: Carla" }).count(), 0);
});
