// A member follows a meeting with a screen reader, or with large text.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { day, timeIn } from "./clock.mjs";
import { activeItem } from "./console.mjs";
import { gather } from "./group.mjs";
import { hears, listenTo } from "./screenreader.mjs";
import { becomes, holds, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

const role = ["Il tuo ruolo: Decisionale.", /^Hai partecipato a una votazione valida/];
const atStatus = "focus: Stato del voto";

let tavolo, browser;
const call = (method, request) => tavolo.call(method, { workspace, ...request });

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// meet opens a meeting in which Ada and Giulia use screen readers.
async function meet(t, name) {
  const group = await gather(tavolo, browser, { session: name, item: name });
  t.after(group.end);
  for (const who of ["ada", "giulia"]) await listenTo(group.contexts[who]);
  await group.contexts.ada.addInitScript(holdTwoSeconds);
  return group;
}

// holdTwoSeconds lets the test say when two seconds have passed, so that a busy machine changes nothing.
function holdTwoSeconds() {
  const { setTimeout: set, clearTimeout: clear } = window;
  const held = new Map();
  window.setTimeout = (run, ms, ...args) => {
    if (ms !== 2_000) return set(run, ms, ...args);
    const id = set(() => {});
    held.set(id, () => run(...args));
    return id;
  };
  window.clearTimeout = (id) => held.delete(id) || clear(id);
  window.passTwoSeconds = () => {
    for (const [id, run] of [...held]) if (held.delete(id)) run();
    return globalThis.transcript.length > 0;
  };
}

// waitUntilTold lets time pass until the screen reader has something to say.
const waitUntilTold = (page) => holds(page, () => window.passTwoSeconds());

// hearTitle waits until the voice has named the open dialog, and forgets what was said up to then.
async function hearTitle(page) {
  const title = await page.locator("dialog h2").textContent();
  await holds(page, (words) => globalThis.transcript.some((line) => line.startsWith(words)), title);
  await page.evaluate(() => new Promise(requestAnimationFrame).then(() => globalThis.transcript.splice(0)));
}

// openVote waits after each preparing step until a listener in the room has heard it.
async function openVote({ session, item, of }, id, question, { listener, options, ...more } = {}) {
  const decision = `${session}:${id}`;
  const charter = { rule: { method: "METHOD_MAJORITY" }, ratification: "RATIFICATION_NONE", ...more };
  const electors = Object.entries(of)
    .filter(([name]) => name !== "carla")
    .map(([, participant]) => ({ participant, standing: "STANDING_BINDING_VOTE", weight: "1", present: true }));
  await call("DecisionService/PoseDecision", { decision, item, question: { clear: question } });
  if (listener) await hears(listener, /^La votazione non è ancora aperta/);
  await call("DecisionService/WriteCharter", { decision, charter, options });
  if (listener) await hears(listener, /^Servono più voti a favore che contro/);
  await call("DecisionService/OpenVoting", { decision, electors });
  return decision;
}

// enter has the facilitator enter a ballot in favour.
const enter = ({ contexts, of }, decision, who) =>
  tavolo.callAs(contexts.giulia, "DecisionService/CastBallots", {
    workspace,
    decision,
    ballots: [{ participant: of[who], choice: "CHOICE_FOR" }],
  });

// holdBallot keeps the next ballot from the server until the returned function is called.
async function holdBallot(page) {
  let release;
  const released = new Promise((resolve) => {
    release = resolve;
  });
  await page.route(/Cast(Secret)?Ballot/, (route) => released.then(() => route.fallback()), { times: 1 });
  return release;
}

// cutLine makes every ballot fail until the returned function is called.
async function cutLine(page) {
  await page.route(/CastBallots/, (route) => route.abort());
  return () => page.unroute(/CastBallots/);
}

// openChoices opens the ballot of a vote that is already open, and leaves the focus on its first choice.
async function openChoices(page, button = "Vota") {
  await page.getByRole("button", { name: button, exact: true }).focus();
  await hears(page, `focus: ${button}`);
  await keys(page, "Enter");
  await hears(page, /^group: /, /^focus: /);
}

async function keys(page, ...pressed) {
  for (const key of pressed) await page.keyboard.press(key);
}

// This test comes first, because a running meeting takes the place of the next one.
test("The start page has whole words", async (t) => {
  const startsAt = timeIn(7 * day);
  const group = await gather(tavolo, browser, { session: "presto", startsAt, waits: true });
  t.after(group.end);
  const ada = await group.at("ada", "it", "/");
  const heading = ada.locator(".row:has(.day) div > b");
  assert.match(await heading.textContent(), /^Martedì 24 novembre/);
  assert.equal(await heading.evaluate((b) => getComputedStyle(b, "::first-letter").textTransform), "none");
});

test("A member hears a whole meeting in the room", async (t) => {
  const group = await meet(t, "stanza");
  const ada = await group.at("ada");
  await ada.getByRole("button", { name: "Alza la mano" }).focus();
  await hears(ada, "focus: Alza la mano");

  const open = await openVote(group, "cane", "Prendere un cane?", { listener: ada });
  await hears(ada, "focus: Vota", "Si vota: Prendere un cane?");
  await enter(group, open, "ada");
  await hears(ada, "Questo voto lo ha scritto per te Giulia. A favore.");
  await keys(ada, "Enter");
  await hears(
    ada,
    "group: Prendere un cane? Che cosa scegli?",
    "focus: A favore",
    "Questo voto lo ha scritto per te Giulia.",
  );
  await keys(ada, "Space", "Tab");
  await hears(ada, "focus: Conferma il voto");
  let release = await holdBallot(ada);
  await keys(ada, "Enter");
  await hears(ada, "focus: Invio in corso…");
  release();
  await hears(ada, "Il tuo voto è registrato: A favore.");
  await call("DecisionService/CloseVoting", { decision: open });
  await hears(ada, "focus: Alza la mano", "La votazione è chiusa: Prendere un cane?", "Esito: Approvata.", ...role);

  const secret = await openVote(group, "gatto", "Prendere un gatto?", { listener: ada, boxed: true });
  await hears(ada, "focus: Vota", "Si vota: Prendere un gatto?");
  await keys(ada, "Enter");
  await hears(ada, "group: Prendere un gatto? Che cosa scegli?", "focus: A favore");
  await keys(ada, "ArrowDown");
  await hears(ada, "focus: Contro");
  await keys(ada, "Tab");
  await hears(ada, "focus: Metti nell'urna");
  release = await holdBallot(ada);
  await keys(ada, "Enter");
  await hears(ada, atStatus, "Invio in corso…");
  release();
  await hears(ada, "Il tuo voto è nell'urna.");
  await call("DecisionService/CloseVoting", { decision: secret });
  const rejected = ["La votazione è chiusa: Prendere un gatto?", "Esito: Respinta.", /meno di cinque persone/];
  await hears(ada, "focus: Alza la mano", ...rejected);

  const third = await openVote(group, "pesce", "Prendere un pesce?", { listener: ada });
  await hears(ada, "focus: Vota", "Si vota: Prendere un pesce?");
  await call("DecisionService/CloseVoting", { decision: third });
  await hears(ada, "focus: Alza la mano", /^La votazione è chiusa/, /^Esito/, "Non si è deciso nulla.");

  await tavolo.stop();
  await waitUntilTold(ada).finally(tavolo.start);
  await hears(ada, "Il collegamento si è interrotto. Tavolo riprova da solo.");
  await hears(ada, "La pagina si aggiorna da sola.");

  await call("SessionService/CloseSession", { session: group.session });
  await hears(ada, "focus: Incontro di luglio", "L'incontro è finito.");
});

test("The decision's page speaks her ballot and the result", async (t) => {
  const group = await meet(t, "pagina");
  const decision = await openVote(group, "orto", "Fare un orto?");
  const path = `/w/${workspace}/d/${decision}/live`;
  const [ada, giulia] = await Promise.all(["ada", "giulia"].map((who) => group.at(who, "it", path)));
  await ada.getByRole("button", { name: "Vota", exact: true }).focus();
  await hears(ada, "focus: Vota");
  await keys(ada, "Enter");
  await hears(ada, "group: Fare un orto? Che cosa scegli?", "focus: A favore");

  await enter(group, decision, "bruno");
  await hears(giulia, "Voti dati: 1 su 6.");
  await ada.getByText("Voti dati: 1 su 6.").waitFor();
  await keys(ada, "Space", "Tab");
  await hears(ada, "focus: Conferma il voto");

  const release = await holdBallot(ada);
  await keys(ada, "Enter");
  await hears(ada, atStatus, "Invio in corso…");
  await waitUntilTold(ada);
  await hears(ada, "Non ancora inviato. La tua scelta è: A favore. Il voto parte da solo quando torna la linea.");
  release();
  await hears(ada, "Il tuo voto è registrato: A favore.");

  // The result's code arrives later than the voice would speak.
  await ada.route(/assets/, (route) => setTimeout(() => route.continue(), 600));
  await call("DecisionService/CloseVoting", { decision });
  await hears(ada, "focus: Come si è contato", "La votazione è chiusa: Fare un orto?", "Esito: Approvata.", ...role);
});

test("The room confirms a ballot that had to wait", async (t) => {
  const group = await meet(t, "attesa");
  await openVote(group, "pozzo", "Scavare un pozzo?");
  const ada = await group.at("ada");
  await openChoices(ada);
  await keys(ada, "Space", "Tab");
  await hears(ada, "focus: Conferma il voto");

  const reconnect = await cutLine(ada);
  const release = await holdBallot(ada);
  await keys(ada, "Enter");
  await hears(ada, "focus: Invio in corso…");
  release();
  await hears(ada, "Non ancora inviato. Tavolo invia tutto da solo quando torna la linea.");
  await reconnect();
  await hears(ada, "Il tuo voto è registrato: A favore.");
});

const options = ["Rose", "Tulipani"].map((clear, i) => ({ id: `o${i + 1}`, title: { clear } }));
const delayed = [
  { id: "siepe", button: "Vota", confirm: "Conferma il voto", recorded: /^Il tuo voto è registrato: A favore/ },
  {
    id: "fiori",
    terms: { rule: { method: "METHOD_ONE", tie: "TIE_LOT" }, options },
    button: "Scegli",
    confirm: "Conferma la scelta",
    recorded: /^La tua scelta è registrata: (Rose|Tulipani)/,
  },
];
for (const { id, terms, button, confirm, recorded } of delayed) {
  test(`A delayed ballot is spoken once: ${button}`, async (t) => {
    const group = await meet(t, id);
    const decision = await openVote(group, id, "Piantare qualcosa?", terms);
    const ada = await group.at("ada", "it", `/w/${workspace}/d/${decision}/live`);
    await openChoices(ada, button);

    const reconnect = await cutLine(ada);
    await keys(ada, "Space");
    await ada.getByRole("button", { name: confirm }).focus();
    await hears(ada, `focus: ${confirm}`);
    const release = await holdBallot(ada);
    await keys(ada, "Enter");
    await hears(ada, atStatus, "Invio in corso…");
    release();
    await hears(ada, /^Non ancora inviato\. .*(A favore|Rose|Tulipani)/);

    await ada.route(/GetOwnBallots/, () => {}); // the page must not wait for the record to confirm
    await reconnect();
    await hears(ada, recorded);
  });
}

test("A ballot without a choice says so each time", async (t) => {
  const group = await meet(t, "vuoto");
  const ada = await group.at("ada");
  for (const boxed of [false, true]) {
    const decision = await openVote(group, `vuoto-${boxed}`, "Fare uno stagno?", { boxed });
    await ada.goto(`${tavolo.base}/w/${workspace}/d/${decision}/live`);
    await openChoices(ada);
    for (const _ of ["first", "second"]) {
      await keys(ada, "Tab");
      await hears(ada, /^focus: (Conferma il voto|Metti nell'urna)/);
      await keys(ada, "Enter");
      await hears(ada, /^group: /, "focus: A favore", "Manca la scelta. Scegli, poi conferma.");
    }
  }
});

test("A form says what is missing or too long", async (t) => {
  const group = await meet(t, "modulo");
  const giulia = await group.at("giulia");
  await activeItem(giulia).getByRole("button", { name: "Impegno" }).press("Enter");
  const field = giulia.getByRole("dialog").getByRole("textbox");
  await hearTitle(giulia);

  await keys(giulia, "Enter");
  await hears(giulia, "focus: Manca qualcosa, o va corretto:", "Scrivi che cosa c'è da fare.");

  await field.fill("a".repeat(5000));
  await hears(giulia, /^focus: /);
  await keys(giulia, "Enter");
  await hears(giulia, /^\d+ caratteri di troppo/);
});

test("An open sheet does not silence the room", async (t) => {
  const group = await meet(t, "foglio");
  const giulia = await group.at("giulia");
  await activeItem(giulia).getByRole("button", { name: "Metti ai voti" }).press("Enter");
  await giulia.locator("dialog form").waitFor();
  await hearTitle(giulia);

  await call("ItemService/RaiseHand", { item: group.item, session: group.session, participant: group.of.ada });
  await hears(giulia, "Mano alzata: Ada.");
});

test("With text at 200 % she sees her confirmation", async (t) => {
  const group = await meet(t, "grande");
  await openVote(group, "panca", "Mettere una panchina sotto il tiglio, accanto al cancello?");
  const ada = await group.at("ada");
  await ada.evaluate(() => document.documentElement.style.setProperty("font-size", "200%"));
  await ada.getByRole("button", { name: "Vota", exact: true }).click();
  await ada.getByText("Mi astengo").click();
  await ada.getByRole("button", { name: "Conferma il voto" }).click();

  const confirmation = ada.locator(".line").getByText("Il tuo voto è registrato");
  await confirmation.waitFor();
  const shareInView = (element) =>
    new Promise((resolve) => new IntersectionObserver(([seen]) => resolve(seen.intersectionRatio)).observe(element));
  await becomes(async () => (await confirmation.evaluate(shareInView)) > 0.99, true, "the confirmation is cut off");
});
