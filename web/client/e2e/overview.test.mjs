// A department's overview: on the screen without JavaScript, with the lists behind it, and on paper.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { agreeToResearch } from "./evaluated.mjs";
import { inspectInItalian, photograph } from "./screens.mjs";
import { enterAs, open, startBrowser, startTavolo } from "./tavolo.mjs";

let tavolo;
let browser;
let evaluator;
let department;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo({ year: { departments: 1, decisions: 40 } }), startBrowser()]);
  const { workspaces } = await tavolo.call("WorkspaceService/ListWorkspaces", {});
  department = `/w/${workspaces[0].id}`;
  const { secret } = await tavolo.call("AccountService/Invite", { workspace: workspaces[0].id, grant: "GRANT_READ" });
  evaluator = await browser.newContext();
  await enterAs(evaluator, tavolo.base, secret, "Paola");
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("Without JavaScript, each matter of a year leads to as many decisions as it counts", async () => {
  const plain = await browser.newContext({ javaScriptEnabled: false, storageState: await evaluator.storageState() });
  const page = await plain.newPage();
  await page.goto(`${tavolo.base}${department}/audit?lang=it&role=none&from=`);
  await page.getByRole("combobox", { name: "Periodo" }).selectOption({ index: 0 });
  await page.getByRole("button", { name: "Mostra", exact: true }).click();
  await page.waitForURL(/period=\d/);

  const links = await page.getByRole("link", { name: /^Tutte le \d+ decisioni/ }).all();
  assert.ok(links.length > 0, "no matter has more decisions than it lists");
  for (const link of links) {
    const count = Number(/\d+/.exec(await link.innerText()));
    await link.click();
    await page.getByRole("table").waitFor();
    assert.equal(await page.locator("tbody tr").count(), count);
    await page.goBack();
  }

  await page.getByRole("link", { name: "Gruppi e anni" }).click();
  await page.getByRole("link", { name: "La tua visita" }).first().waitFor();
  await plain.close();
});

test("The overview reads well with a year of decisions", async (t) => {
  const page = await open(evaluator, tavolo.base, `${department}/audit`, "it");
  await inspectInItalian(page, (text) => t.diagnostic(text));
  await photograph(page, "overview");
});

test("A phone's first screen has the squares of plans, as one named link", async () => {
  const page = await open(evaluator, tavolo.base, `${department}/audit`, "it");
  await page.setViewportSize({ width: 390, height: 844 });
  const plans = page.locator(".answer").getByRole("link", { name: /^(Decisionale|Consultivo|Senza voce) in \d+/ });
  const { y, height } = await plans.first().boundingBox();
  assert.ok(y + height <= 844, `the squares end at ${y + height} px`);

  const squares = await plans.first().locator(".square").count();
  await plans.first().click();
  await page.waitForURL(/decisions\?.*matter=plans/);
  assert.equal(await page.locator(".evaluated .square").count(), squares);
  await page.close();
});

const wording = "Chiediamo di tenere aperto il centro diurno anche il sabato pomeriggio. ".repeat(3);

// recordMeeting imports a meeting of service users, who vote on each matter in turn. Some of them have no vote.
async function recordMeeting({ workspace, group, month, people, decisions }) {
  const ids = Array.from({ length: people }, (_, n) => `m${n}`);
  const items = Array.from({ length: decisions }, (_, n) => ({
    id: `i${month}-${n}`,
    proposed_by: "m0",
    decision: {
      id: `d${n}`,
      question: wording,
      charter: { matter: ["plans", "service", "group"][n % 3], rule: { method: "majority" } },
      electorate: ids
        .filter((_, person) => person === 0 || (person + n) % 2)
        .map((participant) => ({ participant, standing: "binding_vote", ballot: n % 2 ? "for" : "against" })),
    },
  }));
  const day = `2025-${String(month).padStart(2, "0")}-05`;
  const minutes = {
    format: "tavolo-minutes/1",
    department: { id: workspace },
    initiative: { id: `gruppo-di-lavoro-sulla-salute-mentale-${group}` },
    session: { id: `s${month}`, opened_at: `${day}T16:00:00Z`, closed_at: `${day}T18:00:00Z` },
    participants: ids.map((id) => ({ id, constituency: "user" })),
    items,
  };
  const file = Buffer.from(JSON.stringify(minutes, null, 1)).toString("base64");
  const response = await fetch(`${tavolo.base}/tavolo.api.v1.MinutesService/ImportMinutes`, {
    method: "POST",
    headers: { "Content-Type": "application/json", Authorization: `Bearer ${tavolo.token()}` },
    body: JSON.stringify({ name: "minutes.yaml", file }),
  });
  assert.ok(response.ok, await response.text());
}

// print opens a page once it says `expected`, and counts its A4 sheets. Of a report, it prints only what must fit the first.
async function print(path, expected) {
  const context = await browser.newContext();
  const { secret } = await tavolo.call("AccountService/Invite", { workspace: path.split("/")[2], grant: "GRANT_READ" });
  await enterAs(context, tavolo.base, secret, "Paola");
  const page = await open(context, tavolo.base, path, "it");
  await page.getByText(expected).first().waitFor();

  await page.evaluate(() => {
    for (const section of document.querySelectorAll(".new-page, .new-page ~ section")) section.remove();
  });
  await page.emulateMedia({ media: "print" });
  const pdf = (await page.pdf({ preferCSSPageSize: true })).toString("latin1");
  const printed = { sheets: pdf.match(/\/Type\s*\/Page\b/g).length, text: await page.locator("main").innerText() };
  await context.close();
  return printed;
}

for (const [total, groups, meetings] of [
  [10, 1, 2],
  [70, 1, 10],
  [300, 12, 1],
]) {
  test(`The overview of ${total} long decisions fits two sheets, which name no proposer's side`, async (t) => {
    const workspace = `dsm-of-${total}`;
    for (let n = 0; n < groups * meetings; n++) {
      const [group, month] = [n % groups, 1 + Math.floor(n / groups)];
      await recordMeeting({ workspace, group, month, people: 2, decisions: total / groups / meetings });
    }

    for (const [name, most] of Object.entries({ audit: 2, report: 1 })) {
      const proposed = name === "report" ? "tutti tranne uno" : `${total} punti su ${total}`;
      const { sheets, text } = await print(`/w/${workspace}/${name}`, proposed);
      t.diagnostic(`${name}: ${sheets} sheets`);
      assert.ok(sheets <= most, `${name} takes ${sheets} sheets`);
      assert.doesNotMatch(text, /Proposta da chi usa|persone che hanno deciso/);
    }
  });
}

// Sixty decisions are the most that get squares, and three more give each matter a bar.
for (const decisions of [60, 63]) {
  test(`Forty people and ${decisions} decisions fit two sheets, and those who stopped coming are last`, async () => {
    const workspace = `dsm-of-forty-${decisions}`;
    await recordMeeting({ workspace, group: 1, month: 3, people: 40, decisions: 6 });
    await recordMeeting({ workspace, group: 1, month: 9, people: 4, decisions: decisions - 6 });
    await agreeToResearch(tavolo, { workspace, initiative: "gruppo-di-lavoro-sulla-salute-mentale-1" });

    const { sheets, text } = await print(`/w/${workspace}/audit/people`, "Qui ci sono tutti");
    assert.ok(sheets <= 2, `the people take ${sheets} sheets`);
    const lastDays = [...Array(4).fill("5 set 2025"), ...Array(36).fill("5 mar 2025")];
    assert.deepEqual(text.match(/5 (set|mar) 2025/g), lastDays);
  });
}

test("Without JavaScript, People opens with a person, and a decision's squares stand in a column", async () => {
  const storageState = await evaluator.storageState();
  const plain = await browser.newContext({ javaScriptEnabled: false, storageState });
  const page = await plain.newPage();
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto(`${tavolo.base}${department}/audit/people?lang=it`);
  const rows = page.locator(".everyone").first().locator("tbody tr");
  const { y, height } = await rows.first().boundingBox();
  assert.ok(y + height <= 844, `the first person ends at ${y + height} px`);

  for (const width of [320, 390, 1280]) {
    await page.setViewportSize({ width, height: 844 });
    const columns = await rows.evaluateAll((rows) =>
      rows.map((row) => [...row.querySelectorAll(".square")].map((square) => square.getBoundingClientRect().x)),
    );
    const longest = columns.reduce((a, b) => (b.length > a.length ? b : a));
    const fullRows = columns.filter((row) => row.length === longest.length);
    assert.ok(longest.length > 0 && fullRows.length > 1, "too few squares to compare");
    for (const row of fullRows) assert.deepEqual(row, longest, `at ${width} px`);
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `fits ${width} px`);
  }
  await plain.close();
});

test("A signed-out reader returns to the cited figures", async () => {
  const cited = `${department}/audit?asOf=2026-01-01`;
  const stranger = await browser.newContext();
  const response = await stranger.request.get(tavolo.base + cited, { maxRedirects: 0 });
  assert.equal(new URL(response.headers().location, tavolo.base).searchParams.get("back"), cited);
  await stranger.close();
});
