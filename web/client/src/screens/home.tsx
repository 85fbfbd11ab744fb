// The start page: that of a person's only group, or else a short list of her groups. Visitors read how to enter.
import { ask, useAsked } from "../api";
import { Code } from "../entering/code";
import { GroupStart } from "../home/group";
import { Groups, departments } from "../home/groups";
import { type GroupRef, useStart } from "../home/start";
import { me, signedIn } from "../me";
import { distinct } from "../parts/distinct";
import { Loaded } from "../parts/loaded";
import { Screen, Section } from "../parts/screen";
import { t, withWords } from "../words";
import "../home/home.css";

const found = () => withWords(import("../group/found"), "preparing", "group");

export function Home({ only }: { only?: GroupRef }) {
  const asked = useStart(only);
  const start = asked.data;
  if (!only && me.value && !signedIn()) return <Outside />;
  if (!start) return <Screen kind={t("web/home")} asked={asked} />;
  if (only) return <GroupStart start={start} group={only} />;

  if (start.workspaces.length === 0 && me.value?.administers) {
    return <Loaded file={found}>{(m) => <m.Found done={start.reload} />}</Loaded>;
  }

  const [{ workspace = "", initiative = "" } = {}, another] = start.view.groups ?? [];
  if (!initiative || another) return <Groups start={start} />;
  return <GroupStart key={initiative} start={start} group={{ workspace, initiative }} />;
}

export function Admin() {
  const asked = useAsked("admin", (signal) => ask("WorkspaceService/ListWorkspaces", {}, signal));
  const workspaces = distinct(asked.data?.workspaces ?? []);
  return (
    <div class="start">
      <Screen kind={t("web/home-admin")} asked={asked}>
        <Loaded file={departments}>{(m) => <m.Departments workspaces={workspaces} reload={asked.again} />}</Loaded>
      </Screen>
    </div>
  );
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
