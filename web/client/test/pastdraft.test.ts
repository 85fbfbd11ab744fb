import assert from "node:assert/strict";
import { test } from "node:test";
import { readPastMeeting, writePastMeeting } from "../src/offline/drafts";
import { lacksKind } from "../src/past/kind";
import { type Meeting, blank, decided, kept, member, person, point } from "../src/past/meeting";
import { ada, sole } from "./pastmeeting";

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
