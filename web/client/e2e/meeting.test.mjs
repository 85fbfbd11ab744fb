// A meeting in the room: whoever facilitates, a participant and a professional, each with a browser of their own, against the real program.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { endMeeting, fromMenu, markPresent } from "./console.mjs";
import { timesSpoken } from "./screenreader.mjs";
import { inspect, inspectInEachLanguage, languages, largest, photograph, sizes, speak, turn } from "./screens.mjs";
import { becomes, holds, initiative, open, read, signIn, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const session = `${initiative}:2026-07-09`, path = `/w/${workspace}/s/${session}`, wall = `${path}/projector`;
const items = [["saluti", "Saluti e novità"], ["orari", "Gli orari di apertura del centro"], ["porta", "La porta sul retro"]];

let tavolo, browser;
const people = {}; // Giulia facilitates, Ada uses the services, Piero works in them

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  await tavolo.call("SessionService/PrepareSession", { workspace, session, title: { clear: "Sesto incontro" }, kind: "SESSION_KIND_WORKING_GROUP", place: { clear: "Sala grande" } });
  for (const [id, title] of items) {
    await tavolo.call("ItemService/ProposeItem", { workspace, item: `${initiative}:sei-${id}`, title: { clear: title }, minutes: 20 });
    await tavolo.call("ItemService/AdmitItem", { workspace, item: `${initiative}:sei-${id}`, reason: { clear: "Riguarda tutti." } });
  }
  await tavolo.call("SessionService/SetAgenda", { workspace, session, items: items.map(([id]) => `${initiative}:sei-${id}`) });
  await comeIn("giulia", "Giulia", "GRANT_FACILITATE", "professional", { width: 1280, height: 900 }, ["agenda", "more", "said"]);
  await comeIn("ada", "Ada Neri", "GRANT_TAKE_PART", "user", { width: 360, height: 740 }, ["agenda", "more", "said", "there", "minutes", "speaking", "self"]);
  await comeIn("piero", "Piero", "GRANT_TAKE_PART", "professional", { width: 1280, height: 900 }, ["more", "said", "there"]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

async function comeIn(key, name, grant, constituency, viewport, folds) {
  const context = await browser.newContext({ viewport, reducedMotion: "reduce" });
  const me = await signIn(context, tavolo, { name, grant, constituency });
  const page = await open(context, tavolo.base, path, "it", folds);
  const complaints = [];
  page.on("pageerror", (e) => complaints.push(e.message));
  page.on("console", (m) => { if (m.type() === "error" && !/Failed to load|WebSocket|ERR_/.test(m.text())) complaints.push(m.text()); });
  people[key] = { context, page, complaints, participant: me.memberships[0].participant, name };
}

const shown = async (page) => {
  await read(page);
  await holds(page, () => document.querySelector(".live-state.joining") === null);
};
const press = (page, name) => page.getByRole("button", { name, exact: typeof name === "string" }).first().click();
const sees = (page, text) => page.getByText(text).first().waitFor();
const isTold = (page, words) => becomes(() => timesSpoken(page, words), 1, `"${words}" is not spoken once`);
const everybody = (what) => Promise.all(Object.values(people).map(({ page }) => what(page)));
const leave = (page) => turn(page, "/enter"); // a page in the room renders each change again
const view = () => tavolo.call("SessionService/GetSession", { workspace, session });
const item = async (id) => (await view()).items.find((i) => i.id === `${initiative}:sei-${id}`);
const said = async (id) => (await item(id)).contributions ?? [];
const hand = ({ context, participant }, method) => tavolo.callAs(context, `ItemService/${method}`, { workspace, item: `${initiative}:sei-orari`, session, participant });
const contribution = (page, n) => page.locator(`[id="c-${initiative}:sei-orari-${n}"]`);

// look inspects a state in Italian, with EVERY_CHECK in every language, and leaves the page as it was.
async function look(t, page, name) {
  const size = page.viewportSize(), report = (text) => t.diagnostic(`${name}: ${text}`);
  await (process.env.EVERY_CHECK ? inspectInEachLanguage(page, report) : inspect(page, "it", report));
  await photograph(page, name);
  await page.setViewportSize(size);
}

test("The session is opened, and people say that they are there", async (t) => {
  const { giulia, ada, piero } = people;
  await everybody(shown);
  await press(giulia.page, "Apri l'incontro");
  await everybody((page) => isTold(page, "L'incontro è cominciato."));
  await markPresent(giulia.page, "Giulia");
  for (const { page } of [ada, piero]) await press(page, "Sono qui");
  await everybody((page) => sees(page, /^Ci sono 3 persone|^3 su \d+$/));
  // Somebody without a device is marked, and given an office.
  await fromMenu(giulia.page, "Incarichi dei presenti");
  const mark = giulia.page.getByRole("checkbox", { name: /^Bruno|^u2|assente/ }).first(), size = await mark.boundingBox();
  assert.ok(size.width >= 24 && size.height >= 24, `who is here is marked with ${size.width} by ${size.height} px`);
  await mark.click();
  await everybody((page) => sees(page, /^Ci sono 4 persone|^4 su \d+$/));
  await giulia.page.getByRole("button", { name: "Incarichi Piero" }).click();
  await giulia.page.getByRole("checkbox", { name: "Segreteria" }).click();
  await until("Piero to be the secretary", async () => (await view()).seats.find((s) => s.participant === piero.participant)?.offices?.includes("OFFICE_SECRETARY"));
  assert.doesNotMatch(await giulia.page.getByRole("dialog").textContent(), /Chi usa i servizi|Familiari|Parte non dichiarata/, "sides on a screen that neighbours see");
  await look(t, giulia.page, "marking");
  await press(giulia.page, "Torna agli appunti");
  await becomes(() => ada.page.locator("#console-menu").count(), 0, "only whoever facilitates leads");
});

test("The current item shows at once, with the hand button, on a phone without scrolling", async () => {
  const { giulia, ada } = people;
  await press(giulia.page, "Passa al punto: Saluti e novità");
  await everybody((page) => page.getByRole("heading", { level: 2, name: "Saluti e novità" }).waitFor());
  await press(giulia.page, "Passa al punto: Gli orari di apertura del centro");
  const heading = ada.page.getByRole("heading", { level: 2, name: "Gli orari di apertura del centro" });
  await heading.waitFor();
  await isTold(ada.page, "Ora si parla di: Gli orari di apertura del centro");
  for (const part of [heading, ada.page.getByRole("button", { name: "Alza la mano" })]) {
    const box = await part.boundingBox();
    assert.ok(box.y >= 0 && box.y + box.height <= 740, `${JSON.stringify(box)} is on the first screen`);
  }
  assert.ok((await ada.page.getByRole("button", { name: "Alza la mano" }).boundingBox()).height >= 44);
});

test("By keyboard alone a hand goes up and down, and the focus stays where it was", async () => {
  const { ada, giulia } = people;
  const focus = () => ada.page.evaluate(() => document.activeElement?.textContent);
  await ada.page.keyboard.press("Tab");
  for (let i = 0; i < 60 && await focus() !== "Alza la mano"; i++) await ada.page.keyboard.press("Tab");
  await ada.page.keyboard.press("Enter");
  await until("the hand to be up", async () => await focus() === "Abbassa la mano");
  await press(giulia.page, /^Dai la parola a Ada/);
  await until("the focus to go on to the end of the turn", async () => await focus() === "Fine intervento");
  await ada.page.keyboard.press("Enter");
  await until("the focus to be back on the hand", async () => await focus() === "Alza la mano");
  const [spoken] = await said("orari");
  assert.deepEqual([spoken.by, spoken.enteredBy ?? ""], [ada.participant, ""]);
  await tavolo.call("ItemService/CorrectContributions", { workspace, item: `${initiative}:sei-orari`, session });
  await contribution(ada.page, 1).waitFor({ state: "detached" });
});

test("Hands go up, somebody is suggested and not forced, and a turn becomes a contribution", async (t) => {
  const { giulia, ada, piero } = people;
  await press(piero.page, "Alza la mano");
  await sees(giulia.page, "Chi chiede la parola");
  await press(giulia.page, /^Dai la parola a Piero/);
  await sees(piero.page, "Ora parli tu");
  await sees(ada.page, "Parla Piero");
  await isTold(ada.page, "Parla Piero");
  await until("the clock to run", async () => await giulia.page.locator(".clock").innerText() !== "0:00");
  await press(piero.page, "Scrivi le parole");
  await piero.page.getByLabel("Che cosa vuoi fare").selectOption({ label: "Propongo una cosa" });
  await piero.page.getByLabel("Che cosa si sta dicendo").fill("Aprire il martedì fino alle 20.");
  await press(piero.page, "Fine intervento");
  await everybody((page) => sees(page, "Aprire il martedì fino alle 20."));
  const [spoken] = await said("orari");
  assert.equal(spoken.kind, "CONTRIBUTION_KIND_PROPOSAL");
  assert.ok(spoken.seconds >= 1, `${spoken.seconds} seconds`);

  // Piero asks first, but Ada's perspective was heard less. She is suggested; Giulia may give the floor to either.
  await press(piero.page, "Alza la mano");
  await sees(piero.page, "Hai il numero 1 nella fila");
  await piero.page.locator(".line > [role=status]").last().evaluate((e) => {
    globalThis.readAgain = 0;
    new MutationObserver(() => { globalThis.readAgain++; }).observe(e, { subtree: true, childList: true, characterData: true });
  });
  await press(ada.page, "Alza la mano");
  await sees(ada.page, "Hai il numero 2 nella fila");
  await giulia.page.locator(".hands li", { hasText: "Ada Neri" }).waitFor();
  assert.equal(await piero.page.evaluate(() => globalThis.readAgain), 0, "one's own place is read again at another's hand");
  const suggested = giulia.page.locator("li.suggested");
  await suggested.getByText("Ada Neri").first().waitFor();
  await becomes(() => suggested.innerText(), /ha parlato meno/);
  await becomes(() => giulia.page.getByRole("button", { name: /^Dai la parola a (Piero|Ada)/ }).count(), 2);
  await look(t, giulia.page, "room-facilitator");
  await press(giulia.page, /^Dai la parola a Ada/);
  await sees(ada.page, "Ora parli tu");
  await press(giulia.page, "Ada Neri ha finito"); // by whoever facilitates, without words
  await until("the turn to be recorded", async () => (await said("orari")).length === 2);
  // The words come later, from whoever spoke.
  await contribution(ada.page, 2).getByRole("button", { name: /^Aggiungi le parole/ }).click();
  await contribution(ada.page, 2).getByLabel("Le parole dette").fill("La sera il centro è vuoto, e chi lavora non può venire.");
  await contribution(ada.page, 2).getByRole("button", { name: "Invia" }).click();
  await everybody((page) => sees(page, "La sera il centro è vuoto"));
  await press(piero.page, "Abbassa la mano");
  await giulia.page.locator(".hands").waitFor({ state: "detached" });
});

test("What others say is written down with who wrote it; proposals are amended, and advice is answered", async () => {
  const { ada, piero } = people;
  await press(piero.page, "Scrivi un intervento"); // the secretary
  const form = piero.page.getByRole("form", { name: "Scrivi un intervento" });
  await form.getByLabel("Chi lo ha detto").selectOption({ label: "Ada Neri" });
  await form.getByLabel("Che cosa vuoi fare").selectOption({ label: "Do un parere" });
  await form.getByRole("button", { name: "Invia" }).click(); // nothing was typed
  await sees(piero.page, "Il testo è vuoto.");
  await form.getByLabel("Che cosa vuoi dire").fill("Prima chiedere alle famiglie.");
  await form.getByRole("button", { name: "Invia" }).click();
  await everybody((page) => contribution(page, 3).getByText("Prima chiedere alle famiglie.").waitFor());
  await becomes(() => contribution(ada.page, 3).innerText(), /Scritto da Piero/);
  await everybody((page) => contribution(page, 3).getByText("Senza risposta").waitFor());
  await sees(ada.page, "1 parere aspetta una risposta.");

  await contribution(piero.page, 3).getByRole("button", { name: /^Rispondi/ }).click();
  await contribution(piero.page, 3).getByLabel("In parte", { exact: true }).check();
  await contribution(piero.page, 3).getByLabel("La risposta").fill("Sì alle famiglie, ma con un foglio breve.");
  await contribution(piero.page, 3).getByRole("button", { name: "Invia" }).click();
  await contribution(ada.page, 3).getByText("Accolto in parte").waitFor();
  await contribution(ada.page, 4).getByText("Risponde al numero 3, di Ada Neri.").waitFor();
  await becomes(() => ada.page.getByText("aspetta una risposta").count(), 0);

  await contribution(ada.page, 1).getByRole("button", { name: /^Cambia la proposta/ }).click();
  await contribution(ada.page, 1).getByLabel("La proposta con le modifiche").fill("Aprire il martedì e il giovedì fino alle 20.");
  await contribution(ada.page, 1).getByLabel("Quale intervento riprende").selectOption("2");
  await contribution(ada.page, 1).getByRole("button", { name: "Invia" }).click();
  await contribution(piero.page, 5).getByText("Cambia la proposta 1, di Piero.").waitFor();
  await contribution(piero.page, 5).getByText("Riprende il numero 2, di Ada Neri.").waitFor();
  await contribution(piero.page, 1).getByRole("link", { name: "Cambiata dalla proposta 5." }).click();
  await becomes(() => piero.page.evaluate(() => document.activeElement?.id), `c-${initiative}:sei-orari-5`);
  const list = await said("orari");
  assert.deepEqual(list.map((c) => [c.number, c.answers ?? 0, c.amends ?? 0, c.takesUp ?? 0]), [[1, 0, 0, 0], [2, 0, 0, 0], [3, 0, 0, 0], [4, 3, 0, 0], [5, 0, 1, 2]]);
  assert.deepEqual([list[2].by, list[2].enteredBy], [ada.participant, piero.participant]);
});

test("Anybody pauses the meeting without a reason, and whoever facilitates goes on", async (t) => {
  const { giulia, ada, piero } = people;
  await hand(ada, "RaiseHand"); // so that one inspection covers the pause, the hand and what was said
  await sees(ada.page, "Hai il numero 1 nella fila");
  await press(ada.page, "Pausa per tutti");
  await everybody((page) => page.getByRole("heading", { name: "Siamo in pausa" }).waitFor());
  await becomes(() => ada.page.getByRole("button", { name: "Riprendi l'incontro" }).count(), 0);
  await look(t, ada.page, "room-paused");
  await press(giulia.page, "Riprendi l'incontro");
  await everybody((page) => isTold(page, "Si riprende."));
  await hand(ada, "LowerHand");
  await piero.page.close(); // no later test needs his screen
});

test("A lost line takes nothing away: what was typed stays, and is sent once", async () => {
  const { ada, giulia } = people, words = "Servono due persone in più la sera.";
  const number = (await said("orari")).length + 1;
  await press(ada.page, "Scrivi un intervento");
  await ada.page.getByLabel("Che cosa vuoi dire").fill(words);
  await ada.context.setOffline(true);
  await press(ada.page, "Invia");
  await sees(ada.page, "Non ancora inviato");
  assert.equal((await said("orari")).length, number - 1);
  await ada.context.setOffline(false);
  await contribution(giulia.page, number).getByText(words).waitFor();
  await until("nothing to wait any more", async () => await ada.page.getByText("Non ancora inviato").count() === 0);
  assert.equal((await said("orari")).filter((c) => c.text === words).length, 1);

  // The answer gets lost on the way back: sent again under the same id, it counts once.
  let lost = 0;
  await ada.context.route(/RecordContributions/, async (route) => {
    if (lost++ > 0) return route.continue();
    await route.fetch();
    await route.abort();
  });
  await press(ada.page, "Scrivi un intervento");
  await ada.page.getByLabel("Che cosa vuoi dire").fill("E una navetta.");
  await press(ada.page, "Invia");
  await contribution(giulia.page, number + 1).getByText("E una navetta.").waitFor();
  await until("it to be sent again", () => lost >= 2);
  await until("nothing to wait any more", async () => await ada.page.locator(".unsent").count() === 0);
  assert.equal((await said("orari")).filter((c) => c.text === "E una navetta.").length, 1);
  await ada.context.unroute(/RecordContributions/);
});

test("What is typed while the line is slow stays, over a reload, and only what was sent goes away", async () => {
  const { ada } = people, field = ada.page.getByLabel("Che cosa vuoi dire");
  let arrived, release;
  const reached = new Promise((go) => { arrived = go; }), held = new Promise((go) => { release = go; });
  await ada.context.route(/RecordContributions/, async (route) => { arrived(); await held; await route.continue(); });
  await press(ada.page, "Scrivi un intervento");
  await field.fill("Prima cosa.");
  await press(ada.page, "Invia");
  await reached;
  await field.press("End");
  await field.pressSequentially(" Seconda cosa.");
  release();
  await becomes(() => field.inputValue(), "Seconda cosa.");
  await ada.context.unroute(/RecordContributions/);
  await ada.page.reload();
  await shown(ada.page);
  await becomes(() => field.inputValue(), "Seconda cosa.", "it is kept as any draft");
  await press(ada.page, "Invia");
  await field.waitFor({ state: "hidden" });
  await until("both to be in the record", async () => (await said("orari")).filter((c) => ["Prima cosa.", "Seconda cosa."].includes(c.text)).length === 2);
});

test("Two tabs of one person agree, also about what is not sent yet", async () => {
  const { ada } = people;
  await leave(people.giulia.page); // her page is the projector later
  const second = await open(ada.context, tavolo.base, path, "it");
  await shown(second);
  await press(ada.page, "Alza la mano");
  await second.getByRole("button", { name: "Abbassa la mano" }).waitFor();
  await press(second, "Abbassa la mano");
  await ada.page.getByRole("button", { name: "Alza la mano" }).waitFor();
  await ada.context.route(/RecordContributions/, (route) => route.abort());
  await press(ada.page, "Scrivi un intervento");
  await ada.page.getByLabel("Che cosa vuoi dire").fill("Da una scheda sola.");
  await press(ada.page, "Invia");
  await sees(second, "Non ancora inviato");
  await ada.context.unroute(/RecordContributions/);
  await Promise.all([ada.page, second].map((page) => until("both to have nothing to wait for", async () => await page.locator(".unsent").count() === 0)));
  assert.equal((await said("orari")).filter((c) => c.text === "Da una scheda sola.").length, 1);
  await second.close();
});

test("The projector shows the item, who speaks, the queue and how to come in", async (t) => {
  const { giulia, ada, piero } = people;
  const floor = { workspace, item: `${initiative}:sei-orari`, session, participant: piero.participant };
  await leave(ada.page);
  await hand(piero, "RaiseHand");
  await hand(ada, "RaiseHand");
  await tavolo.callAs(giulia.context, "ItemService/GiveFloor", floor);
  const { page } = giulia;
  await turn(page, wall);
  for (const language of process.env.EVERY_CHECK ? languages : ["it"]) {
    await page.setViewportSize({ width: 1280, height: 720 });
    if (language !== "it") await speak(page, language);
    await page.locator(".wall-speaks", { hasText: "Piero" }).waitFor();
    await page.locator(".wall-next", { hasText: "Ada Neri" }).waitFor();
    await page.locator(".wall-head").getByRole("button").last().click();
    await page.locator(".wall-join img").waitFor();
    await becomes(() => page.locator(".wall-code").innerText(), /^[A-Z0-9]{6}$/);
    await becomes(() => page.locator(".wall-join img").evaluate((i) => i.complete && i.naturalWidth > 0), true, "the QR code is shown");
    for (const [width, height] of [[1920, 1080], [1280, 720]]) {
      await page.setViewportSize({ width, height });
      assert.ok(await page.evaluate(() => document.documentElement.scrollHeight <= innerHeight && document.documentElement.scrollWidth <= innerWidth), `fits ${width}`);
    }
    await photograph(page, `wall-${language}`);
    await inspect(page, language, (text) => t.diagnostic(text));
  }
  if (process.env.EVERY_CHECK) await speak(page, "it"); // for the next tests
  await tavolo.callAs(giulia.context, "ItemService/ReturnFloor", floor);
  await hand(ada, "LowerHand");
});

test("The projector shows how many have voted and not how, and then what came out", async () => {
  const { giulia, ada, piero } = people, decision = `${session}:orari`;
  const { page } = giulia;
  await page.setViewportSize({ width: 1280, height: 720 });
  await tavolo.call("DecisionService/PoseDecision", { workspace, decision, item: `${initiative}:sei-orari`, question: { clear: "Aprire fino alle 20?" } });
  await tavolo.call("DecisionService/WriteCharter", { workspace, decision, charter: { rule: { method: "METHOD_MAJORITY", base: "BASE_CAST", tie: "TIE_STATUS_QUO" }, ratification: "RATIFICATION_NONE" } });
  const voters = [giulia, ada, piero].map((p) => p.participant);
  await tavolo.call("DecisionService/OpenVoting", { workspace, decision, electors: voters.map((participant) => ({ participant, standing: "STANDING_BINDING_VOTE", weight: "1", present: true })) });
  await sees(page, "Voti dati: 0 su 3");
  await sees(page, "Si vota, sul telefono.");
  await tavolo.call("ItemService/RaiseHand", { workspace, item: `${initiative}:sei-orari`, session, participant: ada.participant });
  await until("the hand to be there", async () => (await tavolo.call("SessionService/GetSession", { workspace, session })).floor?.hands?.length);
  await largest(page, "Aprire fino alle 20?");
  assert.deepEqual((await sizes(page)).filter(([, size]) => size < 24), [], "texts that are too small for a wall");
  await tavolo.call("DecisionService/CastBallots", { workspace, decision, ballots: [{ participant: voters[1], choice: "CHOICE_FOR" }, { participant: voters[2], choice: "CHOICE_FOR" }] });
  await sees(page, "Voti dati: 2 su 3");
  await page.getByText("Servono più voti a favore che contro. Non tutti i partecipanti hanno diritto di voto. Alla fine decide il gruppo.").waitFor();
  assert.equal(await page.locator(".wall-next").count(), 0, "while people vote, hands are hidden");
  assert.doesNotMatch(await page.locator("main").innerText(), /A favore|Contro/);
  await tavolo.call("DecisionService/CloseVoting", { workspace, decision });
  await page.locator(".wall-count", { hasText: "Approvata" }).waitFor();
  const bars = () => page.locator(".option-bars li").evaluateAll((rows) => rows.map((row) => [row.innerText.replace(/\s+/g, " "), row.querySelector("rect").getAttribute("width")]));
  assert.deepEqual(await bars(), [["Favorevoli 2", "100"], ["Contrari 0", "0"], ["Astenuti 0", "0"]]);
  const result = await page.locator(".wall-count").boundingBox(), hands = await page.locator(".wall-next").boundingBox();
  assert.ok(result.y < hands.y, "the result stands above the hands");
  assert.deepEqual((await sizes(page)).filter(([, size]) => size < 24), [], "texts that are too small for a wall");
});

test("The projector says beside the bars why more votes in favour were not enough", async (t) => {
  const { giulia, ada, piero } = people, { page } = giulia, voters = [giulia, ada, piero].map((p) => p.participant);
  for (const [id, rule, reason] of [
    ["domenica", { veto: [voters[2]] }, "Un veto ha fermato la proposta"],
    ["notte", { threshold: { votes: "3" } }, "Voti necessari: 3"],
  ]) {
    const send = (method, request) => tavolo.call(`DecisionService/${method}`, { workspace, decision: `${session}:${id}`, ...request });
    await send("PoseDecision", { item: `${initiative}:sei-orari`, question: { clear: `Aprire la ${id}?` } });
    await send("WriteCharter", { charter: { rule: { method: "METHOD_MAJORITY", ...rule }, ratification: "RATIFICATION_NONE" } });
    await send("OpenVoting", { electors: voters.map((participant) => ({ participant, standing: "STANDING_BINDING_VOTE", weight: "1", present: true })) });
    await send("CastBallots", { ballots: voters.map((participant, i) => ({ participant, choice: i < 2 ? "CHOICE_FOR" : "CHOICE_AGAINST" })) });
    await send("CloseVoting");
    await becomes(() => page.locator(".wall-vote").innerText(), new RegExp(`Respinta\\s+${reason}\\s+Favorevoli\\s+2\\s+Contrari\\s+1`));
  }
  const lastBar = await page.locator(".option-bars li").last().boundingBox();
  assert.ok(lastBar.y + lastBar.height <= 720, "the bars are in view");
  await photograph(page, "wall-result");
  await inspect(page, "it", (text) => t.diagnostic(text));
});

test("The session is closed after one more question, and the minutes are approved", async (t) => {
  const { giulia, ada, piero } = people;
  for (const { page } of [giulia, ada]) await turn(page, path);
  await press(giulia.page, "Chiudi l'incontro");
  await press(giulia.page, "Torna agli appunti");
  await endMeeting(giulia.page);
  await giulia.page.close();
  await sees(ada.page, "L'incontro è finito.");
  await becomes(() => ada.page.getByRole("button", { name: "Alza la mano" }).count(), 0);
  await look(t, ada.page, "closed");
  await tavolo.callAs(piero.context, "SessionService/ApproveMinutes", { workspace, session, participant: piero.participant });
  await ada.page.getByRole("link", { name: "Leggi o stampa il verbale" }).click();
  await sees(ada.page, "Aprire il martedì e il giovedì");
  await ada.page.locator(".more-actions summary").first().click();
  await ada.page.getByRole("link", { name: "Approvazione del verbale" }).click();
  await press(ada.page, "Approvo il verbale");
  await becomes(async () => (await tavolo.call("SessionService/GetSession", { workspace, session })).approvedBy.length, 2);
  for (const { complaints } of Object.values(people)) assert.deepEqual(complaints, []);
});
