import assert from "node:assert/strict";
import { test } from "node:test";
import type { ReadDocumentResponseJson } from "../src/gen/tavolo/api/v1/draft_pb";
import { looked, unseen } from "../src/past/asked";
import { type Decided, type Meeting, blank, decided, person, point } from "../src/past/meeting";
import { read } from "../src/past/read";
import {
  passageAt,
  sentenceAfter,
  withDecision,
  withTextAsNotes,
  withoutDecision,
  withoutItem,
} from "../src/past/sentence";
import { partsOf, sentencesOf } from "../src/past/wording";
import { ada, meeting, monti, sole } from "./pastmeeting";

test("Each guess from a draft is marked until confirmed", () => {
  const draft: ReadDocumentResponseJson = {
    text: "Verbale\nPresenti: Ada, Bruno",
    day: { value: "2025-01-15", line: 1 },
    present: 5,
    people: [
      { name: "Ada", line: 2 },
      { name: "Bruno", line: 2 },
      { name: "Vera", absent: true, line: 2 },
    ],
    items: [
      {
        title: "Gita",
        line: 3,
        decisions: [
          { words: "Si approva all'unanimità.", line: 4, how: "HOW_DECIDED_AGREED", outcome: "OUTCOME_ADOPTED" },
          {
            words: "x",
            line: 5,
            how: "HOW_DECIDED_NAMED",
            ballots: [{ person: 1, choice: "CHOICE_AGAINST" }, { choice: "CHOICE_FOR" }],
          },
        ],
      },
    ],
  };
  const m = read(draft, [ada, sole, monti]);
  assert.deepEqual(
    m.people.map((p) => [p.name, p.known, p.away]),
    [
      ["Ada Riva", "x1", false],
      ["Bruno", "", false],
      ["Vera", "", true],
    ],
    "two people are called Bruno: neither is taken",
  );
  assert.deepEqual([m.day, m.others, m.points[0]?.decisions[0]?.hint], ["2025-01-15", "3", "unanimous"]);
  const [first, second] = m.people.map((p) => p.id);
  assert.deepEqual(m.points[0]?.decisions[1]?.ballots, { [String(second)]: "against", [String(first)]: "for" });
  // The day, the attendance and both decisions are confirmed one by one. One tap confirms all titles.
  assert.equal(unseen(m), 5);
  assert.equal(unseen(looked(m)), 4);
  const [bruno] = read({ people: [{ name: "Bruno Ferrando" }] }, [{ participant: "x9", name: "Bruno" }]).people;
  assert.equal(bruno?.known, "", "another Bruno is not the member");
});

test("The text below each heading becomes its notes, without the lists of people", () => {
  const text =
    "Verbale\n1. Gita\n2. Orto\nPresenti: Leo (utente)\n1. Gita\nAl lago. Decide il direttore.\n\n2. Orto\nPiove.";
  const points = ["Gita", "Orto"].map((title, i) => ({ ...point(title), line: i + 2 }));
  const m = meeting({}, { text, points, people: [{ ...person("Leo"), line: 4 }] });

  assert.deepEqual(
    withTextAsNotes(m).points.map((p) => p.notes),
    ["Al lago. Decide il direttore.", "Piove."],
  );
  assert.equal(sentenceAfter(m, { line: 6, words: "Al lago." }), "Decide il direttore.");
  assert.equal(sentenceAfter(m, { line: 6, words: "Decide il direttore." }), "");
});

test("An offered list and its sides stay out of the notes, also once it is dismissed", () => {
  const m = read(
    {
      text: "1. Gita\nPresenti: Leo (utente), la Caposala\nPiove.",
      items: [{ title: "Gita", line: 1 }],
      unused: [{ line: 2, words: "Leo (utente), la Caposala", suggestion: "SUGGESTION_PEOPLE" }],
    },
    [],
  );

  const notes = (draft: Meeting) => withTextAsNotes(draft).points[0]?.notes;
  assert.deepEqual([notes(m), notes({ ...m, unused: [] })], ["Piove.", "Piove."]);
});

test("A chosen sentence joins the item above it", () => {
  const m = meeting({}, { points: [2, 8].map((line) => ({ ...point("Gita"), line })) }),
    sentence = { line: 5, words: "Vince il lago, 5 sì e 2 no." },
    found: Decided = { ...decided(), line: 5, how: "counted", tally: { for: "5", against: "2", abstain: "" } };
  const [first, second] = withDecision(m, passageAt(m, sentence), found).points;
  assert.deepEqual(
    first?.decisions.map((d) => [d.words, d.tally.for, d.line]),
    [[sentence.words, "5", 5]],
  );
  assert.deepEqual(second?.decisions, []);
});

test("After an agenda, a chosen sentence joins the item of its heading", () => {
  const text = "1. Gita\n2. Orto\nPunto 1\nVince il lago.",
    m = meeting({}, { text, points: ["Gita", "Orto"].map((title, i) => ({ ...point(title), line: i + 1 })) });
  const { points } = withDecision(m, { line: 4, words: "Vince il lago.", as: "decision" }, decided());
  assert.deepEqual(
    points.map((p) => p.decisions.length),
    [1, 0],
  );
});

test("Dismissing a mark removes only what it stands for", () => {
  const d = { ...decided("Si va al lago."), source: 3 },
    titled = { ...point("Gita"), line: 2, decisions: [d] },
    derived = { ...point("Si va al lago"), line: 3, decisions: [d] };
  assert.deepEqual(withoutItem(meeting({}, { points: [titled] }), titled).points[0]?.decisions, [d]);
  assert.equal(withoutDecision(meeting({}, { points: [titled] }), d).points[0]?.title, "Gita");
  assert.deepEqual(withoutDecision(meeting({}, { points: [derived] }), d).points, []);
});

test("Each cell of a row can be chosen alone", () => {
  const cells = ["Giornalino", "Mancano i fondi.", "Si decide di uscire.", "Ada scrive."];
  assert.deepEqual(partsOf("Giornalino\tMancano i fondi.\t\tSi decide di uscire. Ada scrive.\t"), cells);
  assert.deepEqual(partsOf("| Giornalino | Mancano i fondi. | Si decide di uscire. Ada scrive. |"), cells);
});

test("Each sentence of a line can be chosen, also after a short word or a number", () => {
  const sentences = ["2. Si cambia sede.", "La dott.ssa M. Riva e il sig. Dini votano sì.", "Finisce 2 a 1.", "Bene!"];
  assert.deepEqual(sentencesOf(sentences.join(" ")), sentences);
});

test("Chosen decisions without a heading each get their own item, in the order of the document", () => {
  const first = { line: 1, words: "Sì alle sedie.", as: "decision" as const },
    second = { line: 2, words: "No alle tende.", as: "decision" as const },
    empty = { ...blank(), text: `${first.words}\n${second.words}` };

  const { points } = withDecision(withDecision(empty, first, decided()), second, decided());
  assert.deepEqual(
    points.map((p) => p.decisions.map((d) => d.words)),
    [[first.words], [second.words]],
  );
});

test("The pieces of a suggestion are one decision, and an unlikely one is quiet", () => {
  const suggestion = "SUGGESTION_DECISION";
  const first = { line: 2, words: "Leo propone una gita." };
  const unused = [
    { ...first, suggestion, likely: true, item: { value: "Gita", line: 1 } },
    { line: 3, words: "Favorevoli 6.", suggestion, likely: true, continues: true, onlyVotes: true },
    { line: 3, words: "Approvata.", suggestion, likely: true, continues: true },
    { line: 4, words: "Ada propone una cena.", suggestion },
  ] as const;
  const m = read({ unused: [...unused] }, []);
  assert.deepEqual(
    m.unused.map((u) => u.quiet),
    [undefined, true],
  );

  // A tap on any piece takes the whole passage, so that its other pieces are not offered again.
  const passage = passageAt(m, { line: 3, words: "Favorevoli 6." });
  const taken = withDecision(m, passage, {
    ...decided(),
    how: "counted",
    tally: { for: "6", against: "0", abstain: "" },
  });
  assert.equal(
    withDecision(m, passage, decided()).points[0]?.decisions[0]?.words,
    "Leo propone una gita. Favorevoli 6. Approvata.",
    "a number that gives no totals stays in the wording",
  );
  assert.deepEqual(
    taken.points.map((p) => [p.title, p.decisions.map((d) => d.words)]),
    [["Gita", ["Leo propone una gita. Approvata."]]],
  );
  assert.equal(taken.unused.length, 1);
});
