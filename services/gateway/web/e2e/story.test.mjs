// The journey of a group of nine without phones, from an empty server to its evaluator and its end. It uses only the
// screens and their defaults, and calls no method of the API. Each test continues the one before.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { activeItem, agree, endMeeting, markPresent, notesOf, openVote } from "./console.mjs";
import { askInPrivate, endGroup, found, handOver } from "./founding.mjs";
import { inspect, photograph } from "./screens.mjs";
import { becomes, open, startBrowser, startTavolo } from "./tavolo.mjs";

const [user, family, professional] = ["Uso i servizi", "Sono un familiare", "Lavoro nei servizi"];
const answers = {
  Marta: [professional, "Sì"],
  Ada: [user, "Sì"],
  Bruno: [user, "Sì"],
  Enzo: [user, "Sì"],
  Franca: [user, "Sì"],
  Giorgio: [family, "Sì"],
  Hanna: [professional, "Sì"],
  Luca: [professional, "No"],
  Mino: [user, "No"],
};
const members = Object.keys(answers).slice(1);
const laptop = { width: 1280, height: 800 };

let tavolo, browser, marta, paola, director, ids;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo({ demo: false }), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const press = (where, name) => where.getByRole("button", { name, exact: true }).click();
const follow = (where, name) => where.getByRole("link", { name }).first().click();
const choose = (page, name) => page.getByRole("radio", { name }).check();
const text = (page) => page.locator("main").innerText();
const label = (page) => page.locator("main .status").first().innerText();
const onNewLaptop = async (address) => open(await browser.newContext({ viewport: laptop }), address, "", "it");

async function toGroup(page) {
  await page.locator("a.brand").click();
  await page.locator(`main a[href="${ids.group}"]`).first().click();
}

async function beginItem(title) {
  await marta.getByLabel("Scrivi un altro punto").fill(title);
  await marta.keyboard.press("Enter");
  await notesOf(marta, title).waitFor();
}

async function startMeeting(title) {
  await follow(marta, /^Incontri$/);
  await follow(marta, "Nuovo incontro");
  await marta.getByLabel("Titolo", { exact: true }).fill(title);
  await press(marta, "Prepara l'incontro");
  await press(marta, "Apri l'incontro");
}

async function request(wording) {
  await press(activeItem(marta), "Siamo d'accordo");
  await marta.getByLabel("Su che cosa?").fill(wording);
  await choose(marta, "Lo chiediamo");
  await choose(marta, "Un servizio");
  await press(marta, "Nessuno è contrario");
}

async function openOutcome(wording) {
  await follow(marta, /^Decisioni$/);
  await follow(marta, wording);
}

async function tellWhatHappened(...choices) {
  await follow(marta, "Scrivi che cosa è successo");
  for (const name of choices) await choose(marta, name);
  await press(marta, "Salva");
}

// signInByCard prints a member's card, with which she signs in on the centre's laptop.
async function signInByCard(name) {
  await toGroup(marta);
  await follow(marta, /^Persone$/);
  await follow(marta, name);
  await press(marta, "Stampa la sua tessera");
  const words = await marta.locator(".card-words").innerText();

  const page = await onNewLaptop(`${tavolo.base}/enter`);
  await page.locator("main summary").first().click();
  await page.locator("#words").fill(words.replaceAll("·", ""));
  await page.locator("form:has(#words) [type=submit]").click();
  await page.getByText("Marta ha stampato la tua tessera").waitFor();
  return page;
}

async function look(t, page, name) {
  await inspect(page, "it", (note) => t.diagnostic(note));
  await photograph(page, name);
  await page.setViewportSize(laptop);
}

test("A secretary founds a group of nine, and asks each in private", async () => {
  marta = await onNewLaptop(tavolo.link);
  ids = await found(marta, { names: members, day: "now" });
  await toGroup(marta);
  await follow(marta, "Chiedi in privato");
  await askInPrivate(marta, answers);
});

test("The group agrees, votes, asks and is told, in three meetings", async () => {
  await toGroup(marta);
  await marta.locator('main a[href*="/s/"]').first().click();
  await press(marta, "Ci sono tutti");
  await beginItem("Gita di primavera");
  await agree(marta, { wording: "Si va al lago." });
  await endMeeting(marta);

  await startMeeting("Secondo incontro");
  await press(marta, "Ci sono tutti");
  await beginItem("La cassa comune");
  await openVote(marta, { question: "Comprare un calcetto?" });
  await press(marta, "Per alzata di mano");
  for (const name of ["Enzo", "Luca"]) await choose(marta.getByRole("group", { name, exact: true }), "Contro");
  await press(marta, "Tutti a favore");
  await press(marta, "Registra e chiudi il voto");
  await activeItem(marta).getByText("Decisa").first().waitFor();
  await endMeeting(marta);

  await startMeeting("Terzo incontro");
  for (const name of members.filter((name) => name !== "Bruno")) await markPresent(marta, name);
  await beginItem("Orari estivi");
  await request("Aprire anche ad agosto.");
  await press(activeItem(marta), "Ha deciso qualcun altro");
  await marta.getByLabel("Che cosa è stato deciso?").fill("Il centro nord chiude.");
  for (const name of [/^La direzione/, "No, ci ha solo informati", "I piani del dipartimento"])
    await choose(marta, name);
  await press(marta, "Scrivi la decisione");
  await endMeeting(marta);
});

test("An invited evaluator reads each role by matter, and a reason within three taps", async (t) => {
  await toGroup(marta);
  await follow(marta, "Impostazioni");
  await follow(marta, "Cambia: Chi facilita");
  await marta.locator('main a[href$="/rights"]').click();
  await press(marta, "Crea l'invito");
  paola = await onNewLaptop(await marta.locator("#link").innerText());
  await paola.getByLabel("Il tuo nome").fill("Paola");
  await paola.keyboard.press("Enter");
  await paola.getByLabel("Il tuo nome").waitFor({ state: "detached" });
  await paola.locator("a.brand").click();

  await paola.locator('main a[href$="/audit"]').first().click();
  await follow(paola, /^Persone$/);
  await becomes(() => text(paola), /Qui non ci sono tutti/);
  const rows = await paola
    .locator(".everyone tbody tr")
    .evaluateAll((rows) =>
      rows.map((row) => [...row.querySelectorAll("th, [role=img]")].map((cell) => cell.ariaLabel ?? cell.textContent)),
    );
  const present = ["Senza voce in 1", "Consultivo in 1", "Decisionale in 2"];
  assert.deepEqual(rows, [
    ["Persona 2 3 incontri su 3", ...present],
    ["Persona 3 2 incontri su 3", "Senza voce in 1", "Assente in 1", "Decisionale in 2"],
    ["Persona 4 3 incontri su 3", ...present],
    ["Persona 5 3 incontri su 3", ...present],
  ]);
  await look(t, paola, "people");

  await follow(paola, "Persona 4");
  await becomes(() => text(paola), /ad agosto.*Consultivo\s+Ha preso parte alla richiesta, ma decide la direzione/s);
  assert.doesNotMatch(await text(paola), new RegExp(Object.keys(answers).join("|")));
  await look(t, paola, "person");

  await follow(paola, /Prova.*calcetto/);
  await becomes(() => text(paola), /Ha votato.*La regola di questa decisione.*Che cosa dice il registro/s);
  await look(t, paola, "proof");
});

test("Two requests reach the director within three taps from the minutes", async (t) => {
  await toGroup(marta);
  await startMeeting("Quarto incontro");
  await press(marta, "Ci sono tutti");
  await beginItem("Gli spogliatoi");
  await request("Riparare la doccia.");
  await endMeeting(marta);

  await follow(marta, "Apri la lettera");
  await becomes(() => text(marta), /2 nuove richieste.*ad agosto.*la doccia/s);
  await look(t, marta, "story-letter");
  await press(marta, "Stampa");
  director = await onNewLaptop(await marta.locator("#link").textContent());
  await follow(marta, "Torna al verbale");
  await becomes(() => text(director), /2 richieste aspettano la tua risposta/);
});

test("The director answers one wrongly, and corrects it", async () => {
  const august = director.getByRole("group", { name: "ad agosto" });
  await choose(august, /^No$/);
  await august.getByRole("textbox", { name: "Perché no?" }).fill("Manca l'idraulico.");
  await press(director, "Invia le risposte");
  await becomes(() => text(director), /Rifiutata/);

  await follow(director, "Correggi una risposta");
  await august.getByText("Correggi la risposta").click();
  await august.getByLabel("Ritira: ho sbagliato").check();
  await choose(august, /^Sì$/);
  await august.getByLabel("Non c'è ancora un giorno").check();
  await press(director, "Invia la risposta");
  await becomes(() => text(director), /Accolta/);

  await openOutcome("ad agosto");
  await becomes(() => label(marta), "Accolta");
  assert.match(await text(marta), /dice no/);
});

test("The other is answered on paper, called done, and opened again", async (t) => {
  await openOutcome("la doccia");
  await tellWhatHappened("La direzione ha risposto", /^Sì$/);
  await becomes(() => label(marta), "Accolta");
  assert.match(await text(marta), /Riferito da/);

  await tellWhatHappened(/^È fatta/);
  await becomes(() => label(marta), "Fatta");
  await tellWhatHappened("Non è ancora fatta");
  await becomes(() => label(marta), "Accolta");
  await look(t, marta, "story-history");
});

test("A member reads her own year in the same form, takes over and ends the group", async () => {
  const hanna = await signInByCard("Hanna");
  await hanna.goto(`${tavolo.base}/me`);
  await follow(hanna, "Vedi l'elenco");
  await becomes(() => text(hanna), /ad agosto.*Consultivo\s+Hai preso parte alla richiesta/s);

  await handOver(marta, ids.group, "Hanna");
  await endGroup(hanna, ids.group, "Il lavoro è finito.");
});
