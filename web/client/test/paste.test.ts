// Pasted HTML needs a browser, and is tested in e2e/paste.test.mjs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { paragraphsFromText } from "../src/editor/paste";
import { plainOf } from "../src/record/runs";

const pasted = (text: string): string[] =>
  paragraphsFromText(text).map(({ runs, layout: { kind = "", depth = 0, blankLines = 0, firstNumber = "" } }) => {
    const form = `${"¶".repeat(blankLines)}${">".repeat(depth)}${kind.replace("PARAGRAPH_KIND_", "")}${firstNumber}`;
    return `${form}|${plainOf(runs)}`;
  });

test("Typed lists, indents and blank lines of an e-mail are kept", () => {
  const mail =
    "\nNovità:\r\n1. Sede\r\n   - lunedì\r\n     alle 9\r\n2) Educatori\r\n\r\n\r\n5. Varie\r\n-3 gradi\n\tFine \n\n";
  assert.deepEqual(pasted(mail), [
    "|Novità:",
    "NUMBER|Sede",
    ">BULLET|lunedì",
    ">>|alle 9",
    "NUMBER|Educatori",
    "¶¶NUMBER5|Varie",
    "|-3 gradi",
    ">|Fine",
  ]);
});

test("Lines with the same number of tabs are a table, with its empty cells", () => {
  assert.deepEqual(pasted("Conti\n\tEntrate\tUscite\nQuote\t120\t\nCaffè\t\t90\n•\tfatto\n•\tpagato"), [
    "|Conti",
    "ROW|\tEntrate\tUscite",
    "ROW|Quote\t120\t",
    "ROW|Caffè\t\t90",
    "BULLET|fatto",
    "BULLET|pagato",
  ]);
});

test("A phrase is pasted as it is", () => {
  assert.deepEqual(pasted("- 20 euro "), ["|- 20 euro "]);
});

test("A list keeps its kind of numbers", () => {
  const layouts = paragraphsFromText(
    "h) lago\ni) mare\n  i)\tin treno\n  ii)\tin bici\nIV.\tVarie\nA. Rossi saluta",
  ).map((p) => p.layout);
  assert.deepEqual(
    layouts.map(({ numbering = "", firstNumber = "" }) => numbering + firstNumber),
    ["a)8", "a)", "i)1", "i)", "I.4", ""],
  );
});
