import assert from "node:assert/strict";
import { test } from "node:test";
import { firstRepeated, namesIn } from "../src/group/names";

test("Names are read from lines, or from one line with commas", () => {
  assert.deepEqual(namesIn(" Ada \r\n\n Gian  Luca\nRossi, Anna\n"), ["Ada", "Gian Luca", "Rossi, Anna"]);
  assert.deepEqual(namesIn("Ada, Bruno; Enzo"), ["Ada", "Bruno", "Enzo"]);
  assert.deepEqual(namesIn("Rossi, Anna"), ["Rossi, Anna"]);
  assert.deepEqual(namesIn("1. Ada\n2) Bruno\n- Anna-Lia\n•\tEnzo 2\n5."), ["Ada", "Bruno", "Anna-Lia", "Enzo 2"]);
  assert.deepEqual(namesIn(" \n"), []);
});

test("A name that is taken or stands twice is found", () => {
  assert.equal(firstRepeated(["Ada", "marta"], ["Marta"]), "marta");
  assert.equal(firstRepeated(["Nicolò", "Ada", "Nicolo"], []), "Nicolo");
  assert.equal(firstRepeated(["Anna R.", "Anna B."], ["Anna"]), undefined);
});
