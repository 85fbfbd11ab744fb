// A meeting that does not depend on one device: the lead goes from one to another, a phone is replaced, hands are not forgotten, and two people of one name
// are told apart. Each has a browser of their own, against the real program.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { passesAxe } from "./axe.mjs";
import { beginVote, finishVote, fromMenu, openGuide } from "./console.mjs";
import { inspect, photograph, turn } from "./screens.mjs";
import { becomes, initiative, open, signIn, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const session = `${initiative}:2026-09-10`, path = `/w/${workspace}/s/${session}`, items = [["uno", "Gli orari"], ["due", "Il giardino"]];
const folds = ["agenda", "more", "there", "lead"];
let tavolo, browser;
const people = {};

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  await tavolo.call("SessionService/PrepareSession", { workspace, session, title: { clear: "Incontro di settembre" }, kind: "SESSION_KIND_WORKING_GROUP" });
  for (const [id, title] of items) {
    await tavolo.call("ItemService/ProposeItem", { workspace, item: `${initiative}:lead-${id}`, title: { clear: title } });
    await tavolo.call("ItemService/AdmitItem", { workspace, item: `${initiative}:lead-${id}`, reason: { clear: "Riguarda tutti." } });
  }
  await tavolo.call("SessionService/SetAgenda", { workspace, session, items: items.map(([id]) => `${initiative}:lead-${id}`) });
  await tavolo.call("SessionService/OpenSession", { workspace, session });
  await comeIn("giulia", "Giulia", "GRANT_FACILITATE", { width: 1280, height: 900 });
  for (const [key, name] of [["bruno", "Nino"], ["dina", "Dina"], ["dina2", "dina"], ["elio", "Elio"]]) await comeIn(key, name, "GRANT_TAKE_PART");
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

async function comeIn(key, name, grant, viewport = { width: 360, height: 740 }) {
  const context = await browser.newContext({ viewport, reducedMotion: "reduce" });
  const me = await signIn(context, tavolo, { name, grant, constituency: "user", ...(key === "dina" && { consentsGiven: ["capacity_beside_name"] }) });
  const participant = me.memberships.find((m) => m.initiative === initiative).participant;
  await tavolo.call("SessionService/SeatParticipants", { workspace, session, seats: [{ participant }] });
  people[key] = { context, participant };
  if (["giulia", "bruno", "dina"].includes(key)) people[key].page = await open(context, tavolo.base, path, "it", folds); // Elio looks only in the last test
}

const press = (page, name) => page.getByRole("button", { name, exact: typeof name === "string" }).first().click();
const sees = (page, text) => page.getByText(text).first().waitFor();
const view = () => tavolo.call("SessionService/GetSession", { workspace, session });
const successors = (page) => page.getByRole("group", { name: /^Chi facilita al posto tuo/ });
const leads = (page) => page.locator("#console-menu");

test("The lead is handed over in two taps, and works at once on the open screens", async () => {
  const { giulia, bruno } = people;
  assert.equal(await leads(bruno.page).count(), 0);
  await press(giulia.page, "Cambia chi facilita");
  await press(successors(giulia.page), "Nino");
  await sees(bruno.page, "Ora faciliti tu questo incontro, fino alla fine.");
  await leads(bruno.page).waitFor();
  await bruno.page.getByRole("button", { name: /^Passa al punto: Gli orari/ }).click();
  await sees(giulia.page, "Ora facilita l'incontro: Nino.");
  await giulia.page.getByRole("heading", { level: 2, name: "Gli orari" }).waitFor();
  await photograph(bruno.page, "lead-handed");
  // The guide counts only the one service user who shows her side.
  await openGuide(bruno.page, "Aprire prima?");
  await becomes(() => bruno.page.locator("#plan-question").inputValue(), "Aprire prima?", "the guide keeps the question");
  await press(bruno.page, "Salva e vai avanti");
  await bruno.page.locator(".power-says", { hasText: "1 partecipante su 5" }).waitFor();
  await photograph(bruno.page, "lead-power");
  await press(bruno.page, "Annulla");
  const [posed] = (await view()).items.flatMap((i) => i.decisions ?? []);
  await tavolo.call("DecisionService/StrikeDecision", { workspace, decision: posed.id });
  // The two steps apply the group's rule, although he may not read who sits for whom.
  const rule = { method: "METHOD_CONSTITUENCIES", constituencies: [{ of: ["user"], threshold: { majority: true }, base: "BASE_CAST" }], threshold: { majority: true }, base: "BASE_CAST" };
  await tavolo.call("InitiativeService/SetStandingRule", { workspace, initiative, rule, source: { clear: "Regolamento" } });
  await bruno.page.locator(".decided").waitFor({ state: "detached" });
  await beginVote(bruno.page);
  assert.ok(await bruno.page.getByRole("radio", { name: "La regola del gruppo" }).isChecked());
  await finishVote(bruno.page);
  const opened = await until("the vote to open", async () => (await view()).items.flatMap((i) => i.decisions ?? []).find((d) => d.phase === "DECISION_PHASE_OPEN"));
  assert.deepEqual([opened.charter.rule.method, opened.charter.standingRule, opened.electors.length], [rule.method, true, 5]);
  await tavolo.call("DecisionService/StrikeDecision", { workspace, decision: opened.id, reason: { clear: "Una prova." } });
  await press(giulia.page, "Facilito di nuovo io");
  await becomes(() => leads(bruno.page).count(), 0, "Bruno leads no longer");
  await bruno.page.getByText("Ora faciliti tu questo incontro").waitFor({ state: "detached" });
});

test("The lead is offered only to members who can sign in", async () => {
  const { page } = people.giulia;
  await tavolo.call("InitiativeService/EnrolParticipants", { workspace, initiative, enrolments: [{ ref: { clear: "zita" }, name: { clear: "Zita" }, constituency: "user" }] });
  const { group } = await tavolo.call("GroupService/GetGroup", { workspace, initiative });
  const { participant } = group.participants.find((p) => p.name === "Zita");
  await tavolo.call("SessionService/SeatParticipants", { workspace, session, seats: [{ participant }] });
  await page.getByText("Zita").first().waitFor({ state: "attached" });

  await press(page, "Cambia chi facilita");
  await successors(page).getByRole("button", { name: "Nino" }).waitFor();
  assert.equal(await successors(page).getByRole("button", { name: "Zita" }).count(), 0);
  await press(page, "Cambia chi facilita");
  await tavolo.call("SessionService/UnseatParticipant", { workspace, session, participant });
});

test("Two people of one name are told apart wherever somebody is chosen, and each knows who they are", async () => {
  const { giulia, dina } = people;
  await press(giulia.page, "Cambia chi facilita");
  await successors(giulia.page).getByRole("button", { name: "Dina (1)", exact: true }).waitFor();
  await successors(giulia.page).getByRole("button", { name: "dina (2)", exact: true }).waitFor();
  await press(giulia.page, "Cambia chi facilita");
  await fromMenu(giulia.page, "Dai la parola a un'altra persona");
  await giulia.page.getByLabel("Un'altra persona presente").waitFor();
  const offered = await giulia.page.getByLabel("Un'altra persona presente").locator("option").allTextContents();
  assert.deepEqual(offered.filter((o) => /dina/i.test(o)), ["Dina (1)", "dina (2)"]);
  await press(giulia.page, "Annulla");
  await sees(dina.page, "Negli elenchi sei: Dina (1).");
});

test("A hand that was not heard stays up when the item changes: its owner and whoever leads see it", async () => {
  const { giulia, dina } = people;
  await press(dina.page, "Alza la mano");
  await giulia.page.getByRole("button", { name: /^Dai la parola a Dina/ }).waitFor();
  await giulia.page.getByRole("button", { name: /^Passa al punto: Il giardino/ }).click();
  await sees(dina.page, "La tua mano è ancora alzata per «Gli orari».");
  await sees(giulia.page, "Dina (1) voleva parlare di «Gli orari».");
  await photograph(giulia.page, "lead-waits");
  await press(dina.page, "Abbassa quella mano");
  await giulia.page.getByText("Dina (1) voleva parlare di «Gli orari».").waitFor({ state: "detached" });
});

test("When whoever leads is gone, those present give the lead to one of them, for this meeting", async (t) => {
  const { giulia, bruno, dina, dina2 } = people;
  // While she is there and leads, nobody else is asked.
  await press(bruno.page, "Chi facilita non c'è?");
  await press(bruno.page, "Chiedi di facilitare l'incontro");
  await sees(bruno.page, "Chi facilita l'incontro è qui.");
  // Her laptop is gone.
  await giulia.context.setOffline(true);
  await giulia.page.close();
  await until("the ask to be put", async () => {
    const button = bruno.page.getByRole("button", { name: "Chiedi di facilitare l'incontro" });
    if (await button.count()) await button.click();
    return (await view()).lead?.asks?.length === 1;
  });
  await sees(bruno.page, "Hai chiesto di facilitare l'incontro.");
  await sees(dina.page, "Nino chiede di facilitare l'incontro, perché chi lo facilita non c'è.");
  await photograph(dina.page, "lead-asked");
  // On Giulia's phone the request is at the top. She looks, and is gone again.
  await giulia.context.setOffline(false);
  const glance = await open(giulia.context, tavolo.base, path, "it");
  await glance.setViewportSize({ width: 360, height: 740 });
  const request = glance.locator(".to-see").getByText("Nino chiede di facilitare l'incontro");
  await request.waitFor();
  assert.ok((await request.boundingBox()).y < 200, "the request is at the top");
  await glance.close();
  await giulia.context.setOffline(true);
  await inspect(dina.page, "it", (m) => t.diagnostic(m));
  await dina.page.setViewportSize({ width: 360, height: 740 });
  await tavolo.callAs(dina2.context, "SessionService/AgreeToLead", { workspace, session, participant: dina2.participant, with: bruno.participant });
  await sees(dina.page, "D'accordo: 2. Ne servono 3, su 4 persone presenti.");
  assert.equal(await leads(bruno.page).count(), 0, "two of four are not enough");
  await press(dina.page, "Sono d'accordo");
  await leads(bruno.page).waitFor();
  const { lead } = await view();
  assert.deepEqual([lead.participant, lead.changes.at(-1).agreed, lead.changes.at(-1).present], [bruno.participant, 3, 4]);
  // A stand-in reads who waits with a new phone, and cannot let them in.
  const { secret } = await tavolo.call("AccountService/Invite", { workspace, initiative, session });
  const newPhone = await browser.newContext();
  await tavolo.callAs(newPhone, "AccountService/AskBack", { secret, name: "Elio" });
  await sees(bruno.page, "Tu non puoi dare la conferma");
  assert.equal(await bruno.page.getByLabel("Scegli la persona").count(), 0);
  await photograph(bruno.page, "back-stand-in");
  const { returning } = await tavolo.call("AccountService/ListGrants", { workspace, initiative });
  await tavolo.call("AccountService/ConfirmReturn", { workspace, initiative, returnId: returning[0].returnId });
  await newPhone.close();
  // She is back: one tap, and it is hers again.
  await giulia.context.setOffline(false);
  giulia.page = await open(giulia.context, tavolo.base, path, "it");
  await press(giulia.page, "Facilito di nuovo io");
  await becomes(() => leads(bruno.page).count(), 0);
  await Promise.all([bruno, dina].map(({ page }) => page.close()));
});

test("Who comes in finds six words on the start page, and with them is the same person on a new phone", async (t) => {
  const { secret } = await tavolo.call("AccountService/Invite", { workspace, initiative });
  const old = await browser.newContext({ viewport: { width: 360, height: 740 } });
  const page = await open(old, tavolo.base, `/enter#${secret}`, "it");
  await page.getByLabel("Come ti chiami?").first().fill("Rosa");
  await page.getByRole("button", { name: "Entra", exact: true }).click();
  await press(page, "Mostra le sei parole segrete");
  await page.locator(".way-words li").first().waitFor();
  const words = await page.locator(".way-words li").allTextContents();
  assert.equal(words.length, 6);
  await page.reload();
  await page.locator(".way-words li", { hasText: words[0] }).first().waitFor();
  await photograph(page, "way-back");
  await inspect(page, "it", (m) => t.diagnostic(m));
  await page.getByRole("button", { name: "Le ho scritte" }).click();
  const me = () => page.evaluate(() => fetch("/tavolo.api.v1.AccountService/GetMe", { method: "POST", headers: { "Content-Type": "application/json" }, body: "{}" }).then((r) => r.json()));
  const rosa = await me();
  assert.equal(rosa.hasWayBack, true);

  const fresh = await browser.newContext({ viewport: { width: 360, height: 740 } });
  const anew = await open(fresh, tavolo.base, "/enter", "it");
  await anew.getByText("Hai già usato Tavolo?").click();
  await photograph(anew, "back-words");
  await anew.getByLabel("Le tue sei parole segrete").fill(`${words.slice(0, 5).join(", ").toUpperCase()}`);
  await anew.getByRole("button", { name: "Rientra", exact: true }).click();
  await sees(anew, "Servono sei parole, e qui ce ne sono 5.");
  // The field of the first page takes them too.
  await turn(anew, "/");
  await anew.getByLabel("Il tuo codice").fill(`${words.join(" ").toUpperCase()}.`);
  await photograph(anew, "back-words-start");
  await anew.getByRole("button", { name: "Avanti" }).click();
  await sees(anew, "Ciao Rosa, ora sei in Tavolo.");
  // The old phone is told when it looks, and the new one can sign it out.
  await page.goto(`${tavolo.base}/me`);
  await sees(page, "qualcuno è entrato a tuo nome");
  await passesAxe(page, "a red button on a notice");
  await photograph(page, "device-new");
  await page.getByRole("button", { name: "Sì, sono io" }).click();
  await page.getByText("qualcuno è entrato a tuo nome").waitFor({ state: "detached" });
  await turn(anew, "/me?show=devices");
  await anew.getByRole("button", { name: /^Fai uscire/ }).click();
  await until("the old phone to be out", async () => !(await me()).account);
  await page.goto(`${tavolo.base}${path}/minutes`);
  await sees(page, "Hai fatto uscire questo dispositivo da un altro");
  await Promise.all([old.close(), fresh.close()]);
});

test("Without words the facilitator confirms a person, whose own phone names her until it is read", async (t) => {
  const { giulia, elio } = people;
  elio.page = await open(elio.context, tavolo.base, path, "it", []);
  const { code } = await tavolo.call("AccountService/Invite", { workspace, initiative, session });
  const fresh = await browser.newContext({ viewport: { width: 360, height: 740 } });
  const anew = await open(fresh, tavolo.base, "/enter", "it");
  await anew.getByLabel("Il tuo codice").fill(code);
  await anew.getByRole("button", { name: "Avanti" }).click();
  await anew.getByLabel("Come ti chiami?").fill("Elietto");
  await anew.getByText("Hai già usato Tavolo?").click();
  await anew.getByRole("button", { name: "Chiedi a chi facilita" }).click();
  await sees(anew, "Elietto, ci sei quasi");
  await giulia.page.getByLabel("Scegli la persona").selectOption({ label: "Elio" });
  await sees(giulia.page, "entra già da un altro telefono");
  await photograph(giulia.page, "back-confirm");
  await press(giulia.page, "Fai entrare");
  await sees(anew, "Ciao Elio, ora sei in Tavolo.");
  assert.ok(anew.url().endsWith(path), anew.url());
  await turn(anew, "/me");
  await sees(anew, "Qui non si vede");
  await anew.getByText("Perché qui alcune cose non si vedono?").click();
  await photograph(anew, "me-admitted");
  await inspect(anew, "it", (m) => t.diagnostic(m));
  await sees(elio.page, "qualcuno è entrato a tuo nome");
  await sees(elio.page, "Giulia ha fatto entrare un dispositivo a tuo nome");
  await photograph(elio.page, "device-admitted");
  await elio.page.getByRole("button", { name: "Non sono io: fallo uscire" }).click();
  await until("the other one to be out", async () => {
    const r = await fresh.request.post(`${tavolo.base}/tavolo.api.v1.AccountService/GetMe`, { headers: { Origin: tavolo.base }, data: {} });
    return !(await r.json()).account;
  });
  await elio.page.reload();
  const notice = elio.page.getByText("Giulia ha fatto entrare un dispositivo a tuo nome");
  await notice.waitFor();
  await photograph(elio.page, "admission-notice");
  await inspect(elio.page, "it", (m) => t.diagnostic(m));
  await press(elio.page, "Va bene");
  await notice.waitFor({ state: "detached" });
  await fresh.close();
});
