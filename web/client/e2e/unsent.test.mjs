// Whatever a member sent from her phone is recorded, waiting, or refused in words that name it.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { now, setClock } from "./clock.mjs";
import { foundCommittee } from "./committee.mjs";
import { accessible, photograph, turn } from "./screens.mjs";
import { everythingStored, storedWith } from "./stored.mjs";
import { becomes, holds, open, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";
import { admitPhone, choose, joinWithTwoPhones, mainButton, openVote, tap, vote } from "./twophones.mjs";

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

const question = "Andiamo al lago?";
const notCounted = /Il tuo voto su «Andiamo al lago\?» non è stato contato\./;
const earlierCounts = /Vale il voto che era arrivato prima\./;
const laterCounts = /è arrivato un voto più recente, e vale quello/;

// meet returns a meeting at its first item, with a new member's phones in the room.
async function meet(t, name, phoneCount) {
  const { participant, enter } = await joinWithTwoPhones(t, { tavolo, browser, committee }, name);
  const { session, items, path } = await committee.hold(["La gita", "La cena"]);
  const decision = `${session}:gita`;
  await call("SessionService/SetCurrentItem", { session, item: items[0] });

  return {
    participant,
    session,
    decision,
    path,
    phones: await enter(path, phoneCount),
    ask: (terms) => openVote(committee, { session, item: items[0], decision, question, ...terms }),
    moveOn: async () => {
      await call("DecisionService/CloseVoting", { decision });
      await call("SessionService/SetCurrentItem", { session, item: items[1] });
    },
  };
}

const shows = (page, selector, text) =>
  becomes(async () => (await page.locator(selector).allInnerTexts()).join("\n"), text);

// letAMinutePass ages what waits on a phone, so that a busy machine cannot change the order of two choices.
const letAMinutePass = (page) =>
  page.evaluate(() => {
    const real = performance.now;
    performance.now = () => real.call(performance) + 60_000;
  });

async function voteOffline({ page, cut }, choice) {
  await choose(page, choice);
  await cut();
  await vote(page, choice);
  await shows(page, "main", /Non ancora inviato/);
  await letAMinutePass(page);
}

test("A ballot that missed the close says so everywhere", async (t) => {
  const { phones, ask, moveOn } = await meet(t, "Nives", 1);
  const [{ page, restore }] = phones;
  await ask();
  await vote(page, "A favore");
  await shows(page, ".line", /Il tuo voto è registrato/);
  await voteOffline(phones[0], "Contro");
  await moveOn();
  await restore();

  await shows(page, "#now", "La cena");
  await shows(page, ".unsent", notCounted);
  await shows(page, ".unsent", earlierCounts);
  await accessible(page, "a ballot that was not counted");
  await photograph(page, "not-counted-room");

  const group = `/w/${workspace}/i/${committee.initiative}`;
  for (const path of ["/", group, `${group}/meetings`]) {
    await turn(page, path);
    await shows(page, ".unsent", notCounted);
    await shows(page, ".unsent", earlierCounts);
    await photograph(page, `not-counted${path.replaceAll("/", "-")}`);
  }
  await page.getByRole("button", { name: "Ho capito" }).click();
  await until("the device to forget it", async () => !(await everythingStored(page)).includes(question));
  await shows(page, ".unsent", "");
});

test("A slow ballot is in view, and so is its refusal", async (t) => {
  const { phones, ask, moveOn } = await meet(t, "Olga", 1);
  const [{ page }] = phones;
  await ask();
  await page.evaluate(() => document.documentElement.style.setProperty("font-size", "200%"));
  const held = [];
  await page.route(/CastBallots/, (route) => held.push(route));
  const isInView = ([selector, words]) => {
    const element = document.querySelector(selector);
    const { top, bottom } = element?.getBoundingClientRect() ?? {};
    return RegExp(words).test(element?.textContent) && top >= 0 && bottom <= innerHeight;
  };

  await vote(page, "Contro");
  await holds(page, isInView, [".line p", "Invio in corso|Non ancora inviato"]);
  if (process.env.SHOTS) await page.screenshot({ path: `${process.env.SHOTS}/slow-200.png` });

  await moveOn();
  await shows(page, ".unsent", /Non ancora inviato.*Il tuo voto su «Andiamo al lago\?»/s);
  await page.unroute(/CastBallots/);
  await Promise.allSettled(held.map((route) => route.continue()));
  await holds(page, isInView, [".unsent strong", "non è stato contato"]);
  assert.doesNotMatch(await page.locator(".unsent").innerText(), earlierCounts);
});

test("The later choice counts, on both phones", async (t) => {
  const { phones, participant, decision, ask } = await meet(t, "Pia", 2);
  const [first, second] = phones;
  await ask();

  await voteOffline(first, "A favore");
  const ballots = [{ participant, choice: "CHOICE_ABSTAIN" }];
  await tavolo.callAs(committee.marta.context, "DecisionService/CastBallots", { workspace, decision, ballots });
  await first.restore();
  await shows(first.page, ".unsent", laterCounts);
  await shows(first.page, ".stage", /lo ha scritto per te.*Astensione/s);

  await voteOffline(first, "A favore");
  await vote(second.page, "Contro");
  await shows(second.page, ".line", /registrato: Contro/);
  await first.restore();
  await shows(first.page, ".unsent", notCounted);
  for (const { page } of phones) await shows(page, ".dock .one", "Hai votato: Contro. Cambia");
  await photograph(first.page, "overtaken");

  await vote(first.page, "A favore");
  for (const { page } of phones) await shows(page, ".dock .one", "Hai votato: A favore. Cambia");
  await shows(first.page, ".unsent", "");
  await until("the outdated confirmation to go", async () => !/Contro/.test(await second.page.innerText(".line")));
});

// deliverLate lets a ballot arrive as if the network had held it for a further minute.
function deliverLate(route) {
  const headers = route.request().headers();
  const before = Number(headers["tavolo-written-before"]) - 60_000;
  return route.continue({ headers: { ...headers, "tavolo-written-before": `${before}` } });
}

test("A ballot that the network delays replaces no later one", async (t) => {
  const { phones, ask } = await meet(t, "Ugo", 2);
  const [first, second] = phones;
  await ask();

  const line = Promise.withResolvers();
  await first.page.route(/CastBallots/, (route) => line.promise.then(() => deliverLate(route)));
  await vote(first.page, "A favore");
  await vote(second.page, "Contro");
  await shows(second.page, ".line", /registrato: Contro/);
  line.resolve();
  await shows(first.page, ".unsent", laterCounts);
  for (const { page } of phones) await shows(page, ".dock .one", "Hai votato: Contro. Cambia");
});

test("A clock that is set back makes no ballot younger", async (t) => {
  const { phones, ask } = await meet(t, "Vera", 2);
  const [first, second] = phones;
  await ask();

  await first.page.route(/CastBallots/, (route) => route.abort());
  await vote(first.page, "A favore");
  await storedWith(first.page, "CastBallots");
  await vote(second.page, "Contro");
  await shows(second.page, ".line", /registrato: Contro/);
  await setClock(first.context, tavolo.base, now() - 3_600_000);
  await first.page.reload();
  await first.page.route(/CastBallots/, deliverLate);
  await shows(first.page, ".unsent", laterCounts);
});

test("The later choice counts on the ballot's own page", async (t) => {
  const { phones, decision, ask } = await meet(t, "Zoe", 2);
  const [{ page, cut, restore }, second] = phones;
  await ask({ boxed: true });

  await page.goto(`${tavolo.base}/w/${workspace}/d/${decision}/ballot`);
  await page.getByLabel("A favore").check();
  await cut();
  await page.getByRole("button", { name: "Vota", exact: true }).click();
  await shows(page, "main", /Non ancora inviato/);
  await letAMinutePass(page);
  await vote(second.page, "Contro");
  await shows(second.page, ".given", /nell'urna/);
  await restore();
  await shows(page, ".problem", laterCounts);
  await until("the trace to go", async () => !(await everythingStored(page)).includes("tavolo-outbox"));
});

for (const boxed of [false, true]) {
  test(`A confirmed phone's ${boxed ? "secret" : "open"} ballot counts on a retry`, async (t) => {
    const meeting = await meet(t, boxed ? "Alba" : "Bice", 0);
    const context = await admitPhone(t, { tavolo, browser, committee }, meeting);
    const page = await open(context, tavolo.base, meeting.path, "it");
    await meeting.ask({ boxed });
    const casting = /Cast(Ballots|SecretBallot)/;
    const answerTo = async (choice) => {
      const [response] = await Promise.all([page.waitForResponse(casting), vote(page, choice)]);
      return response.headers()["tavolo-code"];
    };

    await page.route(casting, (route) => route.fetch().then(() => route.abort()), { times: 1 });
    assert.equal(await answerTo("Contro"), undefined);
    await shows(page, ".stage", boxed ? /nell'urna/ : /Hai votato: Contro/);
    assert.equal(await answerTo("A favore"), "gateway/voted-elsewhere");
  });
}

test("An unsent secret answer leaves only that it was unsent", async (t) => {
  const { phones, session, decision, path } = await meet(t, "Cleo", 1);
  const [{ page, context, cut, restore }] = phones;
  const { currentItem: item } = await call("SessionService/GetSession", { session });
  await call("DecisionService/RecordAgreement", { decision, item, wording: { clear: "Si va al lago." } });
  await call("SessionService/CloseSession", { session });

  await page.goto(`${tavolo.base}${path}/minutes`);
  await cut();
  await page.getByRole("button", { name: "Sì, è andata così" }).click();
  const trace = await storedWith(page, "web/error-ballot-lost");
  assert.doesNotMatch(JSON.stringify(trace), RegExp(committee.initiative));
  await page.close();
  await restore();

  const next = await open(context, tavolo.base, "/", "it");
  await shows(next, ".unsent", /Una tua risposta segreta forse non è arrivata/);
  await photograph(next, "answer-unsure");
  await next.getByRole("button", { name: "Ho capito" }).click();
  await shows(next, ".unsent", "");
});

test("The later choice counts among options", async (t) => {
  const { phones, ask } = await meet(t, "Rita", 2);
  const options = ["Lago", "Mare"].map((clear, n) => ({ id: `o${n + 1}`, title: { clear } }));
  await ask({ rule: { method: "METHOD_ONE", tie: "TIE_LOT" }, options });

  await voteOffline(phones[0], "Lago");
  await vote(phones[1].page, "Mare");
  await shows(phones[1].page, ".given", /registrata: Mare/);
  await phones[0].restore();
  await shows(phones[0].page, ".unsent", laterCounts);
  await shows(phones[0].page, ".given", /registrata: Mare/);
});

test("An unsent secret ballot leaves only its question", async (t) => {
  const { phones, ask } = await meet(t, "Sara", 2);
  const [first, second] = phones;
  await ask({ boxed: true });

  await voteOffline(first, "A favore");
  await vote(second.page, "Contro");
  await shows(second.page, ".given", /nell'urna/);
  await first.restore();
  await shows(first.page, ".unsent", laterCounts);
  const receipt = ({ page }) => page.locator(".sheet code").textContent();
  await becomes(() => receipt(first), await receipt(second));

  // Another tab reads the disk, as the next page does after the phone has ended this one without a word.
  await first.page.route(/CastSecretBallot/, (route) => route.abort());
  await vote(first.page, "A favore");
  await storedWith(first.page, "web/error-ballot-lost");
  assert.doesNotMatch(await everythingStored(first.page), /CHOICE_/);
  const next = await open(first.context, tavolo.base, "/", "it");
  await shows(next, ".unsent", /Il tuo voto su «Andiamo al lago\?» forse non è arrivato.*vale il voto dato prima/s);

  await first.page.unroute(/CastSecretBallot/);
  await shows(next, ".unsent", "");
});

test("A hand's failure goes when the connection is back", async (t) => {
  const { phones, ask } = await meet(t, "Tea", 1);
  const [{ page }] = phones;
  const unreachable = /RaiseHand|livez/; // the socket notices nothing
  const raiseInVain = async () => {
    await page.route(unreachable, (route) => route.abort());
    await tap(mainButton(page).filter({ hasText: "Alza la mano" }));
    await shows(page, ".line", /Tavolo non risponde/);
  };

  await raiseInVain();
  await page.unroute(unreachable);
  await page.getByText("Tavolo non risponde").waitFor({ state: "detached" });

  await raiseInVain();
  await ask();
  await vote(page, "Contro");
  await shows(page, ".line", /Il tuo voto è registrato: Contro/);
});
