// The department's own login, with a real OpenID Connect provider on this machine: while it is down, linking it, coming back with it on a second device,
// and logins that it or Tavolo refuses.
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import Provider from "oidc-provider";
import { inspectInItalian } from "./screens.mjs";
import { freePort, open, signIn, startBrowser, startTavolo } from "./tavolo.mjs";

const viewport = { width: 360, height: 740 },
  client = { client_id: "tavolo", client_secret: "a secret for this test" };
let tavolo, browser, folder, port, server;

before(async () => {
  folder = mkdtempSync(join(tmpdir(), "tavolo-login-"));
  port = await freePort();
  const secret = join(folder, "secret");
  writeFileSync(secret, client.client_secret, { mode: 0o600 });
  const issuer = ["--login-issuer", `http://127.0.0.1:${port}`, "--login-client", client.client_id];
  const more = [
    ...issuer,
    "--login-secret",
    secret,
    "--login-label",
    "Accesso aziendale",
    "--webhooks-to-this-machine",
  ];
  [tavolo, browser] = await Promise.all([startTavolo({ more }), startBrowser()]);
});
after(async () => {
  await browser?.close();
  server?.close();
  await tavolo?.end();
  rmSync(folder, { recursive: true, force: true });
});

// startProvider starts a provider whose people have any name and password.
async function startProvider() {
  const provider = new Provider(`http://127.0.0.1:${port}`, {
    clients: [{ ...client, redirect_uris: [`${tavolo.base}/enter`] }],
    pkce: { required: () => true },
  });
  server = createServer(provider.callback()).listen(port, "127.0.0.1");
  await once(server, "listening");
}

const button = (page, name) => page.getByRole("button", { name, exact: true });

async function logInAs(page, name) {
  await page.locator("[name=login]").fill(name);
  await page.locator("[name=password]").fill("any");
  await page.locator("[type=submit]").click();
  await page.getByRole("button", { name: "Continue" }).click(); // the provider asks whether Tavolo may know who it is
}

async function comeBack(page) {
  await page.getByText("Hai già usato Tavolo?").click();
  await button(page, "Torna con Accesso aziendale").click();
}

test("People link the department's login and come back with it", async (t) => {
  const [first, second] = await Promise.all([browser.newContext({ viewport }), browser.newContext({ viewport })]);
  // The provider's example pages name a font on the internet, and would wait for it.
  for (const context of [first, second]) await context.route("https://fonts.googleapis.com/**", (r) => r.abort());
  const there = await open(second, tavolo.base, "/enter", "it");
  await comeBack(there);
  await there.getByText("Questo accesso ora non funziona.").waitFor(); // the provider is down
  await startProvider();

  await signIn(first, tavolo, { name: "Ada" });
  const page = await open(first, tavolo.base, "/me?show=devices", "it");
  await page.getByText("Chi lo gestisce potrebbe entrare qui a tuo nome").waitFor();
  await button(page, "Aggiungi Accesso aziendale").click();
  await logInAs(page, "ada");
  await page.getByText("Fatto. Ora puoi rientrare con Accesso aziendale").waitFor();
  await button(page, "Togli Accesso aziendale").waitFor();
  await inspectInItalian(page, (text) => t.diagnostic(text));

  await button(there, "Torna con Accesso aziendale").click();
  await there.getByText("Cancel").click();
  await there.getByText("Il servizio di accesso non ha dato il permesso").waitFor();
  await comeBack(there);
  await logInAs(there, "a person without an account");
  await there.getByText("Qui nessuno ha ancora questo accesso.").waitFor();
  await comeBack(there);
  await logInAs(there, "ada");
  await there.getByText("Ciao Ada, ora sei in Tavolo.").waitFor();
});
