// Visits every page of the routing table and of the client once (routes.txt), and checks the standard of all screens:
// one heading that names it, at most one filled button, no id or code, the privacy notice before a name, a
// layout that holds on phones and laptops, and forms that stay without a connection.
//
// Axe and readability run for the pages marked `whole`, and a member's main pages are read in all three languages.
// With EVERY_CHECK=1, every page gets all of that, at more widths, and the visits marked `variant` are added.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { day, dayIn, timeIn } from "./clock.mjs";
import { agreeToResearch, evaluatorIn, startEvaluated } from "./evaluated.mjs";
import { decision as closedVote, item, session as running } from "./room.mjs";
import {
  accessible,
  clientScreen,
  everyCheck,
  inspect,
  inspectInEachLanguage,
  listen,
  settled,
  tidy,
  turn,
  unknown,
} from "./screens.mjs";
import { enterAs, holds, initiative, open, signIn, startBrowser, workspace } from "./tavolo.mjs";

const routes = readFileSync(new URL("routes.txt", import.meta.url), "utf8")
  .trim()
  .split("\n");

const held = `${initiative}:2026-03-05`;
const planned = `${initiative}:prossimo`;
const undated = `${initiative}:quando`;
const focusGroup = `${initiative}:ascolto`;
const openVote = `${running}:orto`;
const waiting = `${running}:bilancio`;
const [closedQuestions, openQuestions, linkQuestions] = ["temi", "idee", "link"].map((id) => `${initiative}:${id}`);
const secret = "the-secret-of-the-management";

// The value of each wildcard, unless a visit has its own. `before` adds those that the server chooses.
const wildcards = {
  workspace,
  initiative,
  session: held,
  decision: `${held}:apertura`,
  questionnaire: openQuestions,
  question: "q1",
  jointdocument: `${initiative}:regole`,
  passage: 1,
  list: "region",
  code: "08",
  version: 1,
  task: 1,
  data: "words",
  months: 6,
  $: "",
};

const whole = true;
const ofMember = (visit) => ({ reader: "member", whole, ...visit });
const mainPage = (visit) => ofMember({ isMain: true, ...visit });
const ofEvaluator = (visit) => ({ reader: "evaluator", whole, unfolds: true, ...visit });
const layoutOnly = (visit) => ({ reader: "evaluator", ...visit });
const variant = (query) => ofEvaluator({ query, isVariant: true });
const personOfEvaluator = ofEvaluator(); // her number is drawn at random, so the setup adds it
const [citedDecisions, citedTable3] = [ofEvaluator(), ofEvaluator()]; // the setup adds their ids
const ownSetting = (part) => ({ reader: "member", part, query: `?show=${part}` });

// The visits to each route: `reader`, `query`, `whole`, `unfolds`, `next` and values of wildcards. A route that is not
// listed gets one visit by a facilitator who administers the department.
const visits = {
  "/{$}": [ofMember({ isAlias: true }), { reader: "operator", whole, isAlias: true }],
  "/admin": [{ whole }],
  "/enter": [{ reader: "visitor" }],
  "/status": [{ reader: "operator" }],
  "/received": [{ reader: "evaluator" }],
  "/pages": [ofMember()],
  "/privacy": [{ isAlias: true }],
  "/accessibility": [{ isAlias: true }],
  "/w/{workspace}/privacy": [mainPage()],
  "/w/{workspace}/privacy/edit": [{ whole }],
  "/me": [ofMember(), ..."notices support devices data name side minutes research".split(" ").map(ownSetting)],
  "/news/{token}": [{ reader: "visitor", token: "spent", fails: true }],
  "/summaries/{token}": [{ reader: "visitor", token: "spent", fails: true }],
  "/w/{workspace}/audit/people": [ofEvaluator()],
  "/w/{workspace}/audit/people/{initiative}/{number}": [personOfEvaluator],
  "/w/{workspace}/i/{initiative}": [mainPage(), {}],
  "/w/{workspace}/i/{initiative}/meetings": [{ whole }],
  "/w/{workspace}/i/{initiative}/decisions": [ofMember()],
  "/w/{workspace}/i/{initiative}/documents": [{ whole }],
  "/w/{workspace}/i/{initiative}/people": [{ whole }],
  "/w/{workspace}/i/{initiative}/people/{participant}/answer/{topic}": [{ topic: "name" }],
  "/w/{workspace}/i/{initiative}/search": [{ isAlias: true }],
  "/w/{workspace}/i/{id}/past": [{ id: initiative }],
  "/w/{workspace}/i/{id}/start": [{ id: initiative, isAlias: true }],
  "/w/{workspace}/i/{id}/meetings/new": [{ id: initiative }],
  "/w/{workspace}/i/{id}/settings": [{ id: initiative, whole }],
  "/w/{workspace}/i/{id}/settings/{part}": [
    ...["rule", "end"].map((part) => ({ id: initiative, part, whole })),
    ..."name publication past minutes subject invitations erasure".split(" ").map((part) => ({ id: initiative, part })),
  ],
  "/w/{workspace}/s/{session}": [
    mainPage(),
    ofMember({ session: running }),
    ofMember({ session: "none", fails: true }),
    { session: planned, whole },
    { session: planned, reader: "member" },
    { session: undated },
  ],
  "/w/{workspace}/s/{session}/projector": [{ session: running, isAlias: true }],
  "/w/{workspace}/s/{session}/themes": [{ session: focusGroup }],
  "/w/{workspace}/s/{session}/minutes": [mainPage(), ofMember({ session: running })],
  "/w/{workspace}/s/{session}/minutes/send": [{ whole }],
  "/w/{workspace}/s/{session}/erase": [{ whole }],
  "/w/{workspace}/d/{decision}/correct": [{ whole }],
  "/w/{workspace}/s/{session}/minutes/annex": [ofMember()],
  "/w/{workspace}/s/{session}/minutes/large": [{ isAlias: true }],
  "/w/{workspace}/s/{session}/lead": [ofMember({ session: running })],
  "/w/{workspace}/s/{session}/change": [ofMember({ session: running }), { session: planned }],
  "/w/{workspace}/s/{session}/beforehand": [{ session: planned }],
  "/w/{workspace}/s/{session}/invitation": [{ session: planned }],
  "/w/{workspace}/s/{session}/influence": [{ session: `${initiative}:ieri` }],
  "/when/{workspace}/{session}/{link}": [{ session: undated, reader: "visitor" }],
  "/w/{workspace}/d/{decision}": [
    mainPage(),
    ofMember({ decision: `${held}:regolamento` }),
    ofMember({ decision: `${initiative}:2026-05-07:turni` }),
    ofMember({ decision: openVote }),
    ofMember({ decision: `${initiative}:2026-05-07:navetta`, query: "?public" }),
    ofMember({ decision: `${initiative}:none:none`, fails: true }),
    { decision: waiting },
  ],
  "/w/{workspace}/d/{decision}/page": [{ isAlias: true }],
  "/w/{workspace}/d/{decision}/why": [ofMember({ decision: `${initiative}:2026-05-07:navetta` })],
  "/w/{workspace}/d/{id}/live": [mainPage({ id: openVote }), { id: closedVote }],
  "/w/{workspace}/d/{decision}/ballot": [mainPage({ decision: openVote }), ofMember()],
  "/w/{workspace}/d/{decision}/ballot/recorded": [mainPage({ decision: openVote })],
  "/w/{workspace}/d/{decision}/change": [ofMember()],
  "/w/{workspace}/d/{decision}/confirm": [ofMember({ decision: waiting })],
  "/w/{workspace}/d/{decision}/request": [{ decision: waiting, isAlias: true }],
  "/w/{workspace}/d/{decision}/happened": [{ decision: waiting }],
  "/w/{workspace}/d/{decision}/reason": [{ decision: waiting }],
  "/w/{workspace}/i/{initiative}/letters/{letter}": [{ letter: "prima" }],
  "/w/{workspace}/i/{initiative}/letters/{letter}/word": [{ letter: "prima", isAlias: true }],
  "/confirm/{workspace}/{decision}/{link}": [{ decision: waiting, link: secret, reader: "visitor" }],
  "/confirm/{workspace}/{initiative}/requests/{link}": [{ link: secret, reader: "visitor" }],
  "/w/{workspace}/q/{questionnaire}": [{}, { questionnaire: closedQuestions }],
  "/w/{workspace}/q/{questionnaire}/correct": [{ query: "?of=q1" }],
  "/w/{workspace}/q/{questionnaire}/themes/{question}": [{ questionnaire: closedQuestions }],
  "/ask/{workspace}/{questionnaire}/{link}": [{ questionnaire: linkQuestions, reader: "visitor", isAlias: true }],
  "/rispondi": [{ isAlias: true }],
  "/w/{workspace}/audit": [
    ofEvaluator(),
    ofEvaluator({ query: `?from=2026-01-01&to=2026-12-31&who=users:broad&initiative=${initiative}&scope=SCOPE_AREA` }),
    ofEvaluator({ query: "?scope=SCOPE_STRATEGIC_PLANNING&from=2019-01-01&to=2019-12-31" }),
    layoutOnly({ query: `?knownAt=${dayIn(0)}` }),
    variant(`?initiative=${initiative}`),
  ],
  "/w/{workspace}/audit/decisions": [ofEvaluator({ unfolds: true }), layoutOnly({ query: "?of=requests" })],
  "/w/{workspace}/audit/groups": [ofEvaluator()],
  "/w/{workspace}/audit/data": [ofEvaluator()],
  "/w/{workspace}/audit/changes": [ofEvaluator({ query: `?knownAt=${dayIn(0)}` })],
  "/table3": [ofEvaluator(), variant("?place=macro5/north_east")],
  "/citations/{citation}": [citedDecisions, citedTable3],
  "/territory": [ofEvaluator({ unfolds: true })],
  "/territory/{list}/{code}": [ofEvaluator(), layoutOnly({ code: "20" })],
  "/territory/decisions": [ofEvaluator({ query: "?cautions=open" })],
  "/territory/data": [{ whole }],
  "/w/{workspace}/report": [{ reader: "evaluator", whole, query: "?from=2026-01-01&to=2026-12-31" }],
  "/report": [{ reader: "evaluator", whole, query: "?place=region/08" }],
  [unknown]: [ofMember({ fails: true })],
};

// These routes have no page of their own.
const notPages = {
  "/w/{workspace}/s/{session}/documents/{number}": "an attachment",
  "/w/{workspace}/s/{session}/themes/texts.txt": "a download",
  "/w/{workspace}/q/{questionnaire}/themes/{question}/texts.txt": "a download",
};

// Only these pages are about the group or the department as a whole.
const namedAfterPlace =
  /^\/({\$}|w\/{workspace}\/(i\/{initiative}|i\/{id}\/start|audit.*|report)|public\/{workspace})$/;
const places = ["Orari del Centro diurno", "DSM Esempio"];

// Matches ids, versions such as roles/2, names such as charter_written, and keys of the catalogue. The example minutes
// give u3 and p1 to p4 no other name, so pages call them that.
const code = new RegExp(
  `[0-9a-f]{8}-[0-9a-f]{4}|\\b[a-z]-[0-9a-f]{10}|[a-z]\\d?/\\d|[a-z]_[a-z]|[A-Z]_[A-Z]|\\b(page|web)/|\\b(?!u3|p[1-4])[upf]\\d\\b|${initiative}|${workspace}`,
);

let tavolo;
let browser;
const pages = {};
const complaints = [];
const outside = [];
const links = {};

before(async () => {
  [tavolo, browser] = await Promise.all([startEvaluated(), startBrowser()]);
  await agreeToResearch(tavolo, { workspace, initiative });
  const [facilitator, member, visitor, operator] = await Promise.all([1, 2, 3, 4].map(() => browser.newContext()));
  await enterAs(operator, tavolo.base, tavolo.link.split("#")[1], "Olga");
  await signIn(facilitator, tavolo, { name: "Giulia", grant: "GRANT_ADMINISTER", whole: true });
  const seated = await tavolo.callAs(facilitator, "AccountService/BecomeParticipant", { workspace, initiative });
  const joined = await signIn(member, tavolo, { name: "Lia", grant: "GRANT_TAKE_PART", constituency: "user" });
  const [giulia, lia] = [seated, joined].map((me) => me.memberships.find((m) => m.initiative).participant);
  await addSubjects(giulia, lia, member);
  const { groups } = await tavolo.call("RoleService/GetPeopleTable", { workspace, initiative });
  personOfEvaluator.number = groups[0].table.people[0].number;

  const contexts = { facilitator, member, visitor, operator, evaluator: await evaluatorIn(browser, tavolo) };
  citedDecisions.citation = await cite(contexts.evaluator, `/v1/workspaces/${workspace}/snapshot`);
  citedTable3.citation = await cite(contexts.evaluator, "/v1/table3/snapshot");
  for (const [reader, context] of Object.entries(contexts)) {
    context.on(
      "request",
      (r) => r.url().startsWith(tavolo.base) || r.url().startsWith("data:") || outside.push(r.url()),
    );
    pages[reader] = await open(context, tavolo.base, "/help", "it", []);
    complaints.push(listen(pages[reader]));
  }
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

async function cite(context, path) {
  const response = await context.request.post(tavolo.base + path, { headers: { Origin: tavolo.base } });
  return (await response.json()).address.split("/").at(-1);
}

// addSubjects records one of everything that a route can be about.
async function addSubjects(giulia, lia, liasBrowser) {
  const call = (method, request) => tavolo.call(method, { workspace, ...request });
  const text = (clear) => ({ clear });
  const inDays = (n) => timeIn(n * day);
  const seats = [giulia, lia].map((participant) => ({ participant }));
  const holdVote = async (decision, question, charter, closes) => {
    await call("DecisionService/PoseDecision", { decision, item, question: text(question) });
    await call("DecisionService/WriteCharter", { decision, charter, withGroupTerms: true });
    await call("DecisionService/OpenVoting", { decision });
    if (!closes) return;
    await call("DecisionService/CastBallots", { decision, ballots: [{ participant: lia, choice: "CHOICE_FOR" }] });
    await call("DecisionService/CloseVoting", { decision });
  };
  const majority = { rule: { method: "METHOD_MAJORITY" }, ratification: "RATIFICATION_NONE" };

  wildcards.participant = lia;
  await call("InitiativeService/SetPublication", { initiative, public: true, withPast: true });
  await call("InitiativeService/TakeTask", { initiative, participant: lia, text: text("Comprare i semi") });
  await call("QuestionnaireService/OpenInfluencePeriod", { closesAt: inDays(90) });

  const yesterday = `${initiative}:ieri`;
  await call("SessionService/PrepareSession", { session: yesterday, title: text("Incontro di ieri") });
  await call("SessionService/OpenSession", { session: yesterday });
  await call("SessionService/SeatParticipants", { session: yesterday, seats });
  await call("SessionService/SetAgenda", { session: yesterday, items: [item] });
  await holdVote(`${yesterday}:sedie`, "Comprare le sedie?", majority, true);
  await call("SessionService/CloseSession", { session: yesterday });

  const kind = "SESSION_KIND_FOCUS_GROUP";
  await call("SessionService/PrepareSession", { session: focusGroup, title: text("Ascolto"), kind });
  await call("SessionService/OpenSession", { session: focusGroup });
  await call("SessionService/CloseSession", { session: focusGroup });

  await call("SessionService/SeatParticipants", { session: running, seats });
  await holdVote(waiting, "Chiedere più fondi?", { ...majority, ratification: "RATIFICATION_MERIT" }, true);
  const linkHash = createHash("sha256").update(secret).digest("base64");
  await call("DecisionService/RequestConfirmation", { decision: waiting, linkHash, sent: true });
  await call("InitiativeService/NameManagement", { initiative, linkHash });
  await call("InitiativeService/SendLetter", { initiative, letter: "prima", reminders: [waiting] });
  await holdVote(openVote, "Fare un orto?", { rule: { method: "METHOD_CONSENT" } }, false);

  await call("SessionService/PrepareSession", { session: planned, title: text("Il prossimo"), startsAt: inDays(9) });
  await call("SessionService/SetAgenda", { session: planned, items: [item] });
  await call("SessionService/PrepareSession", { session: undated, title: text("Quello dopo") });
  await call("SessionService/AskDates", { session: undated, startsAt: [inDays(30), inDays(31)] });
  links[undated] = (await call("SessionService/GetSession", { session: undated })).dates.link;

  for (const questionnaire of [closedQuestions, openQuestions, linkQuestions]) {
    await call("QuestionnaireService/OpenQuestionnaire", {
      questionnaire,
      title: text("Idee per il giardino"),
      closesAt: inDays(7),
      anonymity: questionnaire === linkQuestions ? "ANONYMITY_ANONYMOUS" : "ANONYMITY_NAMED",
      respondents: questionnaire === linkQuestions ? "RESPONDENTS_LINK" : "RESPONDENTS_GROUP",
      questions: [{ kind: "QUESTION_KIND_TEXT", text: text("Che cosa manca?") }],
    });
  }
  const answers = [{ question: "q1", by: lia, text: text("Una panchina.") }];
  const submitted = { workspace, questionnaire: closedQuestions, respondent: lia, answers };
  await tavolo.callAs(liasBrowser, "QuestionnaireService/SubmitAnswers", submitted);
  const closed = await call("QuestionnaireService/CloseQuestionnaire", { questionnaire: closedQuestions });
  const asked = { initiative, atLeastSequence: closed.sequence };
  const { questionnaires } = await call("QuestionnaireService/ListQuestionnaires", asked);
  links[linkQuestions] = questionnaires.find((q) => q.id === linkQuestions).link;

  const { jointdocument } = wildcards;
  await call("JointDocumentService/CreateJointDocument", { jointdocument, title: text("Regole della casa") });
  const passage = { jointdocument, by: lia, text: text("Si lava ciò che si usa.") };
  const { sequence } = await call("JointDocumentService/WritePassage", passage);
  const written = { initiative, jointdocument, atLeastSequence: sequence };
  const { documents } = await call("JointDocumentService/ListJointDocuments", written);
  await call("JointDocumentService/PublishVersion", { jointdocument, change: documents[0].change });
}

function pathOf(route, visit) {
  const values = { ...wildcards, link: links[visit.session ?? visit.questionnaire], ...visit };
  const path = route.replace(/{(\w+|\$)(\.{3})?}/g, (_, name) => values[name] ?? assert.fail(`no value for {${name}}`));
  return path + (visit.query ?? "");
}

// describe runs in the page. Addresses and examples for programs stand in `code` or `pre`, and are not prose.
function describe() {
  const headings = [...document.querySelectorAll("h1")].filter((h1) => h1.checkVisibility());
  // biome-ignore lint/performance/useDomNodeTextContent: only what a reader sees counts.
  const plain = (element) => element?.innerText.replace(/[\u2066-\u2069]/g, "").trim() ?? "";
  let text = plain(document.querySelector("main"));
  for (const literal of document.querySelectorAll("main :is(pre, code)")) text = text.replace(plain(literal), "");

  const personal = "input:is([name=name], [type=email], [inputmode=email], [autocomplete=nickname])";
  const lacksNotice = (field) => !field.form?.querySelector(`.notice-link, ${personal}`).matches(".notice-link");

  return {
    withoutNotice: [...document.querySelectorAll(personal)].filter(lacksNotice).map(({ id }) => id),
    headings: headings.map(plain),
    kind: plain(document.getElementById(headings[0]?.getAttribute("aria-describedby"))),
    title: document.title.replace(/[\u2066-\u2069]/g, ""),
    text,
    hasProblem: document.querySelector("main [role=alert].problem") !== null,
    status: document.body.matches(".page") ? performance.getEntriesByType("navigation")[0].responseStatus : 200,
  };
}

// The route of each name that a page has had.
const routeByName = new Map();

async function checkStandard(page, route, visit) {
  const { headings, kind, title, text, hasProblem, status, withoutNotice } = await page.evaluate(describe);
  assert.equal(headings.length, 1, `headings: ${headings}`);
  const [heading] = headings;
  assert.doesNotMatch(text, code, "an id or a code");
  assert.deepEqual(withoutNotice, [], "fields for a name or an address before any link to the privacy notice");
  if (visit.fails) return;

  assert.ok(status === 200 && !hasProblem, `the visit ends at an error: ${text.slice(0, 200)}`);
  assert.ok(heading && title.includes(heading), `the title "${title}" lacks the heading "${heading}"`);
  assert.ok(!places.includes(heading) || namedAfterPlace.test(route), `"${heading}" names the place, not the page`);
  if (visit.isAlias || new URL(page.url()).pathname !== pathOf(route, { ...visit, query: "" })) return;

  // The tabs of an evaluation share their heading, so their titles must differ.
  const name = (await page.locator(".evaluation").count()) > 0 ? title : `${kind}: ${heading}`;
  // Without a place, a territory is named after the one region of this server, whose pages have the same figures.
  const samePage = route.replace("/territory/{list}/{code}", "/territory");
  assert.equal(routeByName.get(name) ?? samePage, samePage, `two pages are called "${name}"`);
  routeByName.set(name, samePage);
}

async function unfold(page) {
  await page.evaluate(() => {
    for (const fold of document.querySelectorAll("main details")) fold.open = true;
  });
  await page.locator("main details[open] > summary:only-child").first().waitFor({ state: "detached" });
  await settled(page);
}

// pressEveryForm runs in the page. It returns the forms that did not stay with a notice, and the texts without a draft.
// Secret forms retry by themselves, and a form that lacks a passkey asks for that first.
async function pressEveryForm(notice) {
  const faults = [];
  for (const form of document.querySelectorAll(
    "main form[method=post]:not([role=search], [data-secret], [data-passkey])",
  )) {
    const button = form.querySelector("button:not([type=button], [hidden], [data-download])");
    if (!button) continue;

    button.form.noValidate = true;
    button.form.requestSubmit(button);
    while (button.matches("[aria-busy=true]")) await new Promise((resolve) => setTimeout(resolve, 10));
    if (!form.querySelector(":scope > [role=alert]")?.textContent.includes(notice)) faults.push(button.textContent);
    for (const field of form.querySelectorAll("textarea:not([data-draft], [data-no-draft])")) faults.push(field.name);
  }
  return faults;
}

async function checkFormsOffline(page) {
  if (!(await page.evaluate(() => document.querySelector("body.page main form[method=post]") !== null))) return;

  // A form that got through would leave the page, so its request is stopped too.
  await page.route("**", (route) => route.abort("internetdisconnected"));
  await page.context().setOffline(true);
  try {
    assert.deepEqual(await page.evaluate(pressEveryForm, "Tavolo non ha confermato l'invio."), []);
  } finally {
    await page.context().setOffline(false);
    await page.unroute("**");
    await holds(page, reachesServer); // on a busy machine the browser's line comes back a moment later
  }
}

const reachesServer = () =>
  fetch("/livez").then(
    () => true,
    () => false,
  );

test("The lists of this test name only routes that exist", () => {
  const listed = Object.keys({ ...visits, ...notPages });
  assert.deepEqual(
    listed.filter((route) => !routes.includes(route)),
    [unknown],
  );
});

// chosenVisits puts the screens of the client first, so that each reader loads the client once.
function chosenVisits() {
  const chosen = new RegExp(process.env.ROUTES ?? "");
  const all = [...routes, unknown]
    .filter((route) => !notPages[route] && chosen.test(route))
    .flatMap((route) => (visits[route] ?? [{}]).map((visit, i) => ({ route, visit, i })))
    .filter(({ visit }) => everyCheck || !visit.isVariant);
  const isOfClient = ({ route, visit }) => clientScreen.test(pathOf(route, { ...visit, query: "" }));
  return all.sort((a, b) => isOfClient(b) - isOfClient(a));
}

test("Every page meets the standard of all screens", async (t) => {
  for (const { route, visit, i } of chosenVisits()) {
    const name = `${route} ${visit.part ?? i}`;
    await t.test(name, async () => {
      const page = pages[visit.reader ?? "facilitator"];
      for (const list of complaints) list.length = 0;
      await turn(page, pathOf(route, visit));
      await tidy(page, name);
      await checkStandard(page, route, visit);

      if (visit.unfolds) await unfold(page);
      await visit.next?.(page);
      const report = (text) => t.diagnostic(`${name}: ${text}`);
      if (everyCheck || visit.isMain) {
        await inspectInEachLanguage(page, report);
      } else if (visit.whole) {
        await inspect(page, "it", report);
      }
      // The browser can report the cut line of the page before only now.
      const ownComplaints = complaints.flat().filter((text) => !text.includes("ERR_INTERNET_DISCONNECTED"));
      assert.deepEqual(ownComplaints, []);
      await checkFormsOffline(page);
    });
  }
  assert.deepEqual(outside, [], "no other server is contacted");
});

test("The checks find a second heading, a code and a pale text", async () => {
  const page = pages.member;
  const spoil = async (html) => {
    await turn(page, "/help");
    await page.evaluate((tag) => {
      const element = Object.assign(document.createElement(tag), { textContent: "charter_written" });
      element.style.color = "#bbb";
      document.querySelector("main").append(element);
    }, html);
  };

  await spoil("h1");
  await assert.rejects(checkStandard(page, "/help", {}), /headings/);
  await spoil("p");
  await assert.rejects(checkStandard(page, "/help", {}), /an id or a code/);
  await assert.rejects(accessible(page, "pale"), (error) => error.actual[0][0] === "color-contrast");
});
