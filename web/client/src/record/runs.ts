// A text with its marks is a list of runs (docs/rules/notes.md). Offsets count the UTF-16 units of its plain form.
import type { TextRunJson } from "../gen/tavolo/command/v1/text_pb";

export type Run = TextRunJson;

// What stands for a name that the writer cannot read.
export const gap = "[…]";

export const wordsOfRun = ({ text = "", name }: Run): string => text || (name ? gap : "");

export const plainOf = (runs: Run[]): string => runs.map(wordsOfRun).join("");

// sliceRuns keeps a name that the writer cannot read in the slice in which it begins.
export function sliceRuns(runs: Run[], from: number, to = Number.POSITIVE_INFINITY): Run[] {
  let end = 0;
  return runs.flatMap((run) => {
    const start = end;
    end += wordsOfRun(run).length;
    if (!run.text) return run.name && start >= from && start < to ? [run] : [];

    const text = run.text.slice(Math.max(0, from - start), Math.max(0, to - start));
    return text ? [{ ...run, text }] : [];
  });
}

const marksOf = ({ name, notAName, bold, link, keptOut }: Run): string =>
  JSON.stringify([name && [name.participants ?? [], !!name.nickname], !!notAName, !!bold, link || "", !!keptOut]);

// joinRuns merges neighbours that have the same marks, and drops empty runs.
export function joinRuns(runs: Run[]): Run[] {
  const joined: Run[] = [];
  for (const run of runs) {
    const last = joined.at(-1);
    if (last?.text && run.text && marksOf(last) === marksOf(run)) {
      joined[joined.length - 1] = { ...last, text: last.text + run.text };
    } else if (run.text || run.name) {
      joined.push(run);
    }
  }
  return joined;
}
