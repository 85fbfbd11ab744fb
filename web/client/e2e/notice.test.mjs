// An association's administrator completes the privacy notice, and a newcomer reads it before she types her name.
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { passesAxe } from "./axe.mjs";
import { photograph, tidy } from "./screens.mjs";
import { initiative, open, signIn, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

const notice = `/w/${workspace}/privacy`;
const controller = "Associazione Inventata, via dell'Esempio 1. E-mail: info@inventata.example.";
let tavolo;
let browser;
let admin;
let visitor;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  const context = await browser.newContext();
  await signIn(context, tavolo, { name: "Giulia", grant: "GRANT_ADMINISTER", whole: true });
  admin = await open(context, tavolo.base, "/", "it");
  visitor = await open(await browser.newContext(), tavolo.base, "/privacy", "it");
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const mainText = (page) => page.locator("main").textContent();
const field = (name) => admin.locator(`textarea[name=${name}]`);
const press = (name) =>
  admin
    .getByRole("button", { name })
    .click()
    .then(() => admin.waitForLoadState());

async function countSheets(page, name) {
  const path = process.env.SHOTS && join(process.env.SHOTS, `${name}.pdf`);
  const pdf = (await page.pdf({ preferCSSPageSize: true, path })).toString("latin1");
  assert.match(pdf, /\/MediaBox \[0 0 59[45](\.\d+)? 84[12](\.\d+)?\]/, "A4");
  return pdf.match(/\/Type \/Page\b/g).length;
}

test("Without entries, the notice and the administrator's home page say so", async () => {
  assert.match(await mainText(visitor), /Qui manca ancora qualcosa[\s\S]*Il titolare: non è ancora scritto/);
  assert.equal(await countSheets(visitor, "notice-empty"), 1);

  await admin.getByText("L'informativa sulla privacy non è completa").waitFor();
  await photograph(admin, "notice-due");
  await admin.getByRole("link", { name: "Completa l'informativa" }).click();
});

test("Typed words survive suggestions and a refusal", async () => {
  await field("controller").fill(controller);
  await press("Proposte per un ente pubblico");
  assert.match(await field("basis").inputValue(), /9\.2\.g/);
  await press("Proposte per un'associazione");
  assert.match(await field("basis").inputValue(), /9\.2\.a/);
  assert.equal(await field("officer").inputValue(), "");

  await field("accessibility_statement").fill("il nostro sito");
  await press("Salva");
  const refused = await admin.locator("[aria-invalid]").evaluateAll((fields) => fields.map(({ name }) => name));
  assert.deepEqual(refused, ["basis", "hosting", "accessibility_statement", "accessibility_contact"]);
  assert.equal(await field("controller").inputValue(), controller);
  assert.equal(await field("accessibility_statement").inputValue(), "il nostro sito");
  await passesAxe(admin, "the refused form");
  await tidy(admin, "notice-refused");
});

test("The saved notice has the entries and the real periods", async () => {
  await field("basis").fill("Il tuo consenso esplicito (GDPR, art. 6.1.a e 9.2.a). Lo dai su un modulo.");
  await field("hosting").fill("Lo cura l'associazione. Si trova in Italia. I dati restano nell'UE.");
  await field("accessibility_statement").fill("https://inventata.example/accessibilita");
  await field("accessibility_contact").fill("aiuto@inventata.example");
  const period = { data: "PERSONAL_DATA_WORDS", months: 18, basis: { clear: "Delibera 3" } };
  await tavolo.call("WorkspaceService/StateRetention", { workspace, ...period });
  await press("Salva");

  const text = await mainText(admin);
  assert.ok(text.includes(controller), text);
  assert.match(text, /Parole dette negli incontri: 18 mesi[\s\S]*Appunti degli incontri: senza scadenza/);
  assert.match(text, /vecchio verbale[\s\S]*dare il verbale ad altri[\s\S]*copie di sicurezza/, "the exceptions");
  assert.doesNotMatch(text, /manca ancora|non è ancora scritto/);
  await passesAxe(admin, "the notice");
  await tidy(admin, "notice");
  assert.equal(await countSheets(admin, "notice-usual"), 1);

  await admin.goto(`${tavolo.base}/admin`);
  await admin.getByRole("button", { name: /Nuovo gruppo/ }).waitFor();
  await admin.waitForLoadState("networkidle");
  assert.doesNotMatch(await mainText(admin), /non è completa/);

  await visitor.goto(`${tavolo.base}/accessibility`);
  await visitor.getByText("aiuto@inventata.example").waitFor();
  await visitor.locator("a[href='https://inventata.example/accessibilita']").waitFor();
});

test("A newcomer reads her own controller's notice, and keeps her invitation", async () => {
  await tavolo.call("WorkspaceService/FoundWorkspace", { workspace: "altro", name: { clear: "Ente Riservato" } });
  const { secret } = await tavolo.call("AccountService/Invite", { workspace, initiative, grant: "GRANT_TAKE_PART" });
  await visitor.goto(`${tavolo.base}/enter#${secret}`);

  const opened = visitor.context().waitForEvent("page");
  await visitor.getByRole("link", { name: "come si usano i dati" }).click();
  await (await opened).getByText(controller).waitFor();
  await visitor.getByLabel("Come ti chiami?").first().fill("Lia");
  await photograph(visitor, "notice-before-name");

  for (const path of ["/w/altro/privacy", "/privacy"]) {
    await visitor.goto(tavolo.base + path);
    assert.doesNotMatch(await mainText(visitor), /Inventata|Riservato/, path);
  }
  assert.equal((await visitor.goto(`${tavolo.base}${notice}/edit`)).status(), 401);
});

test("The longest entries print on one sheet", async () => {
  await admin.goto(`${tavolo.base}${notice}/edit`);
  const words =
    "Azienda Unità Sanitaria Locale 9, Dipartimento di Salute Mentale, responsabile del trattamento. ".repeat(9);
  const limits = {};
  for (const hint of await admin.locator(".ask .note").all()) {
    limits[(await hint.getAttribute("id")).replace("-hint", "")] = Number(
      /Fino a (\d+)/.exec(await hint.textContent())[1],
    );
  }
  delete limits.accessibility_statement;

  await tavolo.call("InitiativeService/SetPublication", { workspace, initiative, public: true, withPast: true }); // adds a line with its name
  // The first lengths are the most that print in large type.
  for (const [type, length] of Object.entries({ large: () => 112, small: (limit) => limit })) {
    await admin.goto(`${tavolo.base}${notice}/edit`);
    for (const [name, limit] of Object.entries(limits)) await field(name).fill(words.slice(0, length(limit)));
    await press("Salva");
    assert.equal(await admin.locator(".privacy-notice.long").count(), type === "small" ? 1 : 0);
    for (const language of ["it-x-facile", "en"]) {
      await visitor.goto(`${tavolo.base}${notice}?lang=${language}`);
      assert.equal(await countSheets(visitor, `notice-${type}-${language}`), 1, `${type} type in ${language}`);
    }
  }
});
