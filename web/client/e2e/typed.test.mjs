// What people type stays theirs: too much of it is kept and told, signs that are no text go, and words in another script turn nothing around them.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { gather } from "./group.mjs";
import { turn } from "./screens.mjs";
import { becomes, initiative, open, read, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const name = "\u05e1\u05e8\u05d4\u202e", words = "\u05e9\u05dc\u05d5\u05dd \u05dc\u05db\u05d5\u05dc\u05dd."; // a name with a mark that turns what follows; a sentence with a full stop
let tavolo, browser, group;
const call = (method, request) => tavolo.call(method, { workspace, ...request });

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  group = await gather(tavolo, browser, { session: "2026-10-01", title: words });
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("What is pasted and too long stays, is told, and can be shortened", async () => {
  const ada = await group.at("ada", "it", group.path, ["more", "said"]), family = "\u{1F469}\u200d\u{1F469}\u200d\u{1F467}", text = `${family} ${"a".repeat(8032)}`;
  await ada.getByRole("button", { name: "Scrivi un intervento" }).click();
  const field = ada.getByLabel("Che cosa vuoi dire?").or(ada.locator(".new-one textarea")).first();
  await field.fill(text);
  await ada.getByText("34 caratteri di troppo.").waitFor();
  assert.equal((await field.inputValue()).length, text.length, "it was cut");
  await ada.locator(".new-one").getByRole("button", { name: "Invia" }).click();
  assert.ok(await field.evaluate((e) => e === document.activeElement), "whoever sends it is led to what is too long");
  assert.equal((await call("SessionService/GetSession", { session: group.session })).items[0].contributions.length, 0);
  await field.fill(text.slice(0, -34));
  await becomes(() => ada.getByText(/di troppo/).count(), 0);
  await ada.locator(".new-one").getByRole("button", { name: "Invia" }).click();
  await until("the words to be in the record", async () => (await call("SessionService/GetSession", { session: group.session })).items[0].contributions[0]?.text === text.slice(0, -34));
  await ada.close();
});

// turned lists what turns the words beside it: it stands neither in an element of its own nor set apart.
const turned = () => {
  const turns = /[\u0590-\u08ff\u202a-\u202e]/u, bare = (text) => text.replace(/\u2068[^\u2068\u2069]*\u2069/gu, "");
  const found = [], walk = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  let seen = 0;
  while (walk.nextNode()) {
    const node = walk.currentNode, e = node.parentElement;
    if (/^(SCRIPT|STYLE)$/.test(e.nodeName)) continue;
    if (turns.test(node.data)) seen++;
    if (!turns.test(bare(node.data))) continue;
    const others = [...e.childNodes].filter((n) => n !== node && n.textContent.trim()), latin = /[a-z]/i.test(node.data);
    if (latin || others.length > 0 || !/plaintext|isolate/.test(getComputedStyle(e).unicodeBidi) && e.nodeName !== "OPTION") found.push(e.outerHTML.slice(0, 160));
  }
  for (const e of document.querySelectorAll("[aria-label], [title], [alt]")) for (const a of ["aria-label", "title", "alt"]) {
    const value = bare(e.getAttribute(a) ?? "");
    if (turns.test(value) && /[a-z]/i.test(value)) found.push(`${a}: ${value}`);
  }
  if (turns.test(bare(document.title))) found.push(`title: ${document.title}`);
  return { seen, found };
};

test("Names and words from right to left turn nothing on any screen", async () => {
  const lead = group.of.giulia, { session, item } = group, decision = `${session}:d-ivrit`;
  for (const who of ["giulia", "ada", "dario"]) await call("InitiativeService/NameParticipant", { initiative, participant: group.of[who], name: { clear: name } });
  await call("InitiativeService/DescribeInitiative", { initiative, title: { clear: words }, scope: "SCOPE_AREA", area: "AREA_REHABILITATION", stage: "STAGE_DESIGN" });
  await call("SessionService/DescribeSession", { session, title: { clear: words }, place: { clear: `${words} 3` }, kind: "SESSION_KIND_MEETING" }).catch(() => {});
  await call("ItemService/RecordContributions", { item, session, contributions: [{ by: group.of.ada, kind: "CONTRIBUTION_KIND_PROPOSAL", text: { clear: words } }, { by: group.of.dario, kind: "CONTRIBUTION_KIND_STATEMENT", answers: 1, reply: "REPLY_ACCEPTED", text: { clear: `\x1b${words}\x07` } }] });
  await call("ItemService/RaiseHand", { item, session, participant: group.of.ada });
  await call("ItemService/GiveFloor", { item, session, participant: group.of.dario });
  await call("DecisionService/PoseDecision", { decision, item, question: { clear: words } });
  await call("DecisionService/AmendProposal", { decision, text: { clear: words } });
  await call("DecisionService/WriteCharter", { decision, charter: { rule: { method: "METHOD_MAJORITY", threshold: { majority: true }, base: "BASE_CAST", tie: "TIE_STATUS_QUO" }, ratification: "RATIFICATION_NONE", implementer: group.of.ada, due: "2099-01-01" } });
  await call("DecisionService/OpenVoting", { decision, electors: ["giulia", "ada", "dario"].map((who) => ({ participant: group.of[who], standing: "STANDING_BINDING_VOTE", weight: "1", present: true })) });
  const wrong = [], client = await open(group.contexts.giulia, tavolo.base, "/me", "it"), plain = await group.contexts.giulia.newPage();
  const look = async (when) => {
    for (const path of ["/", `/w/${workspace}/i/${initiative}/decisions`, group.path, `${group.path}/projector`, `/w/${workspace}/d/${decision}/live`, `/w/${workspace}/d/${decision}/page`, `/w/${workspace}/d/${decision}/ballot`, `${group.path}/minutes`, "/me"]) {
      const page = /(page|ballot|minutes|decisions)$/.test(path) ? plain : client;
      if (page === client) await turn(page, path);
      else await page.goto(tavolo.base + path).then(() => read(page));
      const { seen, found } = await page.evaluate(turned);
      assert.ok(seen > 0 || path === "/me", `${path} ${when}: nothing to look at`);
      wrong.push(...found.map((f) => `${path} ${when}: ${f}`));
      assert.doesNotMatch(await page.evaluate(() => document.body.innerText), /\x1b/);
      if (process.env.SHOTS) await page.screenshot({ path: `${process.env.SHOTS}/rtl-${when}-${path.replace(/\W+/g, "-")}.png`, fullPage: true });
    }
  };
  await look("voting");
  await call("DecisionService/CastBallots", { decision, ballots: [lead, group.of.ada].map((participant) => ({ participant, choice: "CHOICE_FOR" })) });
  await call("DecisionService/CloseVoting", { decision });
  await look("decided");
  assert.deepEqual(wrong, []);
});
