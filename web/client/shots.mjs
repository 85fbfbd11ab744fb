// Takes the pictures of the documentation (`task screenshots`). An invented group holds an evening on one laptop, and
// then a meeting with phones. What a picture shows is done on the screens; everything else goes through the API.
// `node shots.mjs evening phones` takes only the pictures of these scenes. Those on paper need Poppler's pdftoppm.
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { timeIn } from "./e2e/clock.mjs";
import { activeItem } from "./e2e/console.mjs";
import { settled } from "./e2e/screens.mjs";
import { enterAs, open, startBrowser, startTavolo, until } from "./e2e/tavolo.mjs";

const root = resolve(import.meta.dirname, "../..");
const folder = join(root, "docs/img");
const maxPictureBytes = 200_000;
const phone = { width: 360, height: 740 };
const laptop = { width: 1100, height: 860 };
const paperDotsPerInch = 75;

const sides = {
  Giulia: "professional",
  Ada: "user",
  Bruno: "user",
  Dina: "user",
  Enzo: "user",
  Carla: "family",
  Gino: "psw",
  Hanna: "professional",
  Mino: "professional",
};

// The Italian guides show their pictures in Italian.
const stories = {
  en: {
    suffix: "",
    department: "Vallechiara Mental Health",
    group: "Day centre committee",
    meeting: "Monthly meeting",
    place: "Main room, ground floor",
    items: ["A walk on Saturdays", "The spring trip"],
    notes: [
      [
        "Ada says that weekends are the hardest days. Hanna knows an easy path.",
        "We walk on Saturday mornings, from next month.",
      ],
      ["Bruno suggests the lake, and Carla the sea.", "We go to the lake by train."],
    ],
  },
  it: {
    suffix: ".it",
    department: "Salute mentale di Vallechiara",
    group: "Comitato del Centro diurno",
    meeting: "Incontro del mese",
    place: "Sala grande, piano terra",
    items: ["Camminare il sabato", "La gita di primavera"],
    notes: [
      [
        "Per Ada il fine settimana è il momento più duro. Hanna conosce un sentiero facile.",
        "Camminiamo il sabato mattina, dal mese prossimo.",
      ],
      ["Bruno propone il lago, Carla il mare.", "Andiamo al lago in treno."],
    ],
  },
};

const browser = await startBrowser();
const clear = (text) => ({ clear: text });
const press = (where, name) => where.getByRole("button", { name, exact: true }).first().click();
const choose = (where, name) => where.getByRole("radio", { name, exact: true }).check();

// A button ignores taps for a moment after it has moved or changed, and looks pale meanwhile.
const untilEnabled = (page, name) =>
  page.locator("button:not([aria-disabled], .settling)", { hasText: name }).first().waitFor();

// Phones are photographed at one and a half times their size, so that small letters stay sharp.
const newDevice = (viewport) =>
  browser.newContext({ viewport, locale: "en-GB", deviceScaleFactor: viewport === phone ? 1.5 : 1 });

function readLabels(language) {
  const catalogue = join(root, "pkg/text/catalogue", language);
  const parts = readdirSync(catalogue).map((file) => JSON.parse(readFileSync(join(catalogue, file), "utf8")));
  return Object.assign({}, ...parts);
}

// shoot photographs the window from the element `from` down, or only the element `part`.
async function shoot(page, name, { from = page.locator("body"), part = page, printed = false } = {}) {
  if (!printed) await settled(page);
  await page.evaluate(() => document.fonts.ready);
  await page.mouse.move(0, 0);
  await from.evaluate((element) => scrollTo(0, element.getBoundingClientRect().top + scrollY - 16));

  await part.screenshot({ path: join(folder, `${name}.png`) });
  checkSize(name);
}

// shootFirstSheet prints the page, and turns the first sheet into a picture.
async function shootFirstSheet(page, name) {
  await page.evaluate(() => document.fonts.ready);
  const input = await page.pdf({ preferCSSPageSize: true });
  execFileSync("pdftoppm", ["-png", "-singlefile", "-r", `${paperDotsPerInch}`, "-", join(folder, name)], { input });
  checkSize(name);
}

function checkSize(name) {
  const { size } = statSync(join(folder, `${name}.png`));
  console.log(`${name}.png ${Math.round(size / 1000)} kB`);
  if (size > maxPictureBytes) throw new Error(`${name}.png has ${size} bytes, more than ${maxPictureBytes}`);
}

// foundGroup creates a department with one group of nine. Only Giulia, the facilitator, and Ada have a device.
async function foundGroup(tavolo, language) {
  const story = stories[language];
  const workspace = "dsm-vallechiara";
  const initiative = "day-centre";
  const call = (method, request) => tavolo.call(method, { workspace, ...request });
  await call("WorkspaceService/FoundWorkspace", { name: clear(story.department), region: "Veneto" });
  await call("InitiativeService/OpenInitiative", {
    initiative,
    title: clear(story.group),
    scope: "SCOPE_AREA",
    area: "AREA_REHABILITATION",
    stage: "STAGE_DESIGN",
  });
  await call("InitiativeService/SetStandingRule", {
    initiative,
    rule: { method: "METHOD_AGREEMENT" },
    lastWord: "LAST_WORD_GROUP",
  });

  const consentsGiven = ["name_in_minutes", "words_in_minutes", "research", "capacity_beside_name"];
  const devices = { Giulia: await newDevice(laptop), Ada: await newDevice(phone) };
  for (const [name, device] of Object.entries(devices)) {
    const grant = name === "Giulia" ? "GRANT_ADMINISTER" : "GRANT_TAKE_PART";
    const { secret } = await call("AccountService/Invite", { initiative, grant });
    await enterAs(device, tavolo.base, secret, name, { constituency: sides[name], consentsGiven, consentsVersion: 3 });
  }

  const consents = consentsGiven.map((consent) => ({ consent, given: true, version: 3 }));
  const enrolments = Object.entries(sides)
    .filter(([name]) => !devices[name])
    .map(([name, constituency]) => ({ name: clear(name), constituency, consents }));
  await call("InitiativeService/EnrolParticipants", { initiative, byName: true, enrolments });
  const { participants } = await call("InitiativeService/GetInitiative", { initiative });
  const ids = Object.fromEntries(participants.map(({ name, participant }) => [name, participant]));

  let meetings = 0;
  const prepare = async (titles) => {
    const session = `${initiative}:s${++meetings}`;
    const items = titles.map((_, n) => `${initiative}:s${meetings}-${n}`);
    const details = { title: clear(story.meeting), place: clear(story.place), minutes: 90 };
    await call("SessionService/PrepareSession", { session, ...details, startsAt: timeIn(0) });
    for (const [n, item] of items.entries()) {
      await call("ItemService/ProposeItem", { item, title: clear(titles[n]), proposedBy: n ? ids.Bruno : ids.Ada });
      await call("ItemService/AdmitItem", { item, reason: clear("It concerns everyone.") });
    }
    await call("SessionService/SetAgenda", { session, items });
    return { session, items, path: `/w/${workspace}/s/${session}` };
  };

  const show = (name, path) => open(devices[name], tavolo.base, path, language);
  const home = `/w/${workspace}/i/${initiative}`;
  return { tavolo, language, story, labels: readLabels(language), initiative, home, ids, call, prepare, show };
}

async function invite({ tavolo, language, story, labels, initiative, home, call, show }, { session }) {
  const page = await show("Giulia", `${home}/settings/invitations`);
  await press(page, labels["web/invite"]);
  await page.getByLabel(labels["web/invite-to"]).selectOption({ label: story.meeting });
  await press(page, labels["page/right-invite-do"]);
  await page.locator("img.qr").waitFor();
  await page.emulateMedia({ media: "print" });
  await page.setViewportSize({ width: 720, height: 640 });
  await shoot(page, `poster${story.suffix}`, { printed: true });
  await page.close();

  const { secret } = await call("AccountService/Invite", { initiative, session, grant: "GRANT_TAKE_PART" });
  const guest = await open(await newDevice(phone), tavolo.base, `/enter#${secret}`, language);
  await guest.getByLabel(labels["web/your-name"]).fill("Nina");
  await shoot(guest, `enter-phone${story.suffix}`);
  await guest.close();
}

// holdEvening takes notes on two items, and records an agreement on the first.
async function holdEvening(group) {
  const { story, labels } = group;
  const meeting = await group.prepare(story.items);
  await invite(group, meeting);

  const page = await group.show("Giulia", meeting.path);
  if (!story.suffix) await shoot(page, "prepare");
  await press(page, labels["web/room-begin"]);
  await press(page, labels["web/here-everyone"]);

  const takeNotes = async (n) => {
    const name = labels["web/notes-of"].replace("{{.title}}", story.items[n]);
    await page.getByRole("textbox", { name, exact: true }).click();
    for (const [line, text] of story.notes[n].entries()) {
      if (line > 0) await page.keyboard.press("Enter");
      await page.keyboard.insertText(text);
    }
  };
  await takeNotes(0);
  await press(activeItem(page), labels["web/agree"]);
  await press(page, labels["web/agree-nobody"]);
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await takeNotes(1);
  await until("the notes to be saved", async () => {
    const { paragraphs = [] } = await group.call("SessionService/GetNotebook", { session: meeting.session });
    return paragraphs.length === story.notes.flat().length;
  });
  await page.setViewportSize({ width: 860, height: 1040 });
  await shoot(page, `notebook${story.suffix}`);
  await page.setViewportSize(laptop);
  return { page, meeting };
}

async function evening(group) {
  const { page, meeting } = await holdEvening(group);
  await press(activeItem(page), "We agree");
  await page.getByRole("dialog").waitFor();
  await shoot(page, "agreement");
  await press(page, "No one is against");
  await page.getByRole("dialog").waitFor({ state: "detached" });

  await page.locator("#console-end").click();
  await press(page, "End it and read the minutes");
  await page.waitForURL(/\/minutes$/);

  const { items } = await group.call("SessionService/GetSession", { session: meeting.session });
  const pages = {
    decision: meeting.path.replace(/\/s\/.*/, `/d/${items[0].decisions[0].id}`),
    group: group.home,
    register: `${group.home}/decisions`,
  };
  for (const [name, path] of Object.entries(pages)) {
    await page.goto(group.tavolo.base + path);
    await shoot(page, name);
  }

  await subscribe(group);
}

async function subscribe({ initiative, story, call, show }) {
  await call("InitiativeService/SetPublication", { initiative, public: true, withPast: true });
  const page = await show("Giulia", "/following");
  await press(page, "Create the subscription");
  const form = page.getByRole("form", { name: "New subscription" });
  await form.getByLabel("Name").fill("Rainbow Association");
  await form.getByLabel(story.group).check();
  await press(form, "Create the subscription");
  await press(page, "I have saved it");
  await shoot(page, "following");
}

// phones holds a meeting in which Ada follows on her phone and votes.
async function phones(group) {
  const { ids, call, show } = group;
  const { session, items, path } = await group.prepare(["Cooking lunch together"]);
  const [item] = items;
  await call("SessionService/OpenSession", { session });
  const seats = Object.values(ids).map((participant) => ({ participant }));
  await call("SessionService/SeatParticipants", { session, seats });
  await call("SessionService/SetCurrentItem", { session, item });
  await call("ItemService/GiveFloor", { item, session, participant: ids.Mino });
  for (const name of ["Hanna", "Bruno"]) await call("ItemService/RaiseHand", { item, session, participant: ids[name] });

  const ada = await show("Ada", path);
  await untilEnabled(ada, "Raise your hand");
  await shoot(ada, "room-phone");

  const wall = await show("Giulia", `${path}/projector`);
  await wall.setViewportSize({ width: 1280, height: 720 });
  await press(wall, "Show QR");
  await wall.locator(".wall-join img").waitFor();
  await shoot(wall, "projector");
  await wall.close();
  await call("ItemService/ReturnFloor", { item, session, participant: ids.Mino, kind: "CONTRIBUTION_KIND_STATEMENT" });

  const notebook = await show("Giulia", path);
  await openVote(notebook, "Shall we open the kitchen on Tuesdays?");
  await ada.locator(".dock .one").getByText("Vote").waitFor();
  const home = await show("Ada", "/");
  await home.getByRole("link", { name: "Go to the vote" }).waitFor();
  await shoot(home, "home-phone");
  await home.close();

  await ada.locator(".dock .one").click();
  await ada.getByText("For", { exact: true }).click();
  await untilEnabled(ada, "Confirm your vote");
  await shoot(ada, "vote-phone");
  await press(ada, "Confirm your vote");
  await ada.locator(".dock .one").getByText(/For/).waitFor();

  const view = await call("SessionService/GetSession", { session });
  const decision = view.items[0].decisions.at(-1).id;
  const ballots = Object.entries(ids)
    .filter(([name]) => name !== "Ada")
    .map(([name, participant]) => ({ participant, choice: name === "Mino" ? "CHOICE_AGAINST" : "CHOICE_FOR" }));
  await call("DecisionService/CastBallots", { decision, ballots });
  await press(notebook, "Close the vote");
  await press(notebook, "Yes, close the vote");
  await ada.locator(".told .role-name").waitFor();
  await untilEnabled(ada, "Raise your hand");
  await shoot(ada, "result-phone");

  await showPower(notebook);
  await call("SessionService/CloseSession", { session });
  const profile = await show("Ada", "/me");
  await profile.locator(".summary-list > div").nth(3).waitFor();
  await shoot(profile, "me-phone");
}

async function openVote(notebook, question) {
  await notebook.setViewportSize(phone);
  await press(activeItem(notebook), "Put to the vote");
  await notebook.locator("#decide-question").fill(question);
  await choose(notebook, "Double majority");
  await shoot(notebook, "open-vote-phone");

  await notebook.setViewportSize(laptop);
  await press(notebook, "Next");
  await choose(notebook, "We decide it");
  await press(notebook, "Open the vote");
  await notebook.locator(".vote-sheet").waitFor({ state: "detached" });
}

async function showPower(notebook) {
  await notebook.setViewportSize({ ...laptop, height: 2400 });
  await press(activeItem(notebook), "Put to the vote");
  await notebook.locator("#decide-question").fill("Shall we cook on Thursdays too?");
  await press(notebook, "Other rules");
  await press(notebook, "Save and continue");
  await choose(notebook, "Simple majority");
  await notebook.locator(".power-says").waitFor();
  await shoot(notebook, "power", { part: notebook.locator(".power") });
}

// evaluate shows a year of generated departments, from the country to single people and decisions.
async function evaluate(tavolo) {
  const evaluator = await newDevice(laptop);
  await enterAs(evaluator, tavolo.base, tavolo.link.split("#")[1], "Lia");
  await shootScreens(evaluator, tavolo, { territory: "/territory/macro5/centre", table3: "/table3" });
}

async function shootScreens(evaluator, tavolo, screens) {
  for (const [name, path] of Object.entries(screens)) {
    const page = await open(evaluator, tavolo.base, path, "en");
    await settled(page);
    await shoot(page, name, { from: page.locator("body") });
    await page.close();
  }
}

// paper prints what the demo's group and its department get from a year of meetings.
async function paper(tavolo, language) {
  const { suffix } = stories[language];
  const reader = await newDevice(laptop);
  const sheets = {
    minutes: ["Chiara", "/w/dsm-valle/s/casa:s6/minutes"],
    year: ["Chiara", "/w/dsm-valle/i/casa/answers"],
    report: ["Vera", "/w/dsm-valle/report"],
  };
  for (const [name, [person, path]] of Object.entries(sheets)) {
    await reader.request.get(tavolo.linkOf(person));
    const page = await open(reader, tavolo.base, path);
    await shootFirstSheet(page, name + suffix);
    await page.close();
  }

  await shootWithKey(await open(reader, tavolo.base, "/w/dsm-valle/audit"), `overview${suffix}`, ".answer", 1000);
  if (suffix) return;

  await shootScreens(reader, tavolo, { decisions: "/w/dsm-valle/audit/decisions" });
  await shootWithKey(await open(reader, tavolo.base, "/w/dsm-valle/audit/people"), "people", ".everyone", 1200);
}

// shootWithKey photographs a picture of squares, and the key that follows it.
async function shootWithKey(page, name, selector, width) {
  const from = page.locator(selector).first();
  await page.setViewportSize({ ...laptop, width });
  await page.evaluate(() => document.fonts.ready);

  const [squares, key] = await Promise.all([from.boundingBox(), page.locator(`${selector} + *`).first().boundingBox()]);
  await page.setViewportSize({ width, height: Math.round(key.y + key.height - squares.y) + 24 });
  await shoot(page, name, { from });
}

const inGroup = (language, scene) => ({
  start: { demo: false },
  play: async (tavolo) => scene(await foundGroup(tavolo, language)),
});
const scenes = {
  evening: inGroup("en", evening),
  phones: inGroup("en", phones),
  italian: inGroup("it", holdEvening),
  evaluators: { start: { year: { departments: 40, decisions: 1600 } }, play: evaluate },
  paper: { start: { tour: "en" }, play: (tavolo) => paper(tavolo, "en") },
  italianPaper: { start: { tour: "it" }, play: (tavolo) => paper(tavolo, "it") },
};

// A scene that fails does not stop the others, so that one run names every screen that has changed.
mkdirSync(folder, { recursive: true });
for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(scenes)) {
  const tavolo = await startTavolo(scenes[name].start);
  try {
    await scenes[name].play(tavolo);
  } catch (error) {
    console.error(`scene ${name} failed:`, error);
    process.exitCode = 1;
  } finally {
    for (const context of browser.contexts()) await context.close();
    await tavolo.end();
  }
}
await browser.close();
