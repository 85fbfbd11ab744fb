// Finds the sentences that may say that a person had no vote. A single word is enough, because it only makes the page
// ask.
import { type Meeting, type Person, presentIn } from "./meeting";
import { contains, sentencesOf, wordsOf } from "./wording";

const guestWords =
  /\b(?:ospit[ei]|invitat[oaie]|uditor[ei]|osservator[ei]|guests?|observers?|non voting|(?:senza|non ha|without) (?:\w+ ){0,3}vot[oe])\b/;

const limitsSay = (text: string): boolean => guestWords.test(wordsOf(text).join(" "));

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
