// Leads from words such as "we take note" to the sheet of an outside decision.
import { Button, Notice } from "../parts/form";
import { t } from "../words";

// Only a question depends on these words, never the kind.
const takesNote = /\b(prend\w+|pres[oa]) (d.)?atto\b|\b(tak\w+|took) note\b/i;

export function TakesNote({ wording, toElsewhere }: { wording: string; toElsewhere: (wording: string) => void }) {
  if (!takesNote.test(wording)) return null;
  return (
    <Notice>
      <p>{t("web/agree-takes-note")}</p>
      <Button look="small" onClick={() => toElsewhere(wording)}>
        {t("web/agree-takes-note-yes")}
      </Button>
    </Notice>
  );
}
