// What the note-taker's browser stores, when that goes, and what signing out says about unsent words.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { foundCommittee, hasCopy, laptop, phone } from "./committee.mjs";
import { notesOf, openVote } from "./console.mjs";
import { inspect, photograph, turn } from "./screens.mjs";
import { everythingStored, leaveAsReleased, storedWith } from "./stored.mjs";
import { becomes, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const trip = "Gita di primavera";
const aboutOlga = "Olga ha paura del treno.";

let tavolo, browser, committee, call, olga;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  committee = await foundCommittee(tavolo, browser);
  ({ call } = committee);
  olga = await committee.join("Olga", { consentsGiven: ["name_in_minutes"], consentsRefused: ["words_in_minutes"] });
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const press = (where, name) => where.getByRole("button", { name, exact: true }).click();
const facilitator = (name, more) => committee.join(name, { grant: "GRANT_FACILITATE", ...more });
const recorded = (meeting, text) => until(`the note "${text}"`, async () => (await meeting.notes()).includes(text));

async function type(page, text) {
  await notesOf(page, trip).click();
  await page.keyboard.press("Control+End");
  await page.keyboard.type(text);
}

// copyGoes reads only names, because opening a cache that has just been deleted would create it again.
function copyGoes(page, why) {
  const left = () =>
    page.evaluate(async () => {
      const workers = (await navigator.serviceWorker.getRegistrations()).map(({ scope }) => scope);
      return [...(await caches.keys()), ...workers].join();
    });
  return becomes(async () => `left ${why}: ${await left()}`, `left ${why}: `);
}

test("The browser stores no refusal, consent or side, and no notes of older meetings", async () => {
  const earlier = await committee.hold([trip]);
  const page = await earlier.show(committee.marta);
  await type(page, "Parole del mese scorso.\n");
  await recorded(earlier, "Parole del mese scorso.");
  await until("the first copy", () => hasCopy(page, "del mese scorso"));

  const last = await committee.hold([trip]);
  for (const { session } of [earlier, last]) await call("SessionService/CloseSession", { session });
  const meeting = await committee.hold([trip]);
  const said = { by: olga.participant, kind: "CONTRIBUTION_KIND_STATEMENT", text: { clear: "Io non vengo." } };
  const contributions = { workspace, session: meeting.session, item: meeting.items[0], contributions: [said] };
  await tavolo.callAs(olga.context, "ItemService/RecordContributions", contributions);
  await page.goto(tavolo.base + meeting.path);
  await type(page, `Mino propone il lago.\n${aboutOlga}\n`);
  await page.locator(".notes .is-grey").waitFor();
  await openVote(page, { question: "Andiamo al lago?" });
  await until("the copy", () => hasCopy(page, "Andiamo al lago?"));
  await until("the older meeting to go", async () => !(await hasCopy(page, "del mese scorso")));

  const stored = await everythingStored(page);
  const secrets =
    /in_?minutes|consent|constituenc|"(user|family|professional)"|employed|leftOut|openQuestions|elector/i;
  assert.doesNotMatch(stored, secrets);
  assert.doesNotMatch(stored, /del mese scorso|Io non vengo/);
  const mino = stored.match(/\{[^{}]*"(name|text)":"Mino"[^{}]*\}/g);
  const bruno = stored.match(/\{[^{}]*"(name|text)":"Bruno"[^{}]*\}/g);
  const fields = (entries) => entries.map((entry) => Object.keys(JSON.parse(entry)));
  assert.deepEqual(fields(mino), fields(bruno), "a member who refuses his name is stored differently");
  assert.equal(stored.match(/^worker /gm).length, 1);

  await page.context().setOffline(true);
  await page.reload();
  await page.locator(".notes .is-grey").waitFor();
  assert.deepEqual(await page.locator(".notes .is-grey").allTextContents(), [aboutOlga]);
  await page.locator(".topic-outcomes").getByText("Andiamo al lago?").waitFor();
  await photograph(page, "laptop-offline");

  await page.context().setOffline(false);
  await page.getByRole("button", { name: "Per alzata di mano" }).waitFor();
  await page.close();
});

test("The copy goes at the first contact, from any page", async () => {
  const { initiative } = committee;
  const people = `/w/${workspace}/i/${initiative}/people`;
  const accountOf = async ({ context }) => (await tavolo.callAs(context, "AccountService/GetMe", {})).account;
  const endings = [
    ["after a stand-in's close", people, ({ session }) => call("SessionService/CloseSession", { session })],
    ["without the lead", "/", ({ session }) => call("SessionService/HandOverLead", { session, participant: "" })],
    [
      "without the right",
      "/help",
      async (_, writer) =>
        call("AccountService/SetGrant", { initiative, account: await accountOf(writer), grant: "GRANT_TAKE_PART" }),
    ],
    ["after a sign-out", "/public", (_, { context }) => tavolo.callAs(context, "AccountService/SignOut", {})],
  ];

  for (const [n, [why, next, end]] of endings.entries()) {
    const isStandIn = n < 2;
    const writer = await (isStandIn ? committee.join(["Nadia", "Paola"][n]) : facilitator(`Carla ${n}`));
    const meeting = await committee.hold([trip]);
    const { session } = meeting;
    if (isStandIn) await call("SessionService/HandOverLead", { session, participant: writer.participant });

    const page = await meeting.show(writer);
    await until("the copy", () => hasCopy(page));
    await Promise.all([page.waitForResponse(/livez/), page.goto(tavolo.base + people)]);
    assert.match(await everythingStored(page), /^cache /m, "the copy went while it was needed");

    await end(meeting, writer);
    await page.goto(tavolo.base + next);
    await copyGoes(page, why);
    await writer.context.close();
  }
});

test("Words that a crash left are sent from the next meeting, also those of the released client", async () => {
  const writer = await facilitator("Gina");
  const { account } = await tavolo.callAs(writer.context, "AccountService/GetMe", {});
  const earlier = await committee.hold([trip, "Orari"]);
  const page = await earlier.show(writer);
  await type(page, "Frase finita.\nFrase a metà");
  await recorded(earlier, "Frase finita.");
  await until("the copy", () => hasCopy(page, "Frase finita."));
  await storedWith(page, "Frase a metà");
  const crashed = page.waitForEvent("crash");
  (await writer.context.newCDPSession(page)).send("Page.crash").catch(() => {});
  await crashed;
  await page.close();
  await call("SessionService/CloseSession", { session: earlier.session });

  const meeting = await committee.hold([trip]);
  const next = await meeting.show(writer, laptop, "/help");

  const key = `tavolo-notes:${account}:${earlier.session} ${earlier.items[1]}`;
  await leaveAsReleased(next, key, { base: [], text: "Alle otto" });
  await next.goto(tavolo.base + meeting.path);
  await recorded(earlier, "Frase a metà");
  await recorded(earlier, "Alle otto");
  await becomes(async () => /tavolo-(notes|outbox):/.test(await everythingStored(next)), false, "drafts stay");
  await writer.context.close();
});

test("Signing out says what is unsent, and sends it", async () => {
  const writer = await facilitator("Elsa");
  await tavolo.callAs(writer.context, "AccountService/MakeWayBack", {});
  const meeting = await committee.hold([trip]);
  const page = await meeting.show(writer, phone);
  await page.route(/TakeNotes/, (route) => route.abort());
  await type(page, "Si parte alle nove.\n");
  await until("the copy", () => hasCopy(page));

  await turn(page, "/me?show=devices");
  await press(page, "Esci da qui");
  const question = page.getByRole("dialog", { name: "Non è partito tutto" });
  await question.getByText("Si parte alle nove.").waitFor();
  await press(question, "Invia e vai avanti");
  await question.getByText("Non è partito. Guarda se c'è la linea.").waitFor();
  await inspect(page, "it");
  await photograph(page, "laptop-sign-out");
  await press(question, "Resta");

  await press(page, "Esci da qui");
  await question.waitFor();
  await page.unroute(/TakeNotes/);
  await page.getByRole("button", { name: /vai avanti/i }).click(); // the outbox may have been faster
  await recorded(meeting, "Si parte alle nove.");
  await copyGoes(page, "after signing out");
  assert.doesNotMatch(await everythingStored(page), /alle nove/);
  await writer.context.close();
});

test("A shared tablet keeps no copy, and passes on no unsent words unannounced", async () => {
  const { context } = await committee.join("Lia", { shared: true });
  const nora = await facilitator("Nora", { context, shared: true });
  const meeting = await committee.hold([trip]);
  const page = await meeting.show(nora);
  await page.getByText("Per ricaricare la pagina serve la linea.").waitFor();
  await type(page, "Parole già salvate.\n");
  await recorded(meeting, "Parole già salvate.");

  await page.route(/TakeNotes/, (route) => route.abort());
  await type(page, "Parole di Nora");
  await storedWith(page, "Parole di Nora");
  await until("the sent words to go", async () => !/già salvate/.test(await everythingStored(page)));
  assert.doesNotMatch(await everythingStored(page), /^(cache|worker) /m);

  const question = page.getByRole("dialog");
  await press(page, "Passa a…");
  await press(page.locator(".pass"), "Lia");
  await question.getByText("1 appunto").waitFor();
  assert.doesNotMatch(await question.innerText(), /Parole di Nora/);
  await photograph(page, "laptop-shared");
  await press(question, "Resta");

  await page.goto(`${tavolo.base}/help`);
  await page.getByText("Passa a…").click();
  await press(page, "Lia");
  await press(question, "Passa lo stesso");
  await page.waitForURL(`${tavolo.base}/`);
  await page.unroute(/TakeNotes/);
  await turn(page, meeting.path);
  await page.getByRole("button", { name: "Alza la mano" }).waitFor();
  assert.doesNotMatch(await page.locator("body").innerText(), /Parole di Nora/);
  assert.deepEqual(await meeting.notes(), ["Parole già salvate."], "notes sent in Lia's name");

  await press(page, "Passa a…");
  await press(page.locator(".pass"), "Nora");
  await recorded(meeting, "Parole di Nora");
});
