import assert from "node:assert/strict";
import { test } from "node:test";
import { withHabits } from "../src/past/habits";
import { formOf } from "../src/past/load";
import { read } from "../src/past/read";
import { ada, monti, sole, view } from "./pastmeeting";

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
