// No secret ballot, answer about the minutes or doubt reaches the files of a browser. Open ballots do, which shows that
// the search would find one.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { day, timeIn } from "./clock.mjs";
import { foundCommittee, phone } from "./committee.mjs";
import { accessible, photograph } from "./screens.mjs";
import { everythingStored, filesWith, leaveAsReleased, leaveInStore, unsentOn } from "./stored.mjs";
import { becomes, open, startBrowser, startLaptop, startTavolo, until, workspace } from "./tavolo.mjs";

const casting = /CastSecretBallot/;
const keepOpen = /Non ancora inviato.*Lascia aperta questa pagina/s;

let tavolo, browser, committee, call;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  committee = await foundCommittee(tavolo, browser);
  ({ call } = committee);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const shows = (page, text) => becomes(() => page.locator("main").innerText(), text);
const pageOf = (decision) => `/w/${workspace}/d/${decision}`;
const ballotsIn = async (decision) => (await call("DecisionService/GetDecision", { decision })).box.ballots ?? 0;

// member signs a person in on a new device, and accepts each warning before a page closes.
async function member(t, name, more = {}) {
  const context = more.context ?? (await browser.newContext({ viewport: phone }));
  const warnings = [];
  context.on("dialog", (dialog) => {
    warnings.push(dialog.type());
    void dialog.accept();
  });
  if (!more.context) t.after(() => context.close());

  const person = await committee.join(name, { ...more, context });
  const { account } = await tavolo.callAs(context, "AccountService/GetMe", {});
  return { ...person, account, warnings };
}

// memberWithFiles also returns search, which leaves a page and waits until the browser has written its tabs.
async function memberWithFiles(t, name, options = {}) {
  const profile = mkdtempSync(join(tmpdir(), "tavolo-profile-"));
  const { context } = await startLaptop(profile, { whole: true, viewport: phone, ...options });
  t.after(async () => {
    await context.close();
    rmSync(profile, { recursive: true, maxRetries: 10 });
  });

  const search = async (page, pattern) => {
    const marker = randomUUID();
    await page.goto(`${tavolo.base}/livez?${marker}`);
    await until("the tabs on the disk", () => filesWith(join(profile, "Default/Sessions"), RegExp(marker)).length);
    return filesWith(profile, pattern);
  };
  return { ...(await member(t, name, { context })), profile, search };
}

// openVote opens a vote in a new meeting.
async function openVote(boxed) {
  const { session, items, path } = await committee.hold(["La gita"]);
  const decision = `${session}:gita`;
  await call("SessionService/SetCurrentItem", { session, item: items[0] });
  await call("DecisionService/PoseDecision", { decision, item: items[0], question: { clear: "Andiamo al lago?" } });
  const charter = { rule: { method: "METHOD_MAJORITY" }, electorate: { rule: "ELECTORATE_RULE_GROUP" }, boxed };
  await call("DecisionService/WriteCharter", { decision, charter });
  await call("DecisionService/OpenVoting", { decision });
  return { decision, path };
}

// The main button offers to raise the hand until the vote has loaded.
const voteButton = (page) => page.locator(".dock .one", { hasText: /vot[ao]|inviato/i });

async function choose(page, choice) {
  if (!(await page.locator(".sheet").isVisible())) await voteButton(page).click();
  else await page.locator(".sheet .ballot .btn.wide").click();
  await page.locator(".sheet").getByLabel(choice, { exact: true }).check();
}

async function vote(page, choice) {
  await choose(page, choice);
  await page.locator(".sheet button[type=submit]").click();
}

// slowDown holds a page's matching requests until the test decides about each.
async function slowDown(page, pattern) {
  const held = [];
  await page.route(pattern, (route) => (route.request().method() === "POST" ? held.push(route) : route.fallback()));
  return () => until("the next try", () => held.shift());
}

const choiceIn = (route) => route.request().postDataJSON().choice;

test("A slow secret ballot leaves nothing in the files", async (t) => {
  const nives = await memberWithFiles(t, "Nives");
  const { decision, path } = await openVote(true);
  const page = await open(nives.context, tavolo.base, path, "it");
  const nextTry = await slowDown(page, casting);

  await vote(page, "Contro");
  await (await nextTry()).abort();
  await nextTry();
  await page.reload();
  const offered = await voteButton(page).innerText();
  await choose(page, "Contro");
  assert.deepEqual(await nives.search(page, /"choice":"CHOICE_|secret-comitato[^ ]{0,80}radio/), []);
  assert.deepEqual([nives.warnings, offered, await ballotsIn(decision)], [["beforeunload"], "Vota", 0]);

  await page.goto(tavolo.base + (await openVote(false)).path);
  await page.route(/CastBallots/, (route) => route.abort());
  await vote(page, "Contro");
  await page.locator(".sheet").waitFor({ state: "detached" });
  await choose(page, "A favore");
  assert.match(`${await nives.search(page, /ballot-comitato[^ ]{0,80}radio/)}`, /Sessions/);
  assert.match(`${filesWith(nives.profile, /"choice":"CHOICE_/)}`, /IndexedDB/);
});

test("The last choice counts, or she is asked again", async (t) => {
  const olga = await member(t, "Olga");
  const { decision, path } = await openVote(true);
  const page = await open(olga.context, tavolo.base, path, "it");
  const nextTry = await slowDown(page, casting);

  await vote(page, "Contro");
  const first = await nextTry();
  await vote(page, "A favore");
  await first.continue();
  const second = await nextTry();
  assert.deepEqual([first, second].map(choiceIn), ["CHOICE_AGAINST", "CHOICE_FOR"]);
  await becomes(() => page.locator(".sheet .given").innerText(), keepOpen);
  await accessible(page, "a secret ballot that waits");
  await photograph(page, "secret-waits");
  await press(page, "Torna all'incontro");
  await becomes(() => page.locator(".line").innerText(), keepOpen);
  await photograph(page, "secret-waits-room");

  await page.reload();
  await becomes(() => voteButton(page).innerText(), "Vota");
  await voteButton(page).click();
  await shows(page, /Il tuo voto su «Andiamo al lago\?» forse non è arrivato/);
  await photograph(page, "secret-unsure");
  await page.getByLabel("Contro", { exact: true }).check();
  await press(page, "Metti nell'urna");
  const outdated = await nextTry();

  const otherTab = await open(olga.context, tavolo.base, path, "it");
  await vote(otherTab, "A favore");
  await until("the first tab to give up", async () => !keepOpen.test(await page.locator("main").innerText()));
  await outdated.abort();
  await shows(otherTab, /Il tuo voto è nell'urna/);
  assert.equal(await ballotsIn(decision), 1);
});

test("A tablet that passes on drops the ballot", async (t) => {
  const pia = await member(t, "Pia", { shared: true });
  await committee.join("Rita", { context: pia.context, shared: true });
  const page = await open(pia.context, tavolo.base, (await openVote(true)).path, "it");
  await page.route(casting, (route) => route.abort());
  const passTo = async (name) => {
    await page.getByRole("button", { name: "Passa a…" }).click();
    await press(page, name);
  };

  await vote(page, "Contro");
  await page.keyboard.press("Escape");
  await passTo("Pia");
  const question = page.getByRole("dialog");
  await becomes(() => question.innerText(), /1 voto segreto.*si può perdere/s);
  assert.doesNotMatch(await question.innerText(), /resta su questo dispositivo/);
  await photograph(page, "secret-leave");
  await press(page, "Passa lo stesso");
  await page.getByLabel("Pia: la tua pagina").waitFor();

  await passTo("Rita");
  await page.getByLabel("Rita: la tua pagina").waitFor();
  await becomes(() => voteButton(page).innerText(), "Vota");
});

test("An upgrade does not reload a waiting ballot", async (t) => {
  const sara = await member(t, "Sara");
  const { decision, path } = await openVote(true);
  const page = await open(sara.context, tavolo.base, path, "it");
  const nextTry = await slowDown(page, casting);
  const reloads = [];
  page.on("request", (request) => request.url().endsWith(path) && reloads.push(request));

  await vote(page, "Contro");
  await page.evaluate(() => Object.defineProperty(document, "hidden", { value: true }));
  await (await nextTry()).fulfill({ status: 502, headers: { "Tavolo-Client": "/assets/newer.js" } });
  const retry = await nextTry();
  assert.equal(reloads.length, 0);

  await retry.continue();
  await becomes(() => ballotsIn(decision), 1);
});

test("Ballots that version 1.2.0 left are sent", async (t) => {
  const tea = await member(t, "Tea");
  const votes = [await openVote(true), await openVote(true)];
  const [stored, handedOver] = votes.map(({ decision }, n) => {
    const id = `019aa000-0000-7000-8000-00000000000${n}`;
    const request = { workspace, decision, participant: tea.participant, choice: "CHOICE_AGAINST" };
    const about = `ballot:${decision}:${tea.participant}`;
    const ballot = { id, name: "DecisionService/CastSecretBallot", request, about, text: "", state: "sending" };
    return [`tavolo-outbox:${tea.account}:${id}`, [n + 1, ballot]];
  });
  const page = await tea.context.newPage();
  await page.goto(`${tavolo.base}/livez`);
  await leaveInStore(page, ...stored);
  await leaveAsReleased(page, "tavolo-handover:1:0.5", [[handedOver[0], JSON.stringify(handedOver[1])]]);

  await page.route(casting, (route) => route.abort());
  await Promise.all([page.waitForEvent("requestfailed", (r) => casting.test(r.url())), page.goto(tavolo.base)]);
  await page.goto(`${tavolo.base}/livez`);
  assert.deepEqual(await unsentOn(page), [stored[1][1]]);

  await page.unroute(casting);
  await page.goto(tavolo.base);
  for (const { decision } of votes) await becomes(() => ballotsIn(decision), 1);
  await until("the ballots to go", async () => !/CHOICE_/.test(await everythingStored(page)));
});

// closeWithAgreement returns the minutes of a meeting, and the page of its agreement, which has been carried out.
async function closeWithAgreement() {
  const { session, items, path } = await committee.hold(["Il caffè"]);
  const decision = `${session}:macchina`;
  await call("DecisionService/RecordAgreement", {
    decision,
    item: items[0],
    wording: { clear: "Una macchina nuova." },
  });
  await call("SessionService/CloseSession", { session });
  await call("DecisionService/RecordFollowUp", { decision, step: "FOLLOW_UP_STEP_DONE" });
  return { minutes: `${path}/minutes`, outcome: `${pageOf(decision)}/page` };
}

for (const javaScriptEnabled of [true, false]) {
  test(`Secret forms leave nothing ${javaScriptEnabled ? "with" : "without"} JavaScript`, async (t) => {
    const ugo = await memberWithFiles(t, javaScriptEnabled ? "Ugo" : "Vera", { javaScriptEnabled });
    const { decision } = await openVote(true);
    const { minutes, outcome } = await closeWithAgreement();
    const page = await ugo.context.newPage();

    await page.goto(`${tavolo.base}${pageOf(decision)}/ballot`);
    await page.getByLabel("Contro").check();
    await press(page, "Vota");
    await shows(page, /urna/);

    // A form that the browser itself sends, which shows that the search finds what it keeps.
    await page.goto(`${tavolo.base}/rispondi`);
    await page.getByLabel("Il codice").fill("KXWR TPQM");
    await page.getByLabel("Il codice").evaluate(({ form }) => form.submit());
    await shows(page, /Questo codice non/);

    await page.goto(tavolo.base + minutes);
    await press(page, "No, non tutto");
    await page.getByLabel("Una macchina nuova.").check();
    await press(page, "Invia");
    await shows(page, /Hai risposto che non è andata così/);

    await page.goto(tavolo.base + outcome);
    await press(page, "Non ancora");
    await press(page, "Ritira: ho sbagliato");
    await press(page, "Non ancora");
    await page.getByRole("link", { name: "Va bene così" }).click();
    await shows(page, /Qualcuno dice che non è ancora attuata/);

    const secrets =
      /choice=against|choiceradio|do=(ask-which|deny)|denied(=|checkbox)|seen=(no|undo)|macchina\/page\?at=/;
    assert.deepEqual(await ugo.search(page, secrets), []);
    assert.match(`${filesWith(ugo.profile, /code=[A-Z0-9]{3}/)}`, /Sessions/, "an ordinary form is not found");
  });
}

test("A secret form retries with the last answer", async (t) => {
  const zoe = await member(t, "Zoe");
  const page = await open(zoe.context, tavolo.base, (await closeWithAgreement()).minutes, "it");
  await press(page, "No, non tutto");
  await page.getByLabel("Una macchina nuova.").check();
  const nextTry = await slowDown(page, /minutes$/);

  await press(page, "Invia");
  await (await nextTry()).fulfill({ status: 502, contentType: "text/html", body: '<main id="main">Proxy</main>' });
  await shows(page, keepOpen);
  await accessible(page, "an answer that waits");
  await photograph(page, "answer-waits");

  await (await nextTry()).continue();
  await shows(page, /Hai risposto che non è andata così/);
  await page.getByText("Cambia la risposta").click();
  await press(page, "No, non tutto");
  const outdated = await nextTry();
  await press(page, "Sì, è andata così");
  await outdated.continue();
  await (await nextTry()).continue();
  await shows(page, /Hai risposto: è andata così/);
});

test("An answer without a name gets no draft", async (t) => {
  const dina = await memberWithFiles(t, "Dina");
  const enrolments = [..."ABCDEFGHIJ"].map((letter) => ({ name: { clear: `Socia ${letter}` } }));
  await call("InitiativeService/EnrolParticipants", { initiative: committee.initiative, byName: true, enrolments });
  const questionnaire = `${committee.initiative}:idee`;
  await call("QuestionnaireService/OpenQuestionnaire", {
    questionnaire,
    title: { clear: "Idee" },
    closesAt: timeIn(7 * day),
    anonymity: "ANONYMITY_ANONYMOUS",
    respondents: "RESPONDENTS_GROUP",
    questions: ["Che cosa manca?", "Che cosa va?"].map((clear) => ({ kind: "QUESTION_KIND_TEXT", text: { clear } })),
  });
  const page = await open(dina.context, tavolo.base, `/ask/${workspace}/${questionnaire}`, "it");

  await page.getByLabel("Che cosa manca?").fill("Zanzariere");
  await press(page, "Avanti");
  await page.getByLabel("Che cosa va?").fill("Zabaione");
  await page.goBack();
  assert.equal(await page.getByLabel("Che cosa manca?").inputValue(), "Zanzariere", "the cookies lost her answer");
  await press(page, "Avanti");
  await page.getByLabel("Che cosa va?").fill("Zabaione");
  assert.doesNotMatch(await everythingStored(page), /Zabaione/);
  await page.locator("button[value=next]:visible").click();
  await shows(page, /Grazie/);

  assert.deepEqual(await dina.search(page, /Zanzariere|Zabaione/), []);
});
