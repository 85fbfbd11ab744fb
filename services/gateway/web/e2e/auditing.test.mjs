// Evaluators in a real browser against the real program: from the department's figure to the events that prove it, by keyboard; every number as a
// link; the downloads; a decision that is missing, reported by somebody at the table.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { closeMeeting, evaluatorIn, startEvaluated } from "./evaluated.mjs";
import { session } from "./room.mjs";
import { everyCheck, inspect, inspectInItalian, listen, photograph, settled, turn } from "./screens.mjs";
import { becomes, initiative, open, signIn, startBrowser, until, workspace } from "./tavolo.mjs";

const audit = `/w/${workspace}/audit`, details = `${audit}/details`;
let tavolo, browser, evaluator, tab;

before(async () => {
  [tavolo, browser] = await Promise.all([startEvaluated(), startBrowser()]);
  await closeMeeting(tavolo);
  evaluator = await evaluatorIn(browser, tavolo);
  tab = await open(evaluator, tavolo.base, details, "it");
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// show turns the evaluator's tab, which all tests share, to a screen.
async function show(path) {
  await turn(tab, path);
  return tab;
}

// tabTo presses Tab until what is wanted has the focus, which can be seen on all the way; a link is known by what is heard of it.
async function tabTo(page, wanted) {
  for (let i = 0; i < 200; i++) {
    await page.keyboard.press("Tab");
    const [name, visible] = await page.evaluate(() => {
      const e = document.activeElement, s = getComputedStyle(e);
      return [e.getAttribute("aria-label") ?? e.labels?.[0]?.textContent ?? e.textContent, s.outlineStyle !== "none" && parseFloat(s.outlineWidth) >= 2];
    });
    assert.ok(visible, `${name}: the focus cannot be seen`);
    if (wanted.test(name)) return;
  }
  assert.fail(`no way to ${wanted}`);
}

test("Somebody at the table reports a decision that is missing, and it is counted", async (t) => {
  const context = await browser.newContext({ viewport: { width: 360, height: 740 }, reducedMotion: "reduce" });
  await signIn(context, tavolo, { name: "Zeno", grant: "GRANT_TAKE_PART", constituency: "user" });
  const page = await open(context, tavolo.base, `/w/${workspace}/i/${initiative}/decisions`, "it"), complaints = listen(page);
  await page.getByRole("link", { name: "Decisioni che qui mancano" }).click();
  await page.getByRole("link", { name: "Segnala una decisione" }).click();
  await page.getByLabel("Che cosa è stato deciso?").fill("Da giugno il giardino chiude alle sei.");
  await page.getByRole("button", { name: "Manda" }).click();
  await page.locator(".rows .text", { hasText: "Da giugno il giardino chiude alle sei." }).waitFor();
  await page.getByRole("link", { name: "Segnala una decisione" }).click();
  await settled(page);
  await inspectInItalian(page, (text) => t.diagnostic(text));
  assert.deepEqual(complaints, []);
  await context.close();

  const reader = await show(`${audit}/findings`);
  await reader.getByRole("heading", { name: "Decisioni che qui mancano" }).waitFor();
  const section = reader.locator("#finding-unlogged_decision").locator("xpath=..");
  await becomes(() => section.locator("li").count(), 1);
  await section.getByRole("link").click();
  await reader.getByText("Da giugno il giardino chiude alle sei.").waitFor();
  await becomes(() => reader.getByRole("link", { name: "Segnala una decisione" }).count(), 0, "who only reads reports nothing");
});

test("Findings begin with a table that leads to each kind, and show five of a kind", async (t) => {
  const page = await show(details), times = (code, n) => Array.from({ length: n }, () => ({ code, initiative }));
  t.after(() => page.unrouteAll({ behavior: "wait" }));
  await page.route("**/tavolo.api.v1.EvidenceService/ListFindings", async (route) => {
    const answer = await route.fetch();
    await route.fulfill({ response: answer, json: { findings: [...times("vote_repeated", 7), ...times("vote_cancelled", 5)] } });
  });
  await page.getByRole("link", { name: "Che cosa guardare", exact: true }).click();
  const rows = page.getByRole("table", { name: "Che cosa guardare" }).locator("tbody tr"), items = page.locator("#finding-vote_repeated").locator("xpath=..").locator("li");
  await becomes(() => rows.count(), 2);
  assert.match(await rows.first().textContent(), /Voti ripetuti.*7$/);
  await rows.first().getByRole("link").click();
  await becomes(() => page.evaluate(() => document.activeElement.id), "finding-vote_repeated");
  assert.deepEqual([await items.count(), await items.filter({ visible: true }).count()], [5, 5]);
  await page.getByText("Mostra altri 2").click();
  await becomes(() => items.filter({ visible: true }).count(), 7);
});

test("Whoever runs the department invites an evaluator, who reads roles and figures and nobody's name, words or vote", async (t) => {
  const runs = await browser.newContext({ viewport: { width: 360, height: 740 }, reducedMotion: "reduce" });
  await signIn(runs, tavolo, { name: "Lia", grant: "GRANT_ADMINISTER", whole: true });
  const desk = await open(runs, tavolo.base, details, "it");
  await desk.getByText("Chi valuta questo dipartimento").click();
  await desk.getByRole("button", { name: "Invita chi valuta" }).click();
  await desk.getByRole("button", { name: "Crea l'invito" }).click();
  const link = await desk.getByLabel("Link da mandare").inputValue();
  await settled(desk);
  await inspect(desk, "it", (text) => t.diagnostic(`invitation: ${text}`));
  await photograph(desk, "evaluator invited");
  await runs.close();

  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, reducedMotion: "reduce" });
  const page = await context.newPage();
  await page.goto(link);
  await page.getByText("niente nomi, parole o singoli voti").waitFor();
  await page.getByLabel("Il tuo nome qui").fill("Vera");
  await page.getByRole("button", { name: "Entra" }).click();
  await page.waitForURL((url) => url.pathname === "/");
  await page.getByText("Ciao Vera", { exact: true }).waitFor();
  for (const [name, path] of Object.entries({ group: `/w/${workspace}/i/${initiative}/people`, meeting: `/w/${workspace}/s/${session}`, decision: `/w/${workspace}/d/${initiative}:2026-03-05:apertura`, plain: `/w/${workspace}/d/${initiative}:2026-03-05:apertura/page` })) {
    await (name === "plain" ? page.goto(tavolo.base + path) : turn(page, path));
    if (name !== "meeting") await page.getByText(/persona \d/i).first().waitFor({ state: "attached" });
    const text = await page.locator("main").textContent();
    for (const who of ["Ada", "Bruno", "Dario", "Elena"]) assert.doesNotMatch(text, new RegExp(`\\b${who}\\b`), `${name}: ${who}`);
    await photograph(page, `evaluator ${name}`);
  }
  await page.goto(tavolo.base + audit);
  await page.getByRole("link", { name: "L'anno di ogni persona" }).click();
  await page.locator(".spread").waitFor();
  await page.getByRole("rowheader", { name: /^persona \d+$/ }).first().waitFor();
  await inspect(page, "it");
  await photograph(page, "evaluator people");
  await page.goto(`${tavolo.base}/w/${workspace}/s/${session}/minutes`);
  await page.getByText("resta al gruppo").waitFor();
  await context.close();
});

test("By keyboard alone an evaluator gets from the figure to the events that prove it, in three steps", async () => {
  const page = await show(details);
  await tabTo(page, /^Decisione per decisione$/);
  await page.keyboard.press("Enter"); // one
  await page.getByRole("heading", { level: 2, name: "Decisioni" }).waitFor();
  await settled(page);
  await page.getByText(/Ci sono \d+ decisioni/).waitFor();
  await tabTo(page, /^Decisionale\. Apri la prova$/);
  const question = await page.evaluate(() => document.getElementById(document.activeElement.getAttribute("aria-describedby")).textContent);
  await page.keyboard.press("Enter"); // two
  await page.locator("code", { hasText: "charter_written" }).first().waitFor();
  await page.locator("code", { hasText: "voting_closed" }).first().waitFor();
  assert.equal(await page.locator("code", { hasText: "ballot_cast" }).count(), 0, "the proof of a group lists no single ballot");
  await becomes(() => page.evaluate(() => document.activeElement?.getAttribute("aria-expanded")), "true", "the focus stays where it was");
  await page.getByRole("link", { name: question }).click(); // three: the decision itself
  await page.getByRole("heading", { level: 1, name: question }).waitFor();
  await page.goBack();
  await page.getByText(/Ci sono \d+ decisioni/).waitFor();
});

test("By keyboard alone an evaluator gets from the nation's figure to the events that prove it, by its departments and by its decisions", async () => {
  const page = await show("/territory/details");
  const proof = async () => {
    await tabTo(page, /\. Apri la prova$/);
    await page.keyboard.press("Enter");
    await page.locator(".answer code", { hasText: /^[a-z]+_[a-z_]+$/ }).first().waitFor();
  };
  const follow = async (wanted, heading) => {
    await tabTo(page, wanted);
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { name: heading, exact: true }).waitFor();
    await settled(page);
  };
  await follow(/^1\. Guarda quali: .+, Dipartimenti$/, "Dipartimenti");
  await page.getByText("C'è 1 dipartimento.").waitFor();
  await follow(/Guarda quali: DSM Esempio, Decisionale$/, "Decisioni");
  assert.equal(new URL(page.url()).pathname, `${audit}/ledger`);
  await proof();
  await show("/territory/details");
  await follow(/Guarda quali: Decisionale, Decisioni$/, "Decisioni");
  await page.getByText("DSM Esempio. ").first().waitFor(); // which department each is of
  await proof();
});

test("Every number of a department and of a territory leads to as many decisions or departments", async () => {
  const page = tab, seen = new Map();
  for (const path of ["/territory/details", "/territory/region/08/details", "/territory/details?who=users:broad", `${audit}/data`, `${audit}/data?initiative=${initiative}`]) {
    await show(path);
    await page.evaluate(() => document.querySelectorAll("main details").forEach((d) => { d.open = true; }));
    await page.locator("#codes ~ p code").first().waitFor();
    for (const [href, n] of await page.locator("td a[aria-label]").evaluateAll((links) => links.map((a) => [a.getAttribute("href"), a.textContent]))) seen.set(href, n);
    const zeros = await page.locator("td div").evaluateAll((cells) => cells.filter((c) => /^[1-9]\d*$/.test(c.textContent) && !c.querySelector("a")).map((c) => c.textContent));
    assert.deepEqual(zeros, [], `numbers on ${path} that lead nowhere`);
  }
  assert.ok(seen.size > 15, `${seen.size} numbers`);
  assert.ok([...seen.keys()].some((href) => href.includes("left_out")), "what is left out is counted too");
  const tried = new Set();
  for (const [href, n] of seen) {
    // The usual run follows a link if its page, or the value of one of its filters, is new.
    const { pathname, searchParams } = new URL(href, tavolo.base), known = tried.size;
    for (const part of [pathname, ...[...searchParams].map((filter) => `${pathname.split("/").at(-1)} ${filter}`)]) tried.add(part);
    if (tried.size === known && !everyCheck) continue;
    // As a tap on the link does: without loading the page anew.
    await Promise.all([
      page.waitForResponse((r) => r.url().includes("/tavolo.api.v1.")),
      page.evaluate((to) => { history.pushState(null, "", to); dispatchEvent(new PopStateEvent("popstate")); }, href),
    ]);
    await becomes(() => page.locator("#ledger, #each").locator("xpath=..").getByRole("status").first().textContent(), new RegExp(`^(Ci sono|C'è) ${n} (decision|dipartiment)`), href);
  }
});

test("The scope is chosen by keyboard, stands in the address and holds on every page", async () => {
  const page = await show(details);
  await tabTo(page, /^Filtri$/);
  await page.keyboard.press("Enter");
  await tabTo(page, /^Che cosa si decide$/);
  assert.equal(await page.evaluate(() => document.getElementById(document.activeElement.getAttribute("aria-describedby")).textContent), "L'indagine chiede dei piani di tutto il dipartimento.");
  await page.keyboard.press("p"); // Pianificazione strategica
  await tabTo(page, /^Applica i filtri$/);
  await page.keyboard.press("Enter");
  await page.waitForURL(/\?scope=SCOPE_STRATEGIC_PLANNING$/);
  await settled(page);
  await becomes(() => page.locator(".basis .number").first().textContent(), "0"); // the example is about one area
  await page.reload();
  await settled(page);
  assert.equal(await page.getByLabel("Che cosa si decide").inputValue(), "SCOPE_STRATEGIC_PLANNING");
  for (const name of ["Decisione per decisione", "Quanto contava", "Che cosa guardare"]) {
    await page.getByRole("link", { name, exact: true }).click();
    await settled(page);
    assert.match(page.url(), /scope=SCOPE_STRATEGIC_PLANNING/, name);
    assert.equal(await page.getByLabel("Che cosa si decide").inputValue(), "SCOPE_STRATEGIC_PLANNING", name);
  }
  await page.getByText("Che cosa si decide", { exact: true }).waitFor({ state: "hidden" }); // one line says the active filters
  await page.locator(".notice", { hasText: "Pianificazione strategica" }).waitFor();
  await page.locator("summary", { hasText: "Filtri" }).click();
  await page.getByLabel("Che cosa si decide").selectOption({ label: "Un'area" });
  await page.getByRole("button", { name: "Applica i filtri" }).click();
  await page.waitForURL(/\?scope=SCOPE_AREA$/);
  await page.getByRole("link", { name: "Decisione per decisione", exact: true }).click();
  await page.getByText(/Ci sono \d+ decisioni/).waitFor();
  await page.getByRole("link", { name: "Togli i filtri" }).click();
  await page.waitForURL((url) => url.search === "");
});

test("A partition that whoever runs Tavolo added is chosen like those of the survey, and its areas have pages", async () => {
  const page = await show("/territory/details");
  await page.getByRole("radio", { name: "In 2 aree (two)" }).check();
  await page.waitForURL(/place=two/);
  await settled(page);
  await page.locator("#codes").click();
  await page.getByText("two/3").waitFor();
  await page.getByRole("link", { name: "Alpi e Po", exact: true }).click();
  await page.getByRole("heading", { level: 1, name: "Alpi e Po" }).waitFor();
  assert.match(page.url(), /\/territory\/two\/alps/);
  await page.goto(page.url().replace("/details", ""));
  await page.getByRole("heading", { level: 1, name: "Alpi e Po" }).waitFor();
});

test("A count leads to the decisions that it counts, and the address keeps what is chosen", async () => {
  const page = await show(`${audit}/data`);
  const link = page.locator("#figure").locator("xpath=..").getByRole("link", { name: /Guarda quali: Decisionale/ }), n = Number(await link.textContent());
  await link.click();
  await page.waitForURL(/role=decisive/);
  await settled(page);
  await becomes(() => page.locator("tbody tr:not(.behind)").count(), n);
  await page.reload();
  await settled(page);
  await becomes(() => page.locator("tbody tr:not(.behind)").count(), n, "an address that can be sent on");
  await page.getByRole("radio", { name: /familiari/ }).check();
  await page.waitForURL(/who=users:broad/);
  await page.locator("summary", { hasText: "Filtri" }).click();
  await page.getByLabel("Dal giorno").fill("2099-12-31");
  await page.getByLabel("Fino al giorno").fill("2099-01-01");
  await page.getByRole("button", { name: "Applica i filtri" }).click();
  await page.getByRole("link", { name: /L'ultimo giorno viene prima del primo/ }).waitFor();
  await page.getByLabel("Fino al giorno").fill("2100-01-01");
  await page.getByRole("button", { name: "Applica i filtri" }).click();
  await page.getByText("In questo periodo non ci sono decisioni.").waitFor();
  await page.goBack();
  await page.waitForURL((url) => !url.search.includes("from="));
  await page.locator("tbody tr:not(.behind)").first().waitFor();
});

test("From the nation down to the proof, one link after the other, and Table 3 of the same departments", async () => {
  const page = await show("/");
  const at = (name) => page.getByRole("heading", { level: 1, name }).waitFor();
  const down = async (section, name) => { await page.locator(`#${section}`).locator("xpath=..").getByRole("row").getByRole("link", { name }).first().click(); await settled(page); };
  await page.getByRole("link", { name: "Il ruolo nelle regioni e in Italia" }).click();
  await at("Italia");
  await page.getByRole("link", { name: /^Avvertenze/ }).click();
  await page.getByRole("radio", { name: "In 3 aree" }).check();
  await down("areas", "Nord");
  await at("Nord");
  await down("regions", "Emilia-Romagna");
  await at("Emilia-Romagna");
  await becomes(async () => (await page.locator(".crumbs a").allTextContents()).join(), "Home,Italia,Nord");
  const n = Number((await page.locator("#each").locator("xpath=..").locator("tbody tr td").first().locator("div").textContent()).trim());
  assert.ok(n > 3, `${n} decisions`);
  await page.getByRole("link", { name: "La tavola 3 dell'indagine" }).click();
  await page.getByText("Dipartimenti di: Emilia-Romagna. Sono 1.").waitFor();
  await settled(page);
  const asked = page.locator("#item-role").locator("xpath=.."), role = asked.locator("table").first().locator("tbody tr");
  await role.nth(3).waitFor();
  assert.equal(await role.locator("th .role-name").count(), await role.count(), "each role has its sign");
  await page.getByText("nessuna indagine ha fatto queste domande").waitFor();
  assert.equal(await page.locator("td", { hasText: "Il registro non lo dice" }).count(), 0, "a sentence says it once");
  // How many departments a region has is not known, so the number of the whole country must not stand in for it.
  await page.getByText("Quanti ce ne sono in questa parte del Paese qui non è noto").waitFor();
  assert.doesNotMatch(await page.locator("main").innerText(), /su 135/);
  for (const item of ["role", "tools", "engages", "areas", "extent"]) { // what a table is called is read once, and heard of the table too
    const heading = page.locator(`#item-${item}`), table = page.getByRole("table", { name: await heading.innerText(), exact: true });
    assert.ok(await table.locator("caption").evaluate((e) => e.getBoundingClientRect().height <= 1), `the caption of ${item} repeats the heading`);
  }
  await page.goBack();
  await settled(page);
  await down("each", "DSM Esempio");
  await at("DSM Esempio");
  await page.getByRole("link", { name: /^Avvertenze/ }).click();
  await page.getByRole("rowheader").getByRole("link", { name: "Orari" }).click();
  await page.waitForURL(/initiative=/);
  await settled(page);
  const line = page.locator("tbody tr:has(th a)").first(), way = line.getByRole("rowheader").getByRole("link"), decisions = Number((await line.locator("td div").first().textContent()).trim()) + Number((await line.locator("td div").nth(6).textContent()).trim());
  await way.click();
  await page.getByText(/^Qui c'è solo questo incontro: /).waitFor();
  await settled(page);
  await becomes(() => page.locator("tbody tr:not(.behind)").count(), decisions, "the session's decisions, all of them");
  await page.getByLabel("Mostra anche le persone").check();
  await page.waitForURL(/persons=1/);
  await settled(page);
  await page.locator("tbody tr:not(.behind)").first().locator("td").last().locator("button.why").last().click();
  await page.locator(".answer code").first().waitFor();
  await page.getByRole("link", { name: "Mostra tutte le decisioni" }).click();
  await until("the decisions of all meetings", async () => await page.locator("tbody tr:not(.behind)").count() > decisions);
});

test("Table 3 of the country gives intervals for the departments that are missing", async () => {
  const country = await show("/table3");
  await country.getByText("Qui mancano 134 dipartimenti su 135.").waitFor();
  assert.doesNotMatch(await country.locator("#item-role").locator("xpath=..").innerText(), /1 su 1/, "no decision on planning is no answer");
  const all = country.locator("#item-engages").locator("xpath=.."), shares = await all.locator("table").first().locator("tbody tr").allTextContents();
  await all.locator("summary", { hasText: "Gli intervalli" }).click();
  const least = await all.locator("details tbody tr").locator("td:last-child div").allTextContents();
  const [one, no] = ["1 su 1 (100,0%)", "0 su 1 (0,0%)"].map((share) => least[shares.findIndex((text) => text.includes(share))]);
  assert.match(one, /da 1 a 135 su 135 \(0,7\u2060–\u2060100,0%\)$/);
  assert.match(no, /da 0 a 134 su 135 \(0,0\u2060–\u206099,3%\)$/);
});

test("Figures over time stand beside a table with the same numbers, and say where they come from", async () => {
  const page = await show(`${audit}/strength`);
  const section = page.locator("#trends").locator("xpath=.."), turns = section.getByRole("table", { name: "Interventi" });
  await turns.waitFor();
  const picture = turns.locator("xpath=../*[name()='svg']");
  assert.equal(await picture.locator("circle").count(), await turns.locator("tbody tr").count(), "a dot for each line");
  const [first] = await turns.locator("tbody tr td div").allTextContents(), share = Number(/\(([\d,]+)%\)/.exec(first)[1].replace(",", "."));
  assert.equal(Number(await picture.locator("circle").first().getAttribute("cy")), 110 - share);
  assert.equal(await section.getByRole("table", { name: "Quando gli operatori volevano il contrario" }).locator("td div", { hasText: "%" }).count(), 0, "no share below five divergent decisions");
  assert.equal(await page.locator("cite a", { hasText: "Penrose 1946" }).first().getAttribute("href"), "https://doi.org/10.2307/2981392");
});

test("Items that users proposed and that were refused are named, each with its reason", async () => {
  const item = `${initiative}:panchine`, { participants } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative });
  await tavolo.call("ItemService/ProposeItem", { workspace, item, title: { clear: "Le panchine" }, proposedBy: participants.find((p) => p.constituency === "user").participant });
  await tavolo.call("ItemService/RefuseItem", { workspace, item, reason: { clear: "Se ne occupa il Comune." } });
  const page = await show(`${audit}/strength`), row = page.getByRole("row", { name: /^Punti rifiutati/ });
  await row.getByText("Guarda quali").click();
  await row.getByText("Se ne occupa il Comune.").waitFor();
  assert.equal(await row.getByRole("link", { name: "Le panchine", exact: true }).getAttribute("href"), `/w/${workspace}/i/${initiative}`);
});

test("A citation is removed when the reader selects other figures", async () => {
  const page = await show(`${audit}/data`);
  await page.locator("#cite").click();
  await page.getByRole("button", { name: "Prepara la citazione" }).click();
  assert.ok((await page.locator("#citation").inputValue()).includes(`${audit}?`), "the citation lacks its address");

  await page.getByRole("link", { name: "L'anno scorso" }).click();
  await page.locator("#citation").waitFor({ state: "detached" });
});

test("The files come down, for who may read the department and for nobody else", async () => {
  const page = await show(`${audit}/data`);
  for (const [name, begins] of Object.entries({ "Excel (.xlsx)": "PK", "CSV per i programmi": "workspace,", "SPSS (.sav)": "$FL2", "Tutti i dati": "PK", "Popolo": "{" })) {
    const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name }).click()]);
    const stream = await download.createReadStream();
    let data = Buffer.alloc(0);
    for await (const chunk of stream) data = Buffer.concat([data, chunk]);
    assert.ok(data.toString("latin1").startsWith(begins) && data.length > 200, `${name}: ${data.subarray(0, 40)}`);
    assert.match(download.suggestedFilename(), /^dsm-esempio-/);
  }
  const stranger = await browser.newContext();
  await signIn(stranger, tavolo, { name: "Ugo", grant: "GRANT_TAKE_PART", constituency: "user" });
  const answer = await stranger.request.get(`${tavolo.base}/v1/workspaces/${workspace}/export/roles.csv`);
  assert.equal(answer.status(), 403);
  await stranger.close();
});
