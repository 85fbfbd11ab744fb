// Reading the record in a real browser against the real program: by keyboard alone, on a small screen, live, and when
// something goes wrong.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { becomes, initiative, open, signIn, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";
import { gather } from "./group.mjs";
import { everyCheck, largest, settled, speak, tidy, turn } from "./screens.mjs";
import { prepareRoom, session, decision, vote } from "./room.mjs";
import { timesSpoken } from "./screenreader.mjs";

const screens = {
  home: "/",
  meetings: `/w/${workspace}/i/${initiative}/meetings`,
  "session, over": `/w/${workspace}/s/${initiative}:2026-03-05`,
  "session, going on": `/w/${workspace}/s/${session}`,
};
let tavolo, browser, seated;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  seated = await prepareRoom(tavolo);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// reader is somebody who belongs and only reads.
async function reader(options) {
  const context = await browser.newContext(options);
  await signIn(context, tavolo, { name: "Rita", grant: "GRANT_READ" });
  return context;
}

test("By keyboard alone one gets from the start to a proof", async () => {
  const context = await reader({ viewport: { width: 360, height: 740 } });
  const page = await open(context, tavolo.base, "/", "it");
  await settled(page);
  const focus = () => page.evaluate(() => document.activeElement?.textContent);
  await page.keyboard.press("Tab");
  assert.equal(await focus(), "Vai al contenuto");
  assert.ok(await page.locator(".skip").evaluate((e) => e.getBoundingClientRect().top >= 0), "the skip link shows when it has the focus");
  await page.keyboard.press("Enter");
  await becomes(() => page.evaluate(() => document.activeElement?.id), "main");
  await page.locator(".place").focus();
  // tabTo presses Tab until the wanted thing has the focus, which must be visible each time.
  const tabTo = async (wanted) => {
    for (let i = 0; i < 60; i++) {
      await page.keyboard.press("Tab");
      assert.ok(await page.evaluate(() => { const s = getComputedStyle(document.activeElement); return s.outlineStyle !== "none" && parseFloat(s.outlineWidth) >= 2; }), `${await focus()}: the focus cannot be seen`);
      if ((await focus())?.includes(wanted)) return;
    }
    assert.fail(`no way to ${wanted}`);
  };
  await tabTo("Decisioni");
  await page.keyboard.press("Enter");
  await page.waitForURL(/decisions$/);
  await settled(page);
  await tabTo("Chiedere una navetta");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { level: 1, name: "navetta" }).waitFor();
  await settled(page);
  await tabTo("Perché questi ruoli?");
  await page.keyboard.press("Enter");
  await page.waitForURL(/\/why$/);
  const code = page.getByText("charter_written").first();
  await code.waitFor({ state: "attached" });
  assert.equal(await code.isVisible(), false, "codes are in a closed section");
  await tabTo("Codici tecnici, che servono solo a chi valuta");
  await page.keyboard.press("Enter");
  await code.waitFor();
  await page.goBack();
  await page.goBack();
  await page.waitForURL(/decisions$/);
  await context.close();
});

test("The chosen language holds, and what is on the screen changes with it", async () => {
  const context = await browser.newContext();
  const page = await context.newPage();
  await page.goto(`${tavolo.base}${screens.home}`);
  await page.getByRole("heading", { level: 1, name: "Decisioni prese insieme" }).waitFor(); // Italian is what one meets
  await page.getByLabel("Lingua: Italiano").click();
  await page.getByRole("button", { name: "English" }).click();
  await page.getByRole("heading", { level: 1, name: "Decisions made together" }).waitFor();
  await becomes(() => page.getAttribute("html", "lang"), "en");
  await page.reload();
  await page.getByRole("heading", { level: 1, name: "Decisions made together" }).waitFor();
  await context.close();
});

test("What is said and decided shows at once, to two who look, and nothing is lost when the program is away", async () => {
  const [one, two] = await Promise.all([reader(), reader({ viewport: { width: 360, height: 740 } })]);
  const pages = await Promise.all([open(one, tavolo.base, screens["session, going on"], "it", ["agenda", "more", "said", "decisions"]), open(two, tavolo.base, screens["session, going on"], "en", ["agenda", "more", "said", "self"])]);
  await Promise.all(pages.map(settled));
  const [page, phone] = pages;
  let reloaded = false;
  page.on("framenavigated", () => { reloaded = true; });

  await seated.say("La porta sul retro resta aperta?");
  await Promise.all(pages.map((p) => p.getByText("La porta sul retro resta aperta?").waitFor()));
  await becomes(() => timesSpoken(page, "Nuovo intervento di Ada."), 1);
  await becomes(() => timesSpoken(phone, "Ada said something."), 1);

  await vote(tavolo, seated);
  await page.getByText("Approvata").first().waitFor();
  await becomes(() => timesSpoken(page, "La votazione è chiusa"), 1);
  assert.equal(reloaded, false);

  await tavolo.stop();
  await page.getByText("Il collegamento si è interrotto").waitFor();
  assert.ok(await page.getByText("La porta sul retro resta aperta?").isVisible(), "what was there stays");
  await tavolo.start();
  await seated.say("Sì, fino alle otto.");
  await Promise.all(pages.map((p) => p.getByText("Sì, fino alle otto.").waitFor({ timeout: 60_000 })));
  await becomes(() => page.getByText("La porta sul retro resta aperta?").count(), 1);
  assert.equal(reloaded, false);
  await Promise.all([one.close(), two.close()]);
});

test("At home a meeting that begins shows by itself, and minutes opened from the client speak its language", async () => {
  const context = await browser.newContext({ locale: "en-GB" });
  await signIn(context, tavolo, { name: "Anna", grant: "GRANT_TAKE_PART", constituency: "user" });
  const page = await open(context, tavolo.base, screens.home, "it-x-facile"), later = `${initiative}:2026-09-01`;
  await settled(page);
  await tavolo.call("SessionService/PrepareSession", { workspace, session: later, title: { clear: "Incontro di settembre" }, kind: "SESSION_KIND_WORKING_GROUP" });
  await tavolo.call("SessionService/OpenSession", { workspace, session: later });
  await page.getByRole("link", { name: "Incontro di settembre" }).waitFor();
  await page.goto(`${tavolo.base}${screens["session, over"]}`);
  await page.getByRole("link", { name: "Leggi o stampa il verbale" }).click();
  await page.waitForURL(/\/minutes$/);
  await becomes(() => page.getAttribute("html", "lang"), "it-x-facile");
  await context.close();
});

test("An error says what to do, and trying again works", async () => {
  const context = await reader();
  const page = await open(context, tavolo.base, screens.meetings, "it");
  const meeting = await page.getByRole("link", { name: "Quarto incontro" }).getAttribute("href");
  await turn(page, screens.home); // a meeting that is opened from a page of the server comes with its data, and asks for none
  await context.route(/tavolo\.api\.v1/, (r) => r.abort());
  await turn(page, meeting);
  const alert = page.getByRole("alert");
  await alert.getByText("Tavolo non risponde. Controlla la connessione e riprova.").waitFor();
  await page.getByLabel("Lingua: Italiano").click();
  await page.getByRole("button", { name: "English" }).click();
  await alert.getByText("Tavolo is not responding.").waitFor();
  await context.unroute(/tavolo\.api\.v1/);
  await alert.getByRole("button", { name: "Try again" }).click();
  await page.getByRole("heading", { level: 1, name: "Quarto incontro" }).waitFor();
  await speak(page, "en"); // the choice without a connection did not reach the account
  await page.goto(`${tavolo.base}/w/${workspace}/s/${initiative}:none`);
  await page.getByRole("alert").getByText("There is no such meeting.").waitFor();
  await context.close();
});

test("Without JavaScript the page says what is needed", async () => {
  const context = await browser.newContext({ javaScriptEnabled: false });
  const page = await context.newPage();
  await page.goto(tavolo.base);
  await becomes(() => page.locator("body").innerText(), /JavaScript attivo[^]*JavaScript on/);
  await context.close();
});

test("Without the words there is no blank page: it says so in both languages, and to try again brings the screen", async () => {
  const context = await reader({ viewport: { width: 360, height: 740 } }), page = await context.newPage();
  let down = true;
  await page.route("**/assets/words-it-*.js", (route) => down ? route.abort() : route.continue());
  await page.goto(tavolo.base);
  const notice = page.getByRole("alert");
  await notice.getByText("La pagina non si è caricata.").waitFor();
  await notice.getByText("The page did not load.").waitFor();
  await notice.getByRole("button", { name: "Riprova" }).click(); // the line is still down
  await notice.getByText("La pagina non si è caricata.").waitFor();
  down = false;
  await notice.getByRole("button", { name: "Riprova" }).click();
  await page.locator("h1").waitFor();
  assert.equal(await page.locator("#unloaded").isVisible(), false);
  await context.close();
});

// The screens of those who take part, from the first minute of a meeting to its end.
test("Each screen of a meeting has one filled button and no texts that overlap", async (t) => {
  const group = await gather(tavolo, browser), { of, item, session: at, contexts: { ada, giulia } } = group, question = `${at}:cancello`;
  const call = (method, request) => tavolo.call(method, { workspace, ...request });
  const unseated = await browser.newContext({ reducedMotion: "reduce" }), projector = `${group.path}/projector`;
  await signIn(unseated, tavolo, { name: "Olga", constituency: "professional" });
  const look = (name, page) => t.test(name, () => tidy(page, name));
  const enter = async (name, context) => {
    const page = await open(context, tavolo.base, group.path, "it", []);
    await settled(page);
    await look(name, page);
    return page;
  };
  const rooms = { participant: await enter("participant", ada), facilitator: await enter("facilitator", giulia) };
  if (everyCheck) rooms["facilitator without a seat"] = await enter("facilitator without a seat", unseated);
  const visit = async (name, page, path) => {
    await turn(page, path);
    await look(name, page);
  };
  const then = async (what) => {
    await visit(`projector, ${what}`, rooms.facilitator, projector);
    for (const [who, page] of Object.entries(rooms)) await visit(`${who}, ${what}`, page, group.path);
  };

  for (const who of ["bruno", "dario", "elena"]) await call("ItemService/RaiseHand", { item, session: at, participant: of[who] });
  await then("hands");
  for (const [page, heading] of [[rooms.participant, "Il giardino"], [rooms.facilitator, "Incontro di luglio"]]) for (const width of [360, 1280]) {
    await page.setViewportSize({ width, height: 900 });
    await largest(page, heading);
  }
  await call("ItemService/GiveFloor", { item, session: at, participant: of.bruno });
  await call("DecisionService/PoseDecision", { decision: question, item, question: { clear: "Chiudere il cancello alle nove?" } });
  await call("DecisionService/WriteCharter", {
    decision: question, charter: { rule: { method: "METHOD_MAJORITY", threshold: { fraction: { numerator: 1, denominator: 2 } }, base: "BASE_CAST", tie: "TIE_STATUS_QUO" }, ratification: "RATIFICATION_NONE", roleAsked: "ROLE_DECISIVE" },
  });
  await then("speaker and question");
  const voters = Object.keys(of).filter((who) => who !== "carla").map((who) => of[who]);
  await call("DecisionService/OpenVoting", { decision: question, electors: voters.map((participant) => ({ participant, standing: "STANDING_BINDING_VOTE", weight: "1", present: true })) });
  await then("vote");
  await (await enter("facilitator without a seat, coming to a vote", unseated)).close();
  await rooms.facilitator.getByRole("button", { name: "Chiudi la votazione" }).click(); // her own ballot is still missing
  await rooms.facilitator.getByRole("button", { name: "Sì, chiudi la votazione" }).waitFor();
  await look("facilitator, closing", rooms.facilitator);
  await rooms.participant.locator(".dock .one").click();
  await rooms.participant.getByText("A favore", { exact: true }).click();
  await look("ballot", rooms.participant);
  await rooms.participant.getByRole("button", { name: "Conferma il voto" }).click();
  await rooms.participant.getByText("Hai votato: A favore").waitFor();
  await visit("decision with a vote", rooms.participant, `/w/${workspace}/d/${question}/live`);
  await call("DecisionService/CastBallots", { decision: question, ballots: voters.filter((who) => who !== of.ada).map((participant) => ({ participant, choice: participant === of.franco ? "CHOICE_AGAINST" : "CHOICE_FOR" })) });
  await call("DecisionService/CloseVoting", { decision: question });
  await then("result");
  await visit("decision with own role", rooms.participant, `/w/${workspace}/d/${question}`);
  await call("SessionService/CloseSession", { session: at });
  await visit("meeting over", rooms.facilitator, group.path);
  await Promise.all([group.end(), unseated.close()]);
});
