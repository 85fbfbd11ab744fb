// Who is in the room; coming and going; and, for whoever facilitates, the way to mark others.
import { useState } from "preact/hooks";
import { Button } from "../parts/form";
import { Loaded } from "../parts/loaded";
import { called } from "../parts/people";
import { Empty } from "../parts/screen";
import { t } from "../words";
import { Trouble, useDoing } from "./doing";
import { SeatYourself } from "./floor";
import type { Here } from "./here";
import { Missing } from "./lead";
import { PeopleList } from "./people";

const more = () => import("./marking");

export function Presence({ here }: { here: Here }) {
  const { seats = [] } = here.view, [marking, setMarking] = useState(false);
  const there = seats.filter((s) => s.present), own = seats.find((s) => s.participant === here.mine);
  return (
    <>
      {!here.closed && there.length > 0 && <p>{t("web/room-there-n", { n: there.length })}</p>}
      {own?.namesake ? <p>{t("web/room-namesake", { name: called(own) })}</p> : null}
      {seats.length === 0 ? <Empty>{t("web/nobody-there")}</Empty> : <PeopleList here={here} />}
      {!here.closed && (
        <div class="acts">
          {here.takesPart && (here.present ? <OwnPresence here={here} /> : <SeatYourself here={here} />)}
          <Missing here={here} />
          {here.facilitates && <Button look="plain" expanded={marking} onClick={() => setMarking(!marking)}>{t("web/room-mark")}</Button>}
        </div>
      )}
      {!here.closed && here.facilitates && marking && <Loaded file={more}>{(m) => <m.Marking here={here} />}</Loaded>}
    </>
  );
}

export const OwnPresence = ({ here }: { here: Here }) => <><Afar here={here} /><Leave here={here} /></>;

// Afar is for who chose wrongly when they sat down, or went home and stays on the telephone: a round calls first, every second time, who is not in the room.
function Afar({ here }: { here: Here }) {
  const doing = useDoing(), own = here.all.get(here.mine ?? ""), elsewhere = here.view.seats?.find((s) => s.participant === here.mine)?.elsewhere ?? false;
  const offices = here.facilitates ? own?.offices ?? [] : []; // who facilitates gives offices
  const change = () => void doing.tell("SessionService/SeatParticipants", { workspace: here.workspace, session: here.session, seats: [{ participant: here.mine ?? "", offices, elsewhere: !elsewhere, ...(own?.cameAt && { cameAt: own.cameAt }) }] });
  return (
    <>
      <Button look="small" busy={doing.busy} onClick={change}>{t(elsewhere ? "web/room-now-inside" : "web/room-now-afar")}</Button>
      <Trouble of={doing} all={here.all} />
    </>
  );
}

function Leave({ here }: { here: Here }) {
  const doing = useDoing();
  return (
    <>
      <Button look="small" busy={doing.busy} onClick={() => void doing.tell("SessionService/UnseatParticipant", { workspace: here.workspace, session: here.session, participant: here.mine ?? "" })}>{t("web/room-i-leave")}</Button>
      <Trouble of={doing} all={here.all} />
    </>
  );
}
