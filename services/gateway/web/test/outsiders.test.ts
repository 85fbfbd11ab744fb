import assert from "node:assert/strict";
import { test } from "node:test";
import { finderOfNames, withoutNames } from "../src/console/names";

test("Outsiders read a gap in place of each name", () => {
  const shown = (text: string) => withoutNames(text, finderOfNames(["Annetta Zorzelli", "Ivo Costa"]));

  assert.equal(shown("Annetta Zorzelli torna con Ivo."), "[…] torna con […].");
  assert.equal(shown("Lo dice Zorzelli Annetta"), "Lo dice […]");
  assert.equal(shown("La gita costa poco"), "La gita costa poco");
});
