// The start page. Visitors read what Tavolo is and how to enter. Everyone else sees what waits for them, their next
// meeting, news, and their groups.
import { useEffect, useState } from "preact/hooks";
import { ask, useAsked } from "../api";
import { Code } from "../entering/code";
import { Left } from "../entering/left";
import { WayBack } from "../entering/wayback";
import type { HomeChangeJson, HomeGroupJson } from "../gen/tavolo/api/v1/home_pb";
import { Groups, type Start, isMember } from "../home/groups";
import { NextMeetings } from "../home/meetings";
import { News } from "../home/news";
import { PrivateQuestions } from "../home/private";
import { Waiting } from "../home/waiting";
import { follow } from "../live";
import { entered, me, recognise, runs, seat, signedIn } from "../me";
import { distinct } from "../parts/distinct";
import { LiveNote } from "../parts/livenote";
import { Loaded } from "../parts/loaded";
import { Screen, Section } from "../parts/screen";
import { t, withWords } from "../words";
import "../home/home.css";

const departments = () => import("../home/departments");
const founding = () => withWords(import("../home/founding"), "preparing", "group");

const maxFollowed = 30; // a live connection follows at most 32 documents

async function loadStart(signal: AbortSignal): Promise<Start | undefined> {
  if (me.value === undefined) await recognise();
  if (!signedIn()) return undefined;

  // A person who has left their only group may send neither query.
  if (!me.value?.administers && !me.value?.memberships?.length) return { workspaces: [], view: {} };

  const [list, view] = await Promise.all([
    ask("WorkspaceService/ListWorkspaces", {}, signal),
    ask("WorkspaceService/GetHome", {}, signal),
  ]);
  return { workspaces: distinct(list.workspaces ?? []), view };
}

export function Home() {
  const [turn, setTurn] = useState(0);
  const reload = () => setTurn((n) => n + 1);
  const asked = useAsked(`home ${turn} ${JSON.stringify(me.value?.memberships)}`, loadStart);
  useChanges(asked.data?.view.groups ?? [], reload);

  if (me.value && !signedIn()) return <Outside />;
  if (asked.data && isFounding(asked.data)) {
    const start = asked.data;
    return <Loaded file={founding}>{(m) => <m.Founding start={start} reload={reload} />}</Loaded>;
  }

  return (
    <div class="start cols">
      <div class="panel">
        <Screen kind={t("web/home-of", { name: me.value?.name ?? "" })} title={t("web/home-waits")} asked={asked}>
          <Left />
          {asked.data && <Warnings start={asked.data} />}
          {asked.data && <Waiting start={asked.data} />}
          {asked.data && <Questions start={asked.data} />}
        </Screen>
      </div>
      {asked.data && <Beside start={asked.data} reload={reload} />}
      {asked.data && <Below start={asked.data} />}
    </div>
  );
}

// isFounding reports whether the installation is empty, or the person's only group still needs its first meeting.
function isFounding({ workspaces, view: { groups = [], waiting = [] } }: Start): boolean {
  const [{ workspace = "", initiative = "", isNew } = {}, another] = groups;
  if (workspaces.length === 0) return me.value?.administers ?? false;
  const isOnlyTask = isNew && !another && waiting.length === 0;
  return Boolean(isOnlyTask && runs(workspace, initiative) && seat(workspace, initiative));
}

// useChanges calls reload when one of the groups changes, and when the person returns to the page.
function useChanges(groups: HomeGroupJson[], reload: () => void): void {
  useEffect(() => {
    const returned = () => {
      if (!document.hidden) reload();
    };
    addEventListener("visibilitychange", returned);
    return () => removeEventListener("visibilitychange", returned);
  }, []);

  const followed = groups.slice(0, maxFollowed);
  useEffect(() => {
    const ends = followed.map(({ workspace = "", initiative, changed }) => {
      let known = Number(changed ?? 0);
      const show = (change: unknown) => {
        const latest = Number((change as HomeChangeJson).changed ?? 0);
        if (latest > known) reload();
        known = latest;
      };
      return follow({ workspace, topic: `home:${initiative}`, since: "0", document: {}, show });
    });

    return () => {
      for (const end of ends) end();
    };
  }, [followed.map((g) => `${g.workspace} ${g.initiative}`).join()]);
}

function Outside() {
  return (
    <Screen kind={t("web/home-title")}>
      <p class="lead">{t("web/home-what")}</p>
      {me.value?.empty && <p class="notice">{t("web/home-first")}</p>}
      <Section id="in" title={t("web/enter")}>
        <Code />
        <p>{t("web/enter-link")}</p>
      </Section>
      <Section id="anyone" title={t("web/for-anyone")}>
        <ul class="plain-list">
          <li>
            <a href="/public">{t("web/public-open")}</a>
          </li>
          <li>
            <a href="/feeds">{t("web/feeds-open")}</a>
          </li>
        </ul>
      </Section>
    </Screen>
  );
}

// Warnings says that a department's record was rewritten, and tells administrators what the server needs.
function Warnings({ start: { workspaces, view } }: { start: Start }) {
  const [kept, setKept] = useState<typeof import("../entering/kept")>();
  useEffect(() => {
    import("../entering/kept").then(setKept, () => {}); // without a connection, the next visit checks
  }, []);

  const list = workspaces.map((workspace) => ({
    workspace,
    initiatives: (view.groups ?? []).filter((g) => g.workspace === workspace.id),
  }));
  return (
    <>
      {kept && <kept.Kept list={list} />}
      {workspaces
        .filter((w) => w.unverified)
        .map((w) => (
          <p key={w.id} class="notice">
            {t("web/unverified", { sequence: w.sequence ?? "0" })}
          </p>
        ))}
    </>
  );
}

const Questions = ({ start }: { start: Start }) =>
  start.view.groups?.map((g) => <PrivateQuestions key={`${g.workspace} ${g.initiative}`} start={start} group={g} />);

const hasGroups = ({ view }: Start): boolean => (view.groups ?? []).length > 0;

// Beside has the ways onward: the next meetings, the person's groups, and the departments that they oversee.
function Beside({ start, reload }: { start: Start; reload: () => void }) {
  const { administers, memberships = [] } = me.value ?? {};
  const oversees = administers || memberships.some((m) => !m.initiative || m.grant !== "GRANT_TAKE_PART");

  return (
    <div class="onward">
      {hasGroups(start) && <NextMeetings start={start} />}
      {(start.view.groups?.some(isMember) || !oversees) && <Groups start={start} />}
      {oversees && (
        <Loaded file={departments}>{(m) => <m.Departments workspaces={start.workspaces} reload={reload} />}</Loaded>
      )}
    </div>
  );
}

// Below has what asks for nothing now.
function Below({ start }: { start: Start }) {
  return (
    <div>
      <News start={start} />
      {!me.value?.hasWayBack && !entered.value && (
        <Section id="way" title={t("web/way")}>
          <WayBack />
        </Section>
      )}
      {hasGroups(start) && <LiveNote />}
    </div>
  );
}
