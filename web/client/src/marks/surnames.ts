// A member who is listed as Enzo is often written "Enzo Trabucchi". This is the twin of pkg/text/markedtext/surnames.go,
// and test/marks.test.ts gives both the same cases.
import { beforePlaces, commonSurnames, noSurnames } from "../../../../pkg/text/markedtext/surnames.json";
import { type Run, joinRuns, plainOf, sliceRuns } from "../record/runs";

const capitalised = /\p{Lu}[\p{L}\p{M}]*(?:['’-]\p{Lu}[\p{L}\p{M}]*)*/u.source;
const wordAfter = new RegExp(
  `^(\\.?)(?: (?:de|di|van|von|der|den|ben|bin|el))*[ \\xA0]{1,2}(?:d['’])?(${capitalised})([\\d.'’]?)`,
  "u",
);
const wordBefore = new RegExp(
  `(?:^|[\\s(«“"])(((?:D[aei]|D[ae]l|D[ae]lla|L[ao]|V[ao]n) )?(${capitalised})(\\.?) )$`,
  "u",
);
const innerStop = /^\.(?:[,;:)]| \p{Ll}| \()/u;
const midSentence = /(?:[\p{L},;]|\b(?:sig|dott|dr|ssa|ra)\.) $/iu;

const isCommonSurname = (word: string): boolean => commonSurnames.includes(word.toLowerCase());

// readsAsSurname decides where a capital says nothing. Many Italian surnames end in i, and no verb in the third person.
const readsAsSurname = (word: string): boolean =>
  isCommonSurname(word) || (/^(?:.{4,}i|.{2,}(?:iello|uolo|uccio|ddu))$/i.test(word) && !/(?:ioni|menti)$/i.test(word));

const mayBeSurname = (name: string, word: string): boolean =>
  !noSurnames.includes(word.toLowerCase()) && (/\p{Ll}/u.test(name + word) || readsAsSurname(word));

const isInitial = (word: string): boolean => word.length === 1;

function surnameAfter(name: string, text: string): string {
  let [end, last] = [0, ""];
  while (!name.endsWith(".")) {
    const [whole, stop, word = "", next = ""] = wordAfter.exec(text.slice(end)) ?? [];
    const belongs = isInitial(word)
      ? next === "." || (!next && !"AEÈIO".includes(word))
      : (isCommonSurname(word) || mayBeSurname(name, word)) && !/\d/.test(next);
    if (!whole || !belongs || (stop && !(isInitial(last) && readsAsSurname(word)))) break;
    [end, last] = [end + whole.length - next.length, word];
  }
  return text.slice(0, isInitial(last) && innerStop.test(text.slice(end)) ? end + 1 : end);
}

function surnameBefore(name: string, text: string, after: string): string {
  const [, whole, particle, word = "", stop] = wordBefore.exec(text) ?? [];
  if (!whole || isInitial(word) !== !!stop) return "";

  const lead = text.slice(0, -whole.length);
  // After a place, the name begins a clause: "A Napoli Ada vede il mare".
  const isPlace =
    !isCommonSurname(word) &&
    !/^[.,;:!?)]/.test(after) &&
    beforePlaces.includes(lead.trim().toLowerCase().split(" ").at(-1) ?? "");
  const isSurname =
    mayBeSurname(name, word) && (particle || (!isPlace && (midSentence.test(lead) || readsAsSurname(word))));
  return isInitial(word) || isSurname ? whole : "";
}

// stretchesOf keeps words together that differ only in their style.
function stretchesOf(runs: Run[]): Run[][] {
  const verdictOf = (run?: Run) => JSON.stringify([run?.name, !run?.notAName]);
  const stretches: Run[][] = [];
  for (const [n, run] of runs.entries()) {
    if (n > 0 && verdictOf(run) === verdictOf(runs[n - 1])) stretches.at(-1)?.push(run);
    else stretches.push([run]);
  }
  return stretches;
}

// withSurnames takes the surname, initial or particle beside each member's name into its mark. Such a name counts as a
// nickname, so that it is printed as it was typed.
export function withSurnames(runs: Run[]): Run[] {
  const stretches = [[], ...stretchesOf(runs), []];
  const unmarked = (stretch: Run[]) => (stretch[0]?.name || stretch[0]?.notAName ? "" : plainOf(stretch));

  for (let n = 1; n < stretches.length - 1; n++) {
    const [before = [], own = [], after = []] = stretches.slice(n - 1, n + 2);
    const [name, words] = [own[0]?.name, plainOf(own)];
    if (!name?.participants?.length || !own[0]?.text) continue;

    const right = surnameAfter(words, unmarked(after)).length;
    const left = right > 0 || words.includes(" ") ? 0 : surnameBefore(words, unmarked(before), unmarked(after)).length;
    if (left + right === 0) continue;

    const start = plainOf(before).length - left;
    const wide = [...sliceRuns(before, start), ...own, ...sliceRuns(after, 0, right)];
    const marked = wide.map((run) => ({ ...run, name: { ...name, nickname: true } }));
    stretches.splice(n - 1, 3, sliceRuns(before, 0, start), marked, sliceRuns(after, right));
  }
  return joinRuns(stretches.flat());
}
