// The server's rules run the same cases (pkg/text/markedtext/cases_test.go).
import assert from "node:assert/strict";
import { test } from "node:test";
import cases from "../../../pkg/text/markedtext/testdata/cases.json";
import { forOutsiders } from "../src/marks/outside";
import { finderOfNames, isShownAs } from "../src/record/names";
import { markNames, nameFinder } from "../src/record/recognise";
import { type Run, plainOf } from "../src/record/runs";
import { sentencesOf } from "../src/record/sentences";
import { withSurnames } from "../src/marks/surnames";
import { type MarkedParagraph, withheldRanges } from "../src/record/withheld";

const formsOf = (areNicknames: boolean) =>
  cases.forms
    .filter((form) => form.startsWith("~") === areNicknames)
    .map((form) => {
      const [text = "", people = ""] = form.replace(/^[~^]/, "").split("=");
      return { text, participants: people.split("+"), needsCapital: form.startsWith("^") };
    });
const mark = (...runs: Run[]) => markNames(runs, nameFinder(formsOf(false), formsOf(true)));
const namesIn = (runs: Run[]) =>
  runs.flatMap(({ text, name }) => (name ? `${text}=${name.participants?.join("+")}` : [])).join(" ");

test("Names are recognised as on the server", () => {
  for (const [text, wanted] of Object.entries(cases.names)) assert.equal(namesIn(mark({ text })), wanted, text);
});

test("The writer's word wins over what is recognised", () => {
  const runs = mark(
    { text: "Sara", notAName: true },
    { text: " e " },
    { text: "Anna", name: { participants: ["anna2"] } },
    { text: " e Ada" },
  );
  assert.equal(namesIn(runs), "Anna=anna2 Ada=ada");
});

test("A mark takes in the surname as on the server", () => {
  for (const wanted of cases.surnames) {
    const runs = withSurnames(mark({ text: wanted.replace(/[⟦⟧]/g, "") }));
    assert.equal(runs.map(({ text, name }) => (name ? `⟦${text}⟧` : text)).join(""), wanted);
    assert.deepEqual(withSurnames(runs), runs);
  }
});

test("A hidden name takes its title as on the server", () => {
  const findNames = finderOfNames(cases.titledPeople);
  for (const [text, wanted] of Object.entries(cases.titles)) {
    assert.equal(forOutsiders([{ text }], findNames), wanted);
    assert.equal(forOutsiders(withSurnames(markNames([{ text }], findNames)), findNames), wanted);
    assert.ok(isShownAs(text, wanted), text);
  }
  assert.ok(!isShownAs("Una lettera al sig. Bassi", "Una lettera di […]"));
});

test("Sentences end as on the server", () => {
  for (const wanted of cases.sentences) {
    assert.deepEqual(sentencesOf(mark({ text: wanted.join("") })).map(plainOf), wanted);
  }
});

test("The same words are withheld as on the server", () => {
  for (const item of cases.notes) {
    const given = item.map((p) => (typeof p === "string" ? { text: p } : p)) as Record<string, string>[];
    const paragraphs = given.map(({ text = "", keptOutWords, kind = "UNSPECIFIED", ...layout }) => {
      const [before = "", after = ""] = text.replace(/[⟦⟧]/g, "").split(keptOutWords ?? "\0");
      const runs = mark({ text: before }, { text: keptOutWords ?? "", keptOut: true }, { text: after });
      return { runs, layout: { ...layout, kind: `PARAGRAPH_KIND_${kind}` } } as MarkedParagraph;
    });

    const shown = withheldRanges(paragraphs, ["mino"]).map((ranges, i) =>
      ranges.reduceRight(
        (text, [from, to]) => `${text.slice(0, from)}⟦${text.slice(from, to)}⟧${text.slice(to)}`,
        plainOf(paragraphs[i]?.runs ?? []),
      ),
    );
    assert.deepEqual(
      shown,
      given.map(({ text }) => text),
    );
  }
});
