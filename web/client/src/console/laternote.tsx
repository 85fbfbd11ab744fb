// One card for everything that arrived after the minutes were approved, in the meeting's page and beside its minutes.
import { newEntry, unsentEntries, workspaceOf } from "../offline/entries";
import { type Unsent, outbox } from "../offline/outbox";
import { Button } from "../parts/form";
import { uuid } from "../uuid";
import { t } from "../words";
import { laterParagraphs, wordsOf } from "./laterwords";

const paragraphsOf = (entries: Unsent[]) => laterParagraphs(entries, (counts) => t("web/tally", counts));

function drop(entries: Unsent[]): void {
  for (const { id } of entries) outbox().drop(id);
}

// The note enters the outbox before its entries leave, so that no word is lost in between. It is sent as waiting,
// because the server takes only dated entries from a former stand-in.
function addAsLaterNote(workspace: string, session: string, entries: Unsent[]): void {
  for (const paragraph of paragraphsOf(entries)) {
    const request = { workspace, session, item: "later", edits: [{ ...paragraph, paragraph: uuid(), after: "last" }] };
    outbox().add({ ...newEntry(session, "SessionService/TakeNotes", request, wordsOf(paragraph)), state: "waiting" });
  }
  drop(entries);
}

export function LaterNote({ session }: { session: string }) {
  const entries = unsentEntries(session).filter((entry) => entry.refused);
  const paragraphs = paragraphsOf(entries);
  const [first] = entries;
  if (!first) return null;

  const discard = () => (paragraphs.length === 0 || confirm(t("web/later-drop-sure"))) && drop(entries);
  return (
    <section class="panel stack close on-screen later-note" aria-labelledby="later-note">
      <h2 id="later-note">{t("web/later-title")}</h2>
      <p>{t(paragraphs.length > 0 ? "web/later-words" : "web/later-no-words")}</p>
      {paragraphs.map((paragraph, i) => (
        <p key={String(i)} class="text">
          {wordsOf(paragraph)}
        </p>
      ))}
      <div class="acts">
        {paragraphs.length > 0 && (
          <Button onClick={() => addAsLaterNote(workspaceOf(first), session, entries)}>{t("web/later-add")}</Button>
        )}
        <Button look="plain" onClick={discard}>
          {t("web/later-drop")}
        </Button>
      </div>
    </section>
  );
}
