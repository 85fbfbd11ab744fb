// The participants of a session. Neighbours see the screen, so no one stands under a side.
import type { ParticipantViewJson, SideViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Many } from "../parts/many";
import { called } from "../parts/people";
import { constituency, label, t } from "../words";
import { type Here, showsSide } from "./here";

export function PeopleList({ here }: { here: Here }) {
  const { seats = [], sides = [] } = here.view;
  return (
    <div class="people">
      <div>
        <Many all={seats} name={called}>
          {(some) => (
            <ul class="persons">
              {some.map((p) => (
                <Person key={p.participant} here={here} p={p} />
              ))}
            </ul>
          )}
        </Many>
      </div>
      {here.closed && sides.length > 0 && (
        <div>
          <h3 class="h6">{t("web/sides")}</h3>
          <PeopleBySide sides={sides} />
        </div>
      )}
    </div>
  );
}

export function PeopleBySide({ sides }: { sides: SideViewJson[] }) {
  return (
    <ul class="persons">
      {sides.map((s) => (
        <li key={s.constituency}>
          {constituency(s.constituency)} <span class="n">{t("web/people-n", { n: s.people ?? 0 })}</span>
        </li>
      ))}
    </ul>
  );
}

function Person({ here, p }: { here: Here; p: ParticipantViewJson }) {
  const hasLeft = !here.closed && !p.present;
  const notes = [
    showsSide(here, p) && p.constituency && constituency(p.constituency),
    ...(p.offices ?? []).map((office) => label("office", office)),
    showsSide(here, p) && p.employedByDepartment && t("web/employed"),
    p.elsewhere && p.present && t("web/elsewhere"),
    p.absent ? t(here.closed ? "web/is-away" : "web/room-away") : hasLeft && t("web/has-left"),
  ];

  return (
    <li class={hasLeft ? "left" : undefined}>
      <span class="who">{called(p)}</span>
      {notes.filter(Boolean).map((note) => (
        <span key={note} class="note">
          {note}
        </span>
      ))}
    </li>
  );
}
