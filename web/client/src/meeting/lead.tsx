// Who leads the meeting, where that is not the usual facilitator. The rest of it is loaded on demand.
import { useState } from "preact/hooks";
import { Button } from "../parts/form";
import { Loaded } from "../parts/loaded";
import { t, withWords } from "../words";
import type { Here } from "./here";

export const more = () => withWords(import("./leading"), "leading");

// WhoLeads is there when somebody leads who does not run the initiative, when somebody asks to, or when something waits for whoever leads.
export function WhoLeads({ here }: { here: Here }) {
  const { lead, waiting = [] } = here.view;
  if (here.closed || !lead?.participant && !lead?.asks?.length && !(here.facilitates && waiting.length > 0)) return null;
  return <Loaded file={more}>{(m) => <m.Leading here={here} />}</Loaded>;
}

// Missing is for when whoever leads is not there: the first step to ask the others.
export function Missing({ here }: { here: Here }) {
  const [open, set] = useState(false);
  if (here.facilitates || !here.present || !here.takesPart || (here.view.lead?.asks ?? []).some((a) => a.participant === here.mine)) return null;
  return (
    <>
      <Button look="small" expanded={open} onClick={() => set(!open)}>{t("web/lead-missing")}</Button>
      {open && <Loaded file={more}>{(m) => <m.AskToLead here={here} close={() => set(false)} />}</Loaded>}
    </>
  );
}
