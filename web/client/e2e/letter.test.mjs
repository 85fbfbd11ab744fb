// The letter that sends a meeting's requests: on the screen, on paper, as a message and for Word.
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { foundCommittee } from "./committee.mjs";
import { gather } from "./group.mjs";
import { accessible, photograph } from "./screens.mjs";
import { becomes, initiative, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

let tavolo, browser, group, page, link;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser, { away: [] });
  await group.contexts.giulia.grantPermissions(["clipboard-read", "clipboard-write"]);
  page = await group.contexts.giulia.newPage();
  await page.addInitScript(() => {
    window.print = () => document.body.classList.add("was-printed");
  });
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const text = () => page.locator("main").innerText();
const press = (name) => page.getByRole("button", { name }).click();
const follow = (name) => page.getByRole("link", { name }).first().click();
const call = (method, request) => tavolo.call(method, { workspace, ...request });
const statusOf = async (address) => (await fetch(address)).status;
const shot = (name) => process.env.SHOTS && join(process.env.SHOTS, name);

function ask(id, wording, more) {
  const request = { decision: `${group.session}:${id}`, item: group.item, lastWord: "LAST_WORD_ADVICE" };
  return call("DecisionService/RecordAgreement", { ...request, wording: { clear: wording }, ...more });
}

async function look(name) {
  await page.waitForLoadState();
  await page.setViewportSize({ width: 320, height: 740 });
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320, name);
  await accessible(page, name);
  await photograph(page, name);
}

test("The secretary reads the letter without names, and prints it on one sheet", async () => {
  await ask("computer", "Un computer con stampante per Bruno");
  await ask("orari", "Quando riapre lo sportello?", { openQuestion: true });
  await ask("pensilina", "Una pensilina", { otherBody: { clear: "il Comune" } });
  await ask("doccia", "Riparare la doccia");
  await call("DecisionService/RecordFollowUp", { decision: `${group.session}:doccia`, step: "FOLLOW_UP_STEP_SENT" });
  const { sequence } = await call("SessionService/CloseSession", { session: group.session });

  await page.goto(`${tavolo.base}${group.path}/minutes?at=${sequence}`);
  assert.doesNotMatch(
    await page.getByRole("article").innerText(),
    /inviare|inviata|mandare|mandata|partita|consegnata|Aspetta/i,
  );
  assert.match(await text(), /2 richieste da inviare, per la direzione.*1 richiesta da inviare, per il Comune/s);
  await photograph(page, "letter-minutes");
  await follow("Apri la lettera");
  await page.getByText("Aggiungi pareri e richieste di prima").click();
  await page.getByRole("checkbox", { name: "Riparare la doccia" }).click();
  await page.getByRole("heading", { name: "Sollecito:" }).waitFor();
  await follow("Aggiungi il motivo");
  await page.getByLabel("Perché lo chiedete?").fill("Elena ci aiuta con <moduli> e domande di lavoro.");
  await press("Salva il motivo");
  await becomes(text, /Oggetto: richieste.*ci aiuta con <moduli>.*Sollecito: Riparare/s);
  assert.doesNotMatch(await text(), /Bruno|Elena|pensilina|\/confirm\//);
  await look("letter");

  await press("Stampa");
  await page.locator(".was-printed").waitFor();
  await look("letter-sent");
  const pdf = await page.pdf({ preferCSSPageSize: true, path: shot("letter.pdf") });
  assert.equal(pdf.toString("latin1").match(/\/Type \/Page\b/g).length, 1);
  link = await page.locator("#link").textContent();
  assert.match(await (await fetch(`${link}?lang=it`)).text(), /3 richieste in attesa.*ci aiuta con.*attesa entro/s);
});

test("The message and the Word file have the same link, until it is revoked", async () => {
  await follow("Riapri la lettera");
  await look("letter-reopened");
  const letter = page.url();
  await press("Copia per un messaggio");
  await page.getByText("La lettera è copiata").waitFor();
  await look("letter-copied");
  const message = await page.evaluate(() => navigator.clipboard.readText());
  assert.ok(message.includes("2. Quando riapre lo sportello?") && message.includes(link), message);
  assert.match(message, /Potete rispondere da qui.*cordiali saluti/s);

  await follow("Riapri la lettera");
  const [file] = await Promise.all([page.waitForEvent("download"), press("Scarica per Word")]);
  assert.match(file.suggestedFilename(), /^Lettera-.*\.docx$/);
  if (process.env.SHOTS) await file.saveAs(shot("letter.docx"));

  await page.goto(`${tavolo.base}/w/${workspace}/i/${initiative}/settings`);
  await follow("Chi risponde per la direzione");
  await page.getByText("Link della lettera del").click();
  await look("letter-settings");
  await press("Chiudi il link");
  await becomes(() => statusOf(link), 404);

  await page.goto(letter);
  await press("Stampa");
  const revoked = link;
  link = await page.locator("#link").textContent();
  assert.deepEqual([await statusOf(revoked), await statusOf(link)], [404, 200]);
  assert.equal((await group.contexts.ada.request.get(letter)).status(), 403);
});

test("The director learns that the group has called a request off", async () => {
  const other = await group.contexts.giulia.newPage();
  await other.goto(`${tavolo.base}/w/${workspace}/d/${group.session}:doccia`);
  await other.getByText("Il gruppo ha inviato un sollecito.").waitFor();
  await other.getByRole("link", { name: "Scrivi che cosa è successo" }).click();
  await other.getByRole("radio", { name: "Abbiamo rinunciato noi" }).check();
  await other.getByRole("textbox", { name: "Perché?" }).fill("L'ha riparata un volontario.");
  await photograph(other, "letter-calling-off");
  await other.getByRole("button", { name: "Salva" }).click();
  await other.locator("main .status", { hasText: "Il gruppo ha rinunciato" }).waitFor();
  await photograph(other, "letter-called-off");
  await other.close();

  assert.match(await (await fetch(`${link}?lang=it`)).text(), /2 richieste in attesa.*ha ritirato.*la doccia/s);

  await page.goto(`${tavolo.base}/w/${workspace}/d/${group.session}:doccia/request`);
  await becomes(text, /Sollecito: Riparare.*ha ritirato.*la doccia/s);
});

test("The director reads both texts of a request that was reworded after its letter", async () => {
  const { sequence } = await ask("computer", "Due computer con stampante", { corrects: true });
  const director = await browser.newPage();
  await director.goto(`${link}?lang=it&at=${sequence}`);
  assert.match(await director.locator("main").innerText(), /Due computer.*La lettera diceva: «Un computer con/s);
  await photograph(director, "letter-reworded");
  await director.close();
});

test("The undo ends the link, and another body's letter has none", async () => {
  await press("Annulla: non la invio oggi");
  await becomes(text, /Oggetto: richieste.*Non risulta inviata/s);
  assert.equal(await statusOf(link), 404);

  await page.goto(tavolo.base);
  await page.getByRole("link", { name: "Invia la lettera con 2 richieste" }).waitFor();
  await follow(/Invia la lettera con 1 richiesta.*pensilina/);
  await press("Copia per un messaggio");
  await becomes(text, /Ora consegna la lettera.*Destinatario: il Comune.*Oggetto: richiesta/s);
  assert.doesNotMatch(await page.content(), /\/confirm\//);
});

test("Reopening from the minutes leads to the notebook", async () => {
  await page.goto(`${tavolo.base}${group.path}/minutes`);
  await page.goto(await page.locator("a", { hasText: "Riapri l'incontro" }).evaluate((link) => link.href));
  await press("Riapri l'incontro");
  await page.locator(".console-top").waitFor();
  assert.equal(decodeURIComponent(new URL(page.url()).pathname), decodeURIComponent(group.path));
  await photograph(page, "reopened");
});

test("A request and a reminder keep their lines on paper", async () => {
  const { marta, hold } = await foundCommittee(tavolo, browser);
  const { session, items, path } = await hold(["Lavori"]);
  const wordings = { sala: "Per la sala:\n- sedie\n- tende\n- una lampada", doccia: "Per la doccia:\n- il tubo" };
  for (const [id, wording] of Object.entries(wordings)) {
    await ask(id, wording, { decision: `${session}:${id}`, item: items[0] });
  }
  await call("DecisionService/RecordFollowUp", { decision: `${session}:doccia`, step: "FOLLOW_UP_STEP_SENT" });
  const { sequence } = await call("SessionService/CloseSession", { session });

  page = await marta.context.newPage();
  await page.goto(`${tavolo.base}${path}/minutes?at=${sequence}`);
  await follow("Apri la lettera");
  await page.getByText("Aggiungi pareri e richieste di prima").click();
  await page.getByRole("checkbox", { name: "Per la doccia" }).click();
  await page.getByRole("heading", { name: "Sollecito:" }).waitFor();
  await look("letter-lines");

  await page.emulateMedia({ media: "print" });
  const printed = await page.locator(".letter h2").allInnerTexts();
  assert.deepEqual(printed, [`1. ${wordings.sala}`, `Sollecito: ${wordings.doccia}`]);
  const list = page.locator(".letter h2").getByText("- sedie");
  assert.equal(await list.evaluate((lines) => getComputedStyle(lines).fontWeight), "400");
});
