// Shows on every device of a person that their account will be deleted, and when, and lets them stop it.
import { ask } from "../api";
import { me } from "../me";
import { announce } from "../parts/announce";
import { Button, Notice, Refused, useSending } from "../parts/form";
import { dayAndTime, t } from "../words";

// Leaving shows the time of the deletion and the button that stops it.
export function Leaving() {
  const sending = useSending(),
    why = me.value?.forgottenBecause;
  const stay = () =>
    void sending.send(async () => {
      me.value = await ask("AccountService/Stay", {});
      announce({ key: "web/forget-stayed" });
    });
  return (
    <Notice>
      <p>
        <strong>{t("web/forget-when", { when: dayAndTime(me.value?.forgottenAt ?? "") })}</strong>
      </p>
      {me.value?.forgottenUnused && <p>{t("web/forget-unused")}</p>}
      {why && (
        <p>
          {t("web/forget-why")} <span class="text">{why}</span>
        </p>
      )}
      <Button busy={sending.busy} onClick={stay}>
        {t("web/forget-stay")}
      </Button>
      <Refused sending={sending} />
    </Notice>
  );
}
