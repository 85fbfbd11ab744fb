// Passkeys in a browser with a virtual authenticator: an administrator who has none is asked for one, signs in on a
// second device with it and loses the first. A copied cookie opens nothing that concerns many people.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { timeIn } from "./clock.mjs";
import { inspectInItalian, photograph, turn } from "./screens.mjs";
import { enterAs, holds, open, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

const viewport = { width: 360, height: 740 },
  inviting = "/territory/data";
let tavolo, browser, base;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  base = tavolo.base.replace("127.0.0.1", "localhost"); // browsers know no passkeys for an address without a name
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// phone is a device with an authenticator; credentials are those that it has already.
async function phone(credentials = []) {
  const context = await browser.newContext({ viewport, reducedMotion: "reduce" });
  // Like browsers before Safari 18.4 and Chrome 129, it has no JSON helpers for passkeys.
  await context.addInitScript(() => {
    const credential = globalThis.PublicKeyCredential;
    delete credential?.parseCreationOptionsFromJSON;
    delete credential?.parseRequestOptionsFromJSON;
    delete credential?.prototype.toJSON;
  });
  const withKeys = async (page) => {
    const cdp = await context.newCDPSession(page);
    await cdp.send("WebAuthn.enable");
    const { authenticatorId } = await cdp.send("WebAuthn.addVirtualAuthenticator", {
      options: {
        protocol: "ctap2",
        transport: "internal",
        hasResidentKey: true,
        hasUserVerification: true,
        isUserVerified: true,
        automaticPresenceSimulation: true,
      },
    });
    for (const credential of credentials) await cdp.send("WebAuthn.addCredential", { authenticatorId, credential });
    return async () => (await cdp.send("WebAuthn.getCredentials", { authenticatorId })).credentials;
  };
  return { context, withKeys };
}

async function administrator(name) {
  const { secret } = await tavolo.call("AccountService/Invite", { workspace, grant: "GRANT_ADMINISTER" }),
    device = await phone();
  await enterAs(device.context, base, secret, name);
  return device;
}

const button = (page, name) => page.getByRole("button", { name, exact: true });

test("A department that requires passkeys asks for one, and a copied cookie is not enough", async (t) => {
  const ada = await administrator("Ada"),
    page = await open(ada.context, base, "/me?show=devices", "it");
  await ada.withKeys(page);
  const require = page.getByLabel(/chi amministra deve usare la passkey/);
  await require.click();
  await page.getByText("Per questo serve una passkey, e non c'è ancora.").waitFor();
  await button(page, "Crea una passkey").nth(1).click(); // the one beside the refusal: then the rule is set
  await holds(
    page,
    () => document.querySelector("section:has(#passkeys) li") && document.querySelector("[id^=passkeys-]:checked"),
  );
  await inspectInItalian(page, (text) => t.diagnostic(text));
  await page.close();

  const bruno = await administrator("Bruno"),
    his = await open(bruno.context, base, inviting, "it"),
    keysOf = await bruno.withKeys(his);
  await button(his, "Crea l'invito").click();
  await his.getByText("Per questo serve una passkey, e non c'è ancora.").waitFor();
  await button(his, "Crea una passkey").click();
  await his.locator("#link").waitFor();
  const keys = await keysOf();
  assert.equal(keys.length, 1);
  await his.close();

  // His second phone knows the passkey, as phones of one person do.
  const second = await phone(keys),
    there = await open(second.context, base, "/enter", "it");
  const secondKeys = await second.withKeys(there);
  await there.getByText("Hai già usato Tavolo?").click();
  await button(there, "Torna con la passkey").click();
  await there.getByText("Ciao Bruno, ora sei in Tavolo.").waitFor();

  // He loses the first phone, and signs it out from the second.
  const post = (context, method, data = {}) =>
    context.request.post(`${base}/tavolo.api.v1.${method}`, { headers: { Origin: base }, data });
  const refusal = async (response) => (await response).headers()["tavolo-code"];
  await turn(there, "/me?show=devices");
  await there.getByRole("button", { name: /^Fai uscire/ }).click();
  await there.getByText("Fatto: quel dispositivo è fuori.").first().waitFor();
  assert.equal(await refusal(post(bruno.context, "AccountService/ListDevices")), "account/signed-out");

  // He signs a laptop in with his recovery words, so it has not used the passkey. Carla has no passkey at all. A copy
  // of either cookie opens nothing that concerns many people.
  const { words } = await (await post(second.context, "AccountService/MakeWayBack")).json(),
    laptop = await phone(await secondKeys());
  await post(laptop.context, "AccountService/ComeBack", { words: words.map((w) => w.it).join(" ") });
  const initiative = "csm-orari",
    { participants, sessions } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative }),
    minutes = `${base}/v1/workspaces/${workspace}/sessions/${sessions[0].id}/minutes`;
  for (const [code, owner] of [
    ["account/passkey-needed", laptop],
    ["account/passkey-missing", await administrator("Carla")],
  ]) {
    const copy = await browser.newContext({ storageState: await owner.context.storageState() });
    for (const [method, data] of Object.entries({
      "AccountService/ForgetPerson": { initiative, participant: participants[0].participant, reason: "Prova" },
      "AccountService/Invite": { grant: "GRANT_READ" },
      "AccountService/CreateToken": {
        name: "x",
        right: "TOKEN_RIGHT_FIGURES",
        expiresAt: timeIn(1e9),
      },
      "MinutesService/ExportMinutes": { session: sessions[0].id },
    }))
      assert.equal(await refusal(post(copy, method, { workspace, ...data })), code, method);
    for (const format of ["json", "docx", "odt", "md"])
      assert.equal(await refusal(copy.request.get(`${minutes}.${format}`)), code, format);
  }

  // A download cannot ask for the passkey, so he uses it on his own page first.
  const own = await open(laptop.context, base, "/me?show=devices", "it");
  await laptop.withKeys(own);
  await button(own, "Usa la passkey").click();
  await own.getByText("Per dieci minuti").first().waitFor();
  await photograph(own, "passkey-used");
  assert.equal((await laptop.context.request.get(`${minutes}.docx`)).status(), 200);
});
