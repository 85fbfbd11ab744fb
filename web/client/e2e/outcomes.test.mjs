// The sheets of an item's outcomes: the three kinds, one member's request, an answer on the spot, and tasks.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { foundCommittee, hasCopy, laptop, phone, withoutOfflineCopy } from "./committee.mjs";
import { activeItem, finishVote, turnTo } from "./console.mjs";
import { inspect, photograph } from "./screens.mjs";
import { unsentOn } from "./stored.mjs";
import { becomes, holds, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const title = "Il Centro diurno";
const asked = "Lo chiediamo / È il nostro parere";
const service = "Un servizio";
const plans = "I piani del dipartimento";
const addTask = "Impegno: chi lo fa, entro quando";
const whatToDo = "Che cosa c'è da fare?";

let tavolo, browser;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// holdMeeting opens a notebook with one item. `writer` returns who takes the notes, if it is not the facilitator.
async function holdMeeting(t, name, { size = laptop, lastWord, offline = false, writer } = {}) {
  const committee = await foundCommittee(tavolo, browser, name);
  const { call, initiative } = committee;
  if (lastWord) {
    await call("InitiativeService/SetStandingRule", { initiative, rule: { method: "METHOD_AGREEMENT" }, lastWord });
  }
  const person = writer ? await committee.join(writer) : committee.marta;
  const meeting = await committee.hold([title]);
  if (writer) {
    const handOver = { workspace, session: meeting.session, participant: person.participant };
    await tavolo.callAs(committee.marta.context, "SessionService/HandOverLead", handOver);
  }
  if (!offline) await withoutOfflineCopy(person.context);

  const page = await meeting.show(person, size);
  t.after(() => person.context.close());
  await turnTo(page, title);
  const sheet = page.getByRole("dialog");
  const press = (name, where = sheet) => where.getByRole("button", { name, exact: true }).click();
  const members = await committee.members();

  return {
    committee,
    meeting,
    page,
    sheet,
    press,
    choose: (name) => sheet.getByRole("radio", { name, exact: true }).check(),
    row: (text) => page.locator(".topic-outcomes > li", { hasText: text }).first(),
    begin: async (wording) => {
      await press("Siamo d'accordo", activeItem(page));
      await sheet.getByLabel("Su che cosa?").fill(wording);
    },
    beginTask: async (text) => {
      await press(addTask);
      await sheet.getByLabel(whatToDo).fill(text);
    },
    look: async (picture) => {
      await inspect(page, "it");
      await photograph(page, picture);
      await page.setViewportSize(size);
    },
    // recorded waits until the server has everything, and returns the outcomes and the tasks that were not dropped.
    recorded: async () => {
      await sheet.waitFor({ state: "detached" });
      await until("the entries to be sent", async () => (await unsentOn(page)).length === 0);
      await page.getByText("Da salvare").first().waitFor({ state: "detached" });

      const { items, tasks = [] } = await meeting.view();
      const nameOf = (who) => members.find((member) => member.participant === who).name;
      return {
        outcomes: (items[0].decisions ?? []).filter((d) => d.phase !== "DECISION_PHASE_STRUCK"),
        tasks: tasks
          .filter((task) => task.end !== "TASK_END_DROPPED")
          .map((task) => ({ ...task, names: [task.participant, ...(task.others ?? [])].map(nameOf).join() })),
      };
    },
  };
}

test("A task has its own words, and its page asks whether the decision is done too", async (t) => {
  const { committee, page, sheet, press, row, begin, look, recorded } = await holdMeeting(t, "task");
  const [wording, prices] = ["Compriamo una macchina nuova.", "Chiedere tre prezzi"];
  await begin(wording);
  assert.ok(await sheet.getByRole("radio", { name: "Lo decidiamo noi" }).isChecked(), "the usual rule chooses");
  for (const name of [addTask, "Enzo", "Ada", "Nessuno è contrario"]) await press(name);
  await sheet.getByRole("link", { name: "Scrivi che cosa c'è da fare." }).waitFor();
  await sheet.getByLabel(whatToDo).fill(prices);
  await press("Nessuno è contrario");
  await row(prices).getByText("Enzo e Ada.").waitFor();
  const [{ id: decision }] = (await recorded()).outcomes;

  // Another facilitator sets a day while the sheet is open.
  await press(`Cambia: ${prices}`, page);
  await committee.call("InitiativeService/ChangeTask", {
    initiative: committee.initiative,
    number: 1,
    due: "2099-03-04",
  });
  await row(prices).getByText("entro il 4 marzo 2099").waitFor();
  for (const name of ["Ada", "Scrivi l'impegno"]) await press(name);
  assert.deepEqual(
    (await recorded()).tasks.map((task) => [task.text, task.names, task.due, task.decision]),
    [[prices, "Enzo", "2099-03-04", decision]],
  );

  const tasks = `${tavolo.base}/w/${workspace}/i/${committee.initiative}/tasks`;
  const finish = async (number, answer) => {
    await page.goto(`${tasks}/${number}`);
    await look("task-last");
    await page.getByRole("radio", { name: answer }).check();
    await press("Fatto", page);
    await page.getByRole("button", { name: "Rimetti tra le cose da fare" }).waitFor();
    return (await committee.call("DecisionService/GetDecision", { decision })).summary.label;
  };
  assert.equal(await finish(1, "Sì, resta altro"), "decided");

  await page.goto(`${tasks}/new?decision=${decision}`);
  assert.equal(await page.getByLabel(whatToDo).inputValue(), "");
  await page.getByLabel(whatToDo).fill("Ordinarla");
  for (const name of ["Bruno", "Irene"]) await page.getByRole("checkbox", { name }).check();
  await look("task-page");
  await press("Salva", page);
  await page.waitForURL(/\/d\//);
  assert.equal(await finish(2, "No, è tutto fatto"), "done");
});

test("A member says in the room whether her last task finishes the decision", async (t) => {
  const { committee, meeting, page, press, row, begin, beginTask, recorded } = await holdMeeting(t, "member");
  const olga = await committee.join("Olga");
  t.after(() => olga.context.close());
  await begin("Compriamo una panchina.");
  await beginTask("Ordinarla");
  for (const name of ["Enzo", "Nessuno è contrario"]) await press(name);
  await recorded();
  const people = { participants: [olga.participant] };
  await committee.call("InitiativeService/ChangeTask", { initiative: committee.initiative, number: 1, people });

  const phone = await meeting.show(olga, { width: 360, height: 740 });
  await phone.evaluate(() => localStorage.setItem("tavolo-open", '["more","tasks"]'));
  await phone.reload();
  await press("Fatto", phone);
  await phone.getByText(/resta altro da fare per questa decisione\?.*panchina/).waitFor();
  await inspect(phone, "it");
  await photograph(phone, "task-member");
  await press("No, è tutto fatto", phone);
  await page.bringToFront();
  await row("Compriamo una panchina.").getByText("Attuata", { exact: true }).waitFor();
});

test("A guest's task belongs to the item's one decision, and stays in the minutes as agreed", async (t) => {
  const { committee, meeting, page, sheet, press, row, begin } = await holdMeeting(t, "guest");
  if (!(await page.locator("#here-add").isVisible())) await press("Mostra i nomi", page);
  await page.locator("#here-add").click();
  await page.getByRole("button", { name: "Un ospite" }).click();
  await page.getByRole("textbox", { name: "Nome", exact: true }).fill("Elena Sarti");
  await page.keyboard.press("Enter");
  await begin("Compriamo le sedie.");
  await press("Nessuno è contrario");

  await press("Impegno", activeItem(page));
  await sheet.getByLabel("Che cosa c'è da fare?").fill("Chiedere i prezzi");
  await press("Elena Sarti");
  await press("Scegli un giorno");
  await sheet.getByLabel("Entro quando?").fill("2099-03-04");
  await press("Scrivi l'impegno");
  await row("Chiedere i prezzi").getByText("Elena Sarti").waitFor();
  const { decision } = await until("the task", async () => (await meeting.view()).tasks?.[0]);

  const read = async (path, { sequence }) => {
    await page.goto(`${tavolo.base}${path}?at=${sequence}`);
    return page.locator("main").innerText();
  };
  const its = { initiative: committee.initiative, number: 1 };
  const minutes = `${meeting.path}/minutes`;
  const agreed = await read(minutes, await committee.call("SessionService/CloseSession", { session: meeting.session }));
  const done = await committee.call("InitiativeService/EndTask", { ...its, end: "TASK_END_DONE", decisionDone: true });
  assert.match(await read(`/w/${workspace}/d/${decision}`, done), /Attuata.*Elena Sarti/s);

  await committee.call("InitiativeService/ChangeTask", { ...its, people: {}, due: "2099-05-06" });
  const dropped = await committee.call("InitiativeService/EndTask", { ...its, end: "TASK_END_DROPPED" });
  assert.equal(await read(minutes, dropped), agreed);
});

test("On a phone a request is sent, answered on the spot, and corrected", async (t) => {
  const notebook = await holdMeeting(t, "phone", { size: phone, lastWord: "LAST_WORD_MANAGEMENT" });
  const { page, sheet, press, choose, row, begin, look, recorded } = notebook;
  const wording = "Una navetta, il sabato.";
  await begin(wording);
  await sheet.getByText("Va alla direzione.").waitFor();
  await press("Nessuno è contrario");
  await sheet.getByRole("link", { name: "Scegli che cosa riguarda." }).waitFor();
  await choose(service);
  await look("outcome-ask");
  await press("Nessuno è contrario");
  await press(`Invia: ${wording}`, page);
  await look("outcome-send");
  await press("È stata consegnata");
  await row(wording).getByText("In attesa della direzione").waitFor();
  assert.equal((await recorded()).outcomes[0].charter.ratification, "RATIFICATION_MERIT");

  await press(`Cambia: ${wording}`, page);
  await press("C'è già la risposta");
  await press("Salva");
  await sheet.getByRole("link", { name: "Scegli la risposta, oppure toglila." }).waitFor();
  await choose("In parte");
  await sheet.getByLabel("Che cosa ha detto?").fill("Solo due volte al mese.");
  await sheet.getByLabel("Entro quando si fa?").fill("2099-04-06");
  await look("outcome-answer");
  await press("Salva");
  await becomes(
    () => row(wording).innerText(),
    /^Accolta in parte.*Solo due volte al mese.*6 aprile 2099.*Marta ha scritto .*ha risposto/s,
  );

  // A new wording keeps what the meeting wrote down.
  await press(`Cambia: ${wording}`, page);
  await sheet.getByLabel("Su che cosa?").fill("Una navetta, la domenica.");
  await press("Salva");
  const [{ summary }] = (await recorded()).outcomes;
  assert.deepEqual(
    [summary.wording, summary.label, summary.request.reason, summary.request.handedOver, summary.due],
    ["Una navetta, la domenica.", "accepted_in_part", "Solo due volte al mese.", true, "2099-04-06"],
  );

  await press("Cambia: Una navetta, la domenica.", page);
  await press("Togli la risposta");
  await sheet.getByLabel("È stata consegnata").uncheck();
  await press("Salva");
  assert.equal((await recorded()).outcomes[0].summary.label, "unsent");
});

test("Without a connection all kinds are written, changed and taken back", async (t) => {
  const notebook = await holdMeeting(t, "offline", { offline: true, lastWord: "LAST_WORD_DEPENDS" });
  const { page, sheet, press, choose, row, begin, beginTask, look, recorded } = notebook;
  await until("the copy of the page", () => hasCopy(page));
  await page.context().setOffline(true);

  await begin("Una fermata davanti al Centro.");
  await press("Nessuno è contrario");
  await sheet.getByRole("link", { name: "Scegli se lo decidete voi o lo chiedete." }).waitFor();
  await choose(asked);
  await press("Cambia a chi va, ed entro quando");
  await choose("Un altro ente");
  await sheet.getByLabel("Quale ente?").fill("il Comune");
  await beginTask("Scrivere al Comune");
  await press("Enzo");
  await look("outcome-terms");
  await press("Nessuno è contrario");
  await press("Cambia: Scrivere al Comune", page);
  for (const name of ["Enzo", "Bruno", "Scrivi l'impegno"]) await press(name);

  await begin("Quando riapre la palestra?");
  for (const name of ["Lo chiede una persona", "Ada", "Cambia a chi va, ed entro quando"]) await press(name);
  await sheet.getByLabel("È una domanda aperta").check();
  await press("C'è già la risposta");
  await choose("Non ancora");
  await sheet.getByLabel("Che cosa ha detto?").fill("Mi informo.");
  await look("outcome-member");
  await press("Scrivi la richiesta");

  const noted = "Prendiamo atto della decisione del direttore.";
  await begin(noted);
  await look("outcome-noted");
  await press("Sì, ha deciso qualcun altro");
  assert.equal(await sheet.getByLabel("Che cosa è stato deciso?").inputValue(), noted);
  for (const name of ["La direzione", "Sì, e lo abbiamo dato", "In parte", plans]) await choose(name);
  await look("outcome-followed");
  await press("Scrivi la decisione");

  await begin("Uno sbaglio.");
  await choose("Lo decidiamo noi");
  await beginTask("Un altro sbaglio");
  await press("Nessuno è contrario");
  await press("Cambia: Uno sbaglio.", page);
  for (const answer of ["dismiss", "accept"]) {
    page.once("dialog", (question) => question[answer]());
    await press("Togli dal verbale, con i suoi impegni aperti");
  }

  const rows = async () => {
    const texts = await page.locator(".topic-outcomes > li").allInnerTexts();
    return texts.map((text) => text.replace(/Da salvare/, "").replace(/Il gruppo (ha registrato)/, "Marta $1"));
  };
  await page.reload();
  await row("Domanda di Ada, per la direzione.").getByText("Mi informo.").waitFor();
  await look("outcome-rows");
  const offline = await rows();

  await page.context().setOffline(false);
  const { outcomes, tasks } = await recorded();
  assert.deepEqual(
    outcomes.map(({ summary }) => [summary.kind, summary.label, summary.request?.body || summary.outside?.followed]),
    [
      ["request", "unsent", "il Comune"],
      ["member_request", "waiting", undefined],
      ["outside", "decided_by_others", "FOLLOWED_IN_PART"],
    ],
  );
  assert.deepEqual(
    outcomes.map(({ summary }) => summary.matter === "MATTER_PLANS"),
    [false, false, true],
  );
  assert.deepEqual(
    tasks.map((task) => [task.names, task.decision]),
    [["Bruno", outcomes[0].id]],
  );
  const words = (texts) => texts.map((text) => text.replace(/\s+/g, " "));
  assert.deepEqual(words(await rows()), words(offline), "the server words the rows as the notebook did");

  await press("Chiudi l'incontro", page);
  await sheet.getByText("0 decisioni, 2 richieste, 1 cosa decisa da altri, 1 impegno.").waitFor();
});

test("A stand-in writes a request with its answer and its task", async (t) => {
  const { page, press, choose, begin, beginTask, recorded } = await holdMeeting(t, "standin", { writer: "Olga" });
  const wording = "Un armadietto per ogni persona.";
  await begin(wording);
  for (const name of [asked, service]) await choose(name);
  await beginTask("Misurare la parete");
  for (const name of ["Olga", "Enzo", "C'è già la risposta"]) await press(name);
  await choose("Sì");
  await press("Nessuno è contrario");
  const { outcomes, tasks } = await recorded();
  assert.deepEqual([outcomes[0].charter.onlyAdvises, outcomes[0].summary.label], [true, "accepted"]);
  assert.equal(tasks[0].names, "Olga,Enzo");

  await press("Cambia: Misurare la parete", page);
  await press("Togli dal verbale");
  assert.deepEqual((await recorded()).tasks, []);
});

test("A refused outcome comes back with its task", async (t) => {
  const { committee, page, press, begin, beginTask, recorded } = await holdMeeting(t, "refused");
  const needs = (count) =>
    committee.call("InitiativeService/SetStandingRule", {
      initiative: committee.initiative,
      rule: { method: "METHOD_AGREEMENT", quorum: { count } },
      lastWord: "LAST_WORD_GROUP",
    });
  await begin("Mettiamo una bacheca.");
  await beginTask("Comprare i chiodi");
  await page.context().setOffline(true);
  for (const name of ["Enzo", "Nessuno è contrario"]) await press(name);
  await needs(20);
  await page.context().setOffline(false);
  await until("both refusals", async () => (await unsentOn(page)).every((entry) => entry.refused));
  assert.equal(await page.locator(".refused-entry").count(), 1);

  await needs(5);
  await page.getByText("Per decidere servono almeno 5 persone.").waitFor({ state: "attached" });
  await page.locator(".refused-entry").getByRole("button").first().click();
  await press("Nessuno è contrario");
  const { outcomes, tasks } = await recorded();
  assert.deepEqual([outcomes.length, tasks[0].names, tasks[0].decision], [1, "Enzo", outcomes[0].id]);
});

test("When someone disagrees, the vote keeps the request", async (t) => {
  const { committee, meeting, page, sheet, press, choose, begin, look, recorded } = await holdMeeting(t, "vote");
  await begin("Una pensilina.");
  await choose(asked);
  await press("Cambia a chi va, ed entro quando");
  await choose("Un altro ente");
  await sheet.getByLabel("Quale ente?").fill("il Comune");
  await press("Qualcuno non è d'accordo");
  await sheet.getByRole("button", { name: /^Metti ai voti/ }).click();

  // The sheet announces a change after a pause (src/deciding/announcing.ts), which ends while the vote is being opened.
  await page.evaluate(() => {
    const set = window.setTimeout;
    window.setTimeout = (run, ms, ...args) => {
      if (ms !== 400) return set(run, ms, ...args);
      window.endPause = run;
      return 0;
    };
  });
  await page.route(/OpenVoting/, async (route) => {
    await holds(page, () => window.endPause !== undefined);
    await page.evaluate(() => void window.endPause());
    await route.continue();
  });
  await finishVote(page, { kind: asked });

  const decision = (await meeting.view()).items[0].decisions[0].id;
  const ballots = (await committee.members()).map(({ participant }) => ({ participant, choice: "CHOICE_FOR" }));
  await committee.call("DecisionService/CastBallots", { decision, ballots });
  await committee.call("DecisionService/CloseVoting", { decision });
  await page.getByText("Decide il Comune.").waitFor();
  await look("outcome-voted");

  await press(addTask, activeItem(page));
  await sheet.getByLabel(whatToDo).fill("Portare la lettera");
  for (const name of ["Irene", "Scrivi l'impegno"]) await press(name);
  await press("Risposta: Una pensilina.", page);
  await choose("No");
  await press("Salva");
  const { outcomes, tasks } = await recorded();
  assert.deepEqual([outcomes[0].summary.label, tasks[0].decision], ["refused", decision]);
});

test("A vote that only takes note leads to the outside decision", async (t) => {
  const { page, sheet, press } = await holdMeeting(t, "noted");
  const noted = "Prendiamo atto della chiusura?";

  await press("Metti ai voti", activeItem(page));
  await page.getByLabel("Su che cosa si vota?").fill(noted);
  await photograph(page, "vote-noted");
  await press("Sì, ha deciso qualcun altro", page);
  assert.equal(await sheet.getByLabel("Che cosa è stato deciso?").inputValue(), noted);
});

test("Only the group's own decision has a matter beforehand, and plans need a second answer", async (t) => {
  const { page, sheet, press, choose, row, begin, look, recorded } = await holdMeeting(t, "matter");
  const wording = "Nel piano entra uno sportello di ascolto.";
  const chosen = () => sheet.locator(".matters .option:has(:checked) > label").allInnerTexts();
  const claim = async () => (await recorded()).outcomes.map(({ summary }) => `${summary.kind} ${summary.matter}`);

  await begin(wording);
  assert.deepEqual(await chosen(), ["Il gruppo e le sue attività"]);
  await press("Nessuno è contrario");
  await row(wording).getByText("Riguarda il gruppo.").waitFor();
  assert.deepEqual(await claim(), ["decision MATTER_GROUP"]);

  await press(`Cambia: ${wording}`, page);
  await choose(asked);
  assert.deepEqual(await chosen(), []);
  for (const name of ["Lo decidiamo noi", plans]) await choose(name);
  await sheet.getByRole("button", { name: "Salva" }).waitFor({ state: "hidden" });
  await look("outcome-plans");
  for (const name of ["Sì, lo decidiamo noi", "Salva"]) await press(name);
  await row(wording).getByText("Riguarda i piani del dipartimento.").waitFor();
  assert.deepEqual(await claim(), ["decision MATTER_PLANS"]);

  await press(`Cambia: ${wording}`, page);
  for (const name of [service, plans]) await choose(name);
  for (const name of ["No, lo chiediamo", "Salva"]) await press(name);
  assert.deepEqual(await claim(), ["request MATTER_PLANS"]);

  await begin("Più infermieri.");
  for (const name of [asked, plans]) await choose(name);
  await press("Qualcuno non è d'accordo");
  await sheet.getByRole("button", { name: /^Metti ai voti/ }).click();
  await finishVote(page, { kind: asked });
  await row("Più infermieri.").or(page.locator(".tally")).first().waitFor();
  assert.deepEqual(await claim(), ["request MATTER_PLANS", "request MATTER_PLANS"]);
});
