// The writer says what is a name in titles, wording and tasks.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { foundCommittee, laptop, phone } from "./committee.mjs";
import { activeItem, turnTo } from "./console.mjs";
import { inspect, photograph } from "./screens.mjs";
import { becomes, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

let tavolo, browser, committee;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  committee = await foundCommittee(tavolo, browser);
  const enrolments = ["Massimo Verdi", "Anna Costa", "Anna Neri"].map((clear) => ({ name: { clear } }));
  await committee.call("InitiativeService/EnrolParticipants", { initiative: "comitato", byName: true, enrolments });
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const press = (where, name) => where.getByRole("button", { name, exact: true }).click();
const choose = (page, name) => page.getByRole("menuitem", { name, exact: true }).click();
const chips = async (page) => (await page.locator(".name-chips > button").allTextContents()).join(" | ");

// storedMarks returns the marked words of a meeting's texts, each with the member whom it means.
async function storedMarks({ session }) {
  const names = new Map((await committee.members()).map(({ participant, name }) => [participant, name]));
  const { markedTexts = [] } = await committee.call("SessionService/GetNotebook", { session });
  const describe = ({ text = "", name }) =>
    `${text}=${name ? (name.participants ?? []).map((id) => names.get(id)) : "no"}`;
  return markedTexts
    .map(({ runs }) =>
      runs
        .filter((run) => run.name || run.notAName)
        .map(describe)
        .join(" "),
    )
    .join(" | ");
}

test("The marks of a wording are corrected, sent later and kept", async () => {
  const meeting = await committee.hold(["Gita"]);
  const page = await meeting.show(committee.marta);
  const sheet = page.getByRole("dialog");
  const wording = page.getByLabel("Su che cosa?");
  await turnTo(page, "Gita");
  await committee.marta.context.setOffline(true);

  await press(activeItem(page), "Siamo d'accordo");
  await wording.fill("Massimo 50 euro per Anna, Mino e Gigi");
  await becomes(() => chips(page), "«Massimo» è Massimo Verdi | Chi è «Anna»? | «Mino»", "the recognised names");
  await press(sheet, "«Massimo» è Massimo Verdi");
  await choose(page, "Non è un nome");

  // By keyboard. Escape leaves the menu, and not the sheet.
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await page.getByRole("menu", { name: "Chi è «Anna»?" }).waitFor();
  await inspect(page, "it");
  await photograph(page, "name-menu");
  await page.setViewportSize(laptop);
  await page.keyboard.press("Escape");
  await page.keyboard.press("Enter");
  await page.getByRole("menu").waitFor();
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");

  await wording.press("End");
  await wording.press("Control+Shift+ArrowLeft");
  await press(sheet, "«Gigi» è una persona?");
  await photograph(page, "name-menu-members");
  await page.setViewportSize(laptop);
  await choose(page, "Giorgio");
  await sheet.getByText("«Massimo 50 euro per […], […] e […]»").waitFor();
  await press(sheet, "Nessuno è contrario");

  const corrected = "«Massimo» non è un nome | «Anna» è Anna Neri | «Mino» | «Gigi» è Giorgio";
  await page.getByRole("button", { name: /^Cambia: Massimo 50/ }).click();
  await becomes(() => chips(page), corrected, "the marks of an entry that waits");
  await page.keyboard.press("Escape");

  await committee.marta.context.setOffline(false);
  const stored = "Massimo=no Anna=Anna Neri = Gigi=Giorgio";
  await becomes(() => storedMarks(meeting), stored, "the recorded marks");

  await press(page, "Cambia: Massimo 50 euro per Anna, […] e Gigi");
  await wording.fill("Massimo 60 euro per Anna, […] e Gigi");
  await becomes(() => chips(page), corrected.replace(" «Mino» |", ""), "the recorded marks in the sheet");
  await press(sheet, "Salva");
  await becomes(
    async () => (await meeting.view()).items[0].decisions[0].summary.wording.slice(0, 10),
    "Massimo 60",
    "the wording",
  );
  assert.equal(await storedMarks(meeting), stored);
  await page.close();
});

test("Dismissing a full name in a planned title asks once more", async () => {
  const meeting = await committee.prepare([]);
  const page = await meeting.show(committee.marta, phone);

  await page.getByLabel("Scrivi un altro punto").fill("Il coro Massimo Verdi");
  await press(page, "«Massimo Verdi»");
  await choose(page, "Un'altra persona");
  await choose(page, "Lascia il nome");
  await press(page, "«Massimo Verdi»");
  await choose(page, "Non è un nome");
  await page.getByRole("menu", { name: /Qui non si parla di lei\?/ }).waitFor();
  await photograph(page, "name-menu-full-name");
  await choose(page, "Non si parla di lei");
  await page.reload();
  await becomes(() => chips(page), "«Massimo Verdi» non è un nome", "the mark of a draft");
  await press(page, "Aggiungi il punto");

  await becomes(() => storedMarks(meeting), "Massimo Verdi=", "the title's mark");
});

test("The reason of an answer has its line of names", async () => {
  const { call, marta } = committee;
  const first = await committee.hold(["Sala"]);
  const decision = `${first.session}:d1`;
  const request = { decision, item: first.items[0], wording: { clear: "Una sala" }, lastWord: "LAST_WORD_ADVICE" };
  await call("DecisionService/RecordAgreement", request);

  await call("SessionService/CloseSession", { session: first.session });
  const second = await committee.hold(["Varie"]);
  const page = await second.show(marta, laptop);
  const row = page.locator(".since li", { hasText: "Una sala" });
  await press(row, "Non ancora");
  await row.getByLabel("Ci sono novità?").fill("Lo chiede Mino");
  await press(row, "«Mino»");
  await choose(page, "Un'altra persona");
  await photograph(page, "name-since");
  await becomes(async () => JSON.stringify((await second.view()).openPoints), /Lo chiede Mino/, "the reason");
});

test("A public group is told who reads its wording", async () => {
  const { call, marta } = committee;
  const meeting = await committee.hold(["Notti"]);
  const page = await meeting.show(marta, phone);
  const warning = page.getByText("Il gruppo è pubblico: chiunque potrà leggere questo testo.");
  await turnTo(page, "Notti");

  await press(activeItem(page), "Siamo d'accordo");
  await page.getByLabel("Su che cosa?").fill("Chiediamo al dott. Verdi che l'infermiere Baldi non faccia più le notti");
  await page.getByText("«Chiediamo a […] che l'infermiere Baldi non faccia più le notti»").waitFor();
  assert.equal(await warning.count(), 0);

  await call("InitiativeService/SetPublication", { initiative: "comitato", public: true, withPast: true });
  await warning.waitFor();
  await photograph(page, "public-wording");
  await page.getByLabel("Su che cosa?").fill("Chiediamo che l'infermiere Baldi non faccia più le notti");
  await inspect(page, "it");
  assert.ok(await warning.isVisible(), "the warning needs no member's name");

  const decision = `${meeting.session}:vote`;
  await call("DecisionService/PoseDecision", { decision, item: meeting.items[0], question: { clear: "Le notti?" } });
  await call("DecisionService/WriteCharter", {
    decision,
    withGroupTerms: true,
    charter: { rule: { method: "METHOD_CONSENT" } },
  });
  await page.goto(`${tavolo.base}/w/${workspace}/d/${decision}/live`);
  await press(page, "Cambia il testo");
  await warning.waitFor();
});
