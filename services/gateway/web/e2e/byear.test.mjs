// A member follows a meeting with a screen reader, or with large text.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { day, timeIn } from "./clock.mjs";
import { activeItem } from "./console.mjs";
import { gather } from "./group.mjs";
import { hears, listenTo } from "./screenreader.mjs";
import { becomes, holds, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

const role = ["Il tuo ruolo: Decisionale.", /^Hai partecipato a una votazione valida/];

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

// openVote waits after each preparing step until a listener in the room has heard it.
async function openVote({ session, item, of }, id, question, { listener, ...more } = {}) {
  const decision = `${session}:${id}`;
  const charter = { rule: { method: "METHOD_MAJORITY" }, ratification: "RATIFICATION_NONE", ...more };
  const electors = Object.entries(of)
    .filter(([name]) => name !== "carla")
    .map(([, participant]) => ({ participant, standing: "STANDING_BINDING_VOTE", weight: "1", present: true }));
  await call("DecisionService/PoseDecision", { decision, item, question: { clear: question } });
  if (listener) await hears(listener, /^La votazione non è ancora aperta/);
  await call("DecisionService/WriteCharter", { decision, charter });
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
  await page.route(/Cast(Secret)?Ballot/, (route) => released.then(() => route.continue()), { times: 1 });
  return release;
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
  await hears(ada, "Invio in corso…");
  release();
  await hears(ada, /^focus: .*Cambia/, "Il tuo voto è registrato: A favore.");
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
  await hears(ada, "focus: Invio in corso…");
  release();
  await hears(ada, "Il tuo voto è nell'urna.");
  await call("DecisionService/CloseVoting", { decision: secret });
  await hears(ada, /^focus: /, "La votazione è chiusa: Prendere un gatto?", "Esito: Respinta.", /^Potevi votare/);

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
  await hears(ada, "Invio in corso…");
  await waitUntilTold(ada);
  await hears(ada, "Non ancora inviato La tua scelta è: A favore. Il voto parte da solo quando torna la linea.");
  release();
  const recorded = /^(focus: )?Il tuo voto è registrato: A favore.$/; // the line changes, and gets the focus
  await hears(ada, recorded, recorded);

  await call("DecisionService/CloseVoting", { decision });
  await hears(ada, "focus: Come si è contato", "La votazione è chiusa: Fare un orto?", "Esito: Approvata.", ...role);
});

test("An open sheet does not silence the room", async (t) => {
  const group = await meet(t, "foglio");
  const giulia = await group.at("giulia");
  await activeItem(giulia).getByRole("button", { name: "Metti ai voti" }).press("Enter");
  await holds(giulia, () => globalThis.transcript.length > 0 && document.querySelector("dialog form"));
  await giulia.evaluate(() => new Promise(requestAnimationFrame).then(() => globalThis.transcript.splice(0)));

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
