// Past meetings are written in the notebook, by hand and from documents. The tests check what is then recorded.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { bring, button, confirmAll, previewed, record, recorded, rowOf, sheetOf } from "./past.mjs";
import { inspect, inspectInItalian, photograph, turn } from "./screens.mjs";
import { forgetStored, leaveAsReleased, storedWith } from "./stored.mjs";
import { becomes, initiative, open, signIn, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

const maxTaps = 15;
const group = `/w/${workspace}/i/${initiative}`;

let tavolo, browser, context, page;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
  await signIn(context, tavolo);
  page = await open(context, tavolo.base, `${group}/past`, "it");
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const onLaptop = () => page.setViewportSize({ width: 1280, height: 800 });
const look = async (name) => {
  await inspect(page, "it");
  await photograph(page, name);
  await onLaptop();
};
const begin = async (text, name = "verbale.txt") => {
  await forgetStored(page);
  await turn(page, `${group}/past`);
  await bring(page, { name, text });
};
const agreesUsually = () =>
  tavolo.call("InitiativeService/SetStandingRule", {
    workspace,
    initiative,
    rule: { method: "METHOD_AGREEMENT" },
    lastWord: "LAST_WORD_GROUP",
  });
const kind = (answer, words) => button(page, new RegExp(`^${answer}[^:]*: ${words}`));
const finish = async (tap) => recorded(tavolo, workspace, await record(page, tap));
const roles = ({ decisions }) => decisions.map(({ users }) => `${users.role} ${users.reason}`);
const ballots = ({ decisions }) => decisions.flatMap((d) => d.electorate.flatMap((e) => e.ballot ?? []));

test("by hand, the page names the one answer that a role still lacks", async () => {
  const sheet = sheetOf(page);
  const coffee = rowOf(page, "Compriamo la macchina.");
  await look("past-empty");
  await page.getByLabel("Giorno", { exact: true }).fill("2025-01-15");
  await button(page, "Aggiungi").click();
  await button(page, /^Una persona nuova/).click();
  await sheet.getByLabel("Nome", { exact: true }).fill("Mirto Selva, Pina Valle");
  await button(sheet, "Aggiungi").click();
  await sheet.waitFor({ state: "detached" });
  await page.getByLabel("Scrivi un altro punto").fill("Macchina del caffè");
  await page.keyboard.press("Enter");
  await page.getByLabel("Appunti: Macchina del caffè").fill("È rotta. Compriamo la macchina.");
  await button(page, "Si è votato").click();
  await sheet.getByLabel("Con quale esito?").selectOption("adopted");
  await look("past-vote");
  await button(sheet, "Scrivi la decisione").click();

  await button(page, "Registra l'incontro").click();
  await page.getByRole("link", { name: /se lo avete chiesto/ }).waitFor();
  await button(coffee, /^Lo decidiamo noi/).click();
  await button(coffee, /^Indica le parti/).click();
  await look("past-people");
  await sheet.getByLabel("La parte di chi non ne ha ancora una").selectOption("user");
  await button(sheet, "Fatto").click();
  await coffee.getByText("Come si è deciso?").waitFor();
  await page.reload();
  await button(page, /^Con una votazione/).click();
  await button(coffee, /^All'unanimità/).click();
  assert.deepEqual(await previewed(page), ["Decisionale"]);

  await button(page, "Siamo d'accordo").click();
  await sheet.getByLabel("Su che cosa?").fill("We take note of the director's decision.");
  await button(sheet, "Sì, ha deciso qualcun altro").click();
  assert.match(await sheet.getByLabel("Che cosa è stato deciso?").inputValue(), /^We take note/);
  await sheet.getByLabel("La direzione").check();
  await sheet.getByLabel("No, ci ha solo informati").check();
  await sheet.getByLabel("Un servizio").check();
  await button(sheet, "Scrivi la decisione").click();
  const draft = await storedWith(page, "HEARING_ONLY_TOLD");
  const minutes = await finish();
  assert.deepEqual(roles(minutes), ["decisive binding_vote", "none informed_only"]);
  assert.deepEqual(minutes.items[0].notes, ["È rotta. Compriamo la macchina."]);

  // If the response to the first attempt was lost, the draft is still there. Sending it again needs a reason.
  await forgetStored(page);
  await leaveAsReleased(page, ...draft);
  await turn(page, `${group}/past`);
  await button(page, "Registra l'incontro").click();
  await page.locator("#past-because-wrong").waitFor();
  await page.getByLabel("Perché cambi il verbale?").fill("Mancava una persona");
  const sent = page.waitForRequest(/ImportMinutes/);
  await record(page);
  assert.equal((await sent).postDataJSON().because, "Mancava una persona");
});

test("advice is advice, and a guest has no say", async () => {
  await begin(`Consulta del Centro di salute mentale
Verbale del 12 marzo 2026
Presenti: Lidia Monte (utente), Piero Valle (utente), Sandra Roccia (familiare), Ugo Prato (infermiere)

1. Nuovi orari dello sportello
La consulta esprime all'unanimità parere favorevole. La scelta spetta al direttore.`);
  await button(page, "Scrivi la regola").click();
  await sheetOf(page).getByLabel("Parliamo fino a trovare un accordo").check();
  await sheetOf(page).getByLabel("Il gruppo", { exact: true }).check();
  await button(sheetOf(page), "Salva").click();
  await page.getByText("Le risposte partono dalla regola del gruppo.").waitFor();

  await page.getByText(/parere favorevole\. La scelta spetta al direttore/).waitFor();
  await look("past-advice");
  await confirmAll(page);
  assert.deepEqual(await previewed(page), []);

  // On a slow line, the meeting is not recorded without the passage that was just tapped.
  const line = Promise.withResolvers();
  await page.route("**/ReadDocument", (route) => line.promise.then(() => route.continue()), { times: 1 });
  await button(page, /^Lo chiediamo/).click();
  await button(page, "Registra l'incontro").click();
  await page.getByRole("link", { name: /stava ancora leggendo/ }).waitFor();
  line.resolve();
  await rowOf(page, "La consulta esprime").waitFor();
  await button(page, "Registra l'incontro").click();
  await page.getByRole("link", { name: "Scegli che cosa riguarda." }).waitFor();
  await button(page, /^Un servizio/).click();
  assert.deepEqual(await previewed(page), ["Consultivo"]);
  assert.deepEqual(roles(await finish()), ["consultative advice_given"]);

  await begin(`Équipe del Centro diurno
Verbale del 9 aprile 2026
Presenti: Ugo Prato (infermiere), Vera Colle (psicologa), Nino Fiume (educatore)
Ospite, senza diritto di voto: Lidia Monte (utente)

1. Turni estivi
L'équipe approva all'unanimità i turni di agosto.`);
  await page.getByText(/Tutti i presenti, tranne .?Lidia Monte/).waitFor();
  await button(page, /^Lo decidiamo noi/).click();
  await confirmAll(page);
  assert.deepEqual(await previewed(page), ["Senza voce"]);
  await button(page, /^Cambia: L'équipe/).click();
  await sheetOf(page).getByText("Chi poteva decidere, e altro").click();
  await button(page.getByRole("group", { name: "Chi non decideva, ma ha detto la sua?" }), "Lidia Monte").click();
  await look("past-agreement");
  await button(sheetOf(page), "Nessuno era contrario").click();
  const minutes = await finish();
  assert.deepEqual([roles(minutes), ballots(minutes)], [["consultative voice_only"], []]);
});

test("a guest who comes twice is one guest, and gives service users no role", async () => {
  await agreesUsually();
  for (const [day, guest] of [
    [16, "Rina Poggio"],
    [23, "Rina Poggio (utente)"],
  ]) {
    await begin(`Verbale del ${day} aprile 2026
Presenti: Ugo Prato (infermiere), Vera Colle (psicologa)
Ospite, senza diritto di voto: ${guest}

1. Turni
Si decide di cambiare i turni.`);
    await kind("Lo decidiamo noi", "Si decide").click();
    await rowOf(page, "Si decide").locator(".past-users").waitFor();
    await confirmAll(page);
    assert.equal((await finish()).decisions[0].users.role, "none");
  }

  const { guests } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative });
  assert.equal(guests.filter(({ name }) => name === "Rina Poggio").length, 1);
});

test("three decisions in three wordings take at most 15 taps, and give one role", async (t) => {
  let taps = 0;
  const tap = (control) => {
    taps++;
    return control.click();
  };

  await agreesUsually();
  await forgetStored(page);
  await turn(page, `${group}/meetings`);
  await tap(page.getByRole("link", { name: "Scrivi un incontro passato" }));
  taps += 2; // the button that chooses a file, and the file
  await bring(page, {
    name: "cucina.txt",
    text: `Gruppo cucina
Verbale del 7 maggio 2026
Presenti: Lidia Monte (utente), Piero Valle (utente, con delega di Tina Bosco), Nino Fiume (educatore)

1. Conti
Si approva il rendiconto al 30/04/2026.

2. Orario
Tutti d'accordo: si cucina il martedì, ore 10-13.

3. Spesa
Si decide di fare la spesa al mercato.`,
  });
  await inspectInItalian(page);
  await photograph(page, "past-document");
  await onLaptop();

  for (const words of ["Si approva", "Tutti", "Si decide"]) await tap(kind("Lo decidiamo noi", words));
  await becomes(() => page.locator(".topic-outcomes > li").count(), 3);
  await confirmAll(page, tap);
  await tap(button(page, "Usa il testo come appunti"));
  assert.deepEqual(await previewed(page), ["Decisionale", "Decisionale", "Decisionale"]);
  await photograph(page, "past-ready");
  await onLaptop();
  const minutes = await finish(tap);
  t.diagnostic(`${taps} taps`);
  assert.ok(taps <= maxTaps, `got ${taps} taps, want at most ${maxTaps}`);

  assert.deepEqual(roles(minutes), ["decisive agreed", "decisive agreed", "decisive agreed"]);
  assert.deepEqual(minutes.items[2].notes, ["Si decide di fare la spesa al mercato."]);
  for (const d of minutes.decisions) {
    const [represented, ...others] = d.electorate.filter((elector) => elector.proxy);
    const holder = d.electorate.find(({ participant }) => participant === represented.proxy.to);
    assert.deepEqual([d.tally, d.present_count, d.electorate.length, others], [undefined, undefined, 4, []]);
    assert.deepEqual([represented.present, holder.present ?? true], [false, true]);
  }
});

test("each outcome takes one tap, and has no role before it", async () => {
  let taps = 3; // the link to this page, the button that chooses a file, and the file
  const tap = (control) => {
    taps++;
    return control.click();
  };

  await agreesUsually();
  await begin(`Consulta del Centro
Verbale del 14 maggio 2026
Presenti: Lidia Monte (utente), Piero Valle (utente), Olga Fonte (infermiera) e due familiari

1. Pensilina
Si decide di chiedere al Comune una pensilina.
2. Laboratorio
Olga Fonte ha deciso di chiudere il laboratorio.
3. Gita
Si decide di andare al lago.
4. Orari
La consulta approva il parere sugli orari con 2 voti favorevoli e 1 contrario.
5. Mensa
Sentita la consulta, è stato deciso di cambiare il menù.`);
  await tap(button(page, /^C'erano: Lidia Monte/));
  await page.getByText(/Forse c'erano: .?due familiari/).waitFor();
  assert.deepEqual(await previewed(page), []);
  await look("past-kinds");
  await tap(button(page, /^Togli: due familiari/));

  await tap(kind("Lo chiediamo", "Si decide di chiedere"));
  await tap(kind("Ha deciso qualcun altro, senza", "Olga Fonte"));
  await tap(kind("Lo decidiamo noi", "Si decide di andare"));
  await tap(kind("Lo chiediamo", "La consulta approva"));
  await tap(kind("È giusto", "La consulta approva")); // the totals that were read in it
  await tap(kind("Ha deciso qualcun altro, dopo", "Sentita"));
  await look("past-matters");
  await tap(kind("I piani del dipartimento", "Si decide di chiedere"));
  for (const words of ["Olga Fonte", "La consulta approva", "Sentita"]) await tap(kind("Un servizio", words));
  await becomes(
    async () => (await previewed(page)).join(" "),
    "Consultivo Senza voce Decisionale Consultivo Consultivo",
  );
  await confirmAll(page, tap);
  await look("past-kinds-answered");
  const minutes = await finish(tap);
  assert.equal(taps, 19);
  assert.deepEqual(
    minutes.decisions.map(({ charter }) => charter.matter),
    ["plans", "service", "group", "service", "service"],
  );

  assert.deepEqual(roles(minutes), [
    "consultative advice_given",
    "none informed_only",
    "decisive agreed",
    "consultative advice_given",
    "consultative advice_given",
  ]);
});

test("a row takes one member's request, another body, and whether others followed", async () => {
  await tavolo.call("InitiativeService/SetStandingRule", {
    workspace,
    initiative,
    rule: { method: "METHOD_AGREEMENT" },
    lastWord: "LAST_WORD_MANAGEMENT",
  });
  await begin(`Tavolo del Centro
Verbale del 21 maggio 2026
Presenti: Lidia Monte (utente), Piero Valle (utente), Ugo Prato (infermiere)

1. Sala
Piero chiede che la sala resti aperta il sabato.
2. Strada
Si chiede al Comune un lampione.
3. Mensa
Il direttore ha deciso di cambiare il menù.`);
  await kind("Lo chiede una persona", "Piero").click();
  await button(rowOf(page, "Piero chiede"), /^.?Piero Valle/).click();
  await kind("Lo chiediamo", "Si chiede").click();
  await button(rowOf(page, "Si chiede"), /^Un altro ente/).click();
  await page.getByLabel("Quale ente?").fill("Comune");
  await kind("Ha deciso qualcun altro, dopo", "Il direttore").click();
  await kind("Un servizio", "Il direttore").click();
  await button(rowOf(page, "Il direttore"), /^Sì/).click();
  await button(rowOf(page, "Il direttore"), /^In parte/).click();
  await confirmAll(page);
  await becomes(async () => (await previewed(page)).join(" "), "Consultivo Consultivo");
  await look("past-requests");

  const { decisions, participants } = await finish();
  const [request, toTown, menu] = decisions;
  assert.equal(participants.find(({ id }) => id === request.asked_by).name, "Piero Valle");
  assert.equal(request.users, undefined);
  assert.deepEqual([toTown.charter.only_advises, toTown.charter.ratifier], [true, "Comune"]);
  assert.equal(menu.charter.followed, "in_part");
});

test("doubtful votes are questions, and unknown votes stay unknown", async () => {
  await agreesUsually();
  await begin(`Verbale dell'incontro del 4 giugno 2026
Presenti: Lidia Monte, Piero Valle, Ugo Prato

1. Regole della cucina
L'assemblea approva le regole con 12 voti favorevoli e 2 contrari.
2. Panchina
La panchina nuova è approvata con 1 voto favorevole e 2 contrari.
3. Gita
Si decide di andare al lago. Favorevoli: Lidia Monte, Piero Valle; contrario Ugo Prato.
Via libera per i grembiuli nuovi.`);
  await kind("Lo decidiamo noi", "L'assemblea").click();
  await page.getByText("I voti sono 14, ma le persone sono 3. Sono davvero voti?").waitFor();
  await button(page, /^No, non sono voti/).click();
  await kind("Lo decidiamo noi", "La panchina").click();
  await kind("Lo decidiamo noi", "Si decide").click();
  await button(page, /^Approvata: La panchina/).click();
  await page.getByText("Il verbale dice: Approvata. I voti dicono: Respinta.").waitFor();
  await button(page, "Via libera per i grembiuli nuovi.").click();
  await button(page, "È una decisione o una richiesta").click();
  await button(rowOf(page, "Via libera"), /^Respinta/).click();
  await kind("Lo decidiamo noi", "Via libera").click();
  await confirmAll(page);
  await button(page, "Registra l'incontro").click();
  await page.getByRole("link", { name: /Scegli che cosa è giusto/ }).waitFor();
  await button(page, /^Vale il verbale: Approvata/).click();
  await rowOf(page, "La panchina").getByText("Chi ha votato?").waitFor();

  const minutes = await finish();
  assert.deepEqual(roles(minutes), [
    "decisive agreed",
    "other participation_unknown",
    "decisive binding_vote",
    "decisive agreed",
  ]);
  assert.deepEqual(ballots(minutes).sort(), ["against", "for", "for"]);
  assert.ok(minutes.decisions.every((d) => !d.tally && !d.present_count));

  const bench = `${initiative}:${minutes.session.id}:${minutes.decisions[1].id}`;
  await turn(page, `/w/${workspace}/d/${bench}?why=users%3Astrict`);
  await page.getByText("Il verbale non dice chi ha votato").first().waitFor();
  await photograph(page, "past-why");
  await onLaptop();
  assert.doesNotMatch(
    await page.locator("main").textContent(),
    /non è stato usato|nessuno lo ha usato|Votazione aperta|Votazione chiusa/,
  );

  await turn(page, `/w/${workspace}/d/${bench}`);
  await page.getByText("Le persone chiamate a decidere").first().waitFor({ state: "attached" });
  assert.doesNotMatch(await page.locator("main").textContent(), /0 su 0|erano pari|Nessun voto/);
});

test("nothing is filled in from a vote, a partial list or a planned hour", async () => {
  await agreesUsually();
  await begin(`Verbale del 18 giugno 2026
La riunione è convocata per le ore 15.
Presenti: Lidia Monte, Piero Valle, la Caposala
Assenti: Ugo Prato

Argomento\tDiscussione\tDecisione
Giornalino\tMancano i fondi per stampare ogni mese le copie per tutti i centri della zona.\tSi decide di uscire ogni due mesi.
Vacanza\tSe ne parla.\tSi vota: 5 per il mare, 2 per la montagna.
Orto\tPiove.\t`);
  const withoutOutcome = () =>
    page
      .getByRole("list", { name: /non ha(nno)? un esito/ })
      .getByRole("button")
      .allInnerTexts();
  const titles = async () => (await withoutOutcome()).map((title) => title.replace(/\p{Cf}/gu, "")).join();
  await becomes(titles, "Giornalino,Vacanza,Orto");
  assert.equal(await page.locator(".topic-outcomes > li").count(), 0);
  assert.equal(await page.getByRole("button", { name: "Lidia Monte", exact: true, pressed: true }).count(), 0);
  assert.equal(await page.getByLabel("Dalle ore", { exact: true }).inputValue(), "");
  await look("past-offers");

  await button(page, /^15:00/).click();
  await button(page, /^C'erano: Lidia Monte/).click();
  await button(page, /^Non c'erano: Ugo Prato/).click();
  await button(page, /^Togli: la Caposala/).click();
  await kind("Lo decidiamo noi", "Si decide").click();
  await kind("Lo decidiamo noi", "Si vota").click();
  await rowOf(page, "Si vota").getByText("Si è votato. I totali non si sanno.").waitFor();
  await becomes(titles, "Orto");
  await confirmAll(page);
  await look("past-without-outcome");

  const { session, items, participants } = await finish();
  assert.match(session.opened_at, /T(15:00|13:00:00Z)/);
  assert.deepEqual(
    items.map((item) => [item.title, [item.decisions ?? item.decision ?? []].flat().map((d) => d.question)]),
    [
      ["Giornalino", ["Si decide di uscire ogni due mesi."]],
      ["Vacanza", ["Si vota: 5 per il mare, 2 per la montagna."]],
      ["Orto", []],
    ],
  );
  assert.deepEqual(
    participants
      .filter((p) => p.present !== false)
      .map((p) => p.name)
      .sort(),
    ["Lidia Monte", "Piero Valle"],
  );
});

test("a document offers its days and lists, and an unreadable file changes nothing", async () => {
  const day = () => page.getByLabel("Giorno", { exact: true }).inputValue();
  await begin(
    "Circolo Aurora\nLodi, 18 luglio 2025\nPresenti:\nLeo Neri Baldi\nPia Conti Serra",
    "2025-07-21 note.txt",
  );
  await button(page, /^18 luglio 2025/).click();
  await button(page, /^C'erano: Leo Neri Baldi/).click();
  await page.getByRole("button", { name: "Pia Conti Serra", pressed: true }).waitFor();

  await button(page, "Usa un altro documento").click();
  for (const [name, bytes, says] of [
    ["foto.jpg", "\xff\xd8\xff\xe0", /immagine/],
    ["rotto.docx", "PK\x03\x04 rotto", /rovinato/],
    ["vecchio.doc", "\xd0\xcf\x11\xe0", /formato vecchio/],
  ]) {
    const buffer = Buffer.from(bytes, "latin1");
    await page.getByLabel("Scegli il file").setInputFiles({ name, mimeType: "application/octet-stream", buffer });
    await page.getByText(says).waitFor();
  }
  assert.equal(await day(), "2025-07-18");
  await button(page, "Butta via e ricomincia").click();
  await becomes(day, "");
  await button(page, "Torna a quello che avevi scritto").click();
  await becomes(day, "2025-07-18");

  await button(page, "Butta via e ricomincia").click();
  const [template] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("link", { name: "Excel" }).click(),
  ]);
  assert.equal(template.suggestedFilename(), "tavolo.xlsx");
  await bring(page, { name: "registro.csv", text: "Nome;12/04/2025;12/05/2025\nMirto Selva;A;P\nOlga Fonte;P;A\n" });
  await becomes(day, "2025-05-12");
  await button(page, "12 aprile 2025").click();
  await becomes(day, "2025-04-12");
  await page.getByText(/Assenti: .?Mirto Selva/).waitFor();
});

test("people who have long left keep their roles, and are no members", async () => {
  await agreesUsually();
  await begin(`Comitato
Verbale del 3 marzo 2022
Presenti: Alba Rupe (utente) Berto Riva (utente) Cleo Fossa (familiare)

1. Gita
Si decide all'unanimità di andare al mare.`);
  await kind("Lo decidiamo noi", "Si decide").click();
  await confirmAll(page);
  await button(page, "Registra l'incontro").click();
  await page.getByRole("link", { name: /è nel gruppo oggi/ }).click();
  await page.locator("#past-today:focus").waitFor();
  await button(page.locator("#past-today"), "Cleo Fossa").click();
  await page.getByText(/Non più nel gruppo: .?Alba Rupe.*Berto Riva/).waitFor();
  await look("past-former");
  assert.deepEqual(roles(await finish()), ["decisive agreed"]);

  await begin(`Comitato
Verbale del 7 aprile 2022
Presenti: Alba Rupe, Cleo Fossa

1. Gita
Si decide all'unanimità di andare in treno.`);
  await kind("Lo decidiamo noi", "Si decide").click();
  await confirmAll(page);
  assert.deepEqual(roles(await finish()), ["decisive agreed"]);

  const { participants } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative });
  const endOf = (name) => participants.find((p) => p.name === name).membershipEnd?.end;
  const undated = "MEMBERSHIP_END_UNDATED";
  assert.deepEqual(["Alba Rupe", "Berto Riva", "Cleo Fossa"].map(endOf), [undated, undated, undefined]);
  await page.goto(`${tavolo.base}${group}/membership`);
  assert.match(await page.locator("main").innerText(), /Alba Rupe.? – Non è più nel gruppo\n/);
});

test("a recorded vote keeps its totals when its text is tidied, and can be recounted and removed", async () => {
  const session = `${initiative}:pulmino`;
  const charter = { rule: { method: "majority" } };
  const vote = { present_count: 7, tally: { for: 6, against: 1 }, stated_outcome: "adopted" };
  const file = JSON.stringify({
    format: "tavolo-minutes/1",
    department: { id: workspace },
    initiative: { id: initiative, title: "Orari del Centro diurno" },
    session: { id: "pulmino", opened_at: "2024-03-12", closed_at: "2024-03-12", present_count: 7 },
    participants: [],
    items: [{ id: "pulmino", title: "Gite", decision: { id: "d1", question: "Il pulmno.", charter, ...vote } }],
  });
  await tavolo.call("MinutesService/ImportMinutes", { name: "pulmino.json", file: btoa(file) });
  await page.goto(`${tavolo.base}/w/${workspace}/s/${session}/minutes`);

  const votes = async () =>
    (await recorded(tavolo, workspace, session)).decisions.map(
      (d) => `${d.question} ${d.tally.for}-${d.tally.against}`,
    );
  const toForm = page.getByRole("link", { name: /^Correggi o togli/ });
  const save = async () => {
    await page.getByLabel("Perché la correggi?").fill("Ricopiato male.");
    await button(page, "Salva la correzione").click();
  };

  await page.getByRole("link", { name: "Correggi appunti e presenze" }).click();
  await toForm.waitFor();
  await look("past-correct-row");
  await toForm.click();
  await page.getByLabel("Il testo", { exact: true }).fill("Si approva il pulmino.");
  await look("past-correct");
  await save();
  await becomes(async () => (await votes()).join(), "Si approva il pulmino. 6-1");

  await toForm.click();
  await page.getByLabel("Favorevoli").fill("1");
  await page.getByLabel("Contrari").fill("6");
  await page.getByLabel("L'esito scritto nel verbale").selectOption("rejected");
  await save();
  await becomes(async () => (await votes()).join(), "Si approva il pulmino. 1-6");

  await toForm.click();
  await page.locator("summary", { hasText: "Togli dal verbale" }).click();
  await page.getByLabel("Perché la togli?").fill("Era di un altro incontro.");
  await button(page, "Sì, togli la decisione").click();
  await becomes(async () => (await votes()).length, 0);
});

test("votes by name wait for the attendance", async () => {
  await begin(`Verbale del 9 luglio 2026
Presenti: Lidia Monte, Piero Valle, Ugo Prato, la Caposala

1. Corso
Si approva il corso di cucina. Favorevoli: Lidia Monte, Piero Valle. Contrari: Ugo Prato.`);
  await kind("Lo decidiamo noi", "Si approva").click();
  await page.getByRole("alert").getByText("Prima segna chi c'era").waitFor();

  await button(page, /^C'erano: Lidia Monte/).click();
  await button(page, /^Togli: la Caposala/).click();
  await kind("Lo decidiamo noi", "Si approva").click();
  await rowOf(page, "corso di cucina").waitFor();
  await confirmAll(page);
  assert.deepEqual(ballots(await finish()).sort(), ["against", "for", "for"]);
});
