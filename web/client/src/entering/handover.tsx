// The offer to administer in another person's place, as its giver and her successor see it.
import { ask } from "../api";
import type { HandoverJson } from "../gen/tavolo/api/v1/handover_pb";
import { me } from "../me";
import { announce } from "../parts/announce";
import { Button, Refused, useSending } from "../parts/form";
import { t } from "../words";
import "./cards.css";

export function Handover({ offer: { giver = "", name = "", installation } }: { offer: HandoverJson }) {
  const sending = useSending();
  const isGiver = giver === me.value?.account;
  const answer = (accept: boolean) =>
    void sending.send(async () => {
      me.value = await ask("AccountService/AnswerHandover", { giver, accept });
      announce({ key: accept ? "web/handover-accepted" : "web/handover-ended" });
    });

  const question = installation ? "web/handover-installation" : "web/handover-department";
  const duties = installation ? "web/handover-installation-what" : "web/handover-department-what";
  return (
    <div class="waiting-card">
      <p>
        <b>{t(isGiver ? "web/handover-waits" : question, { name })}</b>
      </p>
      <p>{t(isGiver ? "web/handover-waits-what" : duties, { name })}</p>
      <div class="acts">
        {!isGiver && (
          <Button look="plain" busy={sending.busy} onClick={() => answer(true)}>
            {t("web/handover-accept")}
          </Button>
        )}
        <Button look="plain" busy={sending.busy} onClick={() => answer(false)}>
          {t(isGiver ? "web/handover-withdraw" : "web/handover-decline")}
        </Button>
      </div>
      <Refused sending={sending} />
    </div>
  );
}
