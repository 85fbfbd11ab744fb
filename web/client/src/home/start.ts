// The data of the start pages: one query, which is asked again when a group changes.
import { useEffect, useState } from "preact/hooks";
import { type Asked, ask, useAsked } from "../api";
import type {
  HomeChangeJson,
  HomeEntryJson,
  HomeGroupJson,
  HomeScopeJson,
  HomeViewJson,
} from "../gen/tavolo/api/v1/home_pb";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { follow } from "../live";
import { me, recognise, signedIn } from "../me";
import { distinct } from "../parts/distinct";
import { isAsked, isPutOff } from "../parts/influence";
import { initiativeOf, sessionOf } from "../route";
import { own } from "../typed";

export interface Start {
  workspaces: WorkspaceViewJson[];
  view: HomeViewJson;
  reload: () => void;
}

export interface GroupRef {
  workspace: string;
  initiative: string;
}

const maxFollowed = 30; // a live connection follows at most 32 documents

export function useStart(only: HomeScopeJson | undefined): Asked<Start | undefined> {
  const [turn, setTurn] = useState(0);
  const reload = () => setTurn((n) => n + 1);

  const asked = useAsked<Start | undefined>(`home ${turn} ${JSON.stringify(me.value?.memberships)}`, async (signal) => {
    if (me.value === undefined) await recognise();
    if (!only && !signedIn()) return undefined;

    // A person who has left their only group may send neither query.
    if (!only && !me.value?.administers && !me.value?.memberships?.length) return { workspaces: [], view: {}, reload };

    const [list, view] = await Promise.all([
      ask("WorkspaceService/ListWorkspaces", {}, signal),
      ask("WorkspaceService/GetHome", { asShown: true, ...(only && { only }) }, signal),
    ]);
    return { workspaces: distinct(list.workspaces ?? []), view, reload };
  });
  useChanges(asked.data?.view.groups ?? [], reload);
  return asked;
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

export function groupTitle({ workspaces }: Start, { workspace, initiative }: GroupRef): string {
  const groups = workspaces.find((w) => w.id === workspace)?.initiatives ?? [];
  return own(groups.find((g) => g.id === initiative)?.title || initiative);
}

export const isIn = (group: GroupRef, workspace = "", id = ""): boolean =>
  workspace === group.workspace && initiativeOf(id) === group.initiative;

// waitingIn returns one entry for each row: a letter has one for all its requests, and minutes have one for all their
// agreements. It also applies what only this device knows, which is what the person has answered in secret or put off.
export function waitingIn({ view }: Start, group: GroupRef): HomeEntryJson[] {
  const entries = (view.waiting ?? []).filter(({ workspace, id }) => isIn(group, workspace, id));
  const unanswered = entries.filter(({ agreement }) => agreement && agreement.confirmed === undefined);

  return entries.filter((entry) => {
    switch (entry.kind) {
      case "HOME_ENTRY_KIND_AGREEMENT":
        return entry === unanswered.find(({ id = "" }) => sessionOf(id) === sessionOf(entry.id ?? ""));
      case "HOME_ENTRY_KIND_REQUEST":
        return entry.letterRequests;
      case "HOME_ENTRY_KIND_INFLUENCE":
        return isAsked(entry.id ?? "");
      case "HOME_ENTRY_KIND_UNASKED_MEMBERS":
        return !isPutOff(entry.id ?? "");
      default:
        return true;
    }
  });
}
