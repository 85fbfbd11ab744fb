// Lets a facilitator confirm on her start page that a meeting which ended by itself is over.
import { tell } from "../api";
import type { HomeEntryJson } from "../gen/tavolo/api/v1/home_pb";
import { Button, Refused, useSending } from "../parts/form";
import { t } from "../words";

export function ConfirmEnd({ entry: { workspace = "", id = "" } }: { entry: HomeEntryJson }) {
  const sending = useSending();
  const confirm = () => sending.send(() => tell("SessionService/CloseSession", { workspace, session: id }));
  return (
    <div class="stack tight">
      <p class="hint">{t("web/ended-itself-what")}</p>
      <div class="acts">
        <Button look="plain" busy={sending.busy} onClick={() => void confirm()}>
          {t("web/ended-itself-yes")}
        </Button>
      </div>
      <Refused sending={sending} />
    </div>
  );
}
