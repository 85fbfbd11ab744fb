// Finding one's way in a group that has met for ten years, on a phone.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { everyCheck, inspect, photograph, settled, turn } from "./screens.mjs";
import { enterAs, open, startBrowser, startTavolo } from "./tavolo.mjs";

const workspace = "dsm-001";
const initiative = "g01";
const group = `/w/${workspace}/i/${initiative}`;
const phone = { width: 360, height: 740 };
let tavolo, browser, page, ada;

const call = (method, request) => tavolo.call(method, { workspace, ...request });
const screensHigh = async () => (await page.evaluate(() => document.documentElement.scrollHeight)) / phone.height;

async function visit(path) {
  await page.setViewportSize(phone);
  await turn(page, path);
}

// tap follows links or presses buttons, and returns how many.
async function tap(...targets) {
  for (const target of targets) {
    await target.first().click();
    await settled(page);
  }
  return targets.length;
}

async function publish(id, title, by) {
  const jointdocument = `${initiative}:${id}`;
  await call("JointDocumentService/CreateJointDocument", { jointdocument, title: { clear: title } });
  const { sequence } = await call("JointDocumentService/WritePassage", {
    jointdocument,
    text: { clear: "In cucina si lava ciò che si usa." },
    by,
  });
  const { documents } = await call("JointDocumentService/ListJointDocuments", {
    initiative,
    jointdocument,
    atLeastSequence: sequence,
  });
  await call("JointDocumentService/PublishVersion", { jointdocument, change: documents[0].change });
}

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo({ year: { years: 10, groups: 1 } }), startBrowser()]);

  const context = await browser.newContext({ viewport: phone, reducedMotion: "reduce" });
  const { secret } = await call("AccountService/Invite", { initiative, grant: "GRANT_TAKE_PART" });
  const { memberships } = await enterAs(context, tavolo.base, secret, "Ada", { constituency: "user" });
  ada = memberships[0].participant;
  await publish("patto", "Come stiamo insieme", ada);
  for (const later of ["Lettera", "Programma", "Appello"]) await publish(later.toLowerCase(), later, ada);
  page = await open(context, tavolo.base, "/", "it");
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("The start of the group fits two screens, and the other tabs show one page of their lists", async (t) => {
  for (const [tab, most] of Object.entries({ "": 2, meetings: 4, decisions: 5, documents: 2, people: 5 })) {
    await visit(tab ? `${group}/${tab}` : group);
    const screens = await screensHigh();
    t.diagnostic(`${tab || "start"}: ${screens.toFixed(2)} screens`);
    await photograph(page, `ten-years-${tab || "start"}`);
    assert.ok(screens <= most, `${tab}: ${screens} screens`);
    if (everyCheck || tab === "decisions") await inspect(page, "it");
  }
});

test("From home, three taps and one word lead to a decision of years ago", async () => {
  const { decisions } = await call("GroupService/ListGroupDecisions", {
    initiative,
    page: { year: 2019 },
  });
  const { id, summary } = decisions[0].decision;
  const word = summary.wording.match(/\p{L}+/gu).toSorted((a, b) => b.length - a.length)[0];

  await visit("/");
  let taps = await tap(page.getByRole("banner").getByRole("link", { name: "Cerca" }));
  await page.keyboard.type(word);
  taps += await tap(page.getByRole("button", { name: "Cerca" }));
  assert.ok(!decodeURIComponent(page.url()).includes(word), "the word is not in the address");
  await photograph(page, "ten-years-search");
  await inspect(page, "it");
  taps += await tap(page.locator(`main a[href*="${id}"]`));

  assert.equal(taps, 3);
  assert.equal(await page.locator("h1").innerText(), summary.wording);
  assert.ok(await page.locator(".timeline").isVisible());
  assert.doesNotMatch(await page.locator("body").innerText(), /\bg01\b|[a-z]_[a-z]|roles\/\d/, "no code is shown");
  await photograph(page, "ten-years-decision");
});

test("From home, two taps lead to the house rules", async () => {
  await visit("/");
  await tap(
    page.getByRole("link", { name: "Documenti comuni" }),
    page.getByRole("link", { name: "Come stiamo insieme" }),
  );
  await page.getByText("In cucina si lava ciò che si usa.").waitFor();
});

test("Screens of the client and pages of the server have the same header and footer", async () => {
  const frames = new Set();
  for (const path of ["/help", "/search", group, `${group}/texts`, `${group}/settings`, "/me", "/"]) {
    await visit(path);
    const parts = page.locator("header.top :is(.brand, .tool), footer.foot a");
    await page.locator("footer.foot").waitFor();
    frames.add((await parts.allTextContents()).join());
  }
  assert.deepEqual([...frames], ["Tavolo,Cerca,Italiano,Ada,Aiuto,Privacy,Accessibilità"]);
});

// openVote opens a meeting and a vote on its first item, with Ada and a person of each other side.
async function openVote() {
  const [session, item] = [`${initiative}:oggi`, `${initiative}:orto`];
  const { group: roll } = await call("GroupService/GetGroup", { initiative });
  const bySide = new Map(roll.participants.map((p) => [p.constituency, p.participant])).set("user", ada);
  const seats = [...bySide.values()].map((participant) => ({ participant }));

  await call("SessionService/PrepareSession", { session, title: { clear: "Incontro di oggi" } });
  await call("ItemService/ProposeItem", { item, title: { clear: "Un orto nel cortile" } });
  await call("SessionService/SetAgenda", { session, items: [item] });
  await call("SessionService/OpenSession", { session });
  await call("SessionService/SeatParticipants", { session, seats });
  await call("SessionService/SetCurrentItem", { session, item });

  const decision = `${session}:d1`;
  const charter = { rule: { method: "METHOD_MAJORITY" }, electorate: { rule: "ELECTORATE_RULE_HERE" } };
  await call("DecisionService/PoseDecision", { decision, item, question: { clear: "Un orto nel cortile" } });
  await call("DecisionService/WriteCharter", { decision, charter });
  await call("DecisionService/OpenVoting", { decision });
}

test("From home, one tap leads to a waiting vote, and one to a task", async () => {
  await openVote();
  await call("InitiativeService/TakeTask", { initiative, participant: ada, text: { clear: "Comprare i semi" } });

  for (const [link, heading] of [
    ["Vai alla votazione", "Un orto nel cortile"],
    ["Comprare i semi", "Comprare i semi"],
  ]) {
    await visit("/");
    await page.getByRole("link", { name: link }).click();
    await page.getByRole("heading", { level: 1, name: heading }).waitFor();
  }
});
