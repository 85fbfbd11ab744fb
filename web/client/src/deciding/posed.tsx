// A decision before its vote. Everyone reads the charter while it is being written. After the session has closed, the
// vote can no longer be opened.
import { useState } from "preact/hooks";
import { Begin, several } from "../choosing/later";
import { runs } from "../me";
import { Act } from "../meeting/doing";
import { initiativeOf } from "../route";
import { t } from "../words";
import { type Desk, followsRoom, planned, votes } from "./desk";
import { Lead, Rounds, Rule, Wizard } from "./later";
import { Listed } from "./listing";
import { Proxied } from "./proxied";
import { hasShownUsers } from "./totals";

export function Posed({ desk }: { desk: Desk }) {
  const d = planned(desk.d),
    [changing, setChanging] = useState(false);
  if (changing) {
    const { workspace, session, seats } = desk,
      of = { workspace, session, item: d.item ?? "", close: () => setChanging(false) };
    return (
      <Listed desk={desk}>
        {({ d: posed }) =>
          several(posed) ? (
            <Begin
              {...of}
              users={hasShownUsers(seats, runs(workspace, initiativeOf(session)))}
              voters={seats.filter((s) => s.present).length}
              posed={posed}
            />
          ) : (
            <Wizard {...of} seats={seats} said={[]} posed={posed} />
          )
        }
      </Listed>
    );
  }
  if (desk.over)
    return (
      <>
        <p>{t("web/posed-over")}</p>
        {desk.facilitates && <Lead desk={desk} />}
      </>
    );
  const line = d.electors?.find((e) => e.participant === desk.mine);
  const away =
    desk.takesPart &&
    !desk.seats.some((s) => s.participant === desk.mine && s.present) &&
    (line ? votes(line) : followsRoom(d.charter));
  return (
    <>
      <p>{t(d.charter?.rule || d.standingRule ? "web/posed-what" : "web/posed-no-rule")}</p>
      <Proxied desk={desk} give={away} />
      <Rounds desk={desk} />
      {desk.facilitates && (
        <>
          <div class="acts">
            <Act onClick={() => setChanging(true)}>
              {t(d.charter?.rule ? "web/charter-change" : "web/charter-write")}
            </Act>
          </div>
          <Lead desk={desk} />
        </>
      )}
      {d.charter?.rule && <>{desk.folded ? <Behind desk={desk} /> : <Rule desk={desk} power />}</>}
    </>
  );
}

// Behind shows the charter, and what each constituency can do under it, inside a fold.
function Behind({ desk }: { desk: Desk }) {
  const [open, setOpen] = useState(false);
  return (
    <details class="fold" onToggle={(e) => setOpen(e.currentTarget.open)}>
      <summary>{t("web/rule-of-this")}</summary>
      {open && <Rule desk={desk} power />}
    </details>
  );
}
