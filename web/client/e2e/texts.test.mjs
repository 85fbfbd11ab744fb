// A small group writes house rules in two versions, disputes and votes on one passage, and three associations endorse the result, each for itself: on phones, without JavaScript.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { sendForm } from "./forms.mjs";
import { plainReader } from "./screens.mjs";
import { initiative, signIn, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

const phone = { javaScriptEnabled: false, viewport: { width: 360, height: 740 }, locale: "it" };
const people = {};
let tavolo, browser, read;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  read = plainReader(browser);
  for (const [name, grant] of Object.entries({
    Giulia: "GRANT_FACILITATE",
    Irma: "GRANT_TAKE_PART",
    Olmo: "GRANT_TAKE_PART",
    Tea: "GRANT_TAKE_PART",
  })) {
    const context = await browser.newContext(phone);
    const me = await signIn(context, tavolo, { name, grant, constituency: "user" });
    const page = await context.newPage();
    if (process.env.PATIENCE) page.setDefaultTimeout(Number(process.env.PATIENCE));
    people[name] = { context, page, id: me.memberships.find((m) => m.initiative === initiative).participant };
  }
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const group = `/w/${workspace}/i/${initiative}`;
const go = async (name, address) => {
  await people[name].page.goto(address.startsWith("http") ? address : tavolo.base + address);
  return people[name].page;
};
// press also waits for the page that a form leads to.
async function press(page, name) {
  await page.getByRole("button", { name, exact: true }).click();
  await page.waitForLoadState();
}
const form = (page, heading) =>
  page.locator("form", { has: page.getByRole("heading", { name: heading, exact: true }) });
const alert = (page) => page.getByRole("alert").innerText();
const passage = (page, n) => page.locator("section", { has: page.getByRole("heading", { name: `Passo ${n}` }) });

const readable = (name, address, what) => read(people[name].context, address, what);

test("A small group writes house rules, votes on one, and three associations endorse them", async () => {
  const start = await go("Giulia", `${group}/documents`);
  const list = await start.getByRole("link", { name: "Nuovo documento comune" }).getAttribute("href");
  const giulia = await go("Giulia", list);
  await giulia.getByLabel("Titolo").fill("Regole della <b>casa</b>");
  await press(giulia, "Comincia");
  const text = tavolo.base + (await giulia.getByRole("link", { name: "Regole della" }).getAttribute("href"));
  const address = await go("Irma", list).then((page) => page.getByRole("link", { name: "Regole" }).count());
  assert.equal(address, 1, "Irma does not find the document");

  // Everyone writes. Two people change the same rule at the same time, and both texts stay.
  for (const [name, rule] of [
    ["Irma", "In cucina non si fuma."],
    ["Olmo", "Dopo le 22 si fa silenzio."],
  ]) {
    const page = await go(name, text);
    await form(page, "Aggiungi un passo alla fine").getByLabel("Testo").fill(rule);
    await press(page, "Aggiungi");
    await page.getByText(rule).waitFor();
  }
  for (const name of ["Irma", "Olmo"]) {
    await people[name].page.getByRole("link", { name: "Cambia o contesta il passo 1" }).click();
  }
  for (const [name, rule] of [
    ["Irma", "In casa non si fuma."],
    ["Olmo", "In cucina non si fuma e non si svapa."],
  ]) {
    const write = form(people[name].page, "Cambia il testo");
    await write.getByLabel("Testo").fill(rule);
    await write.getByRole("button", { name: "Salva" }).click();
    await people[name].page.getByText(rule).waitFor();
  }
  const both = passage(people.Olmo.page, 1);
  await both.getByText("In casa non si fuma.").waitFor();
  await both.getByText("Due persone hanno scritto nello stesso momento.", { exact: false }).waitFor();
  await readable("Giulia", text, "two-texts");
  await go("Giulia", text);
  assert.equal(await giulia.getByRole("button", { name: "Pubblica" }).count(), 0, "one of two texts is published");
  await both.getByRole("link").click();
  await readable("Olmo", people.Olmo.page.url(), "passage");
  await form(people.Olmo.page, "Cambia il testo").getByLabel("Testo").fill("In casa non si fuma e non si svapa.");
  await press(people.Olmo.page, "Salva");
  await go("Giulia", text);
  await press(giulia, "Pubblica");
  await giulia.getByRole("link", { name: "Versione 1" }).waitFor();

  // The group can also vote on all passages that it has not decided yet.
  await press(await go("Irma", text), "Porta in un incontro");
  await people.Irma.page.getByText("Votate questo testo insieme").waitFor({ state: "detached" });

  // Three associations, each with a delegate.
  await go("Giulia", `${group}/organisations`);
  const associations = { Irma: "Sole", Olmo: "Mare", Tea: "Vento" };
  for (const name of Object.values(associations)) {
    await form(giulia, "Aggiungi un'organizzazione").getByLabel("Nome").fill(name);
    await form(giulia, "Aggiungi un'organizzazione").getByRole("button").click();
    await giulia.locator("li", { hasText: name }).waitFor();
  }
  for (const [person, name] of Object.entries(associations)) {
    await giulia.getByRole("link", { name }).click();
    const send = form(giulia, `Chi risponde per ${name}?`);
    await send.getByLabel("Persona").selectOption({ label: person });
    await send.getByRole("button").click();
    await giulia.getByText(`${name}: ${person}`).waitFor();
  }
  await readable("Giulia", `${tavolo.base}${group}/organisations`, "organisations");
  const early = await people.Irma.context.newPage(); // answers only after the next version was published
  await early.goto(`${text}/1`);

  // Tea disputes a rule while Giulia is about to publish it.
  await (await go("Olmo", text)).getByRole("link", { name: "Cambia o contesta il passo 2" }).click();
  await form(people.Olmo.page, "Cambia il testo").getByLabel("Testo").fill("Dopo le 21 si fa silenzio.");
  await press(people.Olmo.page, "Salva");
  await go("Giulia", text);
  const tea = await go("Tea", text);
  await tea.getByRole("link", { name: "Cambia o contesta il passo 2" }).click();
  await tea.getByLabel("Perché non sei d'accordo?").fill("Torno dal lavoro alle 21.");
  await press(tea, "Porta in un incontro");
  await tea.getByText("Torno dal lavoro alle 21.").waitFor();
  await press(giulia, "Pubblica");
  assert.match(await alert(giulia), /contesta il passo 2/);
  await readable("Tea", text, "disputed");

  // The group votes on it as an item of its meeting.
  const session = `${initiative}:casa`,
    decision = `${session}:d1`;
  const { items } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative });
  const item = items.find((i) => i.title?.endsWith("passo 2")).id;
  const ask = (method, request) => tavolo.call(method, { workspace, ...request });
  await ask("SessionService/PrepareSession", { session, title: { clear: "Le regole" } });
  await ask("ItemService/AdmitItem", { item, reason: { clear: "Lo chiede Tea" } });
  await ask("SessionService/SetAgenda", { session, items: [item] });
  await ask("SessionService/OpenSession", { session });
  await ask("DecisionService/PoseDecision", { decision, item, question: { clear: "Silenzio dopo le 21?" } });
  await ask("DecisionService/WriteCharter", {
    decision,
    charter: { rule: { method: "METHOD_MAJORITY", base: "BASE_CAST" } },
  });
  await ask("DecisionService/OpenVoting", {
    decision,
    electors: Object.values(people).map(({ id }) => ({
      participant: id,
      standing: "STANDING_BINDING_VOTE",
      weight: "1",
      present: true,
    })),
  });
  await go("Tea", `/w/${workspace}/d/${decision}/ballot`);
  await tea.getByText("Dopo le 21 si fa silenzio.").waitFor();
  await tea.getByLabel("Contro", { exact: false }).check();
  await tea.getByRole("button", { name: /vot/i }).click();
  await tea.getByRole("heading", { level: 1, name: "Il voto è registrato" }).waitFor();
  for (const { context, id } of [people.Giulia, people.Irma, people.Olmo]) {
    const ballots = [{ participant: id, choice: "CHOICE_FOR" }];
    await tavolo.callAs(context, "DecisionService/CastBallots", { workspace, decision, ballots });
  }
  await ask("DecisionService/CloseVoting", { decision });
  await go("Giulia", text);
  assert.match(await passage(giulia, 2).innerText(), /Approvato – la decisione/);
  await press(giulia, "Pubblica");
  await giulia.getByRole("link", { name: "Versione 2" }).click();
  await giulia.getByRole("link", { name: "Che cosa è cambiato dalla versione 1" }).click();
  await giulia.waitForLoadState();
  assert.match(await passage(giulia, 1).innerText(), /Uguale/);
  assert.match(await passage(giulia, 2).innerText(), /Cambiato\s+Prima:\s+Dopo le 22 .*\s+Adesso:\s+Dopo le 21 /);
  await readable("Giulia", giulia.url(), "compared");

  // Each association answers for itself, and only about the last version.
  await press(early, "Sì, aderiamo");
  assert.match(await alert(early), /versione più nuova, la 2/);
  const irma = await go("Irma", `${text}/2`);
  assert.equal(await irma.getByRole("heading", { name: "Rispondi per Mare" }).count(), 0);
  const mare = await go("Olmo", `${text}/2`).then((page) => page.locator("input[name=who]").first().inputValue());
  const forged = await people.Irma.context.request.post(`${text}/2`, {
    headers: { Origin: tavolo.base },
    form: { command: await irma.locator("input[name=command]").first().inputValue(), do: "endorse", who: mare },
  });
  assert.deepEqual([forged.status(), forged.headers()["tavolo-code"]], [409, "jointdocument/not-delegate"]);
  await press(irma, "Sì, aderiamo");
  await irma.getByRole("button", { name: "Ritira la risposta" }).waitFor();
  for (const { context } of [people.Olmo, people.Tea])
    assert.match(await sendForm(context, `${text}/2`, "Sì, aderiamo"), /Ritira la risposta/);
  await readable("Irma", `${text}/2`, "endorsed");

  // A rule that changes afterwards leaves the endorsed version as it is.
  await (await go("Olmo", text)).getByRole("link", { name: "Cambia o contesta il passo 2" }).click();
  await press(people.Olmo.page, "Salva");
  assert.match(await alert(people.Olmo.page), /uguale a prima/);
  await form(people.Olmo.page, "Cambia il testo").getByLabel("Testo").fill("Dopo le 20 si fa silenzio.");
  await press(people.Olmo.page, "Salva");
  assert.match(await people.Olmo.page.locator("main").innerText(), /Le adesioni valgono per quella versione/);
  assert.match(await passage(people.Olmo.page, 2).innerText(), /Non deciso/);
  await go("Tea", `${text}/2`);
  const kept = await tea.locator("main").innerText();
  assert.match(kept, /Dopo le 21 si fa silenzio\.\s+Approvato/);
  assert.match(kept, /3 organizzazioni aderiscono/);
});

test("A plenary splits into working groups, which choose speakers who report", async () => {
  const session = `${initiative}:plenaria`,
    item = `${initiative}:relazioni`;
  const ask = (method, request) => tavolo.call(method, { workspace, ...request });
  const seats = Object.values(people).map(({ id }) => ({ participant: id }));
  await ask("SessionService/PrepareSession", { session, title: { clear: "Plenaria" } });
  await ask("ItemService/ProposeItem", { item, title: { clear: "Le relazioni" } });
  await ask("ItemService/AdmitItem", { item, reason: { clear: "Per tutti" } });
  await ask("SessionService/SetAgenda", { session, items: [item] });
  await ask("SessionService/OpenSession", { session });
  await ask("SessionService/SeatParticipants", { session, seats });

  const giulia = await go("Giulia", `${group}/organisations`);
  await giulia.getByRole("link", { name: "Plenaria" }).click();
  const page = giulia.url().split("?")[0];
  for (const name of ["Casa", "Studio"]) {
    await giulia.getByLabel("Nome").fill(name);
    await press(giulia, "Aggiungi");
    await giulia.getByRole("heading", { name }).waitFor();
  }
  const irma = await go("Irma", page);
  await irma.getByRole("combobox", { name: "Gruppo", exact: true }).selectOption({ label: "Studio" });
  await press(irma, "Scegli");
  await irma.getByText("Sei in questo gruppo").waitFor();
  await press(await go("Giulia", page), "Dividi");
  await giulia.getByText("Persone: 2.").nth(1).waitFor();
  await readable("Irma", page, "groups");

  // Irma and Olmo choose Irma. Only she can report.
  const lead = await irma
    .locator("section", { has: irma.getByRole("heading", { name: "Studio" }) })
    .getByRole("link", { name: "Scegliete chi facilita" })
    .getAttribute("href");
  const of = lead.split("/").at(-2);
  await ask("SessionService/OpenSession", { session: of });
  await ask("SessionService/SeatParticipants", { session: of, seats: seats.slice(1, 3) });
  await press(await go("Irma", lead), "Chiedi di facilitare l'incontro");
  await press(await go("Olmo", lead), "Sono d'accordo");
  await people.Olmo.page.getByText("Ora facilita l'incontro: Irma.").waitFor();
  assert.equal(await (await go("Olmo", page)).getByLabel("Che cosa dice il gruppo?").count(), 0);
  await go("Irma", page);
  await irma.getByLabel("Che cosa dice il gruppo?").fill("Servono tirocini pagati.");
  await press(irma, "Riferisci");
  await (await go("Tea", page)).getByText("Servono tirocini pagati.").waitFor();
});
