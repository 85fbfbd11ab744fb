// The live session on a phone, as a participant first sees it: where things stand in pixels, which of them move, and
// how many taps each task takes.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { timeIn } from "./clock.mjs";
import { beginVote, finishVote, fromMenu } from "./console.mjs";
import { gather } from "./group.mjs";
import { accessible, inspect, photograph, settled, turn, unknown } from "./screens.mjs";
import { becomes, holds, initiative, open, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

const phone = { width: 360, height: 740 },
  proposal =
    "Il giardino resta aperto anche la sera, fino alle dieci, da maggio a settembre. Due persone del gruppo hanno le chiavi, a turno, e chiudono il cancello.";
const everyCheck = Boolean(process.env.EVERY_CHECK);
let tavolo, browser, group, ada, lead;
const call = (method, request) => tavolo.call(method, { workspace, ...request });
const one = (page) => page.locator(".dock .one");

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser, { title: "Il giardino, e chi lo chiude la sera" });
  [ada, lead] = await Promise.all(
    ["ada", "giulia"].map((who) => open(group.contexts[who], tavolo.base, group.path, "it", [])),
  );
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// places returns the position of every button on the first screen.
const places = (page = ada) =>
  page
    .locator(".dock button, .ways button")
    .evaluateAll((all) => all.map((e) => [e.getBoundingClientRect().x, e.getBoundingClientRect().y].map(Math.round)));

// unfolded runs `act` while the language buttons show. During a meeting they are inside two folds.
async function unfolded(page, act) {
  if ((await page.locator(".languages").count()) > 0) return act();
  for (const id of ["#to-more", "#self"]) await page.dispatchEvent(id, "click");
  await act();
  await page.dispatchEvent("#self", "click");
  await holds(page, () => !document.querySelector(".languages")); // only then the device remembers it as closed
  await page.dispatchEvent("#to-more", "click");
}

// The server must have each choice before the next, or an earlier one can arrive last and stand.
async function choose(page, language) {
  const kept = page.waitForResponse(/SetLanguage$/);
  await page.dispatchEvent(`.languages [lang="${language}"]`, "click");
  await (await kept).finished();
  await holds(page, (l) => document.documentElement.lang === l, language);
}

// spoken checks accessibility and width of a page at 320 px, and then restores the page. Without EVERY_CHECK it does so
// in Italian only, unless `eachLanguage` is set.
async function spoken(page, what, eachLanguage = everyCheck) {
  const size = page.viewportSize();
  await page.setViewportSize({ width: 320, height: phone.height });
  const fits = async (language) => {
    const over = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
    assert.equal(over, 0, `${what} scrolls sideways (${language})`);
  };
  if (eachLanguage) {
    await unfolded(page, async () => {
      for (const language of ["en", "it-x-facile"]) {
        await choose(page, language);
        await fits(language);
      }
      await choose(page, "it");
    });
  }
  await fits("it");
  await accessible(page, what);
  await photograph(page, what);
  await page.setViewportSize(size);
}

test("The first screen shows the item and the main button", async () => {
  const at = await ada.getByRole("heading", { level: 2, name: /^Il giardino/ }).boundingBox(),
    button = await one(ada).boundingBox();
  assert.ok(at.y < 100, `the item begins at ${at.y} px`);
  assert.ok(button.y + button.height < phone.height && button.height >= 44, JSON.stringify(button));
  await fromMenu(lead, "Cambia il testo o lo scopo"); // the item had no purpose yet
  await lead.getByLabel("A che cosa serve").selectOption({ label: "Si decide" });
  await lead.getByRole("button", { name: "Salva" }).click();
  await ada.getByText("Si decide").waitFor();
});

test("The room has five buttons on two screens", async () => {
  assert.equal(await ada.locator(".dock button, .ways button").count(), 5);
  assert.ok((await ada.evaluate(() => document.documentElement.scrollHeight)) <= 2 * phone.height);
});

test("No event in the room moves a button", async () => {
  const { item, session, of } = group,
    was = await places();
  await call("ItemService/RecordContributions", {
    item,
    session,
    contributions: [{ by: of.bruno, kind: "CONTRIBUTION_KIND_PROPOSAL", text: { clear: proposal } }],
  });
  await ada.getByText("Il giardino resta aperto anche la sera").waitFor();
  assert.deepEqual(await places(), was, "a text came on the table");
  await call("ItemService/GiveFloor", { item, session, participant: of.dario });
  await call("ItemService/RaiseHand", { item, session, participant: of.elena });
  await ada.getByText("Parla Dario. Poi Elena.").waitFor();
  assert.deepEqual(await places(), was, "somebody speaks");
  await one(ada).click();
  await ada.getByText("Hai il numero 2 nella fila").waitFor();
  assert.deepEqual(await places(), was, "one's own hand is up");
  await call("ItemService/ReturnFloor", { item, session, participant: of.dario, mistaken: true });
  await one(ada).click();
  await one(ada).getByText("Alza la mano").waitFor();
});

test("A tap on a button that just changed does nothing", async () => {
  const { item, session, of } = group,
    raised = [],
    note = (r) => r.url().endsWith("/RaiseHand") && raised.push(r.url());
  await call("ItemService/GiveFloor", { item, session, participant: of.ada });
  await one(ada).getByText("Fine intervento").waitFor();
  ada.on("request", note);
  // Ada taps at the moment in which the facilitator ends her turn.
  await one(ada).evaluate((button) => {
    const tap = () => button.dispatchEvent(new MouseEvent("click", { bubbles: true, cancelable: true, detail: 1 }));
    new MutationObserver((_, changes) => {
      changes.disconnect();
      tap();
    }).observe(button, { characterData: true, childList: true, subtree: true });
  });
  await call("ItemService/ReturnFloor", { item, session, participant: of.ada });
  await call("ItemService/ReturnFloor", { item, session, participant: of.ada }); // ending a turn twice is no error
  await one(ada).getByText("Alza la mano").waitFor();
  await one(ada).click(); // after the delay the button works again
  await one(ada).getByText("Abbassa la mano").waitFor();
  assert.equal(raised.length, 1);
  ada.off("request", note);
  await one(ada).click();
  await one(ada).getByText("Alza la mano").waitFor();
});

test("A participant reports anonymously that they did not understand", async () => {
  await ada.getByRole("button", { name: "Non ho capito" }).click();
  await ada
    .locator(".line")
    .getByText("Chi facilita vede che qualcuno non ha capito, ma non vede il tuo nome.")
    .waitFor();
  const signal = lead.getByText("1 persona non ha capito.");
  await signal.waitFor();
  assert.ok((await signal.boundingBox()).y < 200, "signals are at the top of the facilitator's phone");
  await lead.getByRole("button", { name: "Spiegato" }).click();
  await signal.waitFor({ state: "detached" });
});

test("Notes of the facilitator stay in place when a turn ends", async () => {
  const { item, session, of } = group,
    floor = { item, session, participant: of.bruno };
  await call("ItemService/GiveFloor", floor);
  await lead.getByText("Parla Bruno").first().waitFor();
  await fromMenu(lead, "Scrivi le parole");
  const during = lead.getByLabel("Che cosa si sta dicendo");
  await during.fill("Il cancello resta aperto <fino alle dieci>.");
  const { y: was } = await during.boundingBox();
  await call("ItemService/ReturnFloor", floor); // Bruno ends his turn himself
  await lead.getByText("Le parole che hai scritto per Bruno").waitFor();
  const after = lead.getByLabel("Le parole dette");
  await becomes(() => after.inputValue(), "Il cancello resta aperto <fino alle dieci>.");
  const { y } = await after.boundingBox();
  assert.ok(Math.abs(y - was) < 200, `the notes moved from ${was} to ${y} px`);
  await photograph(lead, "notes-left");
  await lead.setViewportSize(phone);
  await lead.locator(".speaker button[type=submit]").click();
  await after.waitFor({ state: "detached" });
  const written = async () => (await call("SessionService/GetSession", { session })).items[0].contributions.at(-1).text;
  await becomes(written, "Il cancello resta aperto <fino alle dieci>.");
});

test("A pause takes one tap and needs no reason", async () => {
  const was = await places();
  await ada.getByRole("button", { name: "Pausa per tutti" }).click();
  await ada.locator(".paused").waitFor();
  assert.deepEqual(await places(), was);
  const { y, height } = await lead.locator(".paused").boundingBox();
  assert.ok(y + height < phone.height, "the facilitator sees the request without scrolling");
  await call("SessionService/ResumeSession", { session: group.session });
  await ada.locator(".paused").waitFor({ state: "detached" });
});

test("Silent writing stays private until its author publishes it", async () => {
  const was = await places(),
    said = async () => (await call("SessionService/GetSession", { session: group.session })).items[0].contributions;
  await fromMenu(lead, "Fai un giro di parola");
  await lead.getByRole("button", { name: "Scrittura in silenzio" }).click();
  await ada.getByRole("button", { name: "Scrivi", exact: true }).waitFor();
  assert.deepEqual(await places(), was);
  await ada.getByRole("button", { name: "Scrivi", exact: true }).click();
  await ada.getByLabel("Scrivi quello che pensi").fill("Il cancello cigola.");
  await spoken(ada, "writing");
  await ada.getByRole("button", { name: "Ho scritto" }).click();
  await lead.getByText("1 persona ha scritto.").waitFor();
  assert.ok(!JSON.stringify(await said()).includes("cigola"));
  await ada.getByRole("button", { name: "Metti il testo nel verbale, con il mio nome" }).click();
  await becomes(async () => JSON.stringify(await said()).includes("cigola"), true);
  await lead.getByRole("button", { name: "Basta scrivere" }).click();
  await ada.getByLabel("Scrivi quello che pensi").waitFor({ state: "detached" });
});

test("A participant calls their tutor with two taps", async () => {
  const headers = { Origin: tavolo.base },
    of = { workspace, initiative, participant: group.of.ada, tutor: group.of.bruno };
  const chosen = await group.contexts.ada.request.post(`${tavolo.base}/tavolo.api.v1.InitiativeService/ChooseTutor`, {
    headers,
    data: of,
  });
  assert.ok(chosen.ok(), await chosen.text());
  const bruno = await open(group.contexts.bruno, tavolo.base, group.path, "it", []);
  const was = await places(bruno);
  await ada.getByRole("button", { name: "Altro", exact: true }).click();
  await ada.getByRole("button", { name: "Chiama Bruno accanto a me" }).click();
  await bruno.getByText("Ada ti vuole accanto.").waitFor();
  assert.deepEqual(await places(bruno), was);
  await spoken(bruno, "beside");
  assert.equal(await lead.getByText("ti vuole accanto").count(), 0);
  await bruno.getByRole("button", { name: "Arrivo" }).click();
  await ada.getByRole("button", { name: "Chiama Bruno accanto a me" }).waitFor();
  await ada.getByRole("button", { name: "Altro", exact: true }).click();
  await bruno.close();
});

test("A round calls everyone once, and those who arrive at its end", async () => {
  await fromMenu(lead, "Fai un giro di parola");
  await lead.locator(".console-tool").getByRole("button", { name: "Giro di parola" }).click();
  await ada.getByRole("button", { name: "Passo" }).click();
  await ada.getByRole("button", { name: "Non ho capito" }).waitFor();
  const round = async () => (await call("SessionService/GetSession", { session: group.session })).circle,
    called = lead.locator(".speaker", { hasText: "Giro di parola" });
  assert.ok((await called.boundingBox()).y < phone.height / 2, "the round stands first on the facilitator's phone");
  const carla = await open(group.contexts.carla, tavolo.base, group.path, "it", []);
  await one(carla).getByText("Sono qui").click();
  await becomes(async () => (await round()).next.at(-1), group.of.carla, "Carla arrived during the round");
  const { passed, next } = await round();
  assert.deepEqual([passed, next.includes(group.of.ada)], [1, false]);
  for (let left = next.length; left > 1; left--) {
    await lead.getByRole("button", { name: "Ha parlato" }).click();
    await becomes(async () => (await round()).next.length, left - 1);
  }
  await one(carla).getByText("Ho finito").waitFor();
  const { width, height } = await one(carla).boundingBox();
  assert.ok(width > 300 && height >= 44, `the button has ${width} by ${height} px`);
  await photograph(carla, "round-own-turn");
  await carla.setViewportSize(phone);
  await one(carla).click();
  await becomes(async () => (await round())?.next?.length ?? 0, 0);
  await carla.close();
});

test("An open vote reaches phones", async () => {
  await ada.evaluate(() => {
    window.shook = 0;
    Object.defineProperty(navigator, "vibrate", { value: () => ++window.shook });
  });
  await beginVote(lead);
  assert.doesNotMatch(await lead.locator(".vote-sheet").innerText(), /%|su 100|METHOD|R\d/);
  await finishVote(lead);
  await one(ada).getByText("Vota").waitFor();
  await becomes(() => ada.evaluate(() => window.shook), 1, "who has put the phone down feels it once");
});

let zeno;

test("A new participant votes after six taps", async () => {
  const { secret } = await tavolo.call("AccountService/Invite", {
    workspace,
    initiative,
    session: group.session,
    grant: "GRANT_TAKE_PART",
  });
  const context = await browser.newContext({ viewport: phone, reducedMotion: "reduce" });
  zeno = await open(context, tavolo.base, `/enter#${secret}`, "it", []);
  const page = zeno;
  let taps = 0;
  const tap = async (what) => {
    await what.click();
    taps++;
  };
  const name = page.getByLabel("Come ti chiami?");
  await name.waitFor();
  const enter = page.getByRole("button", { name: "Entra", exact: true });
  assert.ok((await enter.boundingBox()).y + 44 < phone.height, "the name and the way in are on the first screen");
  assert.equal(await page.locator("main input:not([type=checkbox])").count(), 1, "one thing is asked");
  await photograph(page, "enter");
  await page.setViewportSize(phone);
  await name.fill("Zeno");
  await tap(enter);
  await one(page).getByText("Sono qui").waitFor();
  await spoken(page, "from-afar");
  await tap(page.getByRole("button", { name: "Ci sono, da lontano" }));
  await tap(one(page).getByText("Vota"));
  await page.getByRole("group", { name: "Perché partecipi al gruppo?" }).waitFor();
  await spoken(page, "for-whom", true);
  await tap(page.getByRole("button", { name: "Rispondo dopo" }));
  await tap(page.getByText("A favore", { exact: true }));
  await tap(page.getByRole("button", { name: "Conferma il voto" }));
  await one(page).getByText("Hai votato: A favore. Cambia").waitFor();
  assert.equal(taps, 6);
  const afar = async () =>
    (await call("SessionService/GetSession", { session: group.session })).seats
      .filter((s) => s.elsewhere)
      .map((s) => s.name)
      .join();
  assert.equal(await afar(), "Zeno");
  // A person who chose the wrong way to attend can change it without leaving.
  await page.getByRole("button", { name: "Altro", exact: true }).click();
  await page.locator("#there").click();
  await page.getByRole("button", { name: "Ora sono qui di persona" }).click();
  await page.getByRole("button", { name: "Ora partecipo da lontano" }).waitFor();
  assert.equal(await afar(), "");
  await one(page).getByText("Hai votato: A favore. Cambia").waitFor();
  await page.getByRole("button", { name: "Altro", exact: true }).click();
  await turn(page, unknown); // a page in the room renders each change
});

test("The ballot says who reads it, directly above its button", async () => {
  const was = await places();
  await one(ada).click();
  await becomes(() => ada.locator(".sheet .readers.named:has(+ .acts)").innerText(), /non è segreto.*il tuo nome/);
  assert.equal(await ada.locator(".own-side").count(), 0, "a member reads no figure by side during the vote");
  assert.doesNotMatch(await ada.locator(".sheet").innerText(), /%|su 100|METHOD|R\d/);
  await photograph(ada, "room-ballot");
  await ada.setViewportSize(phone);
  await ada.getByText("A favore", { exact: true }).click();
  await ada.getByRole("button", { name: "Conferma il voto" }).click();
  await one(ada).getByText("Hai votato: A favore. Cambia").waitFor();
  assert.deepEqual(await places(), was);
});

test("A ballot changed without a connection replaces the earlier choice when it is recorded", async () => {
  // Every 15 to 30 seconds a page asks for its ballots anyway. This test must pass without that.
  await ada.evaluate(() => {
    const set = window.setTimeout;
    window.setTimeout = (run, ms, ...args) => (ms >= 15_000 && ms <= 30_000 ? 0 : set(run, ms, ...args));
  });
  await ada.route(/CastBallots/, (route) => route.abort());
  await one(ada).click();
  await ada.getByText("Contro", { exact: true }).click();
  await ada.getByRole("button", { name: "Conferma il voto" }).click();
  await one(ada).getByText("Non ancora inviato").waitFor();
  assert.doesNotMatch(await ada.locator(".line").innerText(), /registrato/);
  await ada.unroute(/CastBallots/);
  await becomes(() => one(ada).innerText(), "Hai votato: Contro. Cambia");
});

test("The result replaces the text and names one's role", async () => {
  const was = await places(),
    { items } = await call("SessionService/GetSession", { session: group.session }),
    decision = items[0].decisions[0].id;
  await call("DecisionService/CastBallots", {
    decision,
    ballots: ["bruno", "dario"].map((who) => ({ participant: group.of[who], choice: "CHOICE_FOR" })),
  });
  await call("DecisionService/CloseVoting", { decision });
  await ada.locator(".told .role-name").waitFor();
  assert.match(await ada.locator(".told").innerText(), /Approvata.*Il tuo ruolo/s);
  assert.doesNotMatch(await ada.locator(".told").innerText(), /%|su 100|R\d/);
  assert.deepEqual(await places(), was);
});

test("The room is accessible and readable in every language", async (t) => {
  for (const [who, page] of Object.entries({ ada, lead })) {
    await page.locator(".told .role-name, .came-out").first().waitFor();
    const others = who === "ada" || everyCheck ? ["en", "it-x-facile"] : [];
    for (const language of [...others, "it"]) {
      if (others.length > 0) await unfolded(page, () => choose(page, language));
      await settled(page);
      await inspect(page, language, (text) => t.diagnostic(`${who}: ${text}`));
    }
    await photograph(page, `room-${who}`);
  }
  await ada.close();
});

test("After an hour without a break the facilitator is reminded", async () => {
  // Importing minutes creates a session that was opened an hour ago.
  const session = { id: "2026-07-03", title: "Incontro lungo", kind: "meeting" },
    began = timeIn(-61 * 60_000),
    about = { title: "Orari del Centro diurno", scope: "area", area: "rehabilitation", stage: "design" },
    file = {
      format: "tavolo-minutes/1",
      department: { id: workspace },
      initiative: { id: initiative, ...about },
      session: { ...session, opened_at: began },
      participants: [{ id: "u1", constituency: "user", name: "Ada" }],
      items: [],
    };
  await tavolo.call("MinutesService/ImportMinutes", {
    name: "lungo.json",
    file: Buffer.from(JSON.stringify(file)).toString("base64"),
  });
  const path = `/w/${workspace}/s/${initiative}:${session.id}`,
    page = lead,
    due = page.getByText("È passata un'ora senza pausa.");
  await turn(page, path);
  await page.setViewportSize({ width: 1280, height: 800 });
  await due.waitFor();
  await photograph(page, "break-due");
  await page.setViewportSize({ width: 1280, height: 800 });
  await page.getByRole("button", { name: "Sì, pausa" }).click();
  await page.locator(".paused").getByRole("button").click();
  await page.locator(".paused").waitFor({ state: "detached" });
  assert.equal(await due.count(), 0, "the hour begins anew");
  await page.close();
});

test("Closing a session asks for consent to the minutes", async () => {
  const minutes = async () => (await group.contexts.ada.request.get(`${tavolo.base}${group.path}/minutes?all`)).text();
  const names = (minutesWithoutNames) => call("InitiativeService/SetPublication", { initiative, minutesWithoutNames });
  await names(true);
  await zeno.goto(tavolo.base + group.path);
  await call("SessionService/CloseSession", { session: group.session });
  await zeno.getByRole("heading", { name: "Vuoi le tue parole" }).waitFor();
  assert.equal(
    await zeno.getByText("Vuoi nel verbale il tuo nome, le tue parole e gli appunti su di te?").count(),
    0,
    "the minutes have no names",
  );
  await names(false);
  await zeno.reload();
  await zeno.getByText("Vuoi nel verbale il tuo nome, le tue parole e gli appunti su di te?").waitFor();
  assert.ok(!(await minutes()).includes("Zeno"), "no until then");
  await spoken(zeno, "in-minutes");
  await zeno.getByRole("button", { name: "Sì, nome e parole" }).click();
  await becomes(async () => (await minutes()).includes("Zeno"), true);
  assert.match(await minutes(), /Scrittura in silenzio: foglietti 1/);
});
