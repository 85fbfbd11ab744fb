import assert from "node:assert/strict";
import { test } from "node:test";
import { finderOfNames } from "../src/record/names";
import { afterEdit } from "../src/marks/edits";
import { forOutsiders } from "../src/marks/outside";
import { nameFinder } from "../src/record/recognise";
import type { Run } from "../src/record/runs";

const findNames = nameFinder([
  { text: "Massimo Verdi", participants: ["m"] },
  { text: "Massimo", participants: ["m"], needsCapital: true },
  { text: "Verdi", participants: ["m"], needsCapital: true },
  { text: "Ada", participants: ["a"] },
  { text: "Sara", participants: ["s"], needsCapital: true },
]);

const dismissed = (text: string): Run => ({ text, notAName: true });
const nickname = (text: string): Run => ({ text, name: { participants: ["m"], nickname: true } });

test("Outsiders read a gap in place of each name", () => {
  const shown = (text: string) => forOutsiders([{ text }], finderOfNames(["Annetta Zorzelli", "Ivo Costa"]));

  assert.equal(shown("Annetta Zorzelli torna con Ivo."), "[…] torna con […].");
  assert.equal(shown("Lo dice Zorzelli Annetta"), "Lo dice […]");
  assert.equal(shown("La gita costa poco"), "La gita costa poco");
});

test("Outsiders read a dismissed word, but no full name", () => {
  const shown = (...runs: Run[]) => forOutsiders(runs, findNames);

  assert.equal(shown(dismissed("Massimo"), { text: " 50 euro a " }, nickname("Max")), "Massimo 50 euro a […]");
  assert.equal(shown({ text: "Coro " }, dismissed("Massimo Verdi")), "Coro […]");
  assert.equal(shown(dismissed("Verdi"), { text: " " }, dismissed("Massimo")), "[…]");
});

test("Marks follow the edits of a plain field", () => {
  const before = [dismissed("Massimo"), { text: " 5 euro a " }, nickname("Bepe")];
  const edits: Run[][] = [
    [dismissed("Massimo"), { text: " 50 euro a " }, nickname("Bepe")],
    [{ text: "Al " }, dismissed("Massimo"), { text: " 5 euro a " }, nickname("Bepe")],
    [dismissed("Massimo"), { text: " 5 euro a " }, nickname("Beppe")],
    [dismissed("Massimo"), { text: " 5 euro a " }, nickname("Bepe"), { text: " e noi" }],
    [dismissed("Massimo"), { text: " 5 euro a noi" }],
    [{ text: "Massimone 5 euro a " }, nickname("Bepe")],
    [{ text: "Altro" }],
    [{ text: "Tre siepe" }],
  ];

  for (const wanted of edits) {
    assert.deepEqual(afterEdit(before, wanted.map(({ text }) => text).join(""), findNames), wanted);
  }
});

test("A name that is replaced loses its mark", () => {
  assert.deepEqual(afterEdit([nickname("Adam")], "Ada", findNames), [{ text: "Ada" }]);
  assert.deepEqual(afterEdit([nickname("Max")], "Ma", findNames), [{ text: "Ma" }]);
});

test("An accent that the name lacks ends its mark", () => {
  const sara = [{ text: "Sara", name: { participants: ["s"] } }, { text: " aperto" }];
  const typed = (...steps: string[]) => steps.reduce((runs, text) => afterEdit(runs, text, findNames), sara as Run[]);

  assert.deepEqual(typed("Sarà aperto"), [{ text: "Sarà aperto" }]);
  assert.deepEqual(typed("Sar aperto", "Sarà aperto"), [{ text: "Sarà aperto" }]);
});
