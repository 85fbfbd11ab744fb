// The notebook beyond an ordinary evening: no word is lost, the other outcomes, and what members say about agreements.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { day, timeIn } from "./clock.mjs";
import { foundCommittee, hasCopy, laptop, phone } from "./committee.mjs";
import { activeItem, agree, fromMenu, notesOf, openVote, readNotes, turnTo, writeNotes } from "./console.mjs";
import { inspect, photograph, tidy, turn } from "./screens.mjs";
import { storedWith } from "./stored.mjs";
import { becomes, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const titles = ["Gita di primavera", "La macchina del caffè", "Navetta del sabato", "Turni in cucina"];
const [trip, coffee, shuttle, kitchen] = titles;

let tavolo, browser, committee, meeting, call, lead, olga, olgaPage;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  committee = await foundCommittee(tavolo, browser);
  ({ call } = committee);
  olga = await committee.join("Olga");
  meeting = await committee.hold(titles);
  [lead, olgaPage] = await Promise.all([meeting.show(committee.marta), meeting.show(olga, phone)]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const press = (where, name) => where.getByRole("button", { name, exact: true }).click();
const sheet = () => lead.getByRole("dialog");
const recorded = (text) => until(`the notes to have "${text}"`, async () => (await meeting.notes()).includes(text));
const itemView = async (title) => (await meeting.view()).items.find((item) => item.title === title);

test("Typing in a later item moves the phones, and correcting an earlier one does not", async () => {
  await writeNotes(lead, coffee, "Mino dice che è rotta.\n");
  await olgaPage.getByRole("heading", { level: 2, name: coffee }).waitFor();

  await writeNotes(lead, trip, "Si va al lago.\n");
  await recorded("Si va al lago.");
  assert.equal((await meeting.view()).currentItem, meeting.items[1]);
});

test("The log grows with paragraphs, not with keys", async () => {
  const sequence = async () => Number((await meeting.view()).sequence);
  const before = await sequence();
  await lead.keyboard.type("Si parte alle nove dalla stazione.\n");
  await recorded("Si parte alle nove dalla stazione.");
  assert.equal((await sequence()) - before, 1);
});

test("A hand and a signal appear without moving the text or the caret", async () => {
  await call("SessionService/SetCurrentItem", { session: meeting.session, item: meeting.items[1] });
  const field = notesOf(lead, coffee);
  const position = () =>
    field.evaluate((e) => `${Math.round(e.getBoundingClientRect().top)} ${e === document.activeElement}`);

  for (const size of [phone, laptop]) {
    await lead.setViewportSize(size);
    await field.click();
    const before = await position();
    await press(olgaPage, "Alza la mano");
    await press(olgaPage, "Non ho capito");
    await lead.getByText("1 persona non ha capito.").waitFor();
    await lead.getByRole("button", { name: "Dai la parola a Olga" }).waitFor();
    await becomes(position, before, `the notes moved at ${size.width} px`);

    if (size === phone) {
      await inspect(lead, "it");
      await tidy(lead, "notebook-signals");
    }
    await press(lead, "Spiegato");
    await press(olgaPage, "Abbassa la mano");
    await lead.locator(".console-side button").first().waitFor({ state: "detached" });
  }
  await lead.setViewportSize(laptop);
});

test("An unfinished paragraph survives a closed tab and a crash", async () => {
  await writeNotes(lead, trip, "Scritto prima di chiudere");
  await storedWith(lead, "Scritto prima di chiudere");
  await lead.close();
  lead = await meeting.show(committee.marta);
  await recorded("Scritto prima di chiudere");

  // A crash sends no pagehide, so only the draft on the device has the words. This device has no service worker, which
  // could crash with the page and hold up the next one.
  const device = { context: await browser.newContext() };
  await device.context.addCookies(await committee.marta.context.cookies());
  await lead.close();
  lead = await meeting.show(device);
  await writeNotes(lead, trip, "\nScritto prima del guasto");
  await storedWith(lead, "Scritto prima del guasto");
  const crashed = lead.waitForEvent("crash");
  const devtools = await lead.context().newCDPSession(lead);
  devtools.send("Page.crash").catch(() => {});
  await crashed;
  await lead.close();
  lead = await meeting.show(device, laptop, `${meeting.path}/minutes`);
  await recorded("Scritto prima del guasto");
  await device.context.close();
  lead = await meeting.show(committee.marta);
});

test("Notes survive a killed server and a reload", async () => {
  await until("the copy of the page", () => hasCopy(lead, "Scritto prima del guasto"));
  await tavolo.kill();
  await writeNotes(lead, trip, "\nScritto </script> senza il server\n");
  await lead.getByText("Salvato qui").waitFor();
  await lead.reload();
  assert.match(await readNotes(lead, trip), /del guasto\nScritto <\/script> senza il server$/);

  await tavolo.start();
  await recorded("Scritto </script> senza il server");
  await lead.getByText("Salvato", { exact: true }).waitFor();
});

test("A member takes the notes, and two people typing lose nothing", async () => {
  await fromMenu(lead, "Fai scrivere un'altra persona");
  await press(sheet(), "Olga");
  await notesOf(olgaPage, coffee).click();
  await activeItem(olgaPage).getByText("Salvato").waitFor();

  await writeNotes(lead, coffee, " Da un mese.");
  await writeNotes(olgaPage, coffee, " Perde acqua.\n");
  await recorded("Mino dice che è rotta. Perde acqua.");
  await lead.keyboard.type("\nCosta 90 euro.\n");

  const both = "Mino dice che è rotta. Perde acqua.\nMino dice che è rotta. Da un mese.\nCosta 90 euro.";
  for (const page of [lead, olgaPage]) await becomes(async () => (await readNotes(page, coffee)).trim(), both);
});

test("A refused entry keeps its words", async () => {
  await olga.context.setOffline(true);
  await olgaPage.keyboard.type("Parole arrivate tardi\n");
  await press(lead, "Facilito di nuovo io");
  await until("the lead to return", async () => !(await meeting.view()).lead?.participant);
  await olga.context.setOffline(false);

  const refused = olgaPage.locator(".refused-entry", { hasText: "Parole arrivate tardi" });
  await olgaPage.getByRole("button", { name: "Alza la mano" }).waitFor();
  await refused.waitFor();
  await olgaPage.reload();
  await press(refused, "Togli");
  await refused.waitFor({ state: "detached" });
});

test("The projector shows the notes without a refused name", async () => {
  const wall = await meeting.show(committee.marta, laptop, `${meeting.path}/projector`);
  await press(wall, "Mostra gli appunti");
  await wall.getByText(/^Una persona dice che è rotta. Da un mese./).waitFor();
  assert.doesNotMatch(await wall.locator("main").innerText(), /Mino/);
  await photograph(wall, "notebook-wall");
  await wall.close();
});

test("An agreement below the quorum is refused, and asked again with its words", async () => {
  const { initiative } = committee;
  const setQuorum = (count) =>
    call("InitiativeService/SetStandingRule", {
      initiative,
      rule: { method: "METHOD_AGREEMENT", quorum: { count } },
      lastWord: "LAST_WORD_GROUP",
    });
  await press(lead.locator(".attendance"), "Franca");
  await press(lead.locator(".attendance"), "No, non c'era");

  // The sheet cannot know of a quorum that is set while the laptop has no connection.
  await lead.context().setOffline(true);
  await agree(lead, { wording: "Compriamo una macchina." });
  await setQuorum(10);
  await lead.context().setOffline(false);

  const refused = lead.locator(".refused-entry", { hasText: "Compriamo una macchina." });
  await refused.waitFor();
  await photograph(lead, "notebook-refused");
  await press(lead.locator(".attendance"), "Franca");
  await press(refused, "Riprova");
  await press(sheet(), "Nessuno è contrario");
  await until("the agreement", async () => (await itemView(coffee)).decisions?.length === 1);
  assert.equal(await refused.count(), 0);
  await setQuorum(2);
});

test("Changing an agreement shows what outsiders read", async () => {
  await press(lead, "Cambia: Compriamo una macchina.");
  await sheet().getByLabel("Su che cosa?").fill("Enzo compra una macchina nuova.");
  await sheet().getByText("«[…] compra una macchina nuova.»").waitFor();
  await photograph(lead, "notebook-outsiders");
  await sheet().getByLabel("Su che cosa?").fill("Compriamo una macchina nuova.");
  await sheet().getByRole("radio", { name: "Un servizio" }).check();
  await press(sheet(), "Salva");

  const wordings = async () => (await itemView(coffee)).decisions.map((d) => d.summary.wording).join();
  await becomes(wordings, "Compriamo una macchina nuova.");
});

test("After an agreement, taking a person off asks whether they left", async () => {
  // The agreement keeps its quorum of ten. So the room is asked again, under today's rule.
  const { id: first } = (await itemView(coffee)).decisions[0];
  await press(lead, "Cambia: Compriamo una macchina nuova.");
  await press(sheet(), "Togli dal verbale");
  await agree(lead, { wording: "Compriamo una macchina nuova.", kind: "Un servizio" });
  const second = async () => (await itemView(coffee)).decisions?.find(({ id }) => id !== first)?.id;
  await until("the second agreement", second);

  const decision = await second();
  const roleOf = async (name) => {
    const { participant: who } = (await meeting.view()).seats.find((seat) => seat.name === name);
    return (await call("RoleService/ListRoles", { decision, who })).decisions[0].roles[0].role;
  };
  const attendance = lead.locator(".attendance");

  await press(attendance, "Enzo");
  await attendance.getByText("Enzo c'era per le decisioni prese finora?").waitFor();
  await inspect(lead, "it");
  await tidy(lead, "notebook-left");
  await press(attendance, "Sì, ma ora non c'è più");
  await press(attendance, "Giorgio");
  await press(attendance, "No, non c'era");
  await press(sheet(), "Salva");

  await becomes(() => roleOf("Giorgio"), "none");
  assert.equal(await roleOf("Enzo"), "decisive");
});

test("A task starts from the notes, and can go to an absent member", async () => {
  await writeNotes(lead, coffee, "\nChiedere un preventivo.");
  await press(activeItem(lead), "Impegno");
  await press(sheet(), "Giorgio");
  await press(sheet(), "Scrivi l'impegno");
  await becomes(async () => (await meeting.view()).tasks?.[0]?.text, "Chiedere un preventivo.");

  await press(lead.locator(".attendance"), "Enzo via prima");
  await press(lead.locator(".attendance"), "Giorgio");
});

test("Someone else decided: the sheet asks whether the group was heard", async () => {
  await turnTo(lead, shuttle);
  await press(activeItem(lead), "Ha deciso qualcun altro");
  await sheet().getByLabel("Che cosa è stato deciso?").fill("La navetta non si fa.");
  await sheet().getByRole("radio", { name: "La direzione" }).check();
  await photograph(lead, "notebook-elsewhere");
  await press(sheet(), "Scrivi la decisione");
  await sheet().getByRole("link", { name: "Di' se prima ha chiesto il vostro parere." }).waitFor();
  await sheet().getByRole("radio", { name: "No, ci ha solo informati" }).check();
  await sheet().getByRole("radio", { name: "Un servizio" }).check();
  await press(sheet(), "Scrivi la decisione");
  await activeItem(lead).getByText("Ha deciso la direzione. Ha solo informato il gruppo.").waitFor();
  await olgaPage.getByText("Decisa da altri").first().waitFor();
  await olgaPage.close();

  await press(lead, "Cambia: La navetta non si fa.");
  await press(sheet(), "Togli dal verbale");
  await until(
    "the decision to go",
    async () =>
      !(await itemView(shuttle)).decisions?.some(
        (d) => d.outcome === "OUTCOME_ADOPTED" && d.phase === "DECISION_PHASE_CLOSED",
      ),
  );
});

test("An open questionnaire is offered for closing, and then shows its answers", async () => {
  const questionnaire = `${committee.initiative}:q1`;
  await call("QuestionnaireService/OpenQuestionnaire", {
    questionnaire,
    item: meeting.items[2],
    title: { clear: "Serve una navetta?" },
    anonymity: "ANONYMITY_NAMED",
    respondents: "RESPONDENTS_GROUP",
    closesAt: timeIn(day),
    questions: [{ kind: "QUESTION_KIND_TEXT", text: { clear: "Perché?" } }],
  });
  const answers = [{ question: "q1", text: { clear: "Il sabato non c'è il bus." }, by: olga.participant }];
  const submitted = { workspace, questionnaire, respondent: olga.participant, answers };
  await tavolo.callAs(olga.context, "QuestionnaireService/SubmitAnswers", submitted);

  await press(activeItem(lead), "Siamo d'accordo");
  await sheet().getByText("Ha risposto 1 persona. È ancora aperto.").waitFor();
  await press(sheet(), "Chiudi il questionario");
  await sheet().locator(".heard").waitFor({ state: "detached" });
  await press(sheet(), "Annulla");
  await activeItem(lead).getByText("Il sabato non c'è il bus.").waitFor();
  await photograph(lead, "notebook-source");
});

test("A show of hands starts with all in favour, and keeps a member's own vote", async () => {
  await openVote(lead, { question: "Chiedere una navetta?" });
  const { id: decision } = (await itemView(shuttle)).decisions.at(-1);
  const ballots = [{ participant: olga.participant, choice: "CHOICE_AGAINST" }];
  await tavolo.callAs(olga.context, "DecisionService/CastBallots", { workspace, decision, ballots });

  await press(lead, "Per alzata di mano");
  await lead.getByRole("group", { name: "Olga" }).getByText("Ha votato dal suo telefono").waitFor();
  await lead.getByRole("group", { name: "Irene" }).getByRole("radio", { name: "Astensione" }).check();
  await tidy(lead, "hands");
  await press(lead, "Tutti a favore");
  await lead.getByText("Favorevoli 8, contrari 0, astenuti 1.").waitFor();
  await inspect(lead, "it");
  await tidy(lead, "hands-counted");
  await press(lead, "Registra e chiudi la votazione");

  await lead.locator(".came-out").waitFor();
  const { tally } = await call("DecisionService/GetDecision", { decision });
  assert.deepEqual([tally.for, tally.against, tally.abstain].map(Number), [8, 1, 1]);
});

test("A postponed item passes to the meeting that the closing sheet prepares", async () => {
  await lead.setViewportSize(laptop);
  await turnTo(lead, kitchen);
  await press(activeItem(lead), "Ne riparliamo");
  await press(activeItem(lead), "Annulla");
  await press(activeItem(lead), "Siamo d'accordo");
  await press(sheet(), "Qualcuno non è d'accordo");
  await inspect(lead, "it");
  await photograph(lead, "notebook-disagree");
  await sheet()
    .getByRole("button", { name: /^Ne riparliamo/ })
    .click();
  await until("the postponement", async () => (await itemView(kitchen)).postponed);

  await press(lead, "Chiudi l'incontro");
  await sheet().getByText(`1 punto resta aperto e passa al prossimo incontro: «${kitchen}».`).waitFor();
  await sheet().getByLabel("Quando vi rivedete?").selectOption({ index: 1 });
  await press(sheet(), "Chiudi e leggi il verbale");
  await lead.waitForURL(/\/minutes$/);

  const { sessions } = await call("InitiativeService/GetInitiative", { initiative: committee.initiative });
  const { items } = await call("SessionService/GetSession", { session: sessions.at(-1).id });
  assert.deepEqual(
    items.map((item) => item.title),
    [kitchen],
  );
});

test("A member says beneath the minutes that it was not so, and changes nothing yet", async () => {
  const page = await meeting.show(olga, phone);
  await turn(page, "/");
  await page.getByRole("link", { name: "Leggi il verbale: è scritto tutto bene?" }).click();
  const question = page.locator("#answer");
  await question.getByText("Decisione nostra. Riguarda un servizio.").waitFor();
  assert.match(await question.innerText(), /Ma siete in pochi/);
  await inspect(page, "it");
  await tidy(page, "member-question");

  await press(question, "Sì, è andata così");
  await question.getByText("Cambia la risposta").click();
  await press(question, "No, non tutto");
  await press(question, "Invia");
  await question.getByText("Scegli almeno una cosa.").waitFor();
  await question.getByLabel("Compriamo una macchina nuova.").check();
  await inspect(page, "it");
  await tidy(page, "member-denial");
  await press(question, "Invia");
  await question.getByText("Hai risposto che non è andata così: «Compriamo una macchina nuova.»").waitFor();

  await turn(page, "/");
  await page.getByRole("link", { name: "L'ultimo verbale" }).waitFor();
  assert.equal(await page.getByText("Leggi il verbale").count(), 0);
  assert.equal((await itemView(coffee)).decisions[0].answers, undefined, "totals before the minutes come up");
  assert.deepEqual((await meeting.view()).approvedBy, []);
  await page.close();
});

test("A denied agreement comes back when its minutes come up", async () => {
  const next = await committee.hold([]);
  await lead.goto(tavolo.base + next.path);
  const row = lead.locator(".since li", { hasText: "Compriamo una macchina nuova." });
  await row.getByText("Qualcuno dice che non è andata così.").waitFor();
  assert.doesNotMatch(await row.innerText(), /\d/, "totals below five answers");
  await inspect(lead, "it");
  await tidy(lead, "notebook-denied");

  const { decision, itemTitle } = (await next.view()).previousAgreements.find(({ answers }) => answers.anyDenied);
  for (const state of ["visible", "detached"]) {
    await press(row, "Ne parliamo oggi");
    await notesOf(lead, itemTitle).waitFor({ state });
  }

  const label = async () => (await call("DecisionService/GetDecision", { decision })).summary.label;
  await press(row, "Chiedi di nuovo");
  await press(lead, "Nessuno è contrario");
  await row.getByText("Chiesto di nuovo oggi. Nessuno era contrario.").waitFor();
  await becomes(label, "replaced");

  const [{ id }] = (await next.view()).items[0].decisions;
  const own = { workspace, session: next.session, participant: olga.participant };
  const { agreements } = await tavolo.callAs(olga.context, "DecisionService/ListOwnAgreements", own);
  assert.deepEqual(
    agreements.map((a) => [a.decision, a.confirmed, a.summary.kind, a.summary.matter]),
    [[id, undefined, "decision", "MATTER_SERVICE"]],
  );

  await call("DecisionService/TakeBackOutcome", { decision: id });
  await becomes(label, "questioned");
  await lead.close();
  await call("SessionService/CloseSession", { session: next.session });
});
