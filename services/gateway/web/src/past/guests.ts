// Finds where a document may depart from the answers for the whole meeting. Single words are enough, because a doubt
// only makes the page ask: it never decides what the words mean.
import { type Decided, type Meeting, type Person, decisionsOf, presentIn } from "./meeting";
import { contains, sentencesOf, wordsOf } from "./wording";

type Cues = typeof import("./cues");

const has = (cue: RegExp) => (text: string) => cue.test(wordsOf(text).join(" "));

const limitsSay = has(
  /\b(?:ospit[ei]|invitat[oaie]|uditor[ei]|osservator[ei]|guests?|observers?|non voting|(?:senza|non ha|without) (?:\w+ ){0,3}vot[oe])\b/,
);

// passageOf returns the sentences of a decision and of its line, and those of the next line unless it begins
// something else.
function passageOf(m: Meeting, d: Decided): string[] {
  const [own = "", next = ""] = m.text.split("\n").slice(d.source - 1);
  const starts = [
    ...[...m.points, ...m.people, ...m.unused.filter((u) => u.as && !u.quiet)].map(({ line }) => line),
    ...decisionsOf(m).map(({ source }) => source),
  ];
  return [d.words, own, starts.includes(d.source + 1) ? "" : next].flatMap(sentencesOf);
}

// doubted adds the questions that the document raises about a decision which was read from it.
export function doubted(m: Meeting, d: Decided, cues: Cues): Decided {
  const passage = passageOf(m, d);
  const because = passage.find(has(cues.authority));
  const asked: Decided = because
    ? { ...d, suggested: d.suggested ?? { lastWord: "LAST_WORD_MANAGEMENT", because } }
    : d;
  if (d.how) return asked;

  const qualification = passage.find(has(cues.qualification));
  if (qualification) return { ...asked, hint: undefined, unsure: { about: "way", because: qualification } };
  return because ? { ...asked, unsure: { about: "decider", because } } : asked;
}

export const withDoubts = (m: Meeting, cues: Cues): Meeting => ({
  ...m,
  points: m.points.map((p) => ({ ...p, decisions: p.decisions.map((d) => doubted(m, d, cues)) })),
});

// possibleGuests returns the unanswered sentences that speak of guests, each with the people in it who have a say.
export function possibleGuests(m: Meeting): { words: string; people: Person[] }[] {
  const withSay = presentIn(m).filter((p) => !p.guest);
  const understood = new Set(m.people.filter((p) => p.guest).map((p) => p.line));

  return m.text
    .split("\n")
    .filter((text, i) => !understood.has(i + 1) && limitsSay(text))
    .flatMap(sentencesOf)
    .filter((words) => limitsSay(words) && !m.answered?.includes(words))
    .map((words) => ({ words, people: withSay.filter((p) => contains(words, p.name)) }))
    .filter(({ people }) => people.length > 0);
}
