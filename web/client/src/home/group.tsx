// A group's start page: the next meeting, what waits for the person here, and what came of the group's requests. Until
// the group has a meeting, its facilitator gets the first steps.
import { useLayoutEffect } from "preact/hooks";
import { OwnWords } from "../entering/cards";
import { may, runs, seat } from "../me";
import { onlyGroup } from "../parts/frame";
import { LiveNote } from "../parts/livenote";
import { Loaded } from "../parts/loaded";
import { Screen } from "../parts/screen";
import { address } from "../route";
import { t, withWords } from "../words";
import { NextMeeting } from "./meetings";
import { More } from "./more";
import { News, Requests } from "./news";
import { Notices } from "./notices";
import { Disc, Row } from "./row";
import { type GroupRef, type Start, groupTitle, waitingIn } from "./start";
import { Waiting } from "./waiting";

const checklist = () => withWords(import("../group/checklist"), "preparing", "group");
const end = () => import("./ended");

export function GroupStart({ start, group }: { start: Start; group: GroupRef }) {
  const { workspace, initiative } = group;
  const [summary] = start.view.groups ?? []; // an evaluator gets none
  const facilitates = runs(workspace, initiative);
  const hasFirstSteps = facilitates && Boolean(summary?.isNew);
  const path = address.initiative(workspace, initiative);
  useLayoutEffect(() => {
    if (location.pathname === address.home) onlyGroup.value = { workspace, id: initiative };
    return () => {
      onlyGroup.value = undefined;
    };
  }, []);

  // The first steps have their own way to ask in private.
  const entries = waitingIn(start, group).filter((e) => !hasFirstSteps || e.kind !== "HOME_ENTRY_KIND_UNASKED_MEMBERS");
  const waiting = !summary?.ended && <Waiting start={start} group={group} entries={entries} />;
  const takesPart = may("GRANT_TAKE_PART", workspace, initiative);
  const mine = seat(workspace, initiative);

  return (
    <div class="start of-group">
      {hasFirstSteps ? (
        <Loaded file={checklist}>
          {(m) => (
            <m.Checklist {...group}>
              <Notices start={start} />
              {waiting}
            </m.Checklist>
          )}
        </Loaded>
      ) : (
        <Screen kind={groupTitle(start, group)}>
          <Notices start={start} />
          {summary?.ended && <Loaded file={end}>{(m) => <m.Ended {...group} />}</Loaded>}
          {summary && !summary.ended && <NextMeeting start={start} group={group} />}
          {mine && (
            <div class="part to-own-role">
              <Row
                href={`${path}/people/${mine}/year`}
                mark={<Disc icon="i-person" />}
                heading={t("web/home-own-role")}
              />
            </div>
          )}
          {waiting}
        </Screen>
      )}
      <Requests entries={start.view.requests} />
      <News entries={start.view.news} />
      <OwnWords />
      <More
        start={start}
        links={[
          summary?.lastMeeting && [
            "web/home-last-minutes",
            `${address.session(workspace, summary.lastMeeting)}/minutes`,
          ],
          summary && !hasFirstSteps && ["web/home-tasks", `${path}/tasks`],
          takesPart && !hasFirstSteps && ["web/home-documents", `${path}/documents/texts`],
          !hasFirstSteps && ["web/home-roles", `${path}/roles`],
          facilitates && ["web/home-settings", `${path}/settings`],
          facilitates && !summary?.ended && !mine && ["web/home-take-seat", `${path}/settings`],
        ]}
      />
      {summary && <LiveNote />}
    </div>
  );
}
