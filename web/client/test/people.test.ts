import assert from "node:assert/strict";
import { test } from "node:test";
import { missing } from "../src/deciding/missing";
import { together } from "../src/meeting/waiting";
import { has } from "../src/parts/find";
import { moreLabel, seen } from "../src/parts/many";
import { people, toChoose } from "../src/parts/people";
import { type Text, spoken } from "../src/words";
// @ts-expect-error: a plain script of the build
import { wordsOf } from "../words.mjs";

const room = (n: number) => Array.from({ length: n }, (_, i) => i);

test("Long lists show their first lines only", () => {
  assert.deepEqual(
    [1, 12, 15, 16, 300].map((n) => seen(room(n)).length),
    [1, 12, 15, 12, 12],
  );
  assert.deepEqual(seen(room(40), 5), [0, 1, 2, 3, 4]);
});

test("Search ignores accents, capitals and word order", () => {
  for (const typed of ["nicolò", "NICOLO", "di nic", "dì", " nico  dì "])
    assert.ok(has("Nicolò Di Bella", typed), typed);
  for (const typed of ["nicola", "bella rossi"]) assert.ok(!has("Nicolò Di Bella", typed), typed);
});

test("Choices are sorted by name, not by order of arrival", () => {
  const came = ["Zeno", "Èlia", "ada", "Franco"].map((name) => ({ participant: name, name }));
  assert.deepEqual(
    toChoose(came, (p) => p.name).map((o) => o.label),
    ["ada", "Èlia", "Franco", "Zeno"],
  );
});

test("Missing voters are named, or counted by side", () => {
  spoken.value = { language: "it", texts: wordsOf("it") as Record<string, Text> };
  const waiting = room(200).map((i) => ({ participant: `p${i}`, constituency: i < 150 ? "user" : "family" })),
    all = people(waiting.map((e) => ({ ...e, name: `N${e.participant}` })));
  assert.equal(missing(waiting.slice(0, 2), all), "Np0 e Np1");
  assert.equal(missing(waiting, all), "Chi usa i servizi (150 persone) e Familiari (50 persone)");
  const untold = waiting.map(({ participant }) => ({ participant }));
  assert.match(missing(untold, all), /^Np0, Np1, .*Np11 e altre 188 persone$/);
});

test("Hands on one item are one signal, proposals are not", () => {
  const hands = room(40).map((i) => ({ kind: "WAITING_KIND_HAND" as const, item: "a", participant: `p${i}` })),
    rest = [
      { kind: "WAITING_KIND_HAND" as const, item: "b", participant: "p1" },
      { kind: "WAITING_KIND_PROPOSAL" as const, item: "c", name: "Il prato" },
      { kind: "WAITING_KIND_PROPOSAL" as const, item: "d", name: "Il prato" },
    ];
  assert.deepEqual(
    together([...hands, ...rest]).map(({ who }) => who.length),
    [40, 1, 1, 1],
  );
});

test("The button of a long list calls only people people", () => {
  spoken.value = { language: "it", texts: wordsOf("it") as Record<string, Text> };
  assert.equal(moreLabel("people", 7), "Mostra altre 7 persone");
  assert.equal(moreLabel("texts", 7), "Mostra il resto (7)");
});
