// The unsent words of a meeting that Tavolo does not have, as after a restore from an earlier backup.
import { laterParagraphs, wordsOf } from "../console/laterwords";
import { unsentEntries } from "../offline/entries";
import { outbox } from "../offline/outbox";
import { copy } from "../parts/copy";
import { Button } from "../parts/form";
import { t } from "../words";

const field = "lost-words";
const [minRows, maxRows] = [6, 20];

export function LostNotes({ session }: { session: string }) {
  const entries = unsentEntries(session);
  const lines = laterParagraphs(entries, (counts) => t("web/tally", counts)).map(wordsOf);
  if (entries.length === 0) return null;

  const discard = () => {
    if (lines.length > 0 && !confirm(t("web/later-drop-sure"))) return;
    for (const { id } of entries) outbox().drop(id);
  };
  const discardButton = (
    <Button look="plain" onClick={discard}>
      {t("web/later-drop")}
    </Button>
  );
  if (lines.length === 0) return <div class="acts">{discardButton}</div>;

  return (
    <section class="panel stack close" aria-labelledby="lost-title">
      <h2 id="lost-title">{t("web/lost-title")}</h2>
      <label for={field}>{t("web/lost-words")}</label>
      <textarea id={field} readOnly rows={Math.min(maxRows, minRows + lines.length)} value={lines.join("\n")} />
      <div class="acts">
        <Button onClick={() => void copy(field, "web/lost-copied", "web/lost-selected")}>{t("web/lost-copy")}</Button>
        {discardButton}
      </div>
    </section>
  );
}
