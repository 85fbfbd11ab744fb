// What people outside the group read of a title, a wording or a task (docs/rules/names.md).
import type { Range } from "./edits";
import { type NameFinder, markNames } from "../record/recognise";
import { type Run, plainOf, wordsOfRun } from "../record/runs";
import { withGaps } from "./titles";

// forOutsiders returns a text as the server shows it outside the group. A member's full name is hidden even if the
// writer has dismissed it.
export function forOutsiders(runs: Run[], findNames: NameFinder): string {
  const fullNames = fullNamesIn(plainOf(runs), findNames);
  let end = 0;
  const marked = markNames(runs, findNames).map((run) => {
    const start = end;
    end += wordsOfRun(run).length;
    return run.notAName && fullNames.some(([from, to]) => from < end && start < to) ? { ...run, name: {} } : run;
  });
  return plainOf(withGaps(marked, findNames));
}

// fullNamesIn is the twin of findFullNames in pkg/text/markedtext.
function fullNamesIn(text: string, findNames: NameFinder): Range[] {
  const mentions = findNames(text).filter(({ isNickname }) => !isNickname);
  const ranges = mentions.map(({ start, end, name }, i): Range => {
    const previous = mentions[i - 1];
    const sharesOwner = previous?.name.participants?.some((id) => name.participants?.includes(id));
    return [previous && sharesOwner && !text.slice(previous.end, start).trim() ? previous.start : start, end];
  });
  return ranges.filter((range) => /[^\p{L}\p{N}\p{M}]/u.test(text.slice(...range)));
}
