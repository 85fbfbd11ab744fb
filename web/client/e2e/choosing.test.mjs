// Eleven people choose among four days. One is offline for a while and then votes again, one arrives late.
// The result, the roles and the exported minutes must agree.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { now } from "./clock.mjs";
import { fromMenu } from "./console.mjs";
import { accessible, photograph, turn, unknown } from "./screens.mjs";
import { everythingStored } from "./stored.mjs";
import { audit, becomes, initiative, open, signIn, startBrowser, startTavolo, until, workspace } from "./tavolo.mjs";

const session = `${initiative}:2026-06-12`,
  item = `${initiative}:giorno`,
  path = `/w/${workspace}/s/${session}`;
let tavolo, browser, marta, lia;

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  marta = await person("Marta", "GRANT_FACILITATE", "professional");
  lia = await person("Lia");
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

// The folds that show the decisions of the current item to a participant.
const cards = ["more", "decisions"];

// person signs a person in on a new phone, or on the given shared tablet, and returns their pseudonym.
async function person(name, grant = "GRANT_TAKE_PART", constituency = "user", tablet = undefined) {
  const context = tablet ?? (await browser.newContext({ viewport: { width: 360, height: 740 } }));
  const me = await signIn(context, tavolo, { name, grant, constituency, shared: tablet !== undefined });
  return { context, who: me.memberships[0].participant }; // not by name: two people may have the same
}

// show returns the one page of a person, which all tests share, at an address. The folds count only the first time.
async function show(someone, address, folds = []) {
  if (!someone.page) someone.page = await open(someone.context, tavolo.base, address, "it", folds);
  else {
    await someone.page.setViewportSize({ width: 360, height: 740 });
    await turn(someone.page, address);
  }
  return someone.page;
}

// leave takes a page out of the meeting, where it would render each change.
const leave = (page) => turn(page, unknown);

// look checks the accessibility of a page and takes a screenshot.
async function look(page, name) {
  await accessible(page, name);
  await photograph(page, name);
}

const seat = (...people) =>
  tavolo.call("SessionService/SeatParticipants", {
    workspace,
    session,
    seats: people.map((participant) => ({ participant })),
  });

// choose marks options on a phone and confirms them.
async function choose(page, button, ...titles) {
  await page.getByRole("button", { name: button, exact: true }).click();
  for (const box of await page.locator(".choose input:checked").all()) await box.uncheck();
  for (const title of titles) await page.getByLabel(title, { exact: true }).check();
  await page.getByRole("button", { name: "Conferma la scelta" }).click();
}

const given = (page) => page.locator(".ballot .given").innerText();

test("Eleven people choose among four options", async () => {
  const { participants } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative });
  const seven = participants.slice(0, 7).map((p) => p.participant);
  assert.equal(seven.length, 7);
  const remo = await person("Remo"),
    irene = await person("Irene");
  await tavolo.call("SessionService/PrepareSession", {
    workspace,
    session,
    title: { clear: "Sesto incontro" },
    kind: "SESSION_KIND_WORKING_GROUP",
  });
  await tavolo.call("SessionService/OpenSession", { workspace, session });
  await seat(...seven, marta.who, lia.who, remo.who);
  await tavolo.call("ItemService/ProposeItem", { workspace, item, title: { clear: "Il giorno in più" } });
  await tavolo.call("ItemService/AdmitItem", { workspace, item, reason: { clear: "Riguarda tutti." } });
  await tavolo.call("SessionService/SetAgenda", { workspace, session, items: [item] });
  await tavolo.call("SessionService/SetCurrentItem", { workspace, session, item });

  // The facilitator poses the question.
  const lead = await show(marta, path, ["when"]);
  await fromMenu(lead, "Scegliere tra più cose");
  await lead.getByLabel("La domanda").fill("In quale giorno apriamo?");
  await lead.getByRole("button", { name: "Aggiungi un'opzione" }).click();
  for (const [i, day] of ["Venerdì sera", "Sabato", "Domenica", "Lunedì"].entries())
    await lead.getByLabel(`Opzione ${i + 1}`, { exact: true }).fill(day);
  await look(lead, "choosing-begin");
  await lead.getByRole("button", { name: "Avanti" }).click();
  await lead.getByRole("radio", { name: "Lo decidiamo noi", exact: true }).check();
  await lead.getByRole("button", { name: "Apri la votazione" }).click();
  await lead.getByText("Voti dati:").waitFor();
  await leave(lead);

  // Lia chooses while she is offline, and later changes her choice.
  const one = await show(lia, path, cards);
  await one.locator(".dock").getByRole("button", { name: "Vota", exact: true }).click();
  const asks = one.locator(".sheet .asks").getByText("In quale giorno apriamo?"),
    first = one.locator(".sheet .big-choice").first();
  await first.waitFor();
  assert.ok((await asks.boundingBox()).y < (await first.boundingBox()).y, "the question stands above the options");
  await one.getByRole("button", { name: "Torna all'incontro" }).click();
  await one.locator(".sheet").waitFor({ state: "hidden" });
  await one.getByRole("button", { name: "Scegli", exact: true }).click();
  await look(one, "choosing-ballot");
  await one.getByRole("button", { name: "Annulla" }).click();
  await lia.context.setOffline(true);
  await choose(one, "Scegli", "Domenica");
  await becomes(() => given(one), /Hai scelto: Domenica/);
  await lia.context.setOffline(false);
  await becomes(() => given(one), /registrata: Domenica/);
  await choose(one, "Cambia la scelta", "Sabato", "Lunedì");
  await becomes(() => given(one), /registrata: Sabato e Lunedì/);

  const { items } = await tavolo.call("SessionService/GetSession", { workspace, session });
  const decision = items[0].decisions[0].id,
    mark = (...options) => ({ marks: options.map((option) => ({ option, number: 1 })) });
  await tavolo.callAs(remo.context, "DecisionService/CastBallots", {
    workspace,
    decision,
    ballots: [{ participant: remo.who, selection: mark("o2") }],
  });
  const theirs = [mark("o1"), mark("o2"), mark("o2", "o3"), mark("o3"), mark("o4"), mark("o2"), mark("none")];
  await tavolo.call("DecisionService/CastBallots", {
    workspace,
    decision,
    ballots: [...seven, marta.who].map((participant, i) => ({ participant, selection: theirs[i] ?? mark("o2", "o1") })),
  });

  // Irene arrives late.
  await seat(irene.who);
  await tavolo.callAs(irene.context, "DecisionService/CastBallots", {
    workspace,
    decision,
    ballots: [{ participant: irene.who, selection: mark("o2") }],
  });

  await tavolo.call("DecisionService/CloseVoting", { workspace, decision });
  await one.getByText("Il gruppo ha scelto: Sabato").first().waitFor();
  await look(one, "choosing-result");
  const bar = one.locator(".option-bars li", { hasText: "Sabato" }).first();
  assert.match(await bar.innerText(), /Sabato – scelta\s+7/);
  await leave(one);

  // `tavolo audit` computes the same result from the exported minutes.
  const r = await fetch(`${tavolo.base}/v1/workspaces/${workspace}/sessions/${session}/minutes.json`, {
    headers: { Authorization: `Bearer ${tavolo.token()}` },
  });
  const [audited] = (await audit(await r.text())).decisions;
  assert.deepEqual([audited.outcome, audited.winners], ["adopted", ["o2"]]);
  const roles = await until(
    "the roles",
    async () =>
      (await tavolo.call("RoleService/ListRoles", { workspace, initiative, session, decision })).decisions?.[0],
  );
  assert.deepEqual(roles.winners, ["o2"]);
  const told = (all) =>
    Object.fromEntries(all.map((j) => [j.who, `${j.role} ${j.reason} ${j.power ?? ""} ${j.pivotal ?? ""}`]));
  assert.equal(roles.roles.filter((j) => j.participant).length, 11);
  assert.deepEqual(told(audited.roles), told(roles.roles));
});

test("People answer a date poll with and without a seat", async () => {
  const meeting = `${initiative}:senza-giorno`,
    of = { workspace, session: meeting };
  await tavolo.call("SessionService/PrepareSession", {
    ...of,
    title: { clear: "Settimo incontro" },
    kind: "SESSION_KIND_WORKING_GROUP",
  });
  const lead = await show(marta, `/w/${workspace}/s/${meeting}`, ["when"]);
  await lead.getByRole("button", { name: "Trova un giorno insieme" }).click();
  const year = new Date(now()).getFullYear() + 1;
  for (const [i, day] of ["03-14", "03-15", "03-28"].entries()) {
    await lead.getByLabel(`Giorno ${i + 1}`, { exact: true }).fill(`${year}-${day}`);
    if (i === 0) await lead.locator("#date-hour-0").fill("10:00"); // the other days take over this hour
  }
  await look(lead, "dates-ask");
  await lead.getByRole("button", { name: "Crea il link" }).click();
  const link = await lead.getByLabel("Link da mandare").inputValue();

  // A person without a seat, an account or JavaScript answers.
  const context = await browser.newContext({
      viewport: { width: 360, height: 740 },
      javaScriptEnabled: false,
      locale: "it",
    }),
    page = await context.newPage();
  await page.goto(link);
  await photograph(page, "dates-answer");
  await page.getByLabel("Il tuo nome").fill("Bruno");
  await page.getByLabel(/14 marzo/).check();
  await page.getByLabel(/15 marzo/).check();
  await page.getByRole("button", { name: "Manda la risposta" }).click();
  await page.getByText("La tua risposta è registrata").waitFor();
  await page.getByLabel(/14 marzo/).uncheck();
  await page.getByRole("button", { name: "Cambia la risposta" }).click();
  await page.getByText("Possono: 0 su 1").first().waitFor();
  await photograph(page, "dates-answered");

  await lead.getByText("Ha risposto 1 persona.").waitFor();
  await lead.getByText("Chi ha risposto").click();
  await lead.getByText("Bruno").filter({ visible: true }).waitFor();
  await photograph(lead, "dates-numbers");
  await lead.getByRole("button", { name: /^Scegli questo giorno: .*15 marzo/ }).click();
  await becomes(() => lead.locator(".option-bars .won").innerText(), /15 marzo.*il giorno scelto/s);
  await page.reload();
  await page.getByText(/Il giorno è scelto: .*15 marzo/).waitFor();
  await context.close();
  const { session: s } = await tavolo.call("SessionService/GetSession", of);
  assert.equal(s.startsAt, `${year}-03-15T09:00:00Z`);
});

test("A lot breaks a tie, and roles and minutes name it", async () => {
  const { participants } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative }),
    [one, two] = participants.map((p) => p.participant),
    decision = `${session}:sorte`,
    of = { workspace, decision };
  await tavolo.call("DecisionService/PoseDecision", { ...of, item, question: { clear: "Chi comincia?" } });
  await tavolo.call("DecisionService/WriteCharter", {
    ...of,
    charter: { rule: { method: "METHOD_ONE", tie: "TIE_LOT" } },
    options: ["Ada", "Ivo"].map((clear, i) => ({ id: `o${i + 1}`, title: { clear } })),
  });
  await tavolo.call("DecisionService/OpenVoting", {
    ...of,
    electors: [one, two].map((participant) => ({ participant, standing: "STANDING_BINDING_VOTE", present: true })),
  });
  const before = await tavolo.call("DecisionService/GetDecision", of);
  assert.match(before.lot.hash, /^[0-9a-f]{64}$/);
  assert.equal(before.lot.seed, "");
  await tavolo.call("DecisionService/CastBallots", {
    ...of,
    ballots: [one, two].map((participant, i) => ({
      participant,
      selection: { marks: [{ option: `o${i + 1}`, number: 1 }] },
    })),
  });
  await tavolo.call("DecisionService/CloseVoting", of);
  const drawn = await until("the lot", async () => {
    const d = await tavolo.call("DecisionService/GetDecision", of);
    return d.outcome === "OUTCOME_ADOPTED" && d;
  });
  const code = (text) => createHash("sha256").update(text).digest("hex"),
    lots = ["o1", "o2"].sort((a, b) => (code(`${drawn.lot.seed} ${a}`) < code(`${drawn.lot.seed} ${b}`) ? -1 : 1));
  assert.equal(code(drawn.lot.seed), before.lot.hash);
  assert.equal(drawn.options.find((o) => o.place === 1).id, lots[0]);
  const { decisions } = await tavolo.call("RoleService/ListRoles", { workspace, decision });
  assert.ok(decisions[0].roles.filter((j) => j.participant).every((j) => j.reason === "drawn_by_lot"));
  const page = await show(lia, `/w/${workspace}/d/${decision}/live`);
  await page.getByText("Come si è tirato a sorte").click();
  await look(page, "lot-result");

  // A tie between yes and no is drawn in the same way.
  const proposal = { workspace, decision: `${session}:pari` };
  await tavolo.call("DecisionService/PoseDecision", {
    ...proposal,
    item,
    question: { clear: "Cominciamo alle nove?" },
  });
  await tavolo.call("DecisionService/WriteCharter", {
    ...proposal,
    charter: { rule: { method: "METHOD_MAJORITY", tie: "TIE_LOT" } },
  });
  await tavolo.call("DecisionService/OpenVoting", {
    ...proposal,
    electors: [one, two].map((participant) => ({ participant, standing: "STANDING_BINDING_VOTE", present: true })),
  });
  const { lot: fixed } = await tavolo.call("DecisionService/GetDecision", proposal);
  await tavolo.call("DecisionService/CastBallots", {
    ...proposal,
    ballots: [one, two].map((participant, i) => ({ participant, choice: ["CHOICE_FOR", "CHOICE_AGAINST"][i] })),
  });
  await tavolo.call("DecisionService/CloseVoting", proposal);
  const decided = await until("the lot between yes and no", async () => {
    const d = await tavolo.call("DecisionService/GetDecision", proposal);
    return d.outcomeReason === "OUTCOME_REASON_TIE_LOT" && d;
  });
  assert.equal(code(decided.lot.seed), fixed.hash);
  const adopts = code(`${decided.lot.seed} for`) < code(`${decided.lot.seed} against`);
  assert.equal(decided.outcome, adopts ? "OUTCOME_ADOPTED" : "OUTCOME_REJECTED");
  const judged = await tavolo.call("RoleService/ListRoles", proposal);
  assert.ok(judged.decisions[0].roles.filter((j) => j.participant).every((j) => j.reason === "drawn_by_lot"));
  await turn(page, `/w/${workspace}/d/${proposal.decision}/live`);
  await page.getByText("Come si è tirato a sorte").click();
  await page.getByText(`printf '${decided.lot.seed} against' | sha256sum`).waitFor();
  await look(page, "lot-yes-no");

  // The pages without JavaScript name both lots too.
  for (const [id, { lot }] of Object.entries({ [decision]: drawn, [proposal.decision]: decided })) {
    const response = await lia.context.request.get(`${tavolo.base}/w/${workspace}/d/${id}/page`);
    assert.ok((await response.text()).includes(lot.seed), `the page of ${id} lacks its lot`);
  }
  await leave(page);
});

// The same group votes secretly. Until the close, screens show only the number of ballots; afterwards, nobody can
// read who chose what.
test("Eleven people choose in secret among four options", async () => {
  const secretly = `${initiative}:2026-06-19`,
    at = `/w/${workspace}/s/${secretly}`,
    of = { workspace, session: secretly };
  const sit = (...people) =>
    tavolo.call("SessionService/SeatParticipants", { ...of, seats: people.map((participant) => ({ participant })) });
  const phones = [],
    tablet = await browser.newContext({ viewport: { width: 800, height: 1100 } });
  for (const name of ["Nora", "Pia", "Rita", "Sara", "Tea", "Ugo", "Vera", "Zoe", "Dina"])
    phones.push(await person(name, undefined, undefined, ["Vera", "Zoe"].includes(name) ? tablet : undefined));
  await tavolo.call("SessionService/PrepareSession", {
    ...of,
    title: { clear: "Settimo incontro" },
    kind: "SESSION_KIND_WORKING_GROUP",
  });
  await tavolo.call("SessionService/OpenSession", of);
  await sit(marta.who, ...phones.map((p) => p.who));
  await tavolo.call("SessionService/SetAgenda", { ...of, items: [item] });
  await tavolo.call("SessionService/SetCurrentItem", { ...of, item });

  const lead = await show(marta, at);
  await fromMenu(lead, "Scegliere tra più cose");
  await lead.getByLabel("La domanda").fill("Chi ci rappresenta?");
  await lead.getByRole("button", { name: "Aggiungi un'opzione" }).click();
  for (const [i, who] of ["Il gruppo A", "Il gruppo B", "Il gruppo C", "Il gruppo D"].entries())
    await lead.getByLabel(`Opzione ${i + 1}`, { exact: true }).fill(who);
  await lead.getByText("Altro: voto segreto").click();
  await lead.getByLabel("Voto segreto").check();
  await look(lead, "secret-begin");
  await lead.getByRole("button", { name: "Avanti" }).click();
  await lead.getByRole("radio", { name: "Lo decidiamo noi", exact: true }).check();
  await lead.getByRole("button", { name: "Apri la votazione" }).click();

  const { id: decision } = await until("the vote", async () => {
    const { items } = await tavolo.call("SessionService/GetSession", of);
    return items.find((i) => i.id === item).decisions?.find((d) => d.phase === "DECISION_PHASE_OPEN");
  });
  // The first ballot of a person asks for their constituency, which they may decline to state.
  const fill = async (page) => {
    const postpone = page.locator(".sheet").getByRole("button", { name: "Rispondo dopo" }),
      put = page.locator(".sheet").getByRole("button", { name: "Metti nell'urna" });
    await page
      .locator(".dock .one, .sheet .btn.wide")
      .filter({ hasText: /^(Vota|Cambia il voto)$/ })
      .first()
      .click();
    await postpone.or(put).first().waitFor();
    if (await postpone.isVisible()) await postpone.click();
    await put.waitFor();
  };
  const put = async (page, title) => {
    await page.locator(".sheet").getByLabel(title, { exact: true }).check();
    await page.locator(".sheet").getByRole("button", { name: "Metti nell'urna" }).click();
  };
  const vote = async (page, title) => {
    await fill(page);
    await put(page, title);
  };
  const stands = (page) => page.locator(".sheet .given").innerText();

  // Most ballots are sent through the API; the test looks at the screens of three people.
  for (const [i, option] of ["o2", "o1", "o2", "o2", "o3", "o2", "o2", "o2"].entries()) {
    const phone = [...phones.slice(0, 6), phones[8], marta][i];
    await tavolo.callAs(phone.context, "DecisionService/CastSecretBallot", {
      workspace,
      decision,
      participant: phone.who,
      selection: { marks: [{ option, number: 1 }] },
    });
  }

  // Two people without a device vote one after the other on the shared tablet. The second must not find the first
  // one's choice there.
  const shared = await open(tablet, tavolo.base, at, "it", cards),
    stored = () => everythingStored(shared);
  await vote(shared, "Il gruppo D");
  await becomes(() => stands(shared), /è nell'urna/);
  await shared.keyboard.press("Escape");
  await shared.getByRole("button", { name: "Passa a…" }).click();
  await shared.getByRole("button", { name: "Vera", exact: true }).click();
  await shared.getByLabel("Vera: la tua pagina").waitFor();
  assert.doesNotMatch(await shared.locator("main").innerText(), /nell'urna|Il gruppo D/);
  assert.doesNotMatch(await stored(), /"o4"|Il gruppo D/);
  await fill(shared);
  assert.equal(await shared.locator(".sheet input:checked").count(), 0);
  assert.doesNotMatch(await shared.locator(".sheet").innerText(), /è nell'urna/);
  await look(shared, "secret-tablet");
  await put(shared, "Il gruppo A");
  await becomes(() => stands(shared), /è nell'urna/);
  await tablet.close();

  // Lia arrives late, votes while she is offline, and then replaces her ballot.
  await sit(lia.who);
  const late = await show(lia, at, cards);
  await fill(late);
  await look(late, "secret-ballot");
  await lia.context.setOffline(true);
  await put(late, "Il gruppo A");
  await becomes(() => stands(late), /Lascia aperta questa pagina/);
  await lia.context.setOffline(false);
  await becomes(() => stands(late), /è nell'urna/);
  await Promise.all([late.waitForResponse(/CastSecretBallot/), vote(late, "Il gruppo C")]);
  await becomes(() => stands(late), /è nell'urna/);
  await look(late, "secret-in");

  const { items } = await tavolo.call("SessionService/GetSession", of);
  const d = items.find((i) => i.id === item).decisions.at(-1);
  assert.deepEqual([d.box.ballots, d.ballots ?? []], [11, []]);
  await tavolo.call("DecisionService/CloseVoting", { workspace, decision: d.id });
  await late.getByText("Il gruppo ha scelto: Il gruppo B").first().waitFor();
  await look(late, "secret-result");
  await leave(late);
  const after = await tavolo.call("DecisionService/GetDecision", { workspace, decision: d.id });
  assert.deepEqual(
    after.options.map((o) => Number(o.votes)),
    [2, 6, 2, 1, 0],
  );
  assert.equal(after.box.tookPart.length, 11);
  const { decisions } = await tavolo.call("RoleService/ListRoles", {
    workspace,
    initiative,
    session: secretly,
    decision: d.id,
  });
  assert.ok(
    decisions[0].roles.filter((j) => j.participant).every((j) => j.role === "decisive" && j.pivotal === "suppressed"),
    JSON.stringify(decisions[0].roles[0]),
  );
});

test("A prepared vote is changed, and options are ordered by keyboard", async () => {
  const { participants } = await tavolo.call("InitiativeService/GetInitiative", { workspace, initiative }),
    decision = `${session}:ordine`,
    of = { workspace, decision },
    address = `/w/${workspace}/d/${decision}/live`;
  const electors = [lia.who, participants[0].participant].map((participant) => ({
    participant,
    standing: "STANDING_BINDING_VOTE",
    present: true,
  }));
  await tavolo.call("DecisionService/PoseDecision", { ...of, item, question: { clear: "Che cosa prima?" } });
  await tavolo.call("DecisionService/WriteCharter", {
    ...of,
    charter: { rule: { method: "METHOD_RANKED", tie: "TIE_LOT" } },
    options: ["Orto", "Coro", "Gita"].map((clear, i) => ({ id: `o${i + 1}`, title: { clear } })),
  });
  const lead = await show(marta, address);
  await lead.getByRole("button", { name: "Cambia la regola" }).click();
  await lead.getByLabel("Opzione 2", { exact: true }).fill("Cucina");
  await look(lead, "choosing-change");
  await lead.getByRole("button", { name: "Salva", exact: true }).click();
  await lead.getByText("Cucina").first().waitFor();
  await leave(lead);
  await tavolo.call("DecisionService/OpenVoting", { ...of, electors });

  const page = await show(lia, address),
    press = async (name) => {
      await page.getByRole("button", { name, exact: true }).focus();
      await page.keyboard.press("Enter");
    };
  await press("Scegli");
  for (const what of ["Gita", "Orto", "Cucina"]) await press(what);
  await press("Sposta su Cucina");
  await look(page, "choosing-order");
  const order = async () => (await page.locator(".in-order .what").allInnerTexts()).join(", ");
  await becomes(order, "1. Gita, 2. Cucina, 3. Orto");
  // One drag moves the last option to the top, past two others.
  const held = await page.locator(".in-order .handle").last().boundingBox(),
    first = await page.locator(".in-order .handle").first().boundingBox();
  await page.mouse.move(held.x + held.width / 2, held.y + held.height / 2);
  await page.mouse.down();
  await page.mouse.move(first.x + first.width / 2, first.y + first.height / 2, { steps: 12 });
  await page.mouse.up();
  await becomes(order, "1. Orto, 2. Gita, 3. Cucina");
  await press("Conferma la scelta");
  await becomes(() => given(page), /registrata: .*Orto.*Gita.*Cucina/);
  await tavolo.call("DecisionService/CloseVoting", of);

  // Voting with dots, on the phone and on the projector.
  const dots = { workspace, decision: `${session}:punti` },
    many = ["Orto", "Coro", "Gita", "Cucina", "Teatro", "Calcio", "Lettura", "Una festa di primavera con il quartiere"];
  await tavolo.call("DecisionService/PoseDecision", { ...dots, item, question: { clear: "Che cosa facciamo?" } });
  await tavolo.call("DecisionService/WriteCharter", {
    ...dots,
    charter: { rule: { method: "METHOD_DOTS", dots: 5, most: 3 } },
    options: many.map((clear, i) => ({ id: `o${i + 1}`, title: { clear } })),
  });
  await tavolo.call("DecisionService/OpenVoting", { ...dots, electors });
  await turn(page, `/w/${workspace}/d/${dots.decision}/live`);
  await press("Scegli");
  for (const what of ["Coro", "Coro", "Coro", "Coro", "Gita", "Gita", "Orto"])
    await page.getByRole("button", { name: `Dai un punto a ${what}`, exact: true }).click();
  await look(page, "choosing-dots");
  await press("Conferma la scelta");
  await becomes(() => given(page), /Coro.*3.*Gita.*2/);
  const wall = lead;
  await wall.setViewportSize({ width: 1280, height: 720 });
  await turn(wall, `${path}/projector`);
  await wall.getByText(many.at(-1)).waitFor();
  if (process.env.SHOTS) await wall.screenshot({ path: join(process.env.SHOTS, "choosing-wall.png") });
  assert.ok(
    await wall.evaluate(() => document.documentElement.scrollHeight <= innerHeight),
    "the wall has to be scrolled",
  );
  await accessible(wall, "the wall");

  await tavolo.call("DecisionService/CloseVoting", dots);
  await wall.locator(".option-bars .won", { hasText: "Coro" }).waitFor();
  if (process.env.SHOTS) await wall.screenshot({ path: join(process.env.SHOTS, "choosing-wall-result.png") });
  const lastBar = await wall.locator(".option-bars li").last().boundingBox();
  assert.ok(lastBar.y + lastBar.height <= 720, "the last bar is below the wall");
});
