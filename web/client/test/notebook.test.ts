import assert from "node:assert/strict";
import { test } from "node:test";
import { type Paragraph, type Written, breakLong, editsBetween, withEdits, writtenOf } from "../src/record/paragraphs";
import { notesWith, viewWith } from "../src/offline/entries/pending";
import type { SessionViewJson } from "../src/gen/tavolo/api/v1/record_pb";
import { plainOf } from "../src/record/runs";
import type { Unsent } from "../src/offline/outbox";
import { lastSentence } from "../src/past/lastsentence";
import { seededRandom } from "./random";

const typed = (...texts: string[]): Written[] => texts.map((text) => ({ runs: [{ text }], layout: {} }));
const recorded = (...texts: string[]): Paragraph[] => texts.map((text, i) => ({ id: `p${i}`, version: "v0", text }));
const versioned = (paragraphs: Paragraph[]) => paragraphs.map((p) => ({ id: "", version: "", ...p, ...writtenOf(p) }));
const textsOf = (paragraphs: Paragraph[] = []) => paragraphs.map((p) => p.text);

function counter(): () => string {
  let n = 0;
  return () => `new${n++}`;
}

test("Only changed paragraphs are sent", () => {
  const edits = editsBetween(versioned(recorded("a", "b", "c", "d")), typed("a", "B", "x", "c"), counter());
  assert.deepEqual(edits, [
    { paragraph: "p1", base: "v0", text: { runs: [{ text: "B" }] }, layout: {} },
    { paragraph: "new0", after: "p1", text: { runs: [{ text: "x" }] }, layout: {} },
    { paragraph: "p3", base: "v0" },
  ]);
});

test("Edits turn any notes into the typed text", () => {
  const random = seededRandom(53);
  const newId = counter();
  let paragraphs: Paragraph[] = [];
  for (let draw = 0; draw < 2000; draw++) {
    const lines = Array.from({ length: random(7) }, () => "abcde"[random(5)] ?? "");
    paragraphs = withEdits(paragraphs, editsBetween(versioned(paragraphs), typed(...lines), newId), `v${draw}`);
    assert.deepEqual(textsOf(paragraphs), lines, `draw ${draw}`);
  }
});

test("A paragraph that two people changed shows twice", () => {
  const edits = editsBetween(versioned(recorded("a", "b")), typed("mine", "b"), counter());
  const theirs = [{ id: "p0", version: "v1", text: "theirs" }, ...recorded("a", "b").slice(1)];
  assert.deepEqual(textsOf(withEdits(theirs, edits, "v2")), ["theirs", "mine", "b"]);
  assert.deepEqual(textsOf(withEdits(theirs, [{ paragraph: "p0", base: "v0" }], "v2")), ["theirs", "b"]);
});

test("An overlong paragraph is broken without losing a word", () => {
  for (const text of ["parola ".repeat(7000).trim(), "😀".repeat(25_001)]) {
    const parts = breakLong({ runs: [{ text }], layout: { keptOut: true } });
    const lines = parts.map(({ runs }) => plainOf(runs));
    assert.ok(parts.every(({ runs, layout }) => JSON.stringify(runs).length < 20_000 && layout.keptOut));
    assert.ok(lines.every((line) => !/\p{Surrogate}/u.test(line)));
    assert.equal(lines.join(text.includes(" ") ? " " : ""), text);
  }
});

test("An agreement starts as the last sentence", () => {
  assert.equal(lastSentence("Primo.\nCosta meno. Andiamo al lago.\n\n"), "Andiamo al lago.");
  assert.equal(lastSentence("- Chiediamo al dott. Rossi alle 10.30"), "Chiediamo al dott. Rossi alle 10.30");
  assert.equal(lastSentence("Vince la squadra. Si festeggia."), "Si festeggia.");
  assert.equal(lastSentence(""), "");
});

test("An entry shows once, before and after the server has it", () => {
  const item = "g:a";
  const entries = (
    [
      ["SessionService/SeatParticipants", { seats: [{ participant: "ada" }, { participant: "enzo" }] }],
      ["SessionService/CorrectAttendance", { absent: ["enzo"] }],
      ["SessionService/SetAgenda", { items: [item], append: true }],
      ["SessionService/TakeNotes", { item, edits: [{ paragraph: "p", text: { clear: "Al lago." } }] }],
      ["DecisionService/RecordAgreement", { decision: "g:s:d", item, wording: { clear: "Al lago." } }],
      ["InitiativeService/TakeTask", { item, text: { clear: "Prezzi" }, participant: "ada" }],
    ] satisfies [Unsent["name"], object][]
  ).map(([name, request], i) => ({ id: `c${i}`, name, request, text: "Gita" }));

  const view: SessionViewJson = viewWith({}, entries, new Map());
  assert.deepEqual(
    view.seats?.map((seat) => seat.present),
    [true, false],
  );
  assert.deepEqual(
    view.items?.map((i) => [i.title, i.decisions?.length, i.decisions?.[0]?.outcome]),
    [["Gita", 1, undefined]],
  );
  assert.deepEqual(viewWith(view, entries, new Map()), view);

  const notes = (notesWith([], entries).get(item) ?? []).map((p) => ({ ...p, item }));
  assert.deepEqual(textsOf(notesWith(notes, entries).get(item)), ["Al lago."]);
});

test("A task that waits can be changed and dropped, and no other with it", () => {
  const entries = (
    [
      ["InitiativeService/TakeTask", { text: { clear: "Prezi" } }],
      ["InitiativeService/TakeTask", { text: { clear: "Orari" } }],
      ["InitiativeService/TakeTask", { text: { clear: "Sbaglio" } }],
      ["InitiativeService/ChangeTask", { takenIn: "c0", text: { clear: "Prezzi" } }],
      ["InitiativeService/EndTask", { takenIn: "c2" }],
    ] satisfies [Unsent["name"], object][]
  ).map(([name, request], i) => ({ id: `c${i}`, name, request, text: "" }));

  assert.deepEqual(textsOf(viewWith({}, entries, new Map()).tasks), ["Prezzi", "Orari"]);
});
