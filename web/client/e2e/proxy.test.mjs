// Behind each proxy of the manual, in a real browser: the program is killed in mid-vote, and neither a ballot nor words are lost or counted twice.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { after, before, test } from "node:test";
import { day, now, timeIn } from "./clock.mjs";
import { asHere, proxies, reserve, startProxy } from "./proxies.mjs";
import { everyCheck } from "./screens.mjs";
import { becomes, initiative, read, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const question = "Mettere una panchina?";
const behind = {}; // for each proxy, its address and the program behind it
let browser;

before(async () => {
  browser = await startBrowser(asHere);
  for (const kind of proxies) {
    const at = await reserve(kind), tavolo = await startTavolo({ more: ["--public-url", at.address] });
    behind[kind] = { at, tavolo };
    behind[kind].proxy = await startProxy(at, tavolo.port);
  }
});
after(async () => {
  await browser?.close();
  for (const { proxy, tavolo } of Object.values(behind)) {
    await proxy?.end();
    await tavolo.end();
  }
});

// comeIn has somebody enter through the proxy, as a phone in the room does.
async function comeIn(tavolo, address, name, more = {}) {
  const { secret } = await tavolo.call("AccountService/Invite", { workspace, initiative, grant: "GRANT_TAKE_PART" });
  const context = await browser.newContext({ viewport: { width: 360, height: 740 }, reducedMotion: "reduce", ignoreHTTPSErrors: true, ...more });
  await context.addInitScript(() => localStorage.setItem("tavolo-open", JSON.stringify(["more", "said", "decisions"])));
  const page = await context.newPage();
  await page.goto(`${address}/livez`); // the smallest page of that origin
  const me = await page.evaluate(async (request) => {
    const r = await fetch("/tavolo.api.v1.AccountService/Enter", { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(request) });
    return r.ok ? r.json() : Promise.reject(new Error(`${r.status} ${await r.text()}`));
  }, { secret, name, constituency: "user", id: `019aa000-0000-7000-8000-${now().toString(16).padStart(12, "0")}` });
  return { context, page, who: me.memberships.find((m) => m.initiative === initiative).participant };
}

async function openVote(tavolo, who, day) {
  const session = `${initiative}:${day}`, item = `${initiative}:panchina-${day}`, decision = `${session}:panchina`;
  await tavolo.call("SessionService/PrepareSession", { workspace, session, title: { clear: "Incontro di metà luglio" }, kind: "SESSION_KIND_WORKING_GROUP" });
  await tavolo.call("SessionService/OpenSession", { workspace, session });
  await tavolo.call("SessionService/SeatParticipants", { workspace, session, seats: [{ participant: who }] });
  await tavolo.call("ItemService/ProposeItem", { workspace, item, title: { clear: "La panchina" }, proposedBy: who });
  await tavolo.call("ItemService/AdmitItem", { workspace, item, reason: { clear: "Riguarda tutti." } });
  await tavolo.call("SessionService/SetAgenda", { workspace, session, items: [item] });
  await tavolo.call("SessionService/SetCurrentItem", { workspace, session, item });
  await tavolo.call("DecisionService/PoseDecision", { workspace, decision, item, question: { clear: question } });
  await tavolo.call("DecisionService/WriteCharter", { workspace, decision, charter: { rule: { method: "METHOD_MAJORITY", threshold: { majority: true }, base: "BASE_CAST", tie: "TIE_STATUS_QUO" }, ratification: "RATIFICATION_NONE" } });
  await tavolo.call("DecisionService/OpenVoting", { workspace, decision, electors: [{ participant: who, standing: "STANDING_BINDING_VOTE", weight: "1", present: true }] });
  return { session, decision };
}

// Random letters compress worse than any language.
const longAnswer = () => randomBytes(475).toString("hex").replace(/\d/g, (digit) => "gh ilmnopq"[digit]).trim();

// Of the two, nginx has the smaller buffers for headers.
for (const kind of everyCheck ? proxies : ["nginx"]) {
  test(`Behind ${kind} a questionnaire takes fifteen long answers`, async () => {
    const { at, tavolo } = behind[kind];
    const questionnaire = `${initiative}:lungo`, answers = Array.from({ length: 15 }, longAnswer);
    const { context, page } = await comeIn(tavolo, at.address, "Ugo");
    const { sequence } = await tavolo.call("QuestionnaireService/OpenQuestionnaire", {
      workspace, questionnaire, title: { clear: "Racconta" }, anonymity: "ANONYMITY_NAMED", respondents: "RESPONDENTS_GROUP",
      closesAt: timeIn(day),
      questions: answers.map((_, i) => ({ kind: "QUESTION_KIND_TEXT", text: { clear: `Domanda ${i + 1}.` } })),
    });
    await page.goto(`${at.address}/ask/${workspace}/${questionnaire}?at=${sequence}`);
    for (const [i, answer] of answers.entries()) {
      await page.getByLabel(`Domanda ${i + 1}.`).fill(answer);
      await page.locator("main button[value=next]").click();
    }
    await page.getByText("Le tue risposte sono arrivate").waitFor();
    await context.close();
  });
}

for (const kind of proxies) {
  test(`Behind ${kind} the program is killed in mid-vote: ballot and words wait, and go out once`, async () => {
    const { at, tavolo } = behind[kind];
    const { context, page, who } = await comeIn(tavolo, at.address, "Lia");
    const { session, decision } = await openVote(tavolo, who, "2026-07-16");
    const live = page.waitForEvent("websocket").then((line) => line.waitForEvent("framereceived")); // the proxy lets the live line through
    await page.goto(`${at.address}/w/${workspace}/s/${session}`);
    await read(page);
    await live;

    const ids = new Map(), answers = [];
    page.on("request", (r) => { const id = r.headers()["tavolo-command-id"]; if (id) ids.set(id, (ids.get(id) ?? 0) + 1); });
    page.on("response", (r) => { if (r.request().headers()["tavolo-command-id"]) answers.push(r.status()); });
    let killed;
    await context.route(/CastBallots/, async (route) => { // the ballot is on its way when the program dies
      await (killed ??= tavolo.kill());
      await route.continue();
    });
    await page.locator(".dock .one").click();
    await page.getByText("A favore", { exact: true }).click();
    await page.getByRole("button", { name: "Conferma il voto" }).click();
    await page.getByText("Non ancora inviato").first().waitFor();
    await page.getByRole("button", { name: "Scrivi un intervento" }).first().click();
    await page.getByLabel("Che cosa vuoi dire").fill("All'ombra, per favore.");
    await page.getByRole("button", { name: "Invia", exact: true }).click();
    await page.locator(".unsent", { hasText: "All'ombra, per favore." }).waitFor();
    await until("both to be tried in vain, again and again", () => answers.length >= 3);
    assert.ok(answers.every((status) => status === 502), `the proxy answers instead: ${answers}`);
    assert.equal(await page.getByText(/non è stato contato|Non accettato/).count(), 0);
    await becomes(() => page.locator(".dock .one").textContent(), "Non ancora inviato");
    await becomes(() => page.locator(".line").textContent(), /Non ancora inviato\. Tavolo invia tutto da solo/);

    await tavolo.start();
    await page.locator(".dock .one", { hasText: "Hai votato: A favore" }).waitFor({ timeout: 60_000 });
    await until("nothing to wait any more", async () => await page.locator(".unsent").count() === 0);
    await becomes(async () => (await tavolo.call("DecisionService/GetDecision", { workspace, decision })).ballots?.length, 1);
    const said = async () => (await tavolo.call("SessionService/GetSession", { workspace, session })).items[0].contributions ?? [];
    await becomes(async () => (await said()).map((c) => c.text).join("|"), "All'ombra, per favore.");
    assert.equal(ids.size, 2, "a command each, however often it was sent");
    await context.close();
  });
}

test("Without JavaScript a ballot sent while the program is away is sent again by loading the page again, and counts once", async () => {
  const { at, tavolo } = behind.nginx;
  const { context, who } = await comeIn(tavolo, at.address, "Pia");
  const { decision } = await openVote(tavolo, who, "2026-07-23");
  const plain = await browser.newContext({ javaScriptEnabled: false, storageState: await context.storageState(), viewport: { width: 360, height: 740 } }), page = await plain.newPage();
  await page.goto(`${at.address}/w/${workspace}/d/${decision}/ballot?lang=it`);
  await page.getByLabel("A favore").check();
  await tavolo.kill();
  await page.getByRole("button", { name: "Vota", exact: true }).click();
  await page.getByText("502 Bad Gateway").first().waitFor();
  await tavolo.start();
  await page.reload();
  await page.getByRole("heading", { level: 1, name: "Il voto è registrato" }).waitFor();
  const { ballots } = await tavolo.call("DecisionService/GetDecision", { workspace, decision });
  assert.equal(ballots.length, 1);
});
