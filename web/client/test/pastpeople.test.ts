import assert from "node:assert/strict";
import { test } from "node:test";
import { unseen } from "../src/past/asked";
import { possibleGuests } from "../src/past/guests";
import { blank, person } from "../src/past/meeting";
import { read } from "../src/past/read";
import { peopleIn, suggestedLists, unreadIn, withPeople } from "../src/past/sentence";
import { decision, meeting } from "./pastmeeting";

test("Two entries never become one member", () => {
  const anna = { participant: "x7", name: "Anna Rita Serra" },
    known = (...names: string[]) =>
      read({ people: names.map((name) => ({ name })) }, [anna]).people.map((p) => p.known);
  assert.deepEqual(known("Rita Serra", "Serra Anna Rita"), ["", "x7"]);
  assert.deepEqual(known("Rita Serra", "A. Serra"), ["", ""]);
});

test("Suggested people on consecutive lines form a list, which ends at a gap or a label", () => {
  const text = "Presenti\nAda Riva\nLeo Dini\nScusati: Pia Conti\nUgo Bassi\n\nEva Neri",
    names = { 2: "Ada Riva", 3: "Leo Dini", 4: "Pia Conti", 5: "Ugo Bassi", 7: "Eva Neri" },
    unused = Object.entries(names).map(([line, words]) => ({ line: Number(line), words, as: "people" as const }));
  unused.reverse(); // what earlier minutes teach is not in the order of the lines

  const lists = suggestedLists({ ...blank(), text, unused }).map((list) => list.map(({ line }) => line).join());
  assert.deepEqual(lists, ["2,3", "4,5", "7"]);
});

test("Suggested people under one label form a list, also in the columns of a table", () => {
  const unused = [2, 3].flatMap((line) => [
    { line, words: `Here ${line}`, suggestion: "SUGGESTION_PEOPLE", listedAs: "LISTED_AS_PRESENT" } as const,
    { line, words: `Proxy ${line}`, suggestion: "SUGGESTION_PEOPLE", listedAs: "LISTED_AS_PROXY" } as const,
  ]);
  const m = read({ unused }, []);
  const lists = suggestedLists(m);

  assert.deepEqual(
    lists.map((list) => list.map(({ words }) => words).join()),
    ["Here 2,Here 3", "Proxy 2,Proxy 3"],
  );
  assert.equal(unseen(m), 2, "the meeting is not recorded before each list has an answer");

  const taken = withPeople(m, lists[1]?.[0] ?? assert.fail(), [person("Vera")], "absent");
  assert.deepEqual([taken.people[0]?.proxy, taken.unused.length], [true, 3]);
});

test("Votes by name become totals if a proxy has no known holder", () => {
  const people = [{ name: "Gino Bassi" }, { name: "Rita Moro" }, { name: "Nello Ricci", absent: true, byProxy: true }];
  const ballots = (["CHOICE_FOR", "CHOICE_AGAINST", "CHOICE_FOR"] as const).map((choice, person) => ({
    person,
    choice,
  }));
  const decisions = [{ words: "Gita", how: "HOW_DECIDED_NAMED" as const, ballots }];

  const m = read({ day: { value: "2026-05-07" }, people, items: [{ decisions }] }, []);
  assert.deepEqual(decision(m).tally, { for: 2, against: 1, abstain_unknown: true });
});

test("A holder whom a list of proxies names stays present", () => {
  const m = { ...blank(), people: [{ ...person("Gino Bassi"), line: 2 }, person("Nello Ricci")] }; // Nello was only ticked
  const list = { line: 3, words: "Nello Ricci a Gino Bassi", as: "people", listedAs: "proxy" } as const;

  const { people } = withPeople(m, list, [person("Nello Ricci"), person("Gino Bassi")], "absent");
  assert.deepEqual(
    people.map((p) => [p.name, p.away, p.proxy]),
    [
      ["Gino Bassi", false, false],
      ["Nello Ricci", true, true],
    ],
  );
});

test("A chosen sentence gives everyone it names, and no member whose name is part of another", () => {
  const members = ["Anna", "Marta", "Rita Serra", "Anna Rita Serra"].map((name) => ({ participant: name, name }));
  const namesIn = (words: string, people: string[] = []) =>
    peopleIn({ line: 1, words }, { ...blank(), people: people.map((name) => person(name)) }, members).map(
      (p) => p.name,
    );

  assert.deepEqual(namesIn("Con noi Anna Rita Serra e Marta Leoni."), ["Anna Rita Serra", "Marta Leoni"]);
  assert.deepEqual(namesIn("Con noi Anna Rita Serra e Rita Serra."), ["Rita Serra", "Anna Rita Serra"]);
  assert.deepEqual(namesIn("Con noi Marta e Leo Dini (figlio di Anna).", ["Leo Dini"]), ["Leo Dini", "Marta"]);
});

test("What the server could not read in a chosen list stays a suggestion, until its people are taken", () => {
  const unread = (words: string, people: string[], taken: string[]) => {
    const parsed = {
      ...blank(),
      people: people.map((name) => person(name)),
      unused: [{ line: 1, words, as: "people" as const }],
    };
    return unreadIn(
      { line: 7, words },
      parsed,
      taken.map((name) => person(name)),
    );
  };

  assert.deepEqual(unread("two carers", ["Ann"], ["Ann"]), [{ line: 7, words: "two carers", as: "people" }]);
  assert.deepEqual(unread("tranne Pia Conti", [], ["Pia Conti"]), []);
});

test("A sentence about a guest is a question until it is answered", () => {
  const text = "Mirto partecipa come ospite, senza diritto di voto.";
  const m = meeting({}, { text });

  assert.deepEqual(possibleGuests(m), [{ words: text, people: [m.people[1]] }]);
  assert.equal(unseen(m), 1);
  assert.equal(unseen({ ...m, answered: [text] }), 0);
  assert.equal(unseen({ ...m, people: m.people.map((p) => ({ ...p, guest: p.name === "Mirto" })) }), 0);
});
