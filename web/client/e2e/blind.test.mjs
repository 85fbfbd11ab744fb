// A blind vote in real browsers: the papers that the client blinds are signed by the server, and no ballot names its
// voter.
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { buildSync } from "esbuild";
import { beginVote } from "./console.mjs";
import { accessible, photograph, turn } from "./screens.mjs";
import { everythingStored } from "./stored.mjs";
import { becomes, initiative, open, signIn, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const session = `${initiative}:2026-06-26`,
  item = `${initiative}:porta`,
  path = `/w/${workspace}/s/${session}`,
  flags = ["--blind-votes"];
let tavolo, browser;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo({ more: flags }), startBrowser()]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// arrive signs a person in on a new device and gives them a seat.
async function arrive(name, more = {}) {
  const context = await browser.newContext({ viewport: { width: 360, height: 740 } });
  const me = await signIn(context, tavolo, { name, grant: "GRANT_TAKE_PART", constituency: "user", ...more });
  const who = me.memberships[0].participant;
  await tavolo.call("SessionService/SeatParticipants", { workspace, session, seats: [{ participant: who }] });
  return { context, who, account: me.account };
}

// loadSigning returns the client's arithmetic of papers, for the people whose screens the test does not look at.
function loadSigning() {
  const entryPoints = [join(import.meta.dirname, "../src/blind/signing.ts")],
    [bundle] = buildSync({ entryPoints, bundle: true, format: "esm", platform: "node", write: false }).outputFiles;
  return import(`data:text/javascript;base64,${Buffer.from(bundle.contents).toString("base64")}`);
}

async function takePaper({ context, who }, decision, { blind, unblind }) {
  const ask = (method, request) => tavolo.callAs(context, method, { workspace, decision, ...request });
  const paper = await blind(await ask("DecisionService/GetBallotPapers"));
  const { blindSignature } = await ask("DecisionService/TakeBallotPaper", { participant: who, blinded: paper.blinded });
  return { serial: paper.serial, signature: await unblind(paper, blindSignature) };
}

async function castPaper(paper, decision, choice) {
  const response = await fetch(`${tavolo.base}/v1/ballot-box`, {
    method: "POST",
    headers: { Origin: tavolo.base, "Content-Type": "application/json" },
    body: JSON.stringify({ workspace, decision, choice, paper, id: crypto.randomUUID() }),
  });
  assert.ok(response.ok, await response.text());
}

async function look(page, name) {
  await accessible(page, name);
  await photograph(page, name);
}

const button = (page, name) => page.locator(".sheet").getByRole("button", { name, exact: true });
const shows = (page, text) => page.locator(".sheet").getByText(text).first().waitFor();

// openSheet opens the ballot. The first one of a person asks whether their constituency may be shown.
async function openSheet(page) {
  await page
    .locator(".dock .one")
    .filter({ hasText: /^(Vota|Cambia il voto)/ })
    .click();
  const postpone = button(page, "Rispondo dopo");
  await postpone.or(page.locator(".sheet .ballot")).first().waitFor();
  if (await postpone.isVisible()) await postpone.click();
}

async function put(page, choice) {
  await page.locator(".sheet").getByLabel(choice, { exact: true }).check();
  await button(page, "Metti nell'urna").click();
}

async function vote(page, choice) {
  await put(page, choice);
  await button(page, "Cambia il voto").waitFor();
}

test("People vote with blindly signed papers, and check them", async () => {
  const of = { workspace, session };
  await tavolo.call("SessionService/PrepareSession", { ...of, title: { clear: "Ottavo incontro" } });
  await tavolo.call("SessionService/OpenSession", of);
  await tavolo.call("ItemService/ProposeItem", { workspace, item, title: { clear: "Tenere aperta la porta?" } });
  await tavolo.call("ItemService/AdmitItem", { workspace, item, reason: { clear: "Chiesto da molti" } });
  await tavolo.call("SessionService/SetAgenda", { ...of, items: [item] });
  await tavolo.call("SessionService/SetCurrentItem", { ...of, item });
  const gina = await arrive("Gina", { grant: "GRANT_FACILITATE" }),
    voters = [];
  for (const name of ["Nora", "Pia", "Rita", "Sara", "Tea"]) voters.push(await arrive(name));
  const [nora, pia, rita, ...others] = voters,
    lead = await open(gina.context, tavolo.base, path, "it", []);

  await beginVote(lead);
  await lead.getByRole("button", { name: "Avanti" }).click();
  for (const name of ["Segreto", "Sui telefoni", "Lo decidiamo noi"])
    await lead.getByRole("radio", { name, exact: true }).check();
  await lead.getByLabel("Voto cieco").check();
  await look(lead, "blind-option");
  await lead.getByRole("button", { name: "Apri la votazione" }).click();
  const read = async () => (await tavolo.call("SessionService/GetSession", of)).items[0].decisions?.[0];
  const { id: decision } = await until("the vote", async () => (await read())?.box?.blind && read());

  // Each page opens as late as it can, because an open page renders every change of the meeting.
  const enter = async (person) => {
    person.page = await open(person.context, tavolo.base, path, "it", []);
    await openSheet(person.page);
  };
  await enter(nora);
  await button(nora.page, "Prendi la scheda").waitFor();
  await look(nora.page, "blind-take");
  await button(nora.page, "Prendi la scheda").click();
  await shows(nora.page, "Hai la scheda");
  await look(nora.page, "blind-wait");
  const signing = await loadSigning(),
    papers = [];
  for (const voter of [rita, ...others]) papers.push(await takePaper(voter, decision, signing));
  await lead.getByText("Schede prese: 4").waitFor();
  await lead.getByText(/Ancora senza scheda: .*Pia/).waitFor();
  await lead.getByRole("button", { name: "Apri l'urna" }).click();
  await lead.getByText("Ne servono almeno 5").waitFor();
  await look(lead, "blind-unlock");

  // Pia's paper is signed but the response is lost. The server is killed, and starts without the flag.
  await enter(pia);
  await pia.page.route(/TakeBallotPaper/, async (route) => {
    await route.fetch();
    await route.abort();
  });
  await button(pia.page, "Prendi la scheda").click();
  await lead.getByText("Schede prese: 5").waitFor();
  await pia.page.locator(".sheet .notice.bad").waitFor();
  await pia.page.close();
  await tavolo.kill();
  flags.pop();
  await tavolo.start();
  await enter(pia);
  await shows(pia.page, "Hai la scheda");

  // Rita's phone has her cookie, but not her paper.
  await enter(rita);
  await shows(rita.page, "presa su un altro dispositivo");
  await look(rita.page, "blind-elsewhere");

  // Vera comes in late on that device, and says that it is shared.
  const { secret } = await tavolo.call("AccountService/Invite", { ...of, initiative, grant: "GRANT_TAKE_PART" });
  await rita.page.close();
  await rita.context.clearCookies();
  const tablet = await open(rita.context, tavolo.base, `/enter#${secret}`, "it", []);
  await tablet.getByLabel("Come ti chiami?").fill("Vera");
  await tablet.getByLabel("Questo dispositivo lo usano più persone").check();
  await tablet.getByRole("button", { name: "Entra", exact: true }).click();
  await tablet.locator(".dock .one").getByText("Sono qui").click();
  await openSheet(tablet);
  await shows(tablet, "non può tenere una scheda");

  await lead.getByRole("button", { name: "Apri l'urna" }).click();
  await button(pia.page, "Metti nell'urna").waitFor();
  await lead.close();
  await look(pia.page, "blind-choose");

  // From here on the test reads everything that Pia's phone sends. A request with her cookie would tell when she votes.
  const sent = [];
  pia.page.on("request", (request) => sent.push(request));
  await button(pia.page, "Torna all'incontro").click();
  await openSheet(pia.page);
  await pia.page.route(/ballot-box/, (route) => route.abort(), { times: 1 });
  await put(pia.page, "Contro");
  await pia.page.locator(".sheet .notice.bad").waitFor();
  await look(pia.page, "blind-unsent");
  await vote(pia.page, "Contro");
  await button(pia.page, "Cambia il voto").click();
  await vote(pia.page, "A favore");
  await look(pia.page, "blind-in");
  assert.deepEqual(
    sent.map((r) => new URL(r.url()).pathname),
    Array(3).fill("/v1/ballot-box"),
  );
  for (const request of sent.slice(1)) {
    const whole = JSON.stringify([await request.allHeaders(), request.postData()]);
    assert.doesNotMatch(whole, new RegExp(`cookie|referer|${pia.who}|${pia.account}`, "i"));
  }
  assert.doesNotMatch(await everythingStored(pia.page), /CHOICE_|inverse|blinded/);
  await pia.page.close();

  await vote(nora.page, "A favore");
  for (const [i, paper] of papers.entries()) await castPaper(paper, decision, i < 1 ? "CHOICE_FOR" : "CHOICE_AGAINST");
  await shows(tablet, "il tecnico che gestisce Tavolo potrebbe leggere il tuo voto");
  await vote(tablet, "A favore");
  await becomes(async () => (await read()).box.ballots, 6);
  await tablet.close();

  await tavolo.call("DecisionService/CloseVoting", { workspace, decision });
  const { tally, box } = await tavolo.call("DecisionService/GetDecision", { workspace, decision });
  assert.deepEqual([tally.for, tally.against, box.tookPart.length], ["4", "2", 6]);
  const { decisions } = await tavolo.call("RoleService/ListRoles", { workspace, initiative, session, decision });
  assert.equal(decisions[0].roles.find((r) => r.participant === nora.who).role, "decisive");

  const result = nora.page,
    check = result.getByText("Controlla le schede");
  await turn(result, `/w/${workspace}/d/${decision}/live`);
  await check.click();
  await result.getByText("Ogni scheda ha una firma valida").waitFor();
  await result.getByText("La tua scheda è tra quelle contate").waitFor();
  await result.getByText("Schede prese: 5. Schede nell'urna: 5. Voti senza scheda: 1.").waitFor();
  await look(result, "blind-check");

  // The check notices a server that publishes other papers than those that were cast.
  await result.route(/GetBallotPapers/, async (route) => {
    const response = await route.fetch(),
      json = await response.json();
    for (const paper of json.cast) paper.serial = btoa(atob(paper.serial).split("").reverse().join(""));
    await route.fulfill({ response, json });
  });
  await check.click();
  await result.getByText("Ogni scheda ha una firma valida").waitFor({ state: "detached" });
  await check.click();
  await result.getByText("Le schede non corrispondono").waitFor();
  await result.getByText("non è tra quelli contati").waitFor();

  assert.equal((await tavolo.call("AccountService/GetMe", {})).blindVotes, false);
});
