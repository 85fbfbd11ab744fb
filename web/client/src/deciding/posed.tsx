// A decision before its vote. Everyone reads the charter while it is being written. After the session has closed, the
// vote can no longer be opened.
import { useState } from "preact/hooks";
import { Begin, several } from "../choosing/later";
import { runs } from "../me";
import { Act } from "../meeting/doing";
import { LazyFold } from "../parts/lazyfold";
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
  const rule = <Rule desk={desk} power />;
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
      {d.charter?.rule && (desk.folded ? <LazyFold title={t("web/rule-of-this")}>{rule}</LazyFold> : rule)}
    </>
  );
}
