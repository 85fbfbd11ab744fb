// The paragraph that is being typed. It lies on the device until it is finished, so that a crash loses no key.
import type { ParagraphEditJson } from "../../gen/tavolo/command/v1/notes_pb";
import { me } from "../../me";
import { type Unsent, outbox } from "../outbox";
import { initiativeOf } from "../../route";
import { uuid } from "../../uuid";
import { notesPrefix } from "../store/keys";
import { openStore, store } from "../store/page";
import { newEntry } from "./write";
import { type Paragraph, editsBetween, textOfEdit } from "../../record/paragraphs";

const maxEdits = 100; // in one command

// Draft is what an earlier version stored: the paragraphs that the writer saw, and the field's whole text.
interface Draft {
  base: Paragraph[];
  text: string;
}

interface Meeting {
  workspace: string;
  session: string;
}

export function entriesFor({ workspace, session }: Meeting, item: string, edits: ParagraphEditJson[]): Unsent[] {
  const entries: Unsent[] = [];
  for (let n = 0; n < edits.length; n += maxEdits) {
    const some = edits.slice(n, n + maxEdits);
    const words = some.map(textOfEdit).filter(Boolean).join("\n");
    entries.push(newEntry(session, "SessionService/TakeNotes", { workspace, session, item, edits: some }, words));
  }
  return entries;
}

const ownPrefix = (): string => `${notesPrefix}${me.value?.account ?? ""}:`;

export const draftKey = (session: string, item: string): string => `${ownPrefix()}${session} ${item}`;

// storeDraft stores only the changed paragraphs, so that a crash leaves no other notes on the device.
export function storeDraft(key: string, entries: Unsent[]): void {
  store.set(key, entries.length > 0 ? entries : undefined);
}

// workspaceOf returns undefined unless the person's memberships leave only one.
function workspaceOf(session: string): string | undefined {
  const possible = (me.value?.memberships ?? []).filter((m) => !m.initiative || m.initiative === initiativeOf(session));
  return new Set(possible.map((m) => m.workspace)).size === 1 ? possible[0]?.workspace : undefined;
}

// The edits are plain text, for which the server keeps a paragraph's marks and layout.
function editsOf({ base = [], text = "" }: Draft): ParagraphEditJson[] {
  const plain = (line = "") => ({ runs: [{ text: line }], layout: {} });
  const before = base.map(({ id = "", version = "", text: line }) => ({ id, version, ...plain(line) }));
  const lines = text.split(/[\n\r\v\f\u0085\u2028\u2029]/).map((line) => line.trim());

  return editsBetween(before, lines.filter(Boolean).map(plain), uuid).map(({ layout: _, ...edit }) =>
    edit.text ? { ...edit, text: { clear: textOfEdit(edit) } } : edit,
  );
}

// A Draft lacks its workspace. If that is unknown, the draft waits for its own meeting.
function entriesOfEarlierVersion(field: string, draft: Draft, shown: Meeting | undefined): Unsent[] | undefined {
  const [session = "", item = ""] = field.split(" ");
  const workspace = session === shown?.session ? shown.workspace : workspaceOf(session);
  return workspace ? entriesFor({ workspace, session }, item, editsOf(draft)) : undefined;
}

// sendDrafts sends what the person was typing, in any meeting, when the browser crashed or the battery ran out.
export function sendDrafts(shown?: Meeting): void {
  for (const key of store.keys(ownPrefix())) {
    const draft = store.get<Unsent[] | Draft>(key) ?? [];
    const entries = Array.isArray(draft) ? draft : entriesOfEarlierVersion(key.slice(ownPrefix().length), draft, shown);
    if (!entries) continue;

    for (const entry of entries) outbox().add({ ...entry, state: "waiting" });
    storeDraft(key, []);
  }
}

// sendDraftsOnce is for a page without a notebook. While another window has the focus, a draft may still be typed there.
export async function sendDraftsOnce(isTypedHere = () => false): Promise<void> {
  await openStore();
  const send = () => isTypedHere() || sendDrafts();
  if (document.hasFocus()) send();
  else addEventListener("focus", () => store.refresh().then(send), { once: true });
}
