import assert from "node:assert/strict";
import { test } from "node:test";
import type { GuessedDecisionJson } from "../src/gen/tavolo/api/v1/draft_pb";
import type { StandingRuleViewJson } from "../src/gen/tavolo/api/v1/record_pb";
import { unseen } from "../src/past/asked";
import { lacksKind, withAnswer, withKind } from "../src/past/kind";
import { type Decided, blank, decided } from "../src/past/meeting";
import { read } from "../src/past/read";
import { howOf, termsOf } from "../src/past/terms";
import { agreeing, decision, meeting } from "./pastmeeting";

test("The usual rule of the day prefills the answers", () => {
  const rules: StandingRuleViewJson[] = [
    agreeing,
    { rule: { method: "METHOD_MAJORITY" }, lastWord: "LAST_WORD_DEPENDS", since: "2025-01-31T23:00:00Z" },
  ];
  const way = (day: string) => termsOf(meeting({}, { day }), rules).way;

  assert.deepEqual([way("2025-01-31"), way("2025-02-01")], ["agreed", "voted"]);
});

test("In a meeting that agrees, three wordings record the same decision", () => {
  const [plain, ...others] = ([undefined, "agreed", "unanimous"] as const).map((hint) =>
    decision(meeting({ id: "d1", outcome: "adopted", hint }), agreeing),
  );

  assert.deepEqual(others, [plain, plain]);
  assert.deepEqual([plain?.charter, plain?.stated_outcome], [{ matter: "group" }, "adopted"]);
  assert.equal(howOf({ ...decided(), hint: "majority" }, termsOf(blank(), [agreeing])), "counted");
});

test("An answer that departs from the usual one is written into the decision", () => {
  const charter = (d: Partial<Decided>, ...rules: StandingRuleViewJson[]) =>
    decision(meeting({ outcome: "adopted", ...d }), ...rules).charter;
  const twoThirds: StandingRuleViewJson = {
    lastWord: "LAST_WORD_MANAGEMENT",
    rule: {
      method: "METHOD_MAJORITY",
      threshold: { fraction: { numerator: 2, denominator: 3 } },
      base: "BASE_PRESENT",
      tie: "TIE_STATUS_QUO",
      quorum: { count: 2, byWeight: true, constituencies: {} },
      veto: [],
      chair: "",
      dots: 0,
      counting: "COUNTING_UNSPECIFIED",
    },
  };
  const quorum = { count: 2, by_weight: true };

  assert.deepEqual(charter({ kind: "asked" }, agreeing), { only_advises: true });
  assert.deepEqual(charter({ how: "counted" }, agreeing), { rule: { method: "majority" }, matter: "group" });
  assert.deepEqual(charter({ how: "agreed", kind: "asked" }, twoThirds), {
    rule: { method: "agreement", quorum },
    ratification: "merit",
  });
  assert.deepEqual(charter({ kind: "decided" }, twoThirds), {
    rule: { method: "majority", threshold: "2/3", base: "present", tie: "status_quo", quorum },
    matter: "group",
  });
});

test("No wording and no usual rule answers the kind of an outcome", () => {
  const decisions = ["Si decide di chiedere al Comune una pensilina.", "Olga Fonte ha deciso di chiudere."].map(
    (words) => ({ words, line: 1, outcome: "OUTCOME_ADOPTED" as const }),
  );
  const rows = read({ items: [{ decisions }] }, []).points[0]?.decisions ?? [];

  assert.deepEqual(rows.map(lacksKind), [true, true]);
  assert.equal(unseen(meeting({ kind: undefined, outcome: "adopted" })), 1);
  assert.equal(unseen(meeting({ kind: undefined, outcome: "no_decision" })), 0);
});

test("One answer gives the kind and confirms the row, and leaves a vote to its count", () => {
  const row = { ...decided("Al lago?"), line: 3 };
  const vote: Decided = { ...row, how: "counted", tally: { for: "0", against: "2", abstain: "" } };
  const heard = withKind(vote, { how: "elsewhere", hearing: "HEARING_HEARD_FIRST" });

  assert.equal(unseen(meeting(withKind(row, { kind: "decided" }))), 0);
  assert.equal(unseen(meeting(withKind(row, { kind: "asked" }))), 1, "a request lacks its matter");
  assert.deepEqual(
    [row, vote].map((d) => withKind(d, { kind: "asked" }).outcome),
    ["adopted", ""],
  );
  assert.deepEqual(decision(meeting(withKind(vote, { kind: "asked" })), agreeing).charter, {
    rule: { method: "majority" },
    only_advises: true,
  });
  assert.deepEqual(
    [decision(meeting(heard)).charter, decision(meeting(heard)).tally],
    [{ rule: { method: "elsewhere" } }, undefined],
  );
});

test("An answer settles a passage only if its words say nothing else", () => {
  const answered = (found: Partial<Decided>) => {
    const d = withAnswer({ ...decided(), line: 3, ...found }, { kind: "decided" }, termsOf(blank(), [agreeing]));
    return [d.outcome, d.line > 0];
  };

  assert.deepEqual(answered({}), ["adopted", false]);
  assert.deepEqual(answered({ outcome: "rejected" }), ["rejected", true]);
  assert.deepEqual(answered({ doubts: ["DOUBT_VOTES_AGAINST_WORDS"] }), ["", true]);
  assert.deepEqual(answered({ how: "counted", tally: { for: "3", against: "8", abstain: "" } }), ["", true]);
});

test("A doubted agreement, a majority and an election invent no assent", () => {
  const decisions: GuessedDecisionJson[] = [
    { words: "Approvata quasi all'unanimità.", how: "HOW_DECIDED_AGREED", doubts: ["DOUBT_WORDS_UNCLEAR"] },
    { words: "La gita è approvata a larga maggioranza." },
    { words: "È eletta Ada Riva." },
    { words: "Ada 5 voti, Bruno 3, Enzo 1: la portavoce è Ada." },
    { words: "Elezione del portavoce: Ada 5, Bruno 3, Enzo 1." },
    { words: "The lake won by 5 to 3 to 1." },
    { words: "Si decide di votare e viene eletta Ada." },
    { words: "Il comitato nomina Franca tesoriera (Franca 5, Irene 3, Giorgio 1)." },
    { words: "Si decide per Irene come vice, 5-3-1." },
  ];

  for (const d of read({ items: [{ decisions }] }, []).points[0]?.decisions ?? []) {
    assert.deepEqual(decision(meeting({ ...d, outcome: "adopted" }), agreeing).charter, {
      rule: { method: "majority" },
      matter: "group",
    });
    assert.doesNotMatch(JSON.stringify(decision(meeting(d, { way: "voted" }))), /ballot|tally/, d.words);
  }
});

test("An earlier election, a date and an hour are no signs of a vote", () => {
  for (const words of [
    "Si decide di invitare il sindaco appena eletto.",
    "Si decide di scrivere ai consiglieri eletti a maggio.",
    "We will invite the newly elected mayor.",
    "Si decide per la gita, 5-3-27.",
    "Si decide per la gita, 25-03-2027.",
    "Si decide per la gita il 5-3.",
    "Si decide per il mattino, 9-12.",
    "Si decide per Sabato 5, Domenica 6.",
    "Si scelgono i turni: Franca 9.30, Irene 11.30.",
  ]) {
    const hints = read({ items: [{ decisions: [{ words }] }] }, []).points[0]?.decisions.map((d) => d.hint);
    assert.deepEqual(hints, [undefined], words);
  }
});
