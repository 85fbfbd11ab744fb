import assert from "node:assert/strict";
import { test } from "node:test";
import type { GuessedDecisionJson, ReadDocumentResponseJson } from "../src/gen/tavolo/api/v1/draft_pb";
import type { InitiativeViewJson, StandingRuleViewJson } from "../src/gen/tavolo/api/v1/record_pb";
import { readPastMeeting, writePastMeeting } from "../src/offline/drafts";
import { looked, unseen } from "../src/past/asked";
import { fileOf, formerMembersOf } from "../src/past/file";
import { possibleGuests } from "../src/past/guests";
import { lacksKind, withAnswer, withKind } from "../src/past/kind";
import { withHabits } from "../src/past/habits";
import { formOf } from "../src/past/load";
import {
  type Decided,
  type Meeting,
  blank,
  decided,
  excessVotes,
  kept,
  member,
  person,
  point,
} from "../src/past/meeting";
import { read } from "../src/past/read";
import {
  passageAt,
  peopleIn,
  sentenceAfter,
  suggestedLists,
  unreadIn,
  withDecision,
  withPeople,
  withTextAsNotes,
  withoutDecision,
  withoutItem,
} from "../src/past/sentence";
import { howOf, termsOf } from "../src/past/terms";
import { partsOf, sentencesOf } from "../src/past/wording";

const sole = { participant: "x2", ref: "Associazione Sole", name: "Bruno Sasso" },
  monti = { participant: "x3", ref: "p3", name: "Bruno Monti" };
const ada = { participant: "x1", ref: "u1", name: "Ada Riva", constituency: "user" },
  view: InitiativeViewJson = {
    initiative: { id: "csm", title: "Orari", scope: "SCOPE_AREA", area: "AREA_OTHER" },
    participants: [ada, sole, monti],
  };
interface File {
  session: Record<string, unknown>;
  participants: Record<string, unknown>[];
  items: { contributions?: object[]; decisions?: Record<string, unknown>[] }[];
  initiative: object;
}
const written = (m: Meeting, standingRules: StandingRuleViewJson[] = []): File =>
  JSON.parse(JSON.stringify(fileOf(m, "dsm", { ...view, standingRules })));
const meeting = (d: Partial<Decided>, more: Partial<Meeting> = {}): Meeting => ({
  ...blank(),
  day: "2025-01-15",
  from: "16:00",
  people: [member(ada), { ...person("Mirto", "user"), id: "p-1" }],
  points: [{ ...point("Gita"), decisions: [{ ...decided("Al lago?"), kind: "decided", ...d }] }],
  ...more,
});
const decision = (m: Meeting, ...rules: StandingRuleViewJson[]) => written(m, rules).items[0]?.decisions?.[0] ?? {};

test("A member keeps their short id and constituency", () => {
  const f = written(meeting({}, { people: [member(ada), member(sole), person("Mirto", "user")] }));
  assert.deepEqual(f.participants.slice(0, 2), [{ id: "u1", constituency: "user" }, { id: "Associazione-Sole" }]);
  assert.match(String(f.participants[2]?.id), /^p-[0-9a-f]{10}$/);
  assert.equal(f.participants[2]?.name, "Mirto");
  assert.deepEqual(f.initiative, { id: "csm", title: "Orari", scope: "area", area: "other" });
});

test("An earlier guest with a say becomes a former member under her id in the file", () => {
  const alba = { participant: "x9", ref: "g1", name: "Alba", guest: true };
  const listed = { ...member(alba), belongsToday: false };
  const former = (hasSay: boolean) =>
    formerMembersOf(meeting({ say: { [listed.id]: hasSay } }, { people: [member(ada), listed] }), {
      ...view,
      guests: [alba],
    });
  assert.deepEqual([former(true), former(false)], [["g1"], []]);
});

test("A past meeting is over, also if its end is unknown", () => {
  const end = (from: string, until: string) => written(meeting({}, { from, until })).session.closed_at;
  assert.deepEqual(
    [end("16:00", "18:00"), end("16:00", ""), end("", "")],
    ["2025-01-15T18:00", "2025-01-15T16:00", "2025-01-15"],
  );
});

test("Recorded votes match what the form states", () => {
  const vote = (participant: string, ballot?: string) => ({
    participant,
    standing: "binding_vote",
    ...(ballot && { ballot }),
  });
  assert.deepEqual(decision(meeting({ how: "all" })).electorate, [vote("u1", "for"), vote("p-1", "for")]);
  assert.deepEqual(decision(meeting({ how: "named", ballots: { "p-1": "against" } })).electorate, [
    vote("u1"),
    vote("p-1", "against"),
  ]);
  const agreed = decision(meeting({ hint: "agreed", outcome: "adopted" }));
  assert.deepEqual(
    [agreed.claimed_consensus, agreed.claimed_outcome, agreed.electorate],
    [true, "adopted", [vote("u1"), vote("p-1")]],
  );
  assert.deepEqual(decision(meeting({ outcome: "no_decision" })).acts, [{ kind: "deferred" }]);
  assert.deepEqual(decision(meeting({ became: "implementation_due", due: "2025-03-01" })).acts, [
    { kind: "implementation_due", due: "2025-03-01" },
  ]);
  assert.deepEqual(decision(meeting({ became: "implementation_due" })).acts, undefined);
});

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

const agreeing = { rule: { method: "METHOD_AGREEMENT" }, lastWord: "LAST_WORD_GROUP" } as const;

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

test("A draft of version 1.0.0 opens, and keeps only the last words of single decisions", () => {
  const answers = [
    { lastWord: "LAST_WORD_MANAGEMENT" },
    { lastWord: "LAST_WORD_GROUP" },
    { suggested: { lastWord: "LAST_WORD_ADVICE", because: "…" }, unsure: { about: "decider", because: "…" } },
    { how: "elsewhere", by: "management", hearing: "HEARING_ONLY_TOLD" },
  ];
  const decisions = answers.map((answer) => ({ ...decided("Al lago?"), outcome: "adopted", ...answer }));
  const stored = { ...blank(), lastWord: "LAST_WORD_GROUP", points: [{ ...point("Gita"), decisions }] };
  void writePastMeeting({}, "csm", stored);

  assert.deepEqual(
    kept("csm")?.points[0]?.decisions.map((d) => [d.words, d.kind, lacksKind(d)]),
    [
      ["Al lago?", "asked", false],
      ["Al lago?", "decided", false],
      ["Al lago?", undefined, true],
      ["Al lago?", undefined, false],
    ],
  );
});

test("A stored draft has typed sides, but none from the record", () => {
  const typed = [{ ...member(sole), side: "family" }, person("Mirto", "professional")];
  void writePastMeeting({}, "csm", { ...blank(), people: [{ ...member(ada), side: "user" }, ...typed] });

  const sides = (m: Meeting | undefined) => m?.people.map((p) => p.side);
  assert.equal(member(ada).side, "");
  assert.deepEqual(sides(kept("csm")), ["", "family", "professional"]);
  assert.deepEqual(sides(readPastMeeting({}, "csm")), ["", "family", "professional"]);
});

test("A person without a say in one decision is informed, and can be heard", () => {
  const m = meeting({ how: "all", say: { "p-1": false }, heard: ["p-1"] });

  assert.deepEqual(decision(m).electorate, [
    { participant: "u1", standing: "binding_vote", ballot: "for" },
    { participant: "p-1", standing: "informed" },
  ]);
  assert.deepEqual(written(m).items[0]?.contributions, [{ by: "p-1", kind: "statement" }]);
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

test("A vote by proxy counts without attendance", () => {
  const away = { ...person("Vera"), away: true, proxy: true },
    m = meeting({ how: "all" });
  const d = decision({ ...m, people: [...m.people, away] });
  assert.deepEqual([d.tally, d.present_count], [{ for: 3, against: 0 }, 1]);
});

test("Two entries never become one member", () => {
  const anna = { participant: "x7", name: "Anna Rita Serra" },
    known = (...names: string[]) =>
      read({ people: names.map((name) => ({ name })) }, [anna]).people.map((p) => p.known);
  assert.deepEqual(known("Rita Serra", "Serra Anna Rita"), ["", "x7"]);
  assert.deepEqual(known("Rita Serra", "A. Serra"), ["", ""]);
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

test("A total that the minutes lack is never recorded as zero", () => {
  const tally = (against: string, abstain: string) =>
    decision(meeting({ how: "counted", outcome: "adopted", tally: { for: "5", against, abstain } })).tally;
  assert.deepEqual(tally("2", "0"), { for: 5, against: 2, abstain: 0 });
  assert.deepEqual(tally("2", ""), { for: 5, against: 2, abstain_unknown: true });
  assert.equal(tally("", "1"), undefined);
});

test("Dismissing a mark removes only what it stands for", () => {
  const d = { ...decided("Si va al lago."), source: 3 },
    titled = { ...point("Gita"), line: 2, decisions: [d] },
    derived = { ...point("Si va al lago"), line: 3, decisions: [d] };
  assert.deepEqual(withoutItem(meeting({}, { points: [titled] }), titled).points[0]?.decisions, [d]);
  assert.equal(withoutDecision(meeting({}, { points: [titled] }), d).points[0]?.title, "Gita");
  assert.deepEqual(withoutDecision(meeting({}, { points: [derived] }), d).points, []);
});

test("Earlier minutes teach the place, items, wording and short names", () => {
  const members = [ada, sole, monti],
    earlier = {
      session: { place: "Sala blu" },
      seats: [monti],
      items: [{ title: "Giro di tavolo", decisions: [{ question: "Via libera per la gita." }] }],
    },
    text = "Ritrovo in sala blu\nCon noi Ada Riva e Bruno Sasso\nGiro di tavolo:\nPiove. Via libera per l'orto.",
    draft = { text, people: [{ name: "Bruno" }] };

  const m = withHabits(read(draft, members, earlier), members, earlier);
  assert.deepEqual([m.place, m.people[0]?.known, m.points.map((p) => p.title)], ["Sala blu", "x3", ["Giro di tavolo"]]);
  assert.deepEqual(
    m.unused.map((u) => [u.line, u.as]),
    [
      [4, "decision"],
      [2, "people"],
    ],
  );
  assert.deepEqual(m.points[0]?.decisions, [], "a learnt wording is only suggested");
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

test("Each cell of a row can be chosen alone", () => {
  const cells = ["Giornalino", "Mancano i fondi.", "Si decide di uscire.", "Ada scrive."];
  assert.deepEqual(partsOf("Giornalino\tMancano i fondi.\t\tSi decide di uscire. Ada scrive.\t"), cells);
  assert.deepEqual(partsOf("| Giornalino | Mancano i fondi. | Si decide di uscire. Ada scrive. |"), cells);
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

test("A learnt wording marks the passage that has it, and is not offered again", () => {
  const suggestion = "SUGGESTION_DECISION";
  const text = "Via libera per l'orto.\nFavorevoli 6.";
  const unused = [
    { line: 1, words: "Via libera per l'orto.", suggestion },
    { line: 2, words: "Favorevoli 6.", suggestion, continues: true },
  ] as const;
  const earlier = { items: [{ decisions: [{ question: "Via libera per la gita." }] }] };

  const m = withHabits(read({ text, unused: [...unused] }, []), [], earlier);
  assert.deepEqual(
    m.unused.map((u) => [u.learnt, u.quiet, u.pieces?.length]),
    [[true, false, 1]],
  );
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

test("An import teaches the next, also if it is not among the group's latest meetings", async (t) => {
  const december = { id: "csm:old", startsAt: "2014-12-11T16:00:00Z", openedAt: "2014-12-11T16:00:00Z" };
  t.mock.method(globalThis, "fetch", async (_: string, { body }: { body: string }) => {
    const { page, session } = JSON.parse(body),
      meetings = page?.year === 2014 ? [{ session: december }] : [],
      response = session === december.id ? { session: { place: "Sala blu" } } : { meetings };
    return Response.json(response, { headers: { "Tavolo-Correlation": "1" } });
  });

  const m = await formOf({ text: "Ritrovo in sala blu", day: { value: "2015-01-15" } }, "dsm", view);
  assert.equal(m.place, "Sala blu");
});

test("Confirmed votes beyond the list add unnamed people to the meeting", () => {
  const m = meeting({ how: "counted", tally: { for: "9", against: "1", abstain: "" }, confirmedVotes: 10 });

  assert.equal(written(m).session.present_count, 8);
});

test("More votes than people is a question until a person confirms that number", () => {
  const m: Meeting = { ...blank(), people: ["Ada", "Leo", "Pia"].map((name) => person(name)) };
  const counted = (votes: string): Decided => ({
    ...decided("Conti"),
    how: "counted",
    tally: { for: votes, against: "1", abstain: "" },
  });

  assert.equal(excessVotes(m, counted("2")), undefined);
  assert.deepEqual(excessVotes(m, counted("31")), { votes: 32, people: 3 });
  assert.equal(excessVotes(m, { ...counted("31"), confirmedVotes: 32 }), undefined);
  assert.deepEqual(excessVotes(m, { ...counted("41"), confirmedVotes: 32 }), { votes: 42, people: 3 });
});

test("The holder of a proxy is recorded, and no unnamed voter is invented", () => {
  const people = [{ name: "Ada Riva" }, { name: "Tina Bosco", absent: true, byProxy: true, proxyHolder: 0 }];
  const m = read({ day: { value: "2026-05-07" }, people }, [ada]);
  m.points = [{ ...point("Conti"), decisions: [{ ...decided("Si approva"), how: "all" }] }];

  const [decision] = written(m).items[0]?.decisions ?? [];
  assert.deepEqual(decision?.electorate, [
    { participant: "u1", standing: "binding_vote", ballot: "for" },
    { participant: m.people[1]?.id, standing: "binding_vote", present: false, proxy: { to: "u1" }, ballot: "for" },
  ]);
  assert.equal(decision?.present_count, undefined);
});

test("A guest joins no group, and a member without a say is informed", () => {
  const people = [
    { name: "Ada Riva" },
    { name: "Lidia Monte", withoutSay: true },
    { name: "Bruno Monti", withoutSay: true },
  ];
  const m = read({ day: { value: "2026-04-09" }, people }, [ada, monti]);
  m.points = [{ ...point("Turni"), decisions: [{ ...decided("Si approva"), how: "all" }] }];

  const file = written(m);
  const [decision] = file.items[0]?.decisions ?? [];
  assert.deepEqual(
    file.participants.map(({ guest }) => guest),
    [undefined, true, undefined],
  );
  assert.deepEqual(decision?.electorate, [
    { participant: "u1", standing: "binding_vote", ballot: "for" },
    { participant: "p3", standing: "informed" },
  ]);
  assert.equal(decision?.present_count, undefined);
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

test("People who are named later are not counted again among those without a name", () => {
  const { others, total } = read({ present: 3 }, []);
  const votes = (names: string[], more = {}) => {
    const d = decision(meeting({ how: "all" }, { others, total, people: names.map((name) => person(name)), ...more }));
    return [d.tally, d.present_count];
  };

  assert.deepEqual(votes(["Ada"]), [{ for: 3, against: 0 }, 2]);
  assert.deepEqual(votes(["Ada", "Leo", "Pia", "Ugo"]), [undefined, undefined]);
  assert.deepEqual(votes(["Ada"], { total: undefined }), [{ for: 4, against: 0 }, 3]);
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
