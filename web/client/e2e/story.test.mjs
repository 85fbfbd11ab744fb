// The journey of a group of nine, from an empty server to its evaluator and its end. It uses only the
// screens and their defaults, and calls no method of the API. Each test continues the one before.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { day, dayIn, daysLeft, flagsFor, now } from "./clock.mjs";
import { activeItem, agree, endMeeting, markPresent, notesOf, openVote } from "./console.mjs";
import { acceptInstallation, askToEnter, handOver, letIn } from "./entering.mjs";
import { askInPrivate, endGroup, found } from "./founding.mjs";
import { inspect, photograph } from "./screens.mjs";
import { countTaps, tapsIn } from "./taps.mjs";
import { becomes, open, read, startBrowser, startTavolo } from "./tavolo.mjs";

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
const phone = { width: 360, height: 740 };

const flags = [];
let tavolo, browser, marta, paola, director, ada, ids, invitation;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo({ demo: false, more: flags }), startBrowser()]);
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
  await page.locator(".start #next").waitFor();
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
  const hidden = await marta.getByRole("dialog").evaluate((sheet) => sheet.scrollHeight - sheet.clientHeight);
  assert.equal(hidden, 0, "pixels of the sheet that do not fit the laptop");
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
  const size = page.viewportSize();
  await inspect(page, "it", (note) => t.diagnostic(note));
  await photograph(page, name);
  await page.setViewportSize(size);
}

test("A secretary founds a group of nine, asks each in private, and begins within 15 taps", async (t) => {
  const context = await browser.newContext({ viewport: laptop });
  await countTaps(context);
  marta = await open(context, tavolo.link, "", "it");

  let ownAnswers = 0;
  const all = await tapsIn(marta, async () => {
    ids = await found(marta, { names: members, day: "now" });
    await press(marta, "Ci sono tutti");
    await marta.getByText("9 persone non hanno ancora detto").waitFor();
    await follow(marta, "Chiedi in privato");
    await marta.waitForURL(/people/);
    ownAnswers += await tapsIn(marta, () => askInPrivate(marta, answers));

    await marta.locator(".room-question button").click();
    ownAnswers += await tapsIn(marta, async () => {
      for (const name of Object.keys(answers)) await press(marta.getByRole("dialog"), name);
    });
    await press(marta, "Salva");
    await marta.locator(".console :focus").waitFor();
  });

  const taps = all - ownAnswers;
  t.diagnostic(`first evening: ${taps} taps, and ${ownAnswers} for the members' answers`);
  assert.ok(taps >= 10 && taps <= 15, `got ${taps} taps, want 10 to 15`);
});

test("The group agrees, votes, asks and is told, in three meetings", async () => {
  await beginItem("Gita di primavera");
  await agree(marta, { wording: "Si va al lago." });
  await press(activeItem(marta), "Impegno");
  await marta.getByLabel("Che cosa c'è da fare?").fill("Chiedere tre prezzi");
  await press(marta, "Scrivi l'impegno");
  await endMeeting(marta);

  await startMeeting("Secondo incontro");
  await press(marta, "Ci sono tutti");
  await press(marta.getByRole("group", { name: "Chiedere tre prezzi" }), "Fatto");
  await marta.getByText(/Anche la decisione è stata attuata\?.*al lago/).waitFor();
  await beginItem("La cassa comune");
  await openVote(marta, { question: "Comprare un calcetto?" });
  await press(marta, "Per alzata di mano");
  for (const name of ["Enzo", "Luca"]) await choose(marta.getByRole("group", { name, exact: true }), "Contro");
  await press(marta, "Tutti a favore");
  await press(marta, "Registra e chiudi la votazione");
  await activeItem(marta).getByText("Approvata").first().waitFor();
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

test("A task that was only a first step leaves its decision open", async () => {
  await toGroup(marta);
  await openOutcome("al lago");
  await becomes(() => text(marta), /Chiedere tre prezzi.*Fatto/s);
  assert.equal(await label(marta), "Approvata");
});

test("An invited evaluator reads each role by matter, and a reason within three taps", async (t) => {
  await toGroup(marta);
  await follow(marta, "Dipartimento e gestione");
  await marta.locator('main a[href$="/rights"]').click();
  await press(marta, "Crea l'invito");
  paola = await onNewLaptop(await marta.locator("#link").innerText());
  await paola.getByLabel("Come ti chiami?").fill("Paola");
  await paola.keyboard.press("Enter");
  await paola.getByLabel("Come ti chiami?").waitFor({ state: "detached" });
  await paola.locator("a.brand").click();

  await paola.locator('main a[href$="/audit"]').first().click();
  await follow(paola, /^Persone$/);
  await becomes(() => text(paola), /Qui non ci sono tutti/);
  const rows = await paola
    .locator(".everyone tbody tr")
    .evaluateAll((rows) =>
      rows.map((row) =>
        [...row.querySelectorAll("th, .came, .square")].map(
          (part) => part.textContent.replace(/.*: /, "") || part.classList[1],
        ),
      ),
    );
  const present = ["3 su 3", "none", "consultative", "decisive", "decisive"];
  assert.deepEqual(
    rows.map((row) => row.slice(1)),
    [present, present, present, ["2 su 3", "none", "absent", "decisive", "decisive"]],
  );
  for (const [person] of rows) assert.match(person, /^Persona \d{4}$/);
  await paola.getByRole("cell", { name: "Assente in 1 su 1", exact: true }).waitFor();
  await look(t, paola, "people");

  await follow(paola, rows[0][0]);
  await becomes(
    () => text(paola),
    /ad agosto.*Consultivo\s+C'era quando il gruppo ha deciso di fare una richiesta.*L'ultima parola è della direzione/s,
  );
  assert.doesNotMatch(await text(paola), new RegExp(Object.keys(answers).join("|")));
  await look(t, paola, "person");

  await follow(paola.getByRole("row", { name: /calcetto/ }), /Ha partecipato a una votazione/);
  await becomes(
    () => text(paola),
    /Ha partecipato a una votazione.*La regola di questa decisione.*Che cosa dice il registro/s,
  );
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
  await becomes(() => text(marta), /Oggetto: richieste.*ad agosto.*la doccia/s);
  await look(t, marta, "story-letter");
  await press(marta, "Stampa");
  director = await onNewLaptop(await marta.locator("#link").textContent());
  await follow(marta, "Torna al verbale");
  await becomes(() => text(director), /2 richieste in attesa di risposta/);
});

test("The director answers one wrongly, and corrects it", async () => {
  const august = director.getByRole("group", { name: "ad agosto" });
  await choose(august, /^No$/);
  await august.getByRole("textbox", { name: "Motivazione" }).fill("Manca l'idraulico.");
  await press(director, "Invia le risposte");
  await becomes(() => text(director), /Non accolta/);

  await follow(director, "Correggi una risposta");
  await august.getByText("Correggi la risposta").click();
  await august.getByLabel("Risposta errata, da ritirare").check();
  await choose(august, /^Sì$/);
  await august.getByLabel("Data da definire").check();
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

  await tellWhatHappened(/^È attuata/);
  await becomes(() => label(marta), "Attuata");
  await tellWhatHappened("Non è ancora attuata");
  await becomes(() => label(marta), "Accolta");
  await look(t, marta, "story-history");
});

test("A listed member enters by phone, proposes an item, and sends an apology", async (t) => {
  await toGroup(marta);
  await follow(marta, "Nuovo incontro");
  await marta.getByLabel("Giorno", { exact: true }).fill("2099-02-08");
  await marta.getByLabel("Ora di inizio").fill("15:00");
  await press(marta, "Prepara l'incontro");
  await marta.getByRole("heading", { name: "Incontro dell'8 febbraio" }).waitFor();
  await marta.getByLabel("Giorno", { exact: true }).fill("2099-02-15");
  await marta.getByLabel("Giorno", { exact: true }).blur();
  await marta.getByRole("heading", { name: "Incontro del 15 febbraio" }).waitFor();
  await marta.getByText("L'incontro è spostato").waitFor();
  await press(marta, "Copia l'invito");
  [, invitation] = /è spostato.*(http\S+)/s.exec(await marta.getByLabel("Il testo dell'invito").inputValue());

  ada = await (await browser.newContext({ viewport: phone })).newPage();
  await askToEnter(ada, invitation, "Ada");
  await letIn(marta, ids.group);
  await ada.getByRole("heading", { name: "Incontro del 15 febbraio" }).waitFor();
  await ada.getByText("Se cambi telefono").waitFor();
  await press(ada, "Non posso venire");
  await ada.getByText("Hai avvisato").waitFor();

  await toGroup(ada);
  await follow(ada, "Proponi un punto");
  await ada.locator("main textarea").fill("Un orto");
  await ada.locator("main [type=submit]").click();
  await ada.waitForURL(/items\?/);
  await toGroup(ada);
  for (const name of ["Annulla: posso venire", "Non posso venire"]) await press(ada, name);
  await becomes(() => text(ada), /15 febbraio.*Hai avvisato.*Da fare.*Leggi il verbale.*Le nostre richieste.*doccia/s);
  assert.doesNotMatch(await text(ada), /Un orto|Approva|ha detto la sua/);
  await look(t, ada, "story-start");

  await follow(ada, "Leggi il verbale: è scritto tutto bene?");
  await press(ada, "Sì, è andata così");
  await ada.getByText("Hai risposto: è andata così.").waitFor();

  await marta.reload();
  await becomes(() => text(marta), /Su carta per Bruno.*Ada propone un punto/s);
  await look(t, marta, "story-secretary");
  await follow(marta, "Ada propone un punto");
  await becomes(() => text(marta), /1 persona non può venire: Ada.*Un orto/s);
});

test("A later evening takes at most 22 taps, from the start page to the minutes", async (t) => {
  await toGroup(marta);
  const taps = await tapsIn(marta, async () => {
    await follow(marta, "15 febbraio");
    await press(marta, "Apri l'incontro");
    await press(marta, "Si fa oggi");
    await press(marta, "Ci sono tutti");
    await marta.getByRole("button", { name: "Lo approviamo" }).first().click();
    await beginItem("La festa");
    await agree(marta, { wording: "La festa è a giugno." });
    await beginItem("La cucina");
    await request("Comprare un forno.");
    await marta.getByRole("dialog").waitFor({ state: "detached" });
    await beginItem("Varie ed eventuali");

    await press(marta, "Chiudi l'incontro");
    await marta.getByLabel("Quando vi rivedete?").selectOption("Un altro giorno…");
    await marta.getByLabel("Giorno", { exact: true }).fill(dayIn(130));
    assert.doesNotMatch(await marta.getByRole("dialog").innerText(), /Varie/);
    await press(marta, "Chiudi e leggi il verbale");
    await marta.waitForURL(/\/minutes$/);
  });

  const onItsDay = taps - 1; // without the question about the day
  t.diagnostic(`later evening: ${onItsDay} taps`);
  assert.ok(onItsDay <= 22, `got ${onItsDay} taps, want at most 22`);
  assert.equal((await text(marta)).match(/Varie ed eventuali/g).length, 1, "the empty item stays open");
});

test("The minutes are sent, and the member reads them through either link", async (t) => {
  const [file] = await Promise.all([marta.waitForEvent("download"), follow(marta, "Scarica per Word")]);
  assert.match(file.suggestedFilename(), /^Verbale-\d{4}-\d\d-\d\d\.docx$/);

  await follow(marta, "Manda il verbale");
  await press(marta, "Prepara il messaggio");
  const [link] = /http\S+/.exec(await marta.locator("#message").innerText());
  assert.match(await text(marta), /da un telefono: Bruno, Enzo/);
  await look(t, marta, "story-send");
  await toGroup(marta);
  await marta.getByText("Manda il verbale al gruppo").waitFor({ state: "detached" });

  for (const address of [invitation, link]) {
    await ada.goto(address);
    await ada.getByRole("heading", { name: /^Verbale del/ }).waitFor();
    await becomes(() => text(ada), /Assenti giustificati\s+Ada.*La festa è a giugno/s);
    assert.equal(await ada.locator("#answer").count(), 0, "an absent member is asked");
  }
});

test("The absent member is led to the minutes, and reads a correction of approved ones", async (t) => {
  await toGroup(ada);
  await ada.getByRole("link", { name: /^Leggi il verbale Incontro del/ }).waitFor();

  await openOutcome("la doccia");
  await follow(marta, "Segnala un errore");
  await follow(marta, "Aggiungi una correzione");
  await marta.getByLabel("Che cosa è sbagliato").fill("Le docce rotte sono 2, dice Enzo.");
  await press(marta, "Aggiungi sotto il verbale");
  await marta.getByRole("checkbox", { name: "Enzo" }).waitFor();
  await look(t, marta, "story-correction");
  await press(marta, "Aggiungi sotto il verbale");
  await becomes(() => text(marta), /Riparare la doccia.*Nota aggiunta il giorno.*sono 2, dice Enzo.*Approvato/s);
  await look(t, marta, "story-corrected");

  await follow(ada, /^Decisioni$/);
  await follow(ada, "la doccia");
  await follow(ada, "Il verbale ha una nota aggiunta dopo");
  await becomes(() => text(ada), /sono 2, dice Enzo.*Qualcosa non va/s);
  await toGroup(ada);
  await ada.locator("#next ~ .row").first().click();
  await becomes(() => ada.locator(".since").innerText(), /Nota aggiunta al verbale del.*sono 2, dice Enzo/s);
  await look(t, ada, "story-correction-next");
});

test("A member without a phone reads her own year in the evaluator's form", async () => {
  const hanna = await signInByCard("Hanna");
  await hanna.goto(tavolo.base);
  await follow(hanna, "Il tuo ruolo");
  await becomes(() => text(hanna), /ad agosto.*Consultivo\s+C'eri quando il gruppo ha deciso di fare una richiesta/s);
  await hanna.close();
});

test("The group votes on slips, and a wrong total is noticed before the close", async (t) => {
  await toGroup(marta);
  await startMeeting("Incontro sulle chiavi");
  await press(marta, "Ci sono tutti");
  await beginItem("Le chiavi");
  await openVote(marta, { question: "Lasciare le chiavi al bar?", secret: "Su foglietti di carta" });

  await press(marta, "Conta i foglietti");
  await marta.getByLabel("Favorevoli").fill("6");
  await marta.getByLabel("Contrari").fill("2");
  await press(marta, "Avanti");
  await marta.getByText("Foglietti: 8. Persone segnate: 9.").waitFor();
  await marta.getByRole("checkbox", { name: "Mino" }).uncheck();
  await look(t, marta, "story-slips");
  await press(marta, "Avanti");
  await marta.getByText("Nessun foglietto da: Mino.").waitFor();
  await press(marta, "Sì, chiudi la votazione");
  await activeItem(marta).getByText("Approvata").first().waitFor();

  await endMeeting(marta);
  await becomes(
    () => text(marta),
    /al bar\?\s+Votazione a scrutinio segreto, su carta\. Favorevoli 6, contrari 2, astenuti 0/,
  );
});

test("After four months her phone is still signed in", async () => {
  const cookies = (await ada.context().cookies()).filter(({ expires }) => daysLeft(expires * 1000) > 122);
  await ada.context().close();
  await tavolo.stop();
  flags.push(...flagsFor(now() + 122 * day));
  await tavolo.start();
  const context = await browser.newContext({ viewport: phone, storageState: { cookies, origins: [] } });
  ada = await open(context, tavolo.base, "/");
  await becomes(() => text(ada), /Le nostre richieste/);
});

test("The secretary hands over and reads nothing afterwards, and her successor ends the group", async () => {
  await handOver(marta, ids.group, "Ada", { installation: true });
  await acceptInstallation(ada);

  for (const path of ["/", ids.group, `${ids.group}/decisions`, `${ids.path}/minutes`, `/w/${ids.workspace}/audit`]) {
    await marta.goto(tavolo.base + path);
    await read(marta);
    assert.doesNotMatch(await text(marta), /al lago|ad agosto|forno|Bruno|Prossimo incontro/, path);
  }
  await endGroup(ada, ids.group, "Il lavoro è finito.");
});
