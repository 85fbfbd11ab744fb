// A meeting in which many things go wrong: a typing error is corrected, and a vote is cancelled and repeated with
// another wording. During the vote one person arrives, one leaves, and the facilitator is replaced. Then a phone is
// replaced, and the minutes are disputed. The recorded roles must equal those that `tavolo audit` computes from the
// exported minutes.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { gather } from "./group.mjs";
import { audit, becomes, initiative, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const wrong = "Chiudere il giardino la sera?",
  question = "Aprire il giardino la sera?";
let tavolo, browser, group, decision;
const pages = {};

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser, { waits: true });
  await arrive("giulia", ["more", "said"]);
  await arrive("ada", ["more", "said", "decisions", "there"]);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// arrive opens the meeting on one person's phone, with the given folds open.
async function arrive(who, folds) {
  pages[who] = await group.at(who, "it", group.path, folds);
  pages[who].setDefaultTimeout(60_000);
}

const card = (page, about = question) => page.locator(".decided", { hasText: about });
const press = (where, name) => where.getByRole("button", { name, exact: true }).first().click();
const call = (method, request) => tavolo.call(method, { workspace, ...request });
// as sends a request with the session of one person's browser.
async function as(context, method, request) {
  const r = await context.request.post(`${tavolo.base}/tavolo.api.v1.${method}`, {
    headers: { Origin: tavolo.base },
    data: { workspace, ...request },
  });
  return { code: r.headers()["tavolo-code"] ?? "", answer: await r.json() };
}
// does is like `as`, for a request that must be accepted.
const does = (who, method, request) => tavolo.callAs(group.contexts[who], method, { workspace, ...request });
const cast = (who, decision, choice) =>
  does(who, "DecisionService/CastBallots", { decision, ballots: [{ participant: group.of[who], choice }] });

test("A page that is open before the meeting offers the hand when it begins", async () => {
  await group.begin();
  await pages.ada.getByRole("button", { name: "Alza la mano" }).waitFor();
});

test("The facilitator corrects a typing error in somebody else's words", async () => {
  const { item, session, of, contexts } = group,
    said = (who, n) => pages[who].locator(`[id="c-${item}-${n}"]`),
    contribution = (by, text) => ({
      item,
      session,
      contributions: [{ by, kind: "CONTRIBUTION_KIND_STATEMENT", text: { clear: text } }],
    });
  await as(contexts.giulia, "ItemService/RecordContributions", contribution(of.bruno, "La sera il giardino è bulo."));
  await said("giulia", 1)
    .getByRole("button", { name: /^Correggi la battitura/ })
    .click();
  await said("giulia", 1).getByLabel("Le parole dette").fill("La sera il giardino è buio.");
  await press(said("giulia", 1), "Invia");
  await said("ada", 1).getByText("La sera il giardino è buio.").waitFor();
});

// openVote opens a vote of those in the room. course.test.mjs cancels and repeats one on the screens.
async function openVote(own, clear, repeats) {
  const decision = `${group.session}:${own}`;
  await call("DecisionService/PoseDecision", { decision, item: group.item, question: { clear }, repeats });
  await call("DecisionService/WriteCharter", {
    decision,
    charter: {
      rule: { method: "METHOD_MAJORITY", threshold: { majority: true }, base: "BASE_CAST", tie: "TIE_STATUS_QUO" },
      ratification: "RATIFICATION_NONE",
      electorate: { rule: "ELECTORATE_RULE_HERE" },
    },
  });
  await does("giulia", "DecisionService/OpenVoting", { decision });
  return decision;
}

test("A participant whose vote was cancelled is told when she can vote again", async () => {
  const first = await openVote("sera", wrong);
  await cast("ada", first, "CHOICE_AGAINST");
  await does("giulia", "DecisionService/CancelVoting", {
    decision: first,
    reason: { clear: "La domanda era al contrario." },
  });
  await card(pages.ada, wrong).getByText("La domanda era al contrario.").waitFor();
  decision = await openVote("ancora", question, first);
  await card(pages.ada, wrong).getByText("Puoi votare di nuovo.").waitFor();
});

test("The ballot of a person who leaves still counts", async () => {
  await cast("ada", decision, "CHOICE_FOR");
  await does("carla", "SessionService/SeatParticipants", {
    session: group.session,
    seats: [{ participant: group.of.carla }],
  });
  await cast("carla", decision, "CHOICE_AGAINST");
  await cast("dario", decision, "CHOICE_FOR");
  await press(pages.ada, "Vado via");
  await card(pages.ada)
    .getByText("Il tuo voto è registrato: A favore. Il tuo voto vale anche se non sei più presente.")
    .waitFor();
  await pages.ada.close();
});

test("A participant who replaces a missing facilitator closes the vote", async () => {
  const { session, of, contexts } = group;
  await pages.giulia.close();
  await until("the facilitator to be missed", async () => {
    const { code } = await as(contexts.bruno, "SessionService/AskToLead", { session, participant: of.bruno });
    return code === "";
  });
  const leader = async () => (await call("SessionService/GetSession", { session })).lead?.participant;
  for (const who of ["carla", "dario", "elena"]) {
    if ((await leader()) === of.bruno) break;
    await does(who, "SessionService/AgreeToLead", { session, participant: of[who], with: of.bruno });
  }
  await becomes(leader, of.bruno);
  await cast("bruno", decision, "CHOICE_FOR");
  await does("bruno", "DecisionService/CloseVoting", { decision });
  const { outcome, tally } = await call("DecisionService/GetDecision", { decision });
  assert.deepEqual([outcome, tally.for, tally.against], ["OUTCOME_ADOPTED", "3", "1"]);
});

test("A new phone keeps Ada's seat and her vote", async () => {
  const {
    answer: { words },
  } = await as(group.contexts.ada, "AccountService/MakeWayBack", { workspace: undefined });
  await group.contexts.ada.close();
  const fresh = await browser.newContext();
  await tavolo.callAs(fresh, "AccountService/ComeBack", { words: words.map((w) => w.it).join(" ") });
  const { answer } = await as(fresh, "DecisionService/GetOwnBallots", {
    session: group.session,
    participant: group.of.ada,
  });
  assert.deepEqual(
    answer.ballots.filter((b) => b.decision === decision).map((b) => b.choice),
    ["CHOICE_FOR"],
  );
  await fresh.close();
});

// sameRoles compares the recorded roles with those computed from the exported minutes.
async function sameRoles() {
  const roles = await call("RoleService/ListRoles", { initiative, session: group.session, caughtUp: true });
  const { file } = await call("MinutesService/ExportMinutes", { session: group.session });
  const audited = (await audit(Buffer.from(file, "base64"))).decisions;
  const plain = (list) => list.map((d) => [d.id, d.roles.map((r) => [r.who, r.role, r.reason].join(" ")).sort()]);
  assert.equal(roles.decisions.length, 1, "a cancelled vote gives nobody a role");
  assert.deepEqual(plain(roles.decisions), plain(audited));
}

test("Recorded roles equal those computed from exported minutes", async () => {
  assert.equal((await as(group.contexts.bruno, "SessionService/CloseSession", { session: group.session })).code, "");
  await sameRoles();
  const { giulia, dario } = group.of;
  await does("dario", "DecisionService/ContestMinutes", {
    decision,
    by: dario,
    text: { clear: "Si era detto solo d'estate." },
  });
  await does("giulia", "DecisionService/SettleDispute", {
    decision,
    by: giulia,
    contestedBy: dario,
    text: { clear: "Scriviamo: d'estate." },
  });
  const alone = await as(group.contexts.giulia, "DecisionService/AnswerSettlement", {
    decision,
    by: group.of.dario,
    agreed: true,
  });
  assert.equal(alone.code, "decision/not-your-dispute");
  const open = await call("RoleService/ListRoles", { initiative, session: group.session, caughtUp: true });
  assert.deepEqual([...new Set(open.decisions[0].roles.map((r) => r.reason))], ["minutes_disputed"]);
  await sameRoles();
  await does("dario", "DecisionService/AnswerSettlement", { decision, by: dario, agreed: true });
  await becomes(async () => (await call("DecisionService/GetDecision", { decision })).contested ?? false, false);
  await sameRoles();
});
