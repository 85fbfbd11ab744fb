// A group's next meeting, or the one in progress, and what the person here can do about it.
import { ask, tell } from "../api";
import type { HomeMeetingJson } from "../gen/tavolo/api/v1/home_pb";
import { may, runs, seat } from "../me";
import { meetingTitle } from "../notetexts";
import { Phase } from "../parts/badges";
import { Button, Refused, useSending } from "../parts/form";
import { A, Section } from "../parts/screen";
import { formatDay } from "../parts/weekday";
import { address } from "../route";
import { own } from "../typed";
import { t, weekdayAndTime } from "../words";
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
  const facilitates = runs(workspace, initiative);
  const takesPart = !facilitates && may("GRANT_TAKE_PART", workspace, initiative);
  return (
    <Section id="next" title={t("web/next-meeting")}>
      {meetings.map((meeting) => (
        <Planned key={meeting.session?.id} meeting={meeting} />
      ))}
      {!next && <p>{t("web/next-none")}</p>}
      <div role="status">{next?.excused && <span class="status go i-check">{t("web/home-excused")}</span>}</div>
      <div class="in-a-row text-buttons">
        {facilitates && (
          <A
            class="link"
            href={next ? `${address.session(workspace, next.session?.id ?? "")}#plan-invite` : `${path}/meetings/new`}
          >
            {t(next ? "web/home-invite" : "web/home-new-meeting")}
          </A>
        )}
        {takesPart && (
          <a class="link" href={`${path}/items/new`}>
            {t("web/home-propose")}
          </a>
        )}
        {next && (next.excused || (takesPart && startOf(next))) && (
          <Apology group={group} meeting={next} done={reload} />
        )}
      </div>
    </Section>
  );
}

export function Running({ meeting, isNextStep }: { meeting: HomeMeetingJson; isNextStep?: boolean }) {
  const { workspace = "", session = {} } = meeting;
  return (
    <Row
      href={address.session(workspace, session.id ?? "")}
      mark={<Disc icon="i-calendar" />}
      heading={t("web/home-running")}
      button={isNextStep ? t("web/next-go") : undefined}
    >
      <Details parts={[own(meetingTitle(session)), session.place && own(session.place)]} />
    </Row>
  );
}

function Planned({ meeting }: { meeting: HomeMeetingJson }) {
  const { workspace = "", session: { id = "", title = "", untitled, place, phase } = {} } = meeting;
  const start = startOf(meeting);
  return (
    <Row href={address.session(workspace, id)} mark={start && <Day at={Date.parse(start)} />} heading={whenOf(meeting)}>
      <span>
        <Details parts={[!untitled && own(title), place && own(place)]} />{" "}
        {phase === "SESSION_PHASE_CALLED_OFF" && <Phase phase={phase} />}
      </span>
    </Row>
  );
}

function Day({ at }: { at: number }) {
  return (
    <span class="day" aria-hidden="true">
      <b>{formatDay(at, { day: "numeric" })}</b> {formatDay(at, { month: "short" })}
    </span>
  );
}

function Apology({ group, meeting, done }: { group: GroupRef; meeting: HomeMeetingJson; done: () => void }) {
  const { workspace, initiative } = group;
  const { session: { id: session = "" } = {}, excused = false } = meeting;
  const participant = seat(workspace, initiative);
  const sending = useSending();
  if (!participant) return null;

  // Attendance makes no start page read again, so this one waits for its own change.
  const send = async () => {
    const seats = [{ participant, absent: true, excused: !excused, apologyWithdrawn: excused }];
    const { sequence = "0" } = await tell("SessionService/SeatParticipants", { workspace, session, seats });
    await ask("WorkspaceService/GetHome", { only: { ...group, atLeastSequence: sequence } });
    done();
  };

  return (
    <div>
      <Button look="plain" busy={sending.busy} onClick={() => void sending.send(send)}>
        {t(excused ? "web/home-can-come" : "web/home-cannot-come")}
      </Button>
      <Refused sending={sending} />
    </div>
  );
}
