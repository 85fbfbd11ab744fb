// A group's next meeting, or the one in progress, and what the person here can do about it.
import { ask } from "../api";
import type { HomeMeetingJson } from "../gen/tavolo/api/v1/home_pb";
import { may, runs } from "../me";
import { meetingTitle } from "../notetexts";
import { Apology } from "../parts/apology";
import { Phase } from "../parts/badges";
import { OnlinePlace, plainPlace } from "../parts/place";
import { A, Section } from "../parts/screen";
import { isMeeting } from "../record/sessionkind";
import { formatDay } from "../record/weekday";
import { address } from "../route";
import { own } from "../typed";
import { type Key, t, weekdayAndTime } from "../words";
import { Details, Disc, Row } from "./row";
import type { GroupRef, Start } from "./start";
import { isVote } from "./waiting";

export const isRunning = ({ session }: HomeMeetingJson): boolean => session?.phase === "SESSION_PHASE_OPEN";

// A date poll may still move the start.
const startOf = ({ session }: HomeMeetingJson) => (session?.datesOpen ? undefined : session?.startsAt);

export function whenOf(meeting: HomeMeetingJson): string {
  const start = startOf(meeting);
  return start ? weekdayAndTime(start) : t("web/no-date");
}

export function NextMeeting({ start: { view, reload }, group }: { start: Start; group: GroupRef }) {
  const { workspace, initiative } = group;
  const { meetings = [], waiting = [] } = view;
  if (meetings.some(isRunning)) {
    return (
      <Section id="next" title={t("web/home-now")}>
        {meetings.map((meeting, i) => (
          <Running key={meeting.session?.id} meeting={meeting} isNextStep={i === 0 && !waiting.some(isVote)} />
        ))}
      </Section>
    );
  }

  const path = address.initiative(workspace, initiative);
  const next = meetings.find(({ session }) => session?.phase === "SESSION_PHASE_PREPARED");
  const session = next?.session?.id ?? "";
  const facilitates = runs(workspace, initiative);
  const takesPart = !facilitates && may("GRANT_TAKE_PART", workspace, initiative);

  let [label, href]: [Key, string] = ["web/home-propose", `${path}/items/new`];
  if (facilitates && next) [label, href] = ["web/home-invite", `${address.session(workspace, session)}#plan-invite`];
  else if (facilitates) [label, href] = ["web/home-new-meeting", `${path}/meetings/new`];
  const action = (facilitates || takesPart) && (
    <A class="link" href={href}>
      {t(label)}
    </A>
  );

  // Attendance makes no start page read again, so this one waits for its own change.
  const showApology = async (atLeastSequence: string) => {
    await ask("WorkspaceService/GetHome", { only: { ...group, atLeastSequence } });
    reload();
  };

  return (
    <Section id="next" title={t(isMeeting(next?.session) ? "web/next-meeting" : "session_kind/public_event")}>
      {meetings.map((meeting) => (
        <Planned key={meeting.session?.id} meeting={meeting} />
      ))}
      {!next && <p>{t("web/next-none")}</p>}
      {next && (next.excused || (takesPart && startOf(next))) ? (
        <Apology workspace={workspace} session={session} excused={next.excused} done={showApology}>
          {action}
        </Apology>
      ) : (
        action
      )}
    </Section>
  );
}

export function Running({ meeting, isNextStep }: { meeting: HomeMeetingJson; isNextStep?: boolean }) {
  const { workspace = "", session = {} } = meeting;
  return (
    <>
      <Row
        href={address.session(workspace, session.id ?? "")}
        mark={<Disc icon="i-calendar" />}
        heading={t("web/home-running")}
        button={isNextStep ? t("web/next-go") : undefined}
      >
        <Details parts={[own(meetingTitle(session)), plainPlace(session.place)]} />
      </Row>
      <OnlinePlace place={session.place} />
    </>
  );
}

function Planned({ meeting }: { meeting: HomeMeetingJson }) {
  const { workspace = "", session: { id = "", title = "", untitled, place, phase } = {} } = meeting;
  const start = startOf(meeting);
  return (
    <>
      <Row
        href={address.session(workspace, id)}
        mark={start && <Day at={Date.parse(start)} />}
        heading={whenOf(meeting)}
      >
        <span>
          <Details parts={[!untitled && own(title), plainPlace(place)]} />{" "}
          {phase === "SESSION_PHASE_CALLED_OFF" && <Phase phase={phase} />}
        </span>
      </Row>
      <OnlinePlace place={place} />
    </>
  );
}

function Day({ at }: { at: number }) {
  return (
    <span class="day" aria-hidden="true">
      <b>{formatDay(at, { day: "numeric" })}</b> {formatDay(at, { month: "short" })}
    </span>
  );
}
