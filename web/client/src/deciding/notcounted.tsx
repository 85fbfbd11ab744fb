// The notice about a choice that was not confirmed before the vote ended.
import { Button } from "../parts/form";
import { t } from "../words";

export function NotCounted({ changes, leads, dismiss }: { changes: boolean; leads: string; dismiss: () => void }) {
  return (
    <div class="trouble" role="alert">
      <p>
        <strong>{t("web/unconfirmed")}</strong> {t(changes ? "web/unconfirmed-changes" : "web/unconfirmed-first")}
      </p>
      <p>{t("web/unconfirmed-do", { who: leads })}</p>
      <Button look="small" onClick={dismiss}>
        {t("web/vote-understood")}
      </Button>
    </div>
  );
}
