// A secret vote on slips: what the room sees, what becomes of nearly unanimous totals, and a count after the meeting.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { foundCommittee, hasCopy, laptop, phone } from "./committee.mjs";
import { beginVote, finishVote } from "./console.mjs";
import { inspect, photograph } from "./screens.mjs";
import { everythingStored } from "./stored.mjs";
import { becomes, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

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

const comparable = /Chi confronta i due risultati/;
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const choose = (page, name) => page.getByRole("radio", { name, exact: true }).check();
const shows = (page, text) => becomes(() => page.locator("main").innerText(), text);

async function look(t, page, name) {
  const size = page.viewportSize();
  await inspect(page, "it", (note) => t.diagnostic(note));
  await photograph(page, name);
  await page.setViewportSize(size);
}

async function hold(title) {
  const meeting = await committee.hold([title]);
  await call("SessionService/SetCurrentItem", { session: meeting.session, item: meeting.items[0] });
  return meeting;
}

async function typeTotals(page, inFavour, against) {
  await page.getByLabel("Favorevoli").fill(inFavour);
  await page.getByLabel("Contrari").fill(against);
  await press(page, "Avanti");
}

test("Nearly unanimous slips leave no totals, also after a lost connection", async (t) => {
  const ugo = await committee.join("Ugo");
  const meeting = await hold("La gita");
  const lead = await meeting.show(committee.marta);
  await beginVote(lead);
  await press(lead, "Avanti");
  for (const name of ["Segreto", "Lo decidiamo noi"]) await choose(lead, name);
  await press(lead, "Apri la votazione");
  await lead.getByRole("link", { name: "Scegli i foglietti o i telefoni." }).waitFor();
  await choose(lead, "Su foglietti di carta");
  await look(t, lead, "slips-way");
  await press(lead, "Apri la votazione");
  await shows(lead, /Dai un foglietto a chi vota/);
  await look(t, lead, "slips-open");

  const room = await meeting.show(ugo, phone);
  await shows(room, /scrivi sì o no sul foglietto.*conta i foglietti/s);
  assert.equal(await room.getByRole("button", { name: "Vota", exact: true }).count(), 0);
  await look(t, room, "slips-room");
  const wall = await meeting.show(committee.marta, laptop, `${meeting.path}/projector`);
  await shows(wall, /Si vota, su un foglietto/);
  assert.doesNotMatch(await wall.locator("main").innerText(), comparable);

  // For and against are mixed up, which only the facilitator can notice.
  await press(lead, "Conta i foglietti");
  await lead.getByRole("checkbox", { name: "Mino" }).uncheck();
  await typeTotals(lead, "1", "8");
  await shows(lead, /giusti\?\s+Favorevoli\s+1\s+Contrari\s+8.*con il no sono più/s);
  await look(t, lead, "slips-check");
  await press(lead, "Cambia il conteggio");
  await typeTotals(lead, "8", "1");

  await lead.route(/CloseVoting/, (route) => route.abort(), { times: 1 });
  await press(lead, "Sì, chiudi la votazione");
  await lead.locator(".sure .notice.bad").waitFor();
  assert.doesNotMatch(await everythingStored(lead), /inFavour|"8"\]/);
  await press(lead, "Sì, chiudi la votazione");
  await shows(lead, /A larga maggioranza/);
  await shows(wall, /A larga maggioranza/);
  assert.equal(await wall.locator(".option-bars").count(), 0, "withheld totals have a bar");

  const [{ id: decision }] = (await meeting.view()).items[0].decisions;
  const view = await call("DecisionService/GetDecision", { decision });
  assert.deepEqual([view.outcome, view.box.ballots, view.box.tookPart.length], ["OUTCOME_ADOPTED", 9, 9]);
  const file = await fetch(`${tavolo.base}/v1/workspaces/${workspace}/sessions/${meeting.session}/minutes.json`, {
    headers: { Authorization: `Bearer ${tavolo.token()}` },
  });
  const minutes = await file.text();
  assert.match(minutes, /"stated_outcome": ?"adopted"/);
  assert.doesNotMatch(minutes + JSON.stringify(view), /"(tally|for|against)": ?[{"\d]/);

  await beginVote(lead);
  await finishVote(lead, { secret: "Su foglietti di carta" });
  for (const page of [lead, room, wall]) await shows(page, comparable);
  const again = (await meeting.view()).items[0].decisions.find(({ id }) => id !== decision);
  await call("DecisionService/CancelVoting", { decision: again.id, reason: { clear: "Basta il primo voto." } });
  await Promise.all([lead.close(), wall.close(), ugo.context.close()]);
});

test("Slips are counted after their meeting has ended without a connection, and a wrong count is struck", async (t) => {
  const meeting = await hold("L'orto");
  const lead = await meeting.show(committee.marta);
  await beginVote(lead);
  await finishVote(lead, { secret: "Su foglietti di carta" });
  await until("the copy of the vote", () => hasCopy(lead, "DECISION_PHASE_OPEN"));
  await lead.context().setOffline(true);
  await lead.reload();
  await lead.locator("#console-end").click();
  await choose(lead, "Conta i foglietti più tardi");
  await press(lead, "Chiudi e leggi il verbale");
  const closedHere = lead.getByText("L'incontro è chiuso, ma per ora solo qui.");
  await closedHere.waitFor();
  // While the sheet is open it still tries to send, and would leave for the minutes if the connection returned.
  await lead.getByRole("dialog").waitFor({ state: "detached" });
  await lead.context().setOffline(false);
  await closedHere.waitFor({ state: "detached" });

  await lead.goto(tavolo.base);
  await lead.getByRole("link", { name: /Conta o annulla la votazione/ }).click();
  await press(lead, "Conta i foglietti");
  await look(t, lead, "slips-later");
  const voters = await lead.locator(".slip-voters input:checked").count();
  await typeTotals(lead, `${voters - 3}`, "3");
  await press(lead, "Sì, chiudi la votazione");
  await shows(lead, /contrari 3, astenuti 0/);

  await lead.goto(`${tavolo.base}${meeting.path}?notes`);
  await press(lead, "I totali sono sbagliati");
  await look(t, lead, "slips-miscount");
  await press(lead, "Annulla questo conteggio");
  await shows(lead, /conteggio dei foglietti è stato annullato/);
});
