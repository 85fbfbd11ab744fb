// Values read from a document are guesses until a person confirms them. The day, the attendance and each decision
// are confirmed separately, because they can change a role.
import { list, t } from "../words";
import { own } from "../typed";
import { possibleGuests } from "./guests";
import { lacksKind, lacksMatter } from "./kind";
import { type Meeting, type Person, decisionsOf, mayStateSide, unnamedIn } from "./meeting";
import { suggestedLists } from "./sentence";

const together = ["title", "place", "from", "until", "points"];

const groups: Record<string, (p: Person) => boolean> = {
  here: (p) => !p.away,
  away: (p) => p.away && !p.proxy && !p.excused,
  excused: (p) => p.away && !p.proxy && !!p.excused,
  proxy: (p) => p.away && p.proxy,
};

const peopleOf = (m: Meeting, key: string): Person[] =>
  key.startsWith("known:")
    ? m.people.filter((p) => p.known === key.slice(6))
    : key.startsWith("side:")
      ? m.people.filter((p) => mayStateSide(p) && p.side === key.slice(5))
      : m.people.filter(groups[key] ?? (() => false));

export const aboutPeople = (m: Meeting): string[] =>
  Object.keys(m.lines).filter((key) => /^(here|away|excused|proxy|others)$|^(side|known):/.test(key));

// guessesAboutPeople words what was read about the attendance, except about people who have been removed since.
// It leaves sides to the sheet of people, because neighbours see the notebook.
export function guessesAboutPeople(m: Meeting): string[] {
  const guess = (key: string): string => {
    if (key === "others") return unnamedIn(m) > 0 ? t("web/people-others", { n: unnamedIn(m) }) : "";

    const people = peopleOf(m, key);
    const who = list(people.map((p) => own(p.name)));
    if (people.length === 0) return "";
    if (key === "here") return `${t("web/past-present")} ${people.length}`;
    if (key === "away") return `${t("web/past-absent")} ${who}`;
    if (key === "excused") return `${t("web/past-excused")} ${who}`;
    if (key === "proxy") return `${t("web/past-proxy")} ${list(people.map((p) => withHolder(m, p)))}`;
    return t(key.startsWith("known:") ? "web/past-is-member" : "web/past-sides-read", { who });
  };

  return [...new Set(aboutPeople(m).map(guess).filter(Boolean))];
}

function withHolder(m: Meeting, p: Person): string {
  const holder = m.people.find(({ id }) => id === p.proxyHolder);
  return holder ? t("web/past-proxy-to", { who: own(p.name), holder: own(holder.name) }) : own(p.name);
}

// minor counts the guesses that change no outcome and no role.
export const minor = (m: Meeting): number => together.filter((key) => key in m.lines).length;

// unseen counts all guesses that are not confirmed yet, and the offered people, without whom the attendance may be
// partial.
export const unseen = (m: Meeting): number =>
  minor(m) +
  Math.min(guessesAboutPeople(m).length, 1) +
  ["day", "sheet", "days"].filter((key) => key in m.lines).length +
  possibleGuests(m).length +
  suggestedLists(m).length +
  decisionsOf(m).filter((d) => d.line > 0 || lacksKind(d) || lacksMatter(d)).length;

// looked confirms the guesses that change no outcome and no role.
export const looked = (m: Meeting): Meeting => ({ ...m, lines: without(m.lines, together) });

export const without = (lines: Record<string, number>, keys: string[]): Record<string, number> =>
  Object.fromEntries(Object.entries(lines).filter(([key]) => !keys.includes(key)));
