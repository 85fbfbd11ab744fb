// Pasting into the notes. clipboards/ has one document, written by hand in the form in which each program copies it.
// calc.html is what LibreOffice Calc 7.4 itself copied.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { foundCommittee, withoutOfflineCopy } from "./committee.mjs";
import { notesOf } from "./console.mjs";
import { becomes, startBrowser, startTavolo } from "./tavolo.mjs";

const programs = ["word", "libreoffice", "googledocs", "outlook"];
const titles = [...programs, "excel", "calc", "unseen", "letters", "markup"];

let tavolo, browser, committee, meeting, page;
before(async () => {
  [tavolo, browser] = await Promise.all([startTavolo(), startBrowser()]);
  committee = await foundCommittee(tavolo, browser);
  meeting = await committee.hold(titles);
  await withoutOfflineCopy(committee.marta.context);
  page = await meeting.show(committee.marta);
});
after(async () => {
  await browser?.close();
  await tavolo?.end();
});

async function paste(title, html, text = "") {
  await notesOf(page, title).focus();
  await notesOf(page, title).evaluate(
    (field, data) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData("text/html", data.html);
      clipboardData.setData("text/plain", data.text);
      field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
    },
    { html, text },
  );
  await notesOf(page, title).blur();
}

async function recorded(title) {
  const { paragraphs = [] } = await committee.call("SessionService/GetNotebook", { session: meeting.session });
  const words = ({ text, bold, link }) => `${bold ? `*${text}*` : text}${link ? `<${link}>` : ""}`;
  return paragraphs
    .filter(({ item }) => item === meeting.items[titles.indexOf(title)])
    .map(({ runs, layout: { kind, depth, blankLines, firstNumber, numbering } }) => {
      const name = kind.replace(/PARAGRAPH_KIND_(UNSPECIFIED)?/, "");
      const form = `${"\n".repeat(blankLines)}${">".repeat(depth)}${name}${firstNumber || ""}${numbering}`;
      return `${form}|${runs.map(words).join("")}`;
    })
    .join("\n");
}

const document = `|*Novità* dal Centro<https://example.org/centro>
NUMBER|Nuova sede
>BULLET|il trasloco è lunedì
NUMBER|Due educatori

>|I conti:
ROW|Voce\tEntrate\tUscite
ROW|Quote\t120\t
ROW|Caffè\t\t90`;

for (const program of programs) {
  test(`Pasting from ${program} keeps lists, tables, bold and links`, async () => {
    await paste(program, readFileSync(new URL(`clipboards/${program}.html`, import.meta.url), "utf8"));
    await becomes(() => recorded(program), document);

    const notes = notesOf(page, program);
    assert.equal(await notes.getByRole("listitem").getByRole("listitem").innerText(), "il trasloco è lunedì");
    assert.equal(await notes.getByRole("table").getByRole("row").count(), 3);
  });
}

test("Merged cells of a spreadsheet keep their neighbours in their columns", async () => {
  await paste(
    "excel",
    `<style>.xl65 {font-weight:700;}</style><table><tr><td rowspan=2 class=xl65>Marzo</td><td>Quote</td><td>120</td></tr>
    <tr><td>Caffè</td><td>90</td></tr><tr><td></td><td></td><td></td></tr><tr><td>Aprile</td><td>Tè</td><td>5</td></tr></table>`,
  );
  await becomes(() => recorded("excel"), "ROW|*Marzo*\tQuote\t120\nROW|\tCaffè\t90\nROW|Aprile\tTè\t5");
});

test("Calc's comments and its white words on white are not pasted", async () => {
  await paste("calc", readFileSync(new URL("clipboards/calc.html", import.meta.url), "utf8"));
  await becomes(() => recorded("calc"), "ROW|Voce\tEuro\tNota\nROW|Quote\t101.5\t\nROW|Caffè\t90\t\nROW|Tè\t5\t");
});

test("What the writer could not see is neither pasted nor linked", async () => {
  await paste(
    "unseen",
    `<style>.nota { display: none } @media print { td { display: none } }</style>
    <table><tr><td>Quote<td>120<i class=nota>0</i></table>
    <div style="font-size:0">anteprima<p style="font-size:12px">Vedi<span style="visibility:hidden"> mai</span>
    <a href="https://example.org/vecchia">https://example.org/nuova</a></p></div>`,
  );
  await becomes(() => recorded("unseen"), "ROW|Quote\t120\n|Vedi https://example.org/nuova<https://example.org/nuova>");
});

test("A list with letters is printed with letters", async () => {
  await paste(
    "letters",
    `<ol type="a"><li>lago<li>mare<ol><li style="list-style-type:upper-roman">treno</ol></ol>`,
    "  a) lago\n  b) mare",
  );
  await becomes(() => recorded("letters"), "NUMBERa)|lago\nNUMBERa)|mare\n>NUMBERI.|treno");

  const minutes = await committee.marta.context.request.get(`${tavolo.base}${meeting.path}/minutes`);
  assert.match(await minutes.text(), /<ol type="a" data-numbering="a\)">/);
});

test("Whatever is pasted stays text, in the notebook and in the minutes", async () => {
  const requests = [];
  page.on("request", (request) => request.url().includes("pixel") && requests.push(request.url()));
  await paste(
    "markup",
    `<p onclick="window.ran = 1">Scrive <a href="javascript:window.ran = 1">qui</a> &lt;i&gt;così&lt;/i&gt;</p>
    <img src="/pixel" onerror="window.ran = 1"><script>window.ran = 1</script><iframe src="/pixel"></iframe>`,
  );
  await becomes(() => recorded("markup"), "|Scrive qui <i>così</i>");
  assert.equal(await page.evaluate(() => window.ran), undefined);
  assert.deepEqual(requests, []);

  const minutes = await committee.marta.context.request.get(`${tavolo.base}${meeting.path}/minutes`);
  assert.match(await minutes.text(), /Scrive qui &lt;i&gt;così&lt;\/i&gt;/);
});
