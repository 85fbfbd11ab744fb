// Strikes a count of slips whose totals were typed wrongly. The slips are gone by then, so the group votes again.
import { tell } from "../api";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { Here } from "../meeting/here";
import { announce } from "../parts/announce";
import { Button, Form } from "../parts/form";
import { asks } from "../parts/summary";
import { openTasksOf } from "../record/tasks";
import { own } from "../typed";
import { t } from "../words";
import { allowedFor } from "./correctable";
import { closeTool, opens } from "./tool";

export function OfferMiscount({ here, d }: { here: Here; d: DecisionViewJson }) {
  if (!d.charter?.onSlips || !allowedFor(here, d).removal) return null;
  return (
    <Button look="small" onClick={opens("miscount", { item: d.item, changes: d.id })}>
      {t("web/miscount")}
    </Button>
  );
}

export function Miscount({ here: { workspace, view }, d }: { here: Here; d: DecisionViewJson }) {
  const strike = async () => {
    await tell("DecisionService/StrikeDecision", { workspace, decision: d.id ?? "", miscounted: true });
    announce({ key: "web/miscount-done" });
    closeTool();
  };

  return (
    <Form action={t("web/miscount-strike")} send={strike}>
      <p class="text">
        <b>{own(asks(d))}</b>
      </p>
      <p>
        {t("web/miscount-what")} {openTasksOf(view, d).length > 0 && t("web/miscount-drops-tasks")}
      </p>
    </Form>
  );
}
