// Asks the private questions during a session.
import { useState } from "preact/hooks";
import { PrivateStep } from "../entering/private";
import { postponed, useUnasked } from "../entering/unasked";
import { Button } from "../parts/form";
import { t } from "../words";
import type { Here } from "./here";

export function ForWhom({ here, sidesCount, close }: { here: Here; sidesCount?: boolean; close?: () => void }) {
  const done = () => {
    postponed.value = [...postponed.value, here.mine];
    close?.();
  };
  return <PrivateStep key={here.mine} member={here} unasked={useUnasked(here)} sidesCount={sidesCount} done={done} />;
}

// Beforehand opens the form while there is no vote. It stands below the main button, so that it moves nothing. The
// ballot asks the questions by itself.
export function Beforehand({ here }: { here: Here }) {
  const [open, turn] = useState(false);
  return (
    <div class="beforehand">
      <Button look="plain" expanded={open} onClick={() => turn(!open)}>
        {t("web/private")}
      </Button>{" "}
      <span class="note">{t("web/capacity-can-skip")}</span>
      {open && <ForWhom here={here} close={() => turn(false)} />}
    </div>
  );
}
