// Shows on every device of a person that their account will be deleted, and when, and lets them stop it.
import { ask } from "../api";
import { me } from "../me";
import { announce } from "../parts/announce";
import { Notice, SendButton } from "../parts/form";
import { dayAndTime, t } from "../words";

// Leaving shows the time of the deletion and the button that stops it.
export function Leaving() {
  const why = me.value?.forgottenBecause;
  const when = dayAndTime(me.value?.forgottenAt ?? "");
  const isOfSeat = me.value?.forgottenSeat;
  const stay = async () => {
    me.value = await ask("AccountService/Stay", {});
    announce({ key: "web/forget-stayed" });
  };
  return (
    <Notice>
      <p>
        <strong>{t(isOfSeat ? "web/forget-seat-when" : "web/forget-when", { when })}</strong>
      </p>
      {isOfSeat && <p>{t("web/forget-seat-why")}</p>}
      {me.value?.forgottenUnused && <p>{t("web/forget-unused")}</p>}
      {why && (
        <p>
          {t("web/forget-why")} <span class="text">{why}</span>
        </p>
      )}
      <SendButton look="main" send={stay}>
        {t("web/forget-stay")}
      </SendButton>
    </Notice>
  );
}
