// Earlier versions left plain texts in the outbox, without marks on the names.
import type { NotebookViewJson } from "../../gen/tavolo/api/v1/notes_pb";
import type { TextJson } from "../../gen/tavolo/command/v1/text_pb";
import { type NameFinder, markNames, nameFinder } from "../../record/recognise";
import type { Outbox } from "./box";
import type { Unsent } from "./unsent";

// The fields of entries whose texts take marks.
const markedFields = ["text", "title", "wording", "otherBody"];

function withMarkedNames(unsent: Unsent, findNames: NameFinder): Unsent {
  const marked = (field: string, text: TextJson) => {
    const isPlain = markedFields.includes(field) && text.clear && !text.runs;
    const runs = isPlain ? markNames([{ text: text.clear ?? "" }], findNames) : [];
    return runs.some((run) => run.name) ? { ...text, runs } : text;
  };
  return { ...unsent, request: JSON.parse(JSON.stringify(unsent.request), marked) };
}

// markReleasedNotes marks the names in the plain texts that wait beside an old copy. That copy alone still knows the name
// of a member who was erased meanwhile, and Tavolo can leave the name out only if it is marked.
export async function markReleasedNotes(outboxOf: (account: string) => Outbox): Promise<void> {
  for (const name of await caches.keys()) {
    const [format, account = "", workspace, session] = name.split(" ");
    const page = format === "notebook-2" && (await caches.match(`/w/${workspace}/s/${session}`, { cacheName: name }));
    const block = page && /id="copy">(.*?)<\/script>/s.exec(await page.text())?.[1];
    if (!block) continue;

    const findNames = nameFinder((JSON.parse(block) as { notebook?: NotebookViewJson }).notebook?.names ?? []);
    outboxOf(account).rewrite((u) => (u.about === `entry:${session}` ? withMarkedNames(u, findNames) : u));
  }
}
