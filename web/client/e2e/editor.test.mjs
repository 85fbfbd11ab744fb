// The editor of the notes: structure, names, and what stays out of the minutes.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { foundCommittee, laptop, phone, withoutOfflineCopy } from "./committee.mjs";
import { activeItem, notesOf, readNotes, writeNotes } from "./console.mjs";
import { inspect, photograph, tidy } from "./screens.mjs";
import { becomes, startBrowser, startTavolo } from "./tavolo.mjs";

const titles = ["Comunicazioni", "Cassa comune", "Orari del sabato", "Varie"];
const [news, cash, hours, others] = titles;

let tavolo, browser, committee, meeting, page, people;
const problems = [];
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  committee = await foundCommittee(tavolo, browser);
  await committee.join("Anna Costa");
  await committee.join("Anna Verdi");
  await committee.join("Olga", { consentsGiven: ["name_in_minutes"], consentsRefused: ["words_in_minutes"] });
  people = Object.fromEntries((await committee.members()).map(({ name, participant }) => [participant, name]));
  meeting = await committee.hold(titles);
  await withoutOfflineCopy(committee.marta.context);
  page = await meeting.show(committee.marta);
  page.on("pageerror", (error) => problems.push(error.message));
  page.on("console", (message) => /Content Security|Trusted/.test(message.text()) && problems.push(message.text()));
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

const tool = (name) => activeItem(page).getByRole("toolbar").getByRole("button", { name, exact: true });
const choose = (name) => page.getByRole("menuitem", { name, exact: true }).click();
const nameIn = (title, text) => notesOf(page, title).locator(".name", { hasText: text });
const keys = async (...names) => {
  for (const name of names) await page.keyboard.press(name);
};
async function type(text) {
  for (const [n, part] of text.split("\t").entries()) {
    if (n > 0) await keys("Tab");
    await page.keyboard.type(part);
  }
}
// The editor learns of a selection that the browser moved only with the next event.
const selects = async (...names) => {
  await keys(...names);
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => setTimeout(done))));
};

// recordOf describes each paragraph of an item with its layout and marks.
async function recordOf(item) {
  const { paragraphs = [] } = await committee.call("SessionService/GetNotebook", { session: meeting.session });
  const run = ({ text, name, notAName, bold, link, keptOut }) => {
    const who = name && `${(name.participants ?? []).map((p) => people[p]).sort()}${name.nickname ? " nickname" : ""}`;
    const marks = [name && `=${who}`, notAName && "no name", bold && "bold", link, keptOut && "out"].filter(Boolean);
    return marks.length > 0 ? `[${text} ${marks.join(" ")}]` : text;
  };
  const form = ({ kind, ...rest }) =>
    [
      /BULLET|NUMBER|ROW/.exec(kind),
      ...Object.entries(rest)
        .filter(([, value]) => value)
        .flat(),
    ]
      .join(" ")
      .trim();

  return paragraphs
    .filter((p) => p.item === (meeting.items[titles.indexOf(item)] ?? item))
    .map(({ runs, layout }) => `${form(layout)}|${runs.map(run).join("")}`)
    .join("\n");
}
const isRecorded = (item, ...lines) => becomes(() => recordOf(item), lines.join("\n"));

test("Lists, bold, links, indents and blank lines reach the record, and come back", async () => {
  await notesOf(page, news).click();
  await type("Novità su https://example.org/sede.\n1. Nuova sede\n\t- il trasloco è ");
  await keys("Control+b");
  await type("lunedì");
  await keys("Control+b", "Enter", "Shift+Tab");
  await tool("Numeri").click();
  await type("Due educatori\n\n\nAltro\n\trientro");
  await keys("Shift+Enter");
  await type("a capo");
  await keys("Escape", "Tab");
  assert.ok(await tool("Grassetto").evaluate((button) => button === document.activeElement), "Tab is trapped");

  await isRecorded(
    news,
    "|Novità su [https://example.org/sede https://example.org/sede].",
    "NUMBER|Nuova sede",
    "BULLET depth 1|il trasloco è [lunedì bold]",
    "NUMBER|Due educatori",
    "blankLines 1|Altro",
    "depth 1|rientro\na capo",
  );

  const html = () => notesOf(page, news).innerHTML();
  const [typed, { sequence }] = [await html(), await meeting.view()];
  await page.reload();
  assert.equal(await html(), typed);
  assert.equal(
    await notesOf(page, news).getByRole("listitem").getByRole("listitem").innerText(),
    "il trasloco è lunedì",
  );
  await notesOf(page, news).focus();
  await keys("Tab");
  assert.equal(await html(), typed, "Tab changed notes that it only passed through");
  assert.equal((await meeting.view()).sequence, sequence, "loading sent something");
});

test("A table gets rows and columns, and can be left", async () => {
  await notesOf(page, cash).click();
  await tool("Tabella").click();
  await type("Voce\tEntrate\tUscite\tQuote\t320\t\t\t\t90");
  await tool("Aggiungi una colonna").click();
  await type("x");
  await tool("Togli la colonna").click();
  await tool("Aggiungi una riga").click();
  await type("y");
  await tool("Togli la riga").click();
  await inspect(page, "it");
  await photograph(page, "editor-table");
  await tool("Esci dalla tabella").click();
  await type("Restano 230 euro.\n");

  await isRecorded(cash, "ROW|Voce\tEntrate\tUscite", "ROW|Quote\t320\t", "ROW|\t\t90", "|Restano 230 euro.");
  assert.equal(await notesOf(page, cash).getByRole("row").getByRole("cell").count(), 9);
});

test("The writer says which words are whose name", async () => {
  await writeNotes(page, hours, "Per Anna è lungo. Franca di porto. Piazza Anna Verdi. Lo dice Gigi");
  await selects("Control+Shift+ArrowLeft");
  await tool("È una persona").click();
  await choose("Giorgio");
  await nameIn(hours, "Gigi").waitFor();

  await notesOf(page, hours).locator(".is-unsure").click();
  await inspect(page, "it");
  await photograph(page, "editor-name");
  await choose("Anna Costa");
  await nameIn(hours, "Anna Verdi").click();
  await choose("Non è un nome");
  await page.getByRole("menuitem").last().click();

  await selects("End", ...Array(45).fill("ArrowLeft"));
  await keys("Alt+Enter", "End", "Enter");
  await isRecorded(
    hours,
    "|Per [Anna =Anna Costa] è lungo. [Franca no name] di porto. Piazza [Anna Verdi no name]. Lo dice [Gigi =Giorgio nickname]",
  );

  await nameIn(hours, "Gigi").click();
  await type("g");
  await becomes(async () => (await notesOf(page, hours).locator(".name").last().textContent()).length, 5);
  await keys("Control+z");
  await nameIn(hours, /^Gigi$/).waitFor();
});

test("Grey looks the same whether the writer or a refusal caused it", async () => {
  const field = notesOf(page, hours);
  const grey = () => field.locator(".is-grey").allTextContents();
  await writeNotes(page, hours, "\nOlga racconta il sabato:\n");
  await type("- resta a casa\n\n");
  await page.keyboard.insertText("Enzo racconta la domenica:");
  await tool("Fuori dal verbale").click();
  await type("\n- esce\n\n");
  await page.keyboard.insertText("Apriamo il sabato con Gigi, forse");
  await selects("Control+Shift+ArrowLeft");
  await tool("Fuori dal verbale").click();
  const withheld = ["Olga racconta il sabato:", "resta a casa", "Enzo racconta la domenica:", "esce", "forse"];
  assert.deepEqual(await grey(), withheld);

  const lookOf = async (text) => {
    const paragraph = field.locator("p", { hasText: text });
    await paragraph.click();
    await selects("End");
    await becomes(() => tool("Fuori dal verbale").getAttribute("aria-pressed"), "true");
    return [
      await paragraph.evaluate((p) => `${p.className} ${p.style.cssText}`),
      await page.locator("main").innerText(),
    ];
  };
  await page.getByText("Salvato", { exact: true }).waitFor();
  assert.deepEqual(await lookOf("Enzo racconta"), await lookOf("Olga racconta"));
  await tool("Fuori dal verbale").click();
  await tool("Fuori dal verbale").click();
  assert.deepEqual(await grey(), withheld, "a refusal was overridden");

  await inspect(page, "it");
  await tidy(page, "editor-grey");
  await page.setViewportSize(laptop);
  const read = async () => {
    const { paragraphs } = await committee.call("SessionService/GetNotes", { session: meeting.session });
    return paragraphs.flatMap(({ parts = [] }) => parts.map(({ text = "" }) => text)).join("");
  };
  await becomes(read, /Lo dice Gigi\s*Apriamo il sabato con Gigi, (?!forse)/);
});

test("Copied words keep their marks, and a colleague's paragraph moves no caret", async () => {
  await notesOf(page, hours).focus();
  await selects("Control+End", "Shift+Home");
  await keys("Control+c");
  await notesOf(page, others).click();
  await keys("Control+v", "Enter");
  await type("- uno \n");
  await isRecorded(others, "|Apriamo il sabato con [Gigi =Giorgio nickname], [forse out]", "BULLET|uno");

  const edits = [{ paragraph: "theirs", text: { clear: "Parole di un collega." } }];
  await committee.call("SessionService/TakeNotes", { session: meeting.session, item: meeting.items[3], edits });
  await notesOf(page, others).getByText("Parole di un collega.").waitFor();
  await type("due");
  assert.equal(await readNotes(page, others), "Parole di un collega.\nApriamo il sabato con Gigi, forse\nuno \ndue");

  await keys(...Array(8).fill("Control+z"));
  assert.equal((await readNotes(page, others)).trim(), "Parole di un collega.");
});

test("Words can be dragged, and a pasted address links them", async () => {
  const field = notesOf(page, others);
  await field.focus();
  await keys("Control+a");
  await type("primo \nsecondo terzo");
  await selects("Home", "Control+Shift+ArrowRight");
  const [from, to] = await Promise.all(["secondo", "primo"].map((text) => field.getByText(text).boundingBox()));
  await page.mouse.move(from.x + 20, from.y + 14);
  await page.mouse.down();
  await page.mouse.move(from.x + 27, from.y + 14, { steps: 3 }); // a first move beyond 8 pixels would select
  await page.mouse.move(to.x + 150, to.y + 14, { steps: 2 });
  await page.mouse.up();
  await becomes(() => readNotes(page, others), "primo secondo\n terzo");

  await selects("Control+Shift+ArrowLeft");
  await field.evaluate((target) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", "https://example.org/");
    target.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
  });
  await field.blur();
  await isRecorded(others, "|primo [secondo https://example.org/]", "| terzo");
});

test("Pasted words keep their meaning, and Backspace takes a list back without moving the caret", async () => {
  const field = notesOf(page, others);
  const paste = (html) =>
    field.evaluate((target, markup) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData("text/html", markup);
      target.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
    }, html);
  const list = '<ol start="2"><li>sala<ul><li>sedie</ul><li>luce</ol>';

  await field.focus();
  await keys("Control+a", "Backspace");
  await type("15. ");
  await keys("Backspace");
  await type("incontro\n");
  await paste(`<p>Quota: <s>20</s> 10<sup>1</sup></p><table><tr><td>Spese${list}<td></table>`);
  await keys("Backspace"); // into the last cell
  await paste(list);
  await field.blur();

  const inCell = "2. sala\n  • sedie\n3. luce";
  await isRecorded(others, "|15. incontro", "|Quota: 10¹", `ROW|Spese\n${inCell}\t${inCell}`);
});

test("A mark takes in the surname, and the writer can shorten it", async () => {
  await notesOf(page, others).focus();
  await keys("Control+a", "Backspace");
  await type("Mino Trabucchi porta a Enzo Repubblica.\n");
  await nameIn(others, "Enzo Repubblica").click();
  await choose(/^Il nome è solo «.?Enzo.?»$/);
  await isRecorded(others, "|[Mino Trabucchi =Mino nickname] porta a [Enzo =Enzo] [Repubblica no name].");

  const minutes = await committee.marta.context.request.get(`${tavolo.base}${meeting.path}/minutes`);
  assert.match(await minutes.text(), /Una persona porta a Enzo Repubblica/);
});

test("A phone's keyboard composes a name before and after the items", async () => {
  const devtools = await page.context().newCDPSession(page);
  for (const title of ["all'inizio", "alla fine"]) {
    await notesOf(page, title).click();
    for (const word of ["Saluta ", "Ada ", "e ", "Adamo."]) {
      for (let n = 1; n < word.length; n++) {
        await devtools.send("Input.imeSetComposition", { text: word.slice(0, n), selectionStart: n, selectionEnd: n });
      }
      await devtools.send("Input.insertText", { text: word });
    }
    await nameIn(title, "Ada").waitFor();
  }
  await notesOf(page, news).focus();

  for (const item of ["opening", "closing"]) await isRecorded(item, "|Saluta [Ada =Ada] e Adamo.");
  assert.deepEqual(problems, []);
});

test("A finger opens a name's menu, and a second tap only sets the caret", async () => {
  const context = await browser.newContext({ viewport: phone, hasTouch: true });
  const touched = await meeting.show(await committee.join("Tina", { grant: "GRANT_FACILITATE", context }), phone);
  const [name, menu] = [notesOf(touched, "alla fine").locator(".name"), touched.getByRole("menu")];

  await name.tap();
  await menu.locator(":focus").waitFor();
  await name.tap();
  await menu.waitFor({ state: "detached" });
  await touched.keyboard.type("d");
  await becomes(async () => (await readNotes(touched, "alla fine")).length, "Saluta Adda e Adamo.".length);
});
