import assert from "node:assert/strict";
import { test } from "node:test";
import { formerMembersOf } from "../src/past/file";
import { type Decided, type Meeting, blank, decided, excessVotes, member, person, point } from "../src/past/meeting";
import { read } from "../src/past/read";
import { ada, decision, meeting, monti, sole, view, written } from "./pastmeeting";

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

test("A person without a say in one decision is informed, and can be heard", () => {
  const m = meeting({ how: "all", say: { "p-1": false }, heard: ["p-1"] });

  assert.deepEqual(decision(m).electorate, [
    { participant: "u1", standing: "binding_vote", ballot: "for" },
    { participant: "p-1", standing: "informed" },
  ]);
  assert.deepEqual(written(m).items[0]?.contributions, [{ by: "p-1", kind: "statement" }]);
});

test("A vote by proxy counts without attendance", () => {
  const away = { ...person("Vera"), away: true, proxy: true },
    m = meeting({ how: "all" });
  const d = decision({ ...m, people: [...m.people, away] });
  assert.deepEqual([d.tally, d.present_count], [{ for: 3, against: 0 }, 1]);
});

test("A total that the minutes lack is never recorded as zero", () => {
  const tally = (against: string, abstain: string) =>
    decision(meeting({ how: "counted", outcome: "adopted", tally: { for: "5", against, abstain } })).tally;
  assert.deepEqual(tally("2", "0"), { for: 5, against: 2, abstain: 0 });
  assert.deepEqual(tally("2", ""), { for: 5, against: 2, abstain_unknown: true });
  assert.equal(tally("", "1"), undefined);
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
