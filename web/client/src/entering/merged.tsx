// The facilitator merged two sign-ins as one person. Both are notified, and each can undo it.
import { ask } from "../api";
import type { MergedSeatJson } from "../gen/tavolo/api/v1/account_pb";
import { me, recognise, seat } from "../me";
import { announce } from "../parts/announce";
import { Button, Notice, Refused, useSending } from "../parts/form";
import { t } from "../words";

export function MergedSeats() {
  return (
    <>
      {(me.value?.mergedSeats ?? []).map((s) => (
        <Merged key={s.participant} s={s} />
      ))}
    </>
  );
}

function Merged({ s }: { s: MergedSeatJson }) {
  const sending = useSending(),
    { workspace = "", initiative = "", participant = "", name = "" } = s;
  const yes = () =>
    void sending.send(async () => {
      me.value = await ask("AccountService/KnowSeat", { workspace, initiative, participant });
    });
  const no = () =>
    void sending.send(async () => {
      const mine = me.value?.memberships?.find((m) => m.workspace === workspace && m.initiative === initiative);
      const from = s.first ? mine?.second : seat(workspace, initiative);
      await ask("AccountService/SplitSeats", { workspace, initiative, participant, from: from ?? "" });
      await recognise();
      announce({ key: "web/merged-split" });
    });
  return (
    <Notice>
      <p>
        {t(s.first ? "web/merged-into" : "web/merged-with", { name, by: s.mergedBy || t("web/card-facilitator") })}{" "}
        {t("web/merged-reads")}
      </p>
      <div class="acts">
        <Button busy={sending.busy} onClick={yes}>
          {t("web/merged-yes")}
        </Button>
        <Button look="away" busy={sending.busy} onClick={no}>
          {t(s.first ? "web/merged-not-me" : "web/merged-no")}
        </Button>
      </div>
      <Refused sending={sending} />
    </Notice>
  );
}
