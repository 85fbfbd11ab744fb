// A group asks people outside it a question, reads the result with them, and replies: on phones, without JavaScript, from the first question to the reply.
import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";
import { answerQuestions } from "./forms.mjs";
import { plainReader } from "./screens.mjs";
import { becomes, initiative, open, signIn, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

const phone = { javaScriptEnabled: false, viewport: { width: 360, height: 740 } };
let tavolo, browser, readable, facilitator, page; // the page is the facilitator's
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  readable = plainReader(browser);
  facilitator = await browser.newContext(phone);
  await signIn(facilitator, tavolo, { name: "Giulia" });
  page = await facilitator.newPage();
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// A live page that stays open would follow every change that later tests make.
const devices = [];
afterEach(() => Promise.all(devices.splice(0).map((context) => context.close())));
async function device(options) {
  devices.push(await browser.newContext(options));
  return devices.at(-1);
}

// press also waits for the page that a form leads to.
async function press(page, name) {
  await page.getByRole("button", { name, exact: true }).click();
  await page.waitForLoadState();
}

test("People outside the group answer, and read the result and the reply", async () => {
  await page.goto(`${tavolo.base}/w/${workspace}/i/${initiative}/questions?lang=it`);
  await page.getByRole("link", { name: "Nuovo questionario" }).click();
  await readable(facilitator, page.url(), "new");
  await page.getByLabel("Titolo", { exact: false }).fill("Il sabato");
  const forItem = page.getByLabel("Per quale punto servono le risposte?");
  await forItem.selectOption({ label: "Apertura del sabato" });
  const item = await forItem.inputValue();
  await page.getByLabel("Che cosa chiedete?").fill("Quando verresti?");
  await page.getByLabel("Le risposte tra cui scegliere, una per riga").fill("Di mattina\nDi <b>pomeriggio</b>");
  await press(page, "Aggiungi una domanda");
  await page.getByLabel("Che cosa chiedete?").nth(1).fill("Che cosa manca?");
  await page.getByLabel("Come si risponde?").nth(1).selectOption({ label: "Si scrive con parole proprie" });
  await page.getByLabel("Chi ha il link").check();
  await press(page, "Apri il questionario");
  const result = page.url().split("?")[0],
    link = await page.getByRole("link", { name: "Rispondi" }).getAttribute("href");
  await readable(facilitator, result, "open");

  // Six people answer on five phones: two of them share one. One changes the answer, and one skips the text.
  const own = await (await device({ ...phone, locale: "it" })).newPage();
  const answer = async (p, option, text) => {
    await p.getByLabel(option).check();
    await press(p, "Avanti");
    if (text) await p.getByLabel("Che cosa manca?").fill(text);
    await press(p, text ? "Invia le risposte" : "Salta");
    await p.getByText("Grazie. Le tue risposte sono arrivate.").waitFor();
  };
  await readable(own.context(), tavolo.base + link, "question");
  await own.goto(tavolo.base + link);
  await answer(own, "Di mattina");
  for (const [n, option] of ["Di mattina", "pomeriggio", "pomeriggio", "pomeriggio"].entries())
    await answerQuestions(await device(), tavolo.base + link, [option, `Un pulmino ${n + 1}`]);
  await press(own, "Cambia le risposte");
  await answer(own, "pomeriggio");
  await press(own, "Risponde un'altra persona");
  await answer(own, "Di mattina", "Il caffè");

  await page.goto(result);
  assert.doesNotMatch(
    await page.locator("main").textContent(),
    /pulmino|su 6/,
    "the group reads answers before the close",
  );
  await page.getByText("Chiudi prima, o annulla").click();
  await press(page, "Chiudi adesso");
  for (const p of [page, own]) {
    await p.goto(p === page ? result : tavolo.base + link);
    const text = await p.locator("main").innerText();
    assert.match(text, /Di mattina: 2 su 6/);
    assert.match(text, /Di <b>pomeriggio<\/b>: 4 su 6/);
    assert.match(text, /Il caffè/);
    assert.match(text, /Il gruppo deve ancora dire/);
  }
  await page.getByLabel("Ne facciamo una parte.").check();
  await page.getByLabel("Che cosa fate, e perché?").fill("Apriamo di pomeriggio da maggio.");
  await press(page, "Pubblica");
  await readable(facilitator, result, "result");

  // The item on the agenda of the meeting links to the result.
  const session = `${initiative}:next`;
  await tavolo.call("SessionService/PrepareSession", { workspace, session, title: { clear: "Il prossimo incontro" } });
  await tavolo.call("SessionService/SetAgenda", { workspace, session, items: [item] });
  await tavolo.call("SessionService/OpenSession", { workspace, session });
  const meeting = await device({
    storageState: await facilitator.storageState(),
    viewport: phone.viewport,
  });
  const agenda = await open(meeting, tavolo.base, `/w/${workspace}/s/${session}`, "it", ["agenda"]);
  await agenda.getByRole("link", { name: "Il sabato", exact: true }).click();
  await agenda.getByText("Apriamo di pomeriggio da maggio.").waitFor();

  await own.goto(tavolo.base + link);
  await own.getByText("Apriamo di pomeriggio da maggio.").waitFor();
  assert.equal((await own.goto(result)).status(), 401, "people outside the group read its own page");
  assert.equal(
    (await own.goto(`${tavolo.base}${link.slice(0, -4)}none`)).ok(),
    false,
    "another link opens the questions",
  );
});

// The facilitator types only the question. A participant finds it on the first screen.
test("Asking a group takes one tap, and answering takes three", async () => {
  const member = await device({ viewport: phone.viewport, locale: "it" });
  await signIn(member, tavolo, { name: "Pia", grant: "GRANT_TAKE_PART" });
  await page.goto(`${tavolo.base}/w/${workspace}/i/${initiative}/questions/new?lang=it`);
  await page.getByLabel("Che cosa chiedete?").fill("Apriamo anche la sera?");
  await press(page, "Apri il questionario");
  const home = await open(member, tavolo.base, "/", "it");
  await home.getByRole("link", { name: "Rispondi al questionario Apriamo anche la sera?" }).click();
  await home.getByLabel("Non so").check();
  await press(home, "Invia le risposte");
  await home.getByText("Grazie.", { exact: false }).waitFor();
});

// The organiser prints a sheet for each person. One of them answers on a phone without JavaScript, in easy Italian.
test("A person with a code on paper answers three questions, on one page each", async () => {
  await page.goto(`${tavolo.base}/w/${workspace}/i/${initiative}/questions/new?lang=it`);
  await page.getByLabel("Che cosa chiedete?").fill("Quante volte vieni?");
  await page.getByLabel("Come si risponde?").selectOption({ label: "Si scrive un numero" });
  for (const [n, text] of ["Ti trovi bene?", "Torni volentieri?"].entries()) {
    await press(page, "Aggiungi una domanda");
    await page
      .getByLabel("Che cosa chiedete?")
      .nth(n + 1)
      .fill(text);
    await page
      .getByLabel("Come si risponde?")
      .nth(n + 1)
      .selectOption({ label: "Quanto si è d'accordo" });
  }
  await page.getByLabel("Solo alcune persone").check();
  await page.getByText("Scegli le persone").click();
  await page.getByLabel("Quante persone fuori dal gruppo?", { exact: false }).fill("5");
  await press(page, "Apri il questionario");
  const result = page.url().split("?")[0];
  await page.getByRole("link", { name: "Stampa i fogli con il codice" }).click();
  await readable(facilitator, page.url(), "codes");
  await press(page, "Crea i fogli");
  const codes = await page.locator(".code-slips .paper-code").allInnerTexts();
  assert.equal(codes.length, 5);
  if (process.env.SHOTS) await page.screenshot({ path: `${process.env.SHOTS}/sheets.png`, fullPage: true });

  const person = await (await device({ ...phone, locale: "it" })).newPage();
  await person.goto(`${tavolo.base}/rispondi?lang=it-x-facile`);
  await person.getByRole("textbox").fill(codes[0].toLowerCase());
  await press(person, "Avanti");
  await person.getByLabel("Quante volte vieni?").fill("1");
  await press(person, "Avanti");
  await person.getByLabel("Abbastanza d'accordo").check();
  await press(person, "Avanti");
  await person.getByLabel("Per niente d'accordo").check();
  await press(person, "Invia le risposte");
  await person.getByText("Grazie.", { exact: false }).waitFor();
  for (const [n, code] of codes.slice(1).entries()) {
    const answers = [String(n + 2), "Abbastanza d'accordo", "Del tutto d'accordo"];
    await answerQuestions(await device(), `${tavolo.base}/rispondi`, answers, code);
  }
  await page.goto(result);
  await page.getByText("Chiudi prima, o annulla").click();
  await press(page, "Chiudi adesso");
  await readable(facilitator, result, "numbers");
  const text = await page.locator("main").innerText();
  assert.match(text, /La risposta a metà: 3\./);
  assert.match(text, /Quasi tutti: Abbastanza d'accordo/);
  assert.match(text, /Persone che hanno risposto: 5 su 5/);
});

// After a meeting with a decision, its participants answer with three taps and read the role that the record proves.
test("Participants say how much service users counted", async () => {
  const admin = await device(phone),
    session = `${initiative}:influence`,
    decision = `${session}:d1`;
  await signIn(admin, tavolo, { name: "Rita", grant: "GRANT_ADMINISTER", whole: true });
  const desk = await admin.newPage();
  await desk.goto(`${tavolo.base}/w/${workspace}/influence?lang=it`);
  await press(desk, "Comincia a chiedere");
  await desk.getByText("Le persone rispondono adesso.", { exact: false }).waitFor();
  await readable(admin, desk.url().split("?")[0], "influence");

  const member = await device(phone),
    { memberships } = await signIn(member, tavolo, { name: "Ugo", grant: "GRANT_TAKE_PART" }),
    { participant } = memberships.find((m) => m.initiative === initiative);
  const call = (method, request) => tavolo.call(method, { workspace, ...request });
  await call("SessionService/PrepareSession", { session, title: { clear: "L'incontro di ieri" } });
  await call("SessionService/OpenSession", { session });
  await call("SessionService/SeatParticipants", { session, seats: [{ participant }] });
  const item = `${initiative}:influence`;
  await call("ItemService/ProposeItem", { item, title: { clear: "Il pulmino" } });
  await call("DecisionService/PoseDecision", { decision, item, question: { clear: "Prendiamo il pulmino?" } });
  await call("DecisionService/WriteCharter", {
    decision,
    charter: { rule: { method: "METHOD_MAJORITY" }, electorate: { rule: "ELECTORATE_RULE_HERE" } },
  });
  await call("DecisionService/OpenVoting", { decision });
  await call("DecisionService/CastBallots", { decision, ballots: [{ participant, choice: "CHOICE_FOR" }] });
  await call("DecisionService/CloseVoting", { decision });
  await call("SessionService/CloseSession", { session });

  const over = await device({ storageState: await member.storageState(), viewport: phone.viewport });
  const meeting = await open(over, tavolo.base, `/w/${workspace}/s/${session}`, "it", []);
  await meeting.getByRole("link", { name: "Rispondi: sono 3 tocchi" }).click();
  await readable(over, `${tavolo.base}/w/${workspace}/s/${session}/influence`, "taps");
  for (const tap of ["Ha deciso con gli altri", "molto", "No"]) await press(meeting, tap);
  await meeting.getByText("Secondo il verbale", { exact: false }).waitFor();
  assert.equal(await meeting.getByRole("link", { name: "Perché?" }).count(), 1);
});

// Two people find themes in what a focus group said: both without JavaScript, and one of them with the
// keyboard only. They discuss the difference, record one list, and the group is asked about it.
test("Two people find themes, and the group rates them", async () => {
  const session = `${initiative}:focus`,
    item = `${initiative}:focus`,
    call = (method, request) => tavolo.call(method, { workspace, ...request });
  await call("SessionService/PrepareSession", {
    session,
    title: { clear: "Il gruppo del martedì" },
    kind: "SESSION_KIND_FOCUS_GROUP",
  });
  await call("SessionService/OpenSession", { session });
  await call("ItemService/ProposeItem", { item, title: { clear: "Come si sta al centro" } });
  const coders = [await device(phone), facilitator];
  const { memberships } = await signIn(coders[0], tavolo, { name: "Ada", grant: "GRANT_TAKE_PART" });
  const { participant } = memberships.find((m) => m.initiative === initiative);
  await call("SessionService/SeatParticipants", { session, seats: [{ participant }] });
  await call("SessionService/SetAgenda", { session, items: [item] });
  await call("ItemService/RecordContributions", {
    item,
    session,
    contributions: ["La sera sono solo", "Il bus non arriva", "Il sabato è chiuso", "Nessuno mi chiama"].map(
      (clear) => ({
        by: participant,
        kind: "CONTRIBUTION_KIND_STATEMENT",
        text: { clear },
      }),
    ),
  });
  await call("SessionService/CloseSession", { session });

  const [phonePage, desk] = [await coders[0].newPage(), page];
  await phonePage.goto(`${tavolo.base}/w/${workspace}/i/${initiative}/questions?lang=it`);
  await phonePage.getByRole("link", { name: "Il gruppo del martedì" }).click();
  const address = phonePage.url().split("?")[0];
  await phonePage.getByLabel("Scrivi il tema in poche parole").fill("Solitudine");
  await press(phonePage, "Salva e vai avanti");
  await readable(coders[0], address, "themes-assign");
  for (const theme of ["Trasporti", "Orari"]) {
    await phonePage.getByLabel("Oppure un altro tema", { exact: false }).fill(theme);
    await press(phonePage, "Salva e vai avanti");
  }
  await phonePage.getByLabel("Solitudine").check();
  await press(phonePage, "Salva e vai avanti");
  await press(phonePage, "Ho finito");
  await phonePage.getByText("Adesso tocca a un'altra persona", { exact: false }).waitFor();

  await desk.goto(`${address}?lang=it`);
  assert.doesNotMatch(await desk.locator("main").innerText(), /Solitudine|Trasporti/, "Giulia reads the themes of Ada");
  for (const theme of ["Isolamento", "Trasporti", "Trasporti", "Isolamento"]) {
    await desk.locator("#new").focus();
    await desk.keyboard.type(theme);
    await Promise.all([desk.waitForEvent("load"), desk.keyboard.press("Enter")]);
  }
  await press(desk, "Ho finito");
  await desk.getByText("Testi con lo stesso tema: 1 su 4", { exact: false }).waitFor();
  await readable(coders[0], address, "themes-compared");
  await desk.getByLabel("Solitudine = Isolamento").check();
  await press(desk, "Conta di nuovo");
  await desk.getByText("Testi con lo stesso tema: 3 su 4", { exact: false }).waitFor();
  await desk.getByLabel("Orari").last().check();
  await press(desk, "Salva i temi");
  await desk.getByText("Solitudine: 2 testi").waitFor();
  await readable(coders[1], address, "themes-recorded");
  const file = await coders[1].request.get(`${address}/texts.txt`);
  assert.match(await file.text(), /^\[1\] La sera sono solo\n\n\[2\] Il bus non arriva\n/);

  await desk.getByRole("link", { name: "Chiedi al gruppo", exact: false }).click();
  await desk.waitForLoadState();
  const statements = desk.getByLabel("Che cosa chiedete?");
  assert.deepEqual(await Promise.all([0, 1, 2].map((n) => statements.nth(n).inputValue())), [
    "Solitudine",
    "Trasporti",
    "Orari",
  ]);
  assert.equal(await desk.getByLabel("Come si risponde?").first().inputValue(), "3");
});

// A team with four peer workers rates three statements on phones, twice, and then votes on what stays. Two people share
// a tablet, one comes late, and one leaves early.
test("A team of eight rates statements and decides what stays", async () => {
  const session = `${initiative}:reflection`,
    at = `/w/${workspace}/s/${session}`,
    viewport = phone.viewport;
  await tavolo.call("SessionService/PrepareSession", { workspace, session, title: { clear: "Come lavoriamo" } });
  await tavolo.call("SessionService/OpenSession", { workspace, session });
  const call = (context, method, request) =>
    tavolo.callAs(context, `SessionService/${method}`, { workspace, session, ...request });
  // seated waits until reads show how many people are in the room.
  const seated = (n) =>
    becomes(async () => {
      const { seats = [] } = await tavolo.call("SessionService/GetSession", { workspace, session });
      return seats.filter((s) => s.present).length;
    }, n);
  const enter = async (name, constituency, { tablet, here = true } = {}) => {
    const context = tablet ?? (await device({ viewport, locale: "it" }));
    const grant = name === "Marta" ? "GRANT_FACILITATE" : "GRANT_TAKE_PART";
    const me = await signIn(context, tavolo, { name, constituency, grant, shared: tablet !== undefined }),
      { participant } = me.memberships.find((m) => m.initiative === initiative);
    if (here) await call(context, "SeatParticipants", { seats: [{ participant }] });
    return { context, participant };
  };
  const tablet = await device({ viewport: { width: 800, height: 1100 }, locale: "it" }),
    marta = await enter("Marta", "professional"),
    ada = await enter("Ada", "psw"),
    bruno = await enter("Bruno", "psw"),
    carla = await enter("Carla", "psw", { here: false }),
    elsa = await enter("Elsa", "user");
  await enter("Franco", "director", { tablet });
  await seated(5); // fewer than five people cannot be asked
  const lead = await open(marta.context, tavolo.base, at, "it", ["more", "lead"]),
    room = await open(ada.context, tavolo.base, at, "it", ["more", "decisions"]),
    beside = await ada.context.newPage(); // Ada follows links in a second tab, so that her room is loaded only once
  const target = async (name) => tavolo.base + (await room.getByRole("link", { name }).getAttribute("href"));

  // The group is warned if it has been asked often this month, which depends on the tests before.
  const openQuestions = async () => {
    await press(lead, "Apri il questionario");
    const anyway = lead.getByRole("button", { name: "Apri lo stesso" });
    await anyway.or(lead.getByText("Chiudi prima, o annulla")).waitFor();
    if (await anyway.count()) await anyway.click();
    await lead.getByText("Chiudi prima, o annulla").waitFor();
  };
  await lead.getByRole("link", { name: "Fai un questionario a chi è qui" }).click();
  await lead.getByLabel("Titolo", { exact: false }).fill("Tre frasi");
  for (const [n, text] of ["Ci ascoltiamo", "Decidiamo insieme", "Il mio lavoro conta"].entries()) {
    if (n) await press(lead, "Aggiungi una domanda");
    await lead.getByLabel("Che cosa chiedete?").nth(n).fill(text);
    await lead.getByLabel("Come si risponde?").nth(n).selectOption({ label: "Quanto si è d'accordo" });
  }
  await openQuestions();

  const yes = "Del tutto d'accordo",
    fair = "Abbastanza d'accordo",
    no = "Per niente d'accordo";
  const rate = async (page, degrees) => {
    for (const [n, degree] of degrees.entries()) {
      await page.getByLabel(degree, { exact: true }).check();
      await press(page, n < 2 ? "Avanti" : "Invia le risposte");
    }
    await page.getByText("Le tue risposte sono arrivate.", { exact: false }).waitFor();
  };
  const first = await target("Rispondi: Tre frasi");
  for (const { context } of [ada, bruno]) await answerQuestions(context, first, [yes, no, fair]);
  await answerQuestions(elsa.context, first, [fair, yes, yes]);
  await call(elsa.context, "UnseatParticipant", { participant: elsa.participant });

  const early = await carla.context.newPage();
  await early.goto(first); // she has not said that she is here
  await early.getByText("premi «Sono qui»", { exact: false }).waitFor();
  await early.getByRole("link", { name: "Torna all'incontro" }).click();
  await early.getByRole("link", { name: "Rispondi: Tre frasi" }).waitFor();
  await early.getByRole("button", { name: "Sono qui" }).first().click();
  await seated(5);
  await early.close();
  await answerQuestions(carla.context, first, [yes, no, yes]);

  await answerQuestions(tablet, first, [yes, yes, yes]);
  await enter("Gina", "psw", { tablet });
  const hans = await enter("Hans", "professional");
  await seated(7);
  await answerQuestions(tablet, first, [fair, no, yes]);
  for (const { context } of [hans, marta]) await answerQuestions(context, first, [yes, yes, fair]);

  const close = async () => {
    await lead.goto(`${tavolo.base}/w/${workspace}/i/${initiative}/questions`);
    await lead.getByRole("link", { name: "Tre frasi", exact: true }).first().click();
    await lead.getByText("Chiudi prima, o annulla").click();
    await press(lead, "Chiudi adesso");
    return lead.locator("main").innerText();
  };
  assert.match(
    await close(),
    /Persone che hanno risposto: 8 su 8\.[\s\S]*Il gruppo è d'accordo[\s\S]*Nel gruppo ci sono idee diverse/,
  );
  await beside.goto(await target("Leggi il risultato: Tre frasi"));
  await beside.getByText("Nel gruppo ci sono idee diverse.").waitFor();
  await beside.getByRole("link", { name: "Torna all'incontro" }).waitFor();

  // In the second round each statement has its first result above it. Elsa has left and is not asked.
  await lead.getByRole("link", { name: "Ripeti questo questionario" }).click();
  await openQuestions();
  const second = await target("Rispondi: Tre frasi");
  await beside.goto(second);
  const earlier = beside.locator("details.rest").first();
  assert.match(await earlier.innerText(), /Il gruppo è d'accordo\.[\s\S]*Del tutto d'accordo: 6 su 8/);
  assert.doesNotMatch(await earlier.innerText(), /Per niente/);
  if (process.env.SHOTS) await beside.screenshot({ path: `${process.env.SHOTS}/second-round.png`, fullPage: true });
  await rate(beside, [yes, no, yes]);
  await beside.getByRole("link", { name: "Torna all'incontro" }).waitFor();
  for (const context of [bruno.context, carla.context, tablet, hans.context])
    await answerQuestions(context, second, [yes, fair, yes]);
  assert.match(await close(), /Persone che hanno risposto: 5 su 7\./);
  if (process.env.SHOTS) await lead.screenshot({ path: `${process.env.SHOTS}/keep.png`, fullPage: true });

  await press(lead, "Portale all'incontro");
  await press(lead, "Apri la votazione");
  await room.getByText("Teniamo queste frasi?").first().waitFor();
  if (process.env.SHOTS) await room.screenshot({ path: `${process.env.SHOTS}/vote.png`, fullPage: true });
});
