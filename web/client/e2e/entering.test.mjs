// From the first link to a prepared meeting, with several people in several browsers: coming in by link and by code, consents refused, a shared tablet,
// a device signed out, an agenda put in order by keyboard and by hand. Every screen on the way is looked at once, with its forms open; the way in, in every language.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { admitByName } from "./entering.mjs";
import { inspectInEachLanguage, inspectInItalian, listen, photograph, settled, turn } from "./screens.mjs";
import { becomes, open, startBrowser, startTavolo, until } from "./tavolo.mjs";

let tavolo, browser, lead, ada, invitation, at;
let leadPage, adaPage; // they stay open from one test to the next
const complaints = [];

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo({ demo: false }), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const person = async (options = {}) => {
  const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, reducedMotion: "reduce", ...options });
  context.on("page", (page) => complaints.push(listen(page)));
  return context;
};

// look inspects a screen as it stands, and leaves it in Italian.
async function look(t, page, name, inspect = inspectInItalian) {
  await settled(page);
  await t.test(name, () => inspect(page, (text) => t.diagnostic(`${name}: ${text}`)));
  await photograph(page, name);
  await page.setViewportSize({ width: 1280, height: 900 });
}

const choose = (page, name, answer) => page.getByRole("group", { name }).getByText(answer, { exact: true }).click();
const said = (page, text) => page.locator(".announcer", { hasText: text }).waitFor();
const group = () => {
  const [, workspace, initiative] = /\/w\/([^/]+)\/s\/([^:]+):/.exec(at);
  return { workspace, initiative };
};
const secretOf = (link) => link.slice(link.indexOf("#") + 1);

test("Nobody is here yet: the first screen says what this is, and the way in forgives", async (t) => {
  ada = await person();
  const page = adaPage = await open(ada, tavolo.base, "/", "it");
  await settled(page);
  await page.getByText("Non c'è ancora nessuno.").waitFor();
  await look(t, page, "home-outside");
  await page.getByRole("link", { name: "Entra" }).click();
  await page.getByRole("heading", { level: 1, name: "Entra in Tavolo" }).waitFor();
  await page.getByLabel("Il tuo codice").fill("k7m");
  await page.getByRole("button", { name: "Avanti" }).click();
  await until("the focus to be on what is wrong", () => page.evaluate(() => document.activeElement?.classList.contains("problem")));
  await becomes(() => page.getByLabel("Il tuo codice").getAttribute("aria-invalid"), "true");
  await becomes(() => page.getByLabel("Il tuo codice").inputValue(), "K7M", "what was typed stays");
  await page.getByLabel("Il tuo codice").fill("k7m 2qx");
  await page.getByRole("button", { name: "Avanti" }).click();
  await page.getByRole("alert").getByText("Non c'è un invito con questo link o codice.").waitFor();
  await page.getByRole("link", { name: "Tavolo", exact: true }).click();
  await page.getByLabel("Il tuo codice").fill("k7m 2qx"); // from the first screen it is looked at on the next
  await page.getByRole("button", { name: "Avanti" }).click();
  await page.getByText("Hai un altro codice?").waitFor();
  await page.getByRole("alert").getByText("Non c'è un invito con questo link o codice.").waitFor();
  await becomes(() => page.locator("main").getByRole("button").allInnerTexts().then((all) => all.join()), "Avanti", "the same code once more is no way out");
  await page.goto(`${tavolo.base}/w/none/s/none:none`); // who may not see it is led to the way in
  await page.getByText("Per vedere quella pagina serve un invito.").waitFor();
  assert.match(page.url(), /\/enter\?back=/);
  await page.getByLabel("Il tuo codice").fill("k7m");
  await page.getByRole("button", { name: "Avanti" }).click();
  await page.locator(".problem").first().waitFor();
  await look(t, page, "enter-code", inspectInEachLanguage);
});

test("By the first link: a name, a workspace, an initiative, a seat, a session", async (t) => {
  lead = await person();
  const page = leadPage = await open(lead, tavolo.base, tavolo.link.slice(tavolo.base.length), "it");
  await page.getByText("Sei la prima persona.").waitFor();
  assert.equal(new URL(page.url()).hash, "", "the secret is out of the address");
  await look(t, page, "enter-first");
  await page.getByRole("button", { name: "Comincia" }).click();
  await page.getByRole("link", { name: "Manca il nome." }).click();
  await becomes(() => page.evaluate(() => document.activeElement?.id), "name");
  await page.getByLabel("Come ti chiami?").fill("Giulia");
  await lead.route(/AccountService\/Enter/, (r) => r.abort());
  await page.getByRole("button", { name: "Comincia" }).click();
  await page.getByRole("alert").getByText("Tavolo non risponde.").waitFor();
  await becomes(() => page.getByLabel("Come ti chiami?").inputValue(), "Giulia", "what was typed survives");
  await lead.unroute(/AccountService\/Enter/);
  await page.getByRole("button", { name: "Comincia" }).click();

  await page.getByText("Ciao, Giulia.").waitFor();
  await look(t, page, "home-first");
  await page.getByRole("button", { name: "Comincia senza un gruppo" }).click();
  await page.getByLabel("Nome del dipartimento").fill("Salute mentale di Vallechiara");
  const deletes = page.getByLabel("Cancella i dati delle persone dopo il tempo proposto");
  assert.equal(await deletes.isChecked(), false, "only a tap decides how long data are kept");
  await deletes.check();
  await page.getByRole("button", { name: "Crea", exact: true }).click();
  await page.getByRole("button", { name: "Indica la regione" }).click();
  await page.getByLabel("Regione o provincia autonoma").selectOption("Veneto");
  await page.getByRole("button", { name: "Salva", exact: true }).click();
  const founded = await until("the region", async () => (await tavolo.call("WorkspaceService/ListWorkspaces", {})).workspaces.find((w) => w.region === "Veneto"));
  const { rules } = await tavolo.call("WorkspaceService/GetRetention", { workspace: founded.id });
  assert.deepEqual(rules.map((r) => r.months), [6, 24, 12, 24]);
  await page.getByRole("button", { name: "Nuovo gruppo in Salute mentale di Vallechiara" }).click();
  await becomes(() => page.evaluate(() => document.activeElement?.labels?.[0]?.textContent), "Titolo", "the focus goes to the form");
  await page.getByLabel("Titolo", { exact: true }).fill("Orari del Centro diurno");
  await choose(page, "Di che cosa si tratta?", "Altra area");
  await choose(page, "A che punto siete?", "Si pensa come farlo");
  await page.getByRole("button", { name: "Crea il gruppo" }).click();

  await page.getByRole("heading", { level: 1, name: "Tre passi per cominciare" }).waitFor();
  assert.match(page.url(), /\/w\/w-[0-9a-f]{10}\/i\/i-[0-9a-f]{10}$/, "an address says nothing");
  await page.getByRole("link", { name: "Entra nel gruppo" }).click();
  await page.getByRole("button", { name: "Entra nel gruppo" }).click();
  await said(page, "Ora fai parte del gruppo.");

  await page.getByRole("link", { name: "Incontri", exact: true }).click();
  await page.getByRole("link", { name: "Nuovo incontro" }).click();
  await page.getByLabel("Titolo", { exact: true }).fill("Primo incontro");
  await page.getByLabel("Giorno", { exact: true }).fill("2099-03-05");
  await page.getByLabel("Ora di inizio").fill("17:30");
  await page.getByLabel("Durata in minuti").fill("60");
  await page.getByLabel("Luogo", { exact: true }).fill("Sala grande");
  await photograph(page, "initiative-new-session");
  await page.setViewportSize({ width: 1280, height: 900 });
  await page.getByRole("button", { name: "Prepara l'incontro" }).click();
  await page.getByRole("heading", { level: 1, name: "Primo incontro" }).waitFor();
  at = new URL(page.url()).pathname;
  await becomes(() => page.getByLabel("Ora di inizio").inputValue(), "17:30");
});

test("An invitation: link, code and a sheet for the wall", async (t) => {
  const page = leadPage;
  await turn(page, at.replace(/\/s\/([^:]+):.*/, "/i/$1/settings/invitations"));
  await page.getByRole("button", { name: "Invita", exact: true }).click();
  await page.getByLabel("A che cosa inviti").selectOption({ label: "Primo incontro" });
  await page.getByRole("button", { name: "Crea l'invito" }).click();
  const link = page.getByLabel("Link da mandare");
  await link.waitFor();
  await until("the focus to be on the sheet", () => page.evaluate(() => document.activeElement?.textContent.startsWith("Entra: ")));
  await becomes(() => page.locator("img.qr").evaluate((i) => i.complete && i.naturalWidth > 0), true, "the square is drawn");
  invitation = { link: await link.inputValue(), code: (await page.locator(".big-code").innerText()).replace(/\s/g, "") };
  assert.match(invitation.code, /^[2-9A-Z]{6}$/);
  await look(t, page, "poster");
  await page.emulateMedia({ media: "print" });
  assert.ok(await page.locator("img.qr").isVisible() && await page.getByText(invitation.link).isVisible());
  assert.ok(!await page.locator(".big-code").isVisible(), "the sheet outlasts the short code");
  assert.ok(!await page.getByRole("heading", { name: "Partecipanti" }).isVisible(), "only the sheet is printed");
  await photograph(page, "poster-print");
  await page.emulateMedia({ media: "screen" });
});

// enters fills in the way in.
async function enters(page, name) {
  await page.getByLabel("Come ti chiami?").fill(name);
  await page.getByRole("button", { name: "Entra", exact: true }).click();
}

test("One comes in by the code, another by the link, with a name and nothing else", async (t) => {
  const page = adaPage;
  await page.goto(tavolo.base);
  await page.getByLabel("Il tuo codice").fill(` ${invitation.code.slice(0, 3).toLowerCase()} ${invitation.code.slice(3)}`);
  await page.getByRole("button", { name: "Avanti" }).click();
  await page.getByText("Salute mentale di Vallechiara").waitFor();
  assert.deepEqual([await page.locator("main form input:not([type=checkbox])").count(), await page.locator("main input[type=radio]").count()], [1, 0], "one answer is needed");
  await look(t, page, "enter-invited", inspectInEachLanguage);
  await enters(page, "Ada");
  await admitByName(tavolo, group(), "Ada");
  await page.getByRole("heading", { level: 1, name: "Primo incontro" }).waitFor();
  await page.getByLabel("Ada: la tua pagina").waitFor();

  const bruno = await person({ viewport: { width: 360, height: 740 } });
  const phone = await open(bruno, tavolo.base, `/enter%23${secretOf(invitation.link)}`, "it"); // as Outlook's Safe Links changes it
  assert.equal(phone.url(), `${tavolo.base}/enter`, "the secret stays in the address");
  await enters(phone, "Bruno");
  await admitByName(tavolo, group(), "Bruno");
  await phone.getByRole("heading", { level: 1, name: "Primo incontro" }).waitFor();
  await phone.getByLabel("Bruno: la tua pagina").click();
  await phone.getByRole("link", { name: "Il tuo profilo" }).click();
  await phone.getByRole("link", { name: /^Cambia ?: Dati per la ricerca/ }).click();
  const chosen = (group) => phone.getByRole("group", { name: group }).locator("input:checked").getAttribute("value");
  await phone.getByRole("group", { name: "Chi valuta e chi fa ricerca" }).waitFor();
  assert.equal(await phone.locator("input[type=radio]:checked[value=no], input[type=radio]:checked[value=yes]").count(), 0, "nothing is answered that was not asked");
  await choose(phone, "Chi valuta e chi fa ricerca", "Sì");
  await phone.getByRole("button", { name: "Salva" }).click();
  await said(phone, "Salvato.");
  await phone.reload();
  await phone.getByRole("link", { name: /^Cambia ?: Dati per la ricerca/ }).click();
  await becomes(() => chosen("Chi valuta e chi fa ricerca"), "yes");
  await bruno.close();
});

test("Items are proposed, judged with a reason, and put in order by keyboard and by hand", async (t) => {
  const one = adaPage;
  const propose = async (title, minutes) => {
    await one.getByLabel("Di che cosa vuoi parlare?").fill(title);
    await one.getByLabel("Minuti che servono").fill(minutes);
    await one.getByRole("button", { name: "Proponi", exact: true }).click();
    await said(one, `Proposto: ${title}`);
    await becomes(() => one.getByLabel("Di che cosa vuoi parlare?").inputValue(), "");
  };
  await one.getByText("Scopo e durata").click();
  for (const [title, minutes] of [["La porta sul retro", "20"], ["Il pranzo", "30"], ["Una gita a giugno", "15"]]) await propose(title, minutes);
  await becomes(() => one.getByRole("button", { name: /^Accogli/ }).count(), 0, "who takes part does not judge");
  await look(t, one, "prepare-participant");

  const page = leadPage;
  await turn(page, at);
  await page.getByRole("button", { name: "Non accogliere: Una gita a giugno" }).click();
  await page.getByRole("textbox", { name: "Motivo" }).fill("Ne parla già il gruppo gite.");
  await page.getByRole("button", { name: "Non accogliere", exact: true }).last().click();
  await said(page, "Non accolto: Una gita a giugno");
  for (const title of ["La porta sul retro", "Il pranzo"]) {
    await page.getByRole("button", { name: `Accogli: ${title}` }).click();
    await page.getByRole("textbox", { name: "Motivo" }).fill("Riguarda tutti.");
    await page.getByRole("button", { name: "Accogli in questo incontro" }).click();
    await said(page, `Accolto: ${title}`);
  }
  const order = (p) => p.locator("ol.items > .item .item-title").allInnerTexts();
  await until("the agenda", async () => (await order(page)).join() === "La porta sul retro,Il pranzo");
  await page.getByText("I punti prendono 50 minuti. Restano 10 minuti su 60.").waitFor();

  await page.getByRole("button", { name: "Altro: Il pranzo" }).click();
  await page.getByRole("button", { name: "Cambia: Il pranzo" }).click();
  await page.getByLabel("Di che cosa vuoi parlare?").first().fill("Il pranzo insieme");
  await page.getByLabel("Minuti che servono").first().fill("50");
  await page.getByRole("button", { name: "Salva" }).click();
  await page.getByText("sono 10 di troppo").waitFor();
  await page.getByText("1 testo di prima").click();
  await page.getByText("Le parole di chi ha proposto.").waitFor();

  for (const [button, place] of [["Sposta su", 1], ["Sposta giù", 2], ["Sposta su", 1]]) {
    await page.getByRole("button", { name: `${button}: Il pranzo insieme` }).focus();
    await page.keyboard.press("Enter");
    await said(page, `Il pranzo insieme: ora al posto ${place} su 2.`);
    await becomes(() => page.evaluate(() => document.activeElement?.getAttribute("aria-label")), `${button}: Il pranzo insieme`, "the focus goes along");
  }
  await until("the order at the other's", async () => (await order(one)).join() === "Il pranzo insieme,La porta sul retro");

  await page.locator(".grip").first().scrollIntoViewIfNeeded();
  const from = await page.locator(".grip").first().boundingBox(), to = await page.locator(".items > .item").nth(1).boundingBox();
  await page.mouse.move(from.x + 20, from.y + 20);
  await page.mouse.down();
  await page.mouse.move(from.x + 20, to.y + to.height - 10, { steps: 5 });
  await page.mouse.up();
  await until("the order by hand", async () => (await order(one)).join() === "La porta sul retro,Il pranzo insieme");

  await one.getByRole("button", { name: "Altro: La porta sul retro" }).click();
  await one.getByRole("button", { name: "Aggiungi un documento a: La porta sul retro" }).click();
  await one.getByLabel("Che cosa è").fill("Pianta del piano terra");
  await one.getByLabel("Link del documento").fill("javascript:alert(1)");
  await one.getByRole("button", { name: "Aggiungi", exact: true }).click();
  await one.getByText("Il link non va bene.").first().waitFor();
  await one.getByLabel("Link del documento").fill("https://example.org/pianta.pdf");
  await one.getByRole("button", { name: "Aggiungi", exact: true }).click();
  await page.getByRole("link", { name: "Pianta del piano terra" }).waitFor();

  await propose("Le sedie", "5");
  await page.getByRole("button", { name: "Non accogliere: Le sedie" }).click();
  await page.getByRole("button", { name: "Non accogliere", exact: true }).last().click();
  await page.getByText("Manca il motivo.").first().waitFor();
  await look(t, page, "prepare");
  await Promise.all([turn(page, "/me"), turn(one, "/me")]); // no page follows the session any more
});

test("Two people share a tablet, and each sees their own page", async (t) => {
  const tablet = await person({ viewport: { width: 800, height: 1100 } });
  const page = await open(tablet, tavolo.base, `/enter/#${secretOf(invitation.link)}`, "it");
  await enters(page, "Carla"); // without a word that others use it too
  await admitByName(tavolo, group(), "Carla");
  await page.getByLabel("Carla: la tua pagina").waitFor();
  await page.waitForURL((url) => !url.pathname.startsWith("/enter")); // her name comes first, and her own move would overtake the next
  const { code } = await tavolo.call("AccountService/Invite", { ...group(), uses: 1 });
  await page.goto(`${tavolo.base}/enter#${code}`); // the link would lead Carla straight in
  await page.getByRole("button", { name: "Sono Carla" }).waitFor();
  await becomes(() => page.locator("main .btn-primary").allInnerTexts().then((all) => all.join()), "Entra");
  await page.getByLabel("Come ti chiami?").fill("carla"); // whoever types the name that is there is asked, and takes no second seat
  await page.getByRole("button", { name: "Entra", exact: true }).click();
  await page.getByRole("heading", { name: "Sei Carla?" }).waitFor();
  await page.getByRole("button", { name: "Sì, sono io" }).click();
  await page.waitForURL((url) => !url.pathname.startsWith("/enter")); // her name was there before
  await page.goto(`${tavolo.base}/enter#${code}`);
  await page.getByRole("button", { name: "Sono Carla" }).waitFor();
  await photograph(page, "enter-shared");
  const stale = await open(tablet, tavolo.base, "/me?show=data", "it"); // Carla's page stays open in another tab
  const sent = [];
  page.on("request", (r) => sent.push({ url: r.url(), person: r.headers()["tavolo-person"] }));
  await enters(page, "Dario");
  await page.getByLabel("Dario: la tua pagina").waitFor();
  const [entry, ...later] = sent.slice(sent.findIndex((r) => r.url.endsWith("/Enter")));
  assert.deepEqual(later.filter((r) => r.person === entry.person), [], "no request on the way in names Carla");
  await stale.getByLabel("Carla: la tua pagina").waitFor(); // the browser did not tell this tab that it is shown again
  await stale.getByRole("button", { name: "Che cosa succede, se lo chiedo" }).click();
  await stale.getByLabel("Ho capito").check();
  await stale.getByRole("button", { name: "Sì, cancella i miei dati" }).click();
  await said(stale, "Ora su questo dispositivo c'è Dario.");
  await stale.getByLabel("Dario: la tua pagina").waitFor();
  assert.equal(await stale.getByText(/Tavolo cancella i tuoi dati (il |l')/).count(), 0, "nobody is forgotten");
  await page.getByRole("button", { name: "Passa a…" }).click();
  await page.getByRole("button", { name: "Carla", exact: true }).click();
  await page.getByLabel("Carla: la tua pagina").waitFor();
  await stale.evaluate(() => dispatchEvent(new PageTransitionEvent("pageshow", { persisted: true })));
  await stale.getByLabel("Carla: la tua pagina").waitFor();
  await turn(stale, "/me?show=side");
  await stale.getByLabel("Sono un familiare").check();
  await stale.getByLabel("Lavoro anche per il dipartimento").check();
  await look(t, stale, "me-side");
  await turn(stale, "/me?show=data");
  await stale.getByRole("button", { name: "Che cosa succede, se lo chiedo" }).click();
  await stale.getByLabel("Ho capito").waitFor();
  await stale.getByRole("button", { name: "Passa a…" }).waitFor();
  await look(t, stale, "me-shared");
  await stale.close();
  await page.getByRole("button", { name: "Passa a…" }).click();
  await page.keyboard.press("Escape");
  await becomes(() => page.evaluate(() => document.activeElement?.textContent), "Passa a…");
  await page.getByRole("button", { name: "Passa a…" }).click();
  await page.getByRole("button", { name: "Nessuno, per ora" }).click();
  await until("nobody to be there", async () => await page.getByLabel(/la tua pagina/).count() === 0);
  await page.getByRole("button", { name: "Passa a…" }).click();
  await page.getByRole("button", { name: "Dario", exact: true }).click();
  await page.getByLabel("Dario: la tua pagina").waitFor();
  await tablet.close();
});

test("Whoever asks to be forgotten reads what it means first, and stops it on another device", async () => {
  const page = adaPage, yes = page.getByRole("button", { name: "Sì, cancella i miei dati" });
  const opens = page.getByRole("button", { name: "Che cosa succede, se lo chiedo" });
  await turn(page, "/me?show=data");
  await opens.click();
  await yes.click();
  await page.getByText("Segna la casella, se lo vuoi davvero.").first().waitFor(); // one tap does nothing
  await photograph(page, "forgetting");
  await page.getByLabel("Ho capito").check();
  await yes.click();
  await page.getByText(/Tavolo cancella i tuoi dati (il |l')/).waitFor();
  const { link } = await tavolo.callAs(ada, "AccountService/MakeWayBack", {}), elsewhere = await person();
  await tavolo.callAs(elsewhere, "AccountService/ComeBack", { words: secretOf(link) });
  const other = await open(elsewhere, tavolo.base, "/", "it");
  await other.getByText(/Tavolo cancella i tuoi dati (il |l')/).waitFor();
  await photograph(other, "forgetting-elsewhere");
  await other.getByRole("button", { name: "No, voglio restare" }).click();
  await said(other, "Resti. Non si cancella nulla.");
  await page.reload();
  await opens.waitFor();
  await elsewhere.close();
});

test("A device is signed out from its owner's page, and is led to the way in", async () => {
  const page = adaPage;
  await turn(page, "/me");
  await page.getByRole("link", { name: /^Cambia ?: Nome$/ }).click();
  await page.getByLabel("Come ti chiami?").fill("Ada B.");
  await page.getByRole("button", { name: "Cambia nome" }).click();
  await page.locator("main").getByText("Ada B.").waitFor();
  await page.getByRole("link", { name: "Se perdi o cambi il telefono" }).click();
  await page.getByRole("button", { name: "Esci da qui" }).click();
  await page.getByText("Qui non è entrato nessuno.").waitFor();
  await page.goto(`${tavolo.base}${at}`);
  await page.getByText("Per vedere quella pagina serve un invito.").waitFor();
});

test("Whoever runs it ends an invitation and opens the decisions; at home the next meeting stands first", async (t) => {
  const page = leadPage;
  const settings = (part) => turn(page, at.replace(/\/s\/([^:]+):.*/, `/i/$1/settings/${part}`));
  await settings("publication");
  await page.getByRole("radio", { name: "Sì", exact: true }).check();
  await page.getByRole("button", { name: "Salva" }).click();
  await page.locator(".summary-list").getByText("Le decisioni le può leggere chiunque.", { exact: true }).waitFor();
  await turn(page, at.replace(/\/s\/([^:]+):.*/, "/i/$1/people"));
  await page.getByRole("link", { name: /Bruno/ }).first().click();
  const erases = page.getByRole("link", { name: /^Cancella i dati di .?Bruno/ });
  await erases.waitFor();
  await photograph(page, "person");
  await erases.click();
  const chosen = page.getByRole("combobox", { name: "Chi", exact: true }).locator("option:checked");
  assert.match(await chosen.textContent(), /Bruno/);
  await page.getByLabel("Perché", { exact: true }).fill("Lo ha chiesto con una lettera");
  await look(t, page, "erasure");
  await page.getByRole("button", { name: "Cancella i suoi dati", exact: true }).click();
  await said(page, /Succederà (il |l')\d/);
  await settings("invitations");
  await page.getByRole("button", { name: /^Ritira: / }).click();
  await page.getByText("Nessun invito, per ora.").waitFor();
  await turn(page, "/");
  await page.getByRole("heading", { name: "Prossimo incontro" }).waitFor();
  await page.locator("#next ~ .row", { hasText: "Primo incontro" }).waitFor();
  await page.getByRole("link", { name: "Dipartimento e gestione" }).click();
  await page.getByRole("button", { name: "Nuovo gruppo in Salute mentale di Vallechiara" }).click();
  await page.getByRole("group", { name: "A che punto siete?" }).waitFor();
  await look(t, page, "home");
  const gone = adaPage; // she has signed out
  await gone.goto(`${tavolo.base}/enter#${secretOf(invitation.link)}`);
  await gone.getByText("Questo invito non vale più").waitFor();
  await look(t, gone, "enter-gone");
  // A refusal on purpose, a line cut on purpose, and an empty page that may keep nothing.
  assert.deepEqual(complaints.flat().filter((c) => !/ERR_FAILED|status of 400|localStorage. property from .Window/.test(c)), [], "the browser has nothing to complain about");
});
