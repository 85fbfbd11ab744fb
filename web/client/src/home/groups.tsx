// The start page of a person with several groups, or with none.
import { GroupCards, OwnWords } from "../entering/cards";
import { runs } from "../me";
import { LiveNote } from "../parts/livenote";
import { Loaded } from "../parts/loaded";
import { Empty, Screen } from "../parts/screen";
import { isMeeting } from "../record/sessionkind";
import { address } from "../route";
import { own } from "../typed";
import { t } from "../words";
import { Running, isRunning, whenOf } from "./meetings";
import { More, oversees } from "./more";
import { Notices } from "./notices";
import { Details, Row } from "./row";
import { type GroupRef, type Start, groupTitle, isIn, waitingIn } from "./start";
import { Entry, isVote } from "./waiting";

export const departments = () => import("./departments");

export function Groups({ start }: { start: Start }) {
  const { groups = [] } = start.view;
  const hasOnlyDepartments = groups.length === 0 && oversees();

  return (
    <div class="start">
      <Screen kind={t(hasOnlyDepartments ? "web/home" : "web/home-groups")}>
        <Notices start={start} />
        {hasOnlyDepartments ? (
          <Loaded file={departments}>{(m) => <m.Departments {...start} />}</Loaded>
        ) : groups.length === 0 ? (
          <Empty>{t("web/home-nowhere")}</Empty>
        ) : (
          <ul class="rows part">
            {groups.map(({ workspace = "", initiative = "", ended = false }) => (
              <Group key={`${workspace} ${initiative}`} start={start} group={{ workspace, initiative }} ended={ended} />
            ))}
          </ul>
        )}
        <OwnWords />
        <More start={start} />
        {groups.length > 0 && <LiveNote />}
      </Screen>
    </div>
  );
}

// Group only counts what waits, but shows what cannot wait: a meeting in progress, a vote, and a person at the door.
function Group({ start, group, ended }: { start: Start; group: GroupRef; ended: boolean }) {
  const { workspace, initiative } = group;
  const title = groupTitle(start, group);
  const waiting = waitingIn(start, group);
  const meetings = (start.view.meetings ?? []).filter((m) => isIn(group, m.workspace, m.session?.id));
  const next = meetings.find((m) => m.session?.phase === "SESSION_PHASE_PREPARED" && isMeeting(m.session));
  const department = start.workspaces.length > 1 && own(start.workspaces.find((w) => w.id === workspace)?.name ?? "");

  return (
    <li>
      <Row href={address.initiative(workspace, initiative)} heading={title}>
        <Details
          parts={[ended && t("web/home-ended"), next && `${t("web/next-meeting")}: ${whenOf(next)}`, department]}
        />{" "}
        {waiting.length > 0 && <span class="status wait i-wait">{t("web/home-waiting-n", { n: waiting.length })}</span>}
      </Row>
      {meetings.filter(isRunning).map((meeting) => (
        <Running key={meeting.session?.id} meeting={meeting} />
      ))}
      {waiting.filter(isVote).map((entry) => (
        <Entry key={entry.id} entry={entry} />
      ))}
      {!ended && runs(workspace, initiative) && <GroupCards {...group} title={title} />}
    </li>
  );
}
