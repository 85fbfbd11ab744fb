// A prepared meeting without a connection: its agenda, and the one thing that can be done with it.
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { beginMeeting, eveningsAround, keptGroups, leftOpen } from "../offline/copy";
import { BeginButton } from "../meeting/begin";
import { agendaOf } from "../meeting/here";
import { meetingTitle } from "../notetexts";
import { A, Section } from "../parts/screen";
import { titleOf } from "../parts/summary";
import { address } from "../route";
import { own } from "../typed";
import { day, t, weekdayAndTime } from "../words";

export function KeptPlan({ workspace, view }: { workspace: string; view: SessionViewJson }) {
  const { id: session = "", startsAt, place } = view.session ?? {};
  const agenda = agendaOf(view);
  const others = keptGroups()
    .flatMap((group) => eveningsAround(group.workspace, group.initiative).map((e) => ({ ...e, ...group })))
    .filter(({ id }) => id !== session);

  return (
    <>
      <p class="under">{[startsAt && weekdayAndTime(startsAt), place && own(place)].filter(Boolean).join(" · ")}</p>
      <div class="notice know">
        <p>{t("web/copy-plan")}</p>
        {leftOpen(workspace, session).map(({ id, view }) => (
          <p key={id}>{t("web/copy-left-open", { day: day(view.session?.openedAt ?? "") })}</p>
        ))}
      </div>
      <div class="acts">
        <BeginButton
          view={view}
          begin={(onPlannedDay) => void beginMeeting(workspace, session, { isCopy: true, onPlannedDay })}
        />
      </div>
      {agenda.length > 0 && (
        <Section id="agenda" title={t("web/agenda")}>
          <ol>
            {agenda.map((item) => (
              <li key={item.id}>{titleOf(item)}</li>
            ))}
          </ol>
        </Section>
      )}
      {others.length > 0 && (
        <Section id="kept" title={t("web/copy-others")}>
          {others.map(({ id, view, workspace }) => (
            <p key={id}>
              <A class="link" href={address.session(workspace, id)}>
                {own(meetingTitle(view.session))}
              </A>
            </p>
          ))}
        </Section>
      )}
    </>
  );
}
