// The minutes of an evening of talk and agreement, on the screen and on paper.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { everyCheck, inspect, languages, photograph } from "./screens.mjs";
import { becomes, initiative, signIn, startBrowser, startTavolo, workspace } from "./tavolo.mjs";

const session = `${initiative}:febbraio`;
const next = `${initiative}:marzo`;
const names = ["Alda", "Berto", "Enzo", "Giorgio", "Hanna", "Irene", "Mino"];
const agenda = [
  {
    title: "Gita di primavera",
    by: "Alda",
    notes: [
      "Alda propone il lago, Giorgio il mare. Per Hanna il viaggio in pullman è troppo lungo, e il treno costa meno. Andiamo al lago sabato 10 aprile, in treno.",
    ],
    agreed: "Andiamo al lago sabato 10 aprile, in treno.",
    task: ["Chiedere i prezzi del treno", "Berto"],
  },
  {
    title: "La macchina del caffè",
    by: "Enzo",
    notes: ["È rotta da un mese. Enzo dice che ripararla costa 90 euro.", "Mino ne ha vista una nuova a 120."],
    agreed: "Compriamo una macchina nuova con la cassa comune.",
    task: ["Comprare la macchina del caffè", "Enzo"],
  },
  {
    title: "Navetta del sabato",
    by: "Berto",
    notes: ["Il sabato l'autobus non passa. Giorgio teme che la navetta tolga soldi ai laboratori."],
    agreed: "Chiedere una navetta per il sabato.",
    lastWord: "LAST_WORD_MANAGEMENT",
  },
  { title: "Turni in cucina", notes: ["Irene ha portato una prima lista. Mancano i nomi per il martedì."] },
];
let tavolo, browser, marta, page;

const clear = (text) => ({ clear: text });
const address = (of, rest) => `${tavolo.base}/w/${workspace}/s/${of}${rest}`;

async function send(method, request) {
  const response = await marta.request.post(`${tavolo.base}/tavolo.api.v1.${method}`, {
    headers: { Origin: tavolo.base },
    data: { workspace, ...request },
  });
  assert.ok(response.ok(), `${method}: ${await response.text()}`);
  return response.json();
}

async function enrol() {
  const allowed = ["name_in_minutes", "words_in_minutes"];
  const me = await signIn(marta, tavolo, { name: "Marta", constituency: "professional", consentsGiven: allowed });
  const { sequence } = await send("InitiativeService/EnrolParticipants", {
    initiative,
    byName: true,
    enrolments: names.map((name) => ({
      name: clear(name),
      constituency: "user",
      consents: name === "Mino" ? [] : allowed.map((consent) => ({ consent, given: true, version: 1 })),
    })),
  });

  const { participants } = await send("InitiativeService/GetInitiative", { initiative, atLeastSequence: sequence });
  const ids = Object.fromEntries(names.map((name) => [name, participants.find((p) => p.name === name).participant]));
  return { ...ids, Marta: me.memberships.find((m) => m.initiative === initiative).participant };
}

async function discuss({ title, by, notes, agreed, lastWord = "LAST_WORD_GROUP", task }, number, ids) {
  const item = `${initiative}:punto-${number}`;
  await send("ItemService/ProposeItem", { item, title: clear(title), proposedBy: ids[by] });
  await send("SessionService/SetAgenda", { session, items: [item], append: true });
  const edits = notes.map((text, i) => ({ paragraph: `p${number}-${i}`, after: "the-last", text: clear(text) }));
  await send("SessionService/TakeNotes", { session, item, edits });

  if (agreed) {
    const decision = `${session}:d${number}`;
    await send("DecisionService/RecordAgreement", { decision, item, wording: clear(agreed), lastWord });
  } else {
    await send("SessionService/PostponeItem", { session, item });
  }
  if (task) {
    const [text, who] = task;
    const taken = { initiative, session, item, text: clear(text), participant: ids[who], due: "2099-02-19" };
    await send("InitiativeService/TakeTask", taken);
  }
}

async function printedPages(name) {
  const pdf = await page.pdf({ preferCSSPageSize: true });
  if (process.env.SHOTS) writeFileSync(`${process.env.SHOTS}/${name}.pdf`, pdf);
  return pdf.toString("latin1").match(/\/Type\s*\/Page\b/g).length;
}

before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  marta = await browser.newContext({ viewport: { width: 1280, height: 900 } });
  await marta.addInitScript(() => {
    window.print = () => document.documentElement.setAttribute("data-printed", "yes");
  });
  const ids = await enrol();

  const place = clear("Sala grande");
  await send("SessionService/PrepareSession", { session, title: clear("Incontro di febbraio"), place });
  await send("SessionService/OpenSession", { session });
  const seats = Object.values(ids).map((participant) => ({ participant }));
  await send("SessionService/SeatParticipants", { session, seats });
  for (const [number, item] of agenda.entries()) await discuss(item, number, ids);
  await send("SessionService/CloseSession", { session });

  const startsAt = "2099-03-04T14:00:00Z";
  await send("SessionService/PrepareSession", { session: next, title: clear("Incontro di marzo"), place, startsAt });
  const { sequence } = await send("SessionService/SetAgenda", { session: next, items: [`${initiative}:punto-3`] });
  await send("SessionService/GetSession", { session, atLeastSequence: sequence });
  page = await marta.newPage();
});

after(async () => {
  await browser?.close();
  await tavolo?.end();
});

test("The minutes have every note and outcome, and print on one page", async () => {
  await page.goto(address(session, "/minutes?lang=it"));
  const text = await page.getByRole("article").innerText();
  for (const wanted of [
    "Presenti\nAlda, Berto, Enzo, Giorgio, Hanna, Irene, Marta e un'altra persona\nVerbalizza\nMarta",
    "Una persona ne ha vista una nuova a 120.",
    "Nessun contrario.",
    "Chiedere i prezzi del treno. Berto, entro il 19 febbraio 2099.",
    "Il punto è rinviato al prossimo incontro.",
    "Richiesta\nChiedere una navetta per il sabato.",
    "Punti non conclusi\nTurni in cucina\nProssimo incontro",
    "decisionale in 2 decisioni, consultivo in 1 decisione sui servizi.",
  ]) {
    assert.ok(text.includes(wanted), `${wanted} in ${text}`);
  }
  assert.equal(text.split("Andiamo al lago").length, 2, "the decided sentence stands once");
  assert.doesNotMatch(text, /Mino|Partecipante/);

  await page.getByRole("button", { name: "Stampa", exact: true }).click();
  assert.equal(await page.getAttribute("html", "data-printed"), "yes");
  assert.equal(await printedPages("minutes"), 1);
  await photograph(page, "minutes");

  await page.getByRole("link", { name: /^Allegato/ }).click();
  await page.getByRole("heading", { level: 1, name: "Allegato: Incontro di febbraio" }).waitFor();
  assert.doesNotMatch(await page.locator("main").innerText(), /Mino|Partecipante \d/);
  await photograph(page, "minutes-annex");
});

function structuredNotes() {
  const point = (kind, depth = 0) => ({ kind: `PARAGRAPH_KIND_${kind}`, depth });
  const typed = [
    [point("NUMBER"), { text: "Turni nuovi" }],
    [point("BULLET", 1), { text: "si parte " }, { text: "lunedì <22>", bold: true }],
    [point("NUMBER"), { text: "La lista", link: "https://example.org/lista" }],
    [point("ROW"), { text: "Voce\tEntrate\tUscite" }],
    [point("ROW"), { text: "Quote\t320" }],
    [point("ROW"), { text: "Caffè\t\t90" }],
  ];
  return typed.map(([layout, ...runs], i) => ({
    paragraph: `l${i}`,
    after: "the-last",
    layout,
    text: { runs },
  }));
}

async function download(link, name) {
  const response = await marta.request.get(tavolo.base + (await link.getAttribute("href")));
  assert.ok(response.ok(), name);
  if (process.env.SHOTS) writeFileSync(`${process.env.SHOTS}/${name}`, await response.body());
  return response.text();
}

test("Minutes get the group's heading and the notes' structure, and outsiders a copy without names", async () => {
  const { sequence } = await send("SessionService/TakeNotes", {
    session,
    item: `${initiative}:punto-3`,
    edits: structuredNotes(),
  });

  await page.goto(address(session, `/minutes?lang=it&at=${sequence}`));
  await page.getByRole("link", { name: /^Intestazione e firme/ }).click();
  await page.getByLabel("Intestazione", { exact: true }).fill("Azienda di Vallechiara\nComitato, via Irene Brin 4");
  await page.getByLabel("Firme", { exact: true }).fill("Presiede Alda\nScrive Mino");
  await page.getByRole("button", { name: "Salva" }).click();
  await page.getByRole("checkbox", { name: "Irene" }).check();
  await inspect(page, "it");
  await photograph(page, "minutes-letterhead");
  await page.getByRole("button", { name: "Salva" }).click();

  const article = page.getByRole("article");
  assert.match(await article.innerText(), /^Azienda di Vallechiara.*Presiede Alda\s+Scrive una persona$/s);
  assert.equal(await article.locator("ol > li > ul > li strong").innerText(), "lunedì <22>");
  assert.deepEqual(await article.getByRole("cell").allInnerTexts(), ["Quote", "320", "", "Caffè", "", "90"]);
  await printedPages("minutes-structure");
  await inspect(page, "it");
  await photograph(page, "minutes-structure");

  await page.getByText("Scarica, e altre azioni").click();
  await download(page.getByRole("link", { name: "Scarica per Word" }), "minutes.docx");
  await download(page.getByRole("link", { name: /LibreOffice/ }), "minutes.odt");
  assert.doesNotMatch(await download(page.getByRole("link", { name: /Markdown/ }), "minutes.md"), /Allegato/);

  await page.getByRole("link", { name: /^Copia senza nomi/ }).click();
  const copy = await article.innerText();
  assert.match(
    copy,
    /Azienda di Vallechiara.*via Irene Brin.*Gita di primavera.*Andiamo al lago.*Presiede una persona/s,
  );
  assert.doesNotMatch(
    copy.replace("Irene Brin", ""),
    new RegExp([...names, "Marta", "pullman", "Quote", "prezzi"].join("|")),
  );
  await download(page.getByRole("link", { name: "Scarica per Word" }), "minutes-outside.docx");
  await inspect(page, "it");
  await photograph(page, "minutes-outside");
});

test("Invitation and minutes print for those without a phone, large and easy", async () => {
  for (const [path, control, name, words] of [
    [address(next, ""), "Stampa l'ordine del giorno", "invitation", /Di che cosa si parla.*Turni in cucina/s],
    [address(session, "/minutes/send"), "Stampa il verbale in grande", "minutes-large", /Ha deciso il gruppo/],
  ]) {
    await page.goto(path);
    await page.getByText(control).click();
    await becomes(() => page.getAttribute("html", "data-printed"), "yes");
    assert.match(await page.getByRole("article").innerText(), words);

    await page.emulateMedia({ media: "print" });
    const sizes = (all) => all.map((e) => Number.parseFloat(getComputedStyle(e).fontSize));
    assert.equal(Math.min(...(await page.locator("article, article :is(p, li, dt, dd)").evaluateAll(sizes))), 24);
    await page.emulateMedia({ media: null });
    await printedPages(name);
    await photograph(page, name);
  }

  for (const language of everyCheck ? languages : ["it"]) {
    await page.goto(address(next, `/invitation?lang=${language}`));
    await inspect(page, language);
  }
});

test("Approved minutes keep the heading that they were approved with", async () => {
  const opened = await send("SessionService/OpenSession", { session: next });
  await send("SessionService/AdoptMinutes", { session, inSession: next, read: { sequence: opened.sequence } });
  const texts = [{ part: "LETTERHEAD_PART_HEADING", text: clear("Azienda nuova") }];
  const { sequence } = await send("InitiativeService/WriteLetterhead", { initiative, texts });

  for (const [of, heading] of [
    [session, /^Azienda di Vallechiara/],
    [next, /^Azienda nuova/],
  ]) {
    await page.goto(address(of, `/minutes?lang=it&at=${sequence}`));
    assert.match(await page.getByRole("article").innerText(), heading);
  }
});

test("A corrected letterhead keeps the name that its writer cannot read", async () => {
  const { participants } = await send("InitiativeService/GetInitiative", { initiative });
  const { participant } = participants.find(({ name }) => name === "Alda");
  const answer = (given) =>
    send("InitiativeService/StateConsents", {
      initiative,
      participant,
      consents: [{ consent: "name_in_minutes", version: 1, given }],
    });

  await page.goto(address(next, `/minutes/letterhead?lang=it&at=${(await answer(false)).sequence}`));
  const signatures = page.getByLabel("Firme", { exact: true });
  assert.equal(await signatures.inputValue(), "Presiede […]\nScrive Mino");
  await signatures.fill("Ha presieduto […]");
  await page.getByLabel("Intestazione", { exact: true }).fill("");
  await page.getByRole("button", { name: "Salva" }).click();
  await page.getByRole("article").waitFor();

  await page.goto(address(next, `/minutes?lang=it&at=${(await answer(true)).sequence}`));
  assert.match(await page.getByRole("article").innerText(), /^Orari del Centro diurno.*Ha presieduto Alda$/s);
});

test("The projector shows the same lists and tables", async () => {
  const item = `${initiative}:punto-3`;
  await send("SessionService/SetCurrentItem", { session: next, item });
  await send("SessionService/TakeNotes", { session: next, item, edits: structuredNotes() });

  await page.goto(address(next, "/projector?lang=it"));
  await page.getByRole("button", { name: "Mostra gli appunti" }).click();
  const notes = page.locator(".wall-notes");
  const cells = async () => (await notes.getByRole("cell").allInnerTexts()).join();
  await becomes(cells, "Voce,Entrate,Uscite,Quote,320,,Caffè,,90");
  assert.equal(await notes.locator("ol > li > ul > li strong").innerText(), "lunedì <22>");
  await photograph(page, "minutes-wall");
});
