// One meeting from its preparation to the start page afterwards. It measures what the screens promise: the height of the steps that open a vote, and the taps from the start page to each thing that waits.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { day, timeIn } from "./clock.mjs";
import { beginVote, finishVote, fromMenu, turnTo, voteStepHeight } from "./console.mjs";
import { gather } from "./group.mjs";
import { inspect, photograph, tidy, turn, unknown } from "./screens.mjs";
import { initiative, read, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const phone = { width: 360, height: 740 };
const titles = ["Aprire il Centro il sabato", "Orto nel cortile", "Televisione"];
const items = titles.map((_, n) => `${initiative}:console-${n}`);
const written = "Il sabato sono sola: il Centro mi serve.";
const inDays = (n) => timeIn(n * day);

let tavolo, browser, group, lead, carla;
const call = (method, request) => tavolo.call(method, { workspace, ...request });
const as = (who, method, request) => tavolo.callAs(group.contexts[who], method, { workspace, ...request });
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const view = () => call("SessionService/GetSession", { session: group.session });

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser, {
    waits: true,
    startsAt: inDays(1),
    shown: ["giulia", "ada", "bruno", "carla", "dario", "elena", "franco"],
  });
  for (const [n, item] of items.entries()) {
    await call("ItemService/ProposeItem", { item, title: { clear: titles[n] }, proposedBy: group.of.ada });
  }
  await call("SessionService/SetAgenda", { session: group.session, items });
  [lead, carla] = await Promise.all([group.at("giulia", "it", group.path, []), group.at("carla", "it", "/", [])]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("A member who cannot come writes on an item, and preparing is one short page", async (t) => {
  await carla.locator("#next ~ a.row").click();
  await carla.locator('a[href$="/beforehand"]').click();
  await carla.getByLabel("Che cosa vuoi dire?").fill(written);
  await press(carla, "Invia le tue parole");
  await carla.getByRole("region", { name: "Che cosa hai scritto" }).getByText(written).waitFor();
  await photograph(carla, "beforehand");
  await carla.close();

  await lead.getByText("1 testo scritto prima").waitFor();
  await lead.getByRole("button", { name: "Invita altre persone" }).waitFor();
  const [buttons, folds, height] = await lead.evaluate(() => [
    ...["button", "summary"].map((e) => [...document.querySelectorAll(`main ${e}`)].filter((b) => b.checkVisibility())),
    document.querySelector("main").offsetHeight,
  ]);
  t.diagnostic(`preparing: ${buttons.length} buttons, ${folds.length} folds, ${height} px`);
  assert.ok(buttons.length <= 10 && folds.length <= 5, "want at most ten buttons and five folds");
  await tidy(lead, "preparing");
});

test("The console begins with the previous minutes, and shows what was written when its item begins", async () => {
  await press(lead, "Apri l'incontro");
  await press(lead, "Si fa oggi");
  const seats = ["giulia", "ada", "bruno", "dario", "elena", "franco"].map((who) => ({ participant: group.of[who] }));
  await call("SessionService/SeatParticipants", { session: group.session, seats });
  await lead.getByRole("heading", { name: /^Chi c'è 6 su/ }).waitFor();
  await press(lead, "Lo approviamo");
  await until("the approval", async () => (await view()).previousMinutes.approval.state === "MINUTES_STATE_APPROVED");

  await turnTo(lead, titles[0]);
  await lead.locator(".console-written", { hasText: "Carla" }).getByText(written).waitFor();
});

test("One tap ends a turn and gives the floor to the next person", async () => {
  const on = { item: items[0], session: group.session };
  await call("ItemService/GiveFloor", { ...on, participant: group.of.dario });
  for (const who of ["ada", "elena"]) await as(who, "ItemService/RaiseHand", { ...on, participant: group.of[who] });
  await as("bruno", "SessionService/AskClarity", { session: group.session });
  await lead.getByText("1 persona non ha capito.").waitFor();
  await inspect(lead, "it");
  await tidy(lead, "console");

  await press(lead, "Spiegato");
  await press(lead, "Dai la parola a Ada");
  await press(lead, "Ada ha finito");
  await lead.locator(".speaker").waitFor({ state: "detached" });
  const said = (await view()).items[0].contributions.map((c) => c.by);
  assert.deepEqual(said, [group.of.carla, group.of.dario, group.of.ada]);
  await as("elena", "ItemService/LowerHand", { ...on, participant: group.of.elena });
});

test("A vote under another rule, with the management's last word, opens within two phone screens", async (t) => {
  const fitsScreen = async (step) => {
    const bottom = await voteStepHeight(lead);
    t.diagnostic(`${step}: its button ends at ${bottom} px`);
    await photograph(lead, step);
    await lead.setViewportSize(phone);
    assert.ok(bottom <= phone.height, `${step} ends at ${bottom} px, want at most ${phone.height}`);
  };

  await lead.setViewportSize(phone);
  await beginVote(lead);
  await lead.getByRole("radio", { name: "Doppia maggioranza" }).check();
  await fitsScreen("vote-step-1");
  await press(lead, "Avanti");
  await press(lead, "Apri la votazione");
  await lead.getByRole("link", { name: "Scegli se lo decidete voi o lo chiedete." }).waitFor();
  await press(lead, "Indietro");
  await press(lead, "Avanti");
  await lead.getByRole("radio", { name: "Lo chiediamo / È il nostro parere" }).check();
  await lead.getByRole("radio", { name: "Un servizio" }).check();
  await lead.getByText("Ruolo possibile: Consultivo").waitFor();
  await fitsScreen("vote-step-2");
  await press(lead, "Cambia a chi va, ed entro quando");
  await lead.getByLabel("Chi risponde?").selectOption({ label: "Franco" });
  await inspect(lead, "it");
  await press(lead, "Apri la votazione");

  await lead.locator(".tally").waitFor();
  const { charter } = (await view()).items[0].decisions[0];
  assert.deepEqual(
    [charter.rule.method, charter.onlyAdvises, charter.confirmer, charter.confirmWithinDays],
    ["METHOD_CONSTITUENCIES", true, group.of.franco, 30],
  );
});

test("After a wrong tap on the agenda, a signal leads back to the open vote", async () => {
  await turnTo(lead, titles[2]);
  await press(lead, "Torna alla votazione");
  await lead.locator(".tally").waitFor();
  assert.equal(await lead.locator(".topic.is-done").count(), 0, "the visited item is not done");
});

test("The start page lists what waits, each one tap away, and follows the meeting", async () => {
  const decision = (await view()).items[0].decisions[0].id;
  const task = { initiative, participant: group.of.franco, text: { clear: "Chiedere la sala al Comune" } };
  await call("InitiativeService/TakeTask", { ...task, due: inDays(3).slice(0, 10) });
  const franco = await group.at("franco", "it", "/", []);
  const acts = () => franco.locator("#waiting b").allTextContents();
  await franco.getByRole("link", { name: "Vai alla votazione" }).waitFor();
  assert.deepEqual(await acts(), ["Vota", task.text.clear]);
  await tidy(franco, "home-vote");

  for (const who of ["giulia", "ada", "bruno", "dario", "elena", "franco"]) {
    const ballots = [{ participant: group.of[who], choice: "CHOICE_FOR" }];
    await as(who, "DecisionService/CastBallots", { decision, ballots });
  }
  await as("giulia", "DecisionService/CloseVoting", { decision });
  await lead.getByText("Ruolo di chi usa i servizi:").waitFor();

  // Carla did not come. Her words gave her a voice.
  const { decisions } = await call("RoleService/ListRoles", { decision, who: group.of.carla });
  assert.equal(decisions[0].roles[0].reason, "voice_only");

  // The group decides the next item by itself.
  await fromMenu(lead, "Punto successivo");
  await lead.locator(".console-stage").getByRole("heading", { name: titles[1] }).waitFor();
  await beginVote(lead);
  await finishVote(lead, { rule: "Consenso" });
  await lead.locator(".stepper").waitFor();
  await fromMenu(lead, "Annulla la votazione");
  await press(lead, "Sì, annulla la votazione");
  await lead.getByText("Votazione annullata").first().waitFor();
  await turn(lead, unknown); // a page in the room renders each change
  await as("giulia", "SessionService/CloseSession", { session: group.session });

  await franco.getByRole("link", { name: "L'ultimo verbale" }).waitFor();
  assert.deepEqual(await acts(), [task.text.clear, "Rispondi a 1 richiesta"]);
  await inspect(franco, "it");
  await photograph(franco, "home");

  const pages = {
    [task.text.clear]: task.text.clear,
    "Rispondi a 1 richiesta": titles[0],
  };
  for (const [act, text] of Object.entries(pages)) {
    await franco.getByRole("link", { name: new RegExp(`^${act}`) }).click();
    await franco.locator("#waiting.rows").waitFor({ state: "detached" });
    await franco.getByText(text).filter({ visible: true }).first().waitFor();
    await franco.goBack();
    await read(franco);
  }
  await franco.close();
});

test("What was written beforehand follows its item to another meeting", async () => {
  const [planned, held, item] = ["prossimo", "anticipato", "biblioteca"].map((id) => `${initiative}:${id}`);
  await call("ItemService/ProposeItem", { item, title: { clear: "La biblioteca" } });
  for (const session of [planned, held]) {
    await call("SessionService/PrepareSession", { session, title: { clear: "Un altro incontro" } });
    await call("SessionService/SetAgenda", { session, items: [item] });
  }
  const text = { clear: "Ho dei libri da regalare." };
  const contributions = [{ by: group.of.ada, kind: "CONTRIBUTION_KIND_STATEMENT", text, beforehand: true }];
  await as("ada", "ItemService/RecordContributions", { item, session: planned, contributions });

  await call("SessionService/OpenSession", { session: held });
  await call("SessionService/SetCurrentItem", { session: held, item });
  await turn(lead, `/w/${workspace}/s/${held}`);
  await lead.locator(".console-written", { hasText: "Ada" }).getByText(text.clear).waitFor();
});

test("Erasing the writer destroys what was written beforehand", async () => {
  await call("AccountService/ForgetPerson", { initiative, participant: group.of.carla, reason: "Prova", atOnce: true });
  await until("the words to be gone", async () => !JSON.stringify(await view()).includes(written));
});
