// Who is at this device, and what they may do. The gateway decides; this only keeps buttons away that would be refused.
import { batch, signal } from "@preact/signals";
import { ask, me } from "./api";
import { go, initiativeOf, route, sessionOf } from "./route";
import type { MembershipJson, MeViewJson } from "./gen/tavolo/api/v1/account_pb";

export { me };

// entered: somebody has just come in here, and is shown the words to come back with.
export const entered = signal(false);

// signedIn tells whether somebody is.
export const signedIn = (): boolean => Boolean(me.value?.account);

// recognise asks who is here. The same answer again changes nothing on the screen.
export async function recognise(): Promise<void> {
  const now = await ask("AccountService/GetMe", {});
  if (JSON.stringify(now) !== JSON.stringify(me.value)) me.value = now;
}

// goAs shows a screen to a person who has just signed in. Both change at once, so that the screen sends no request in
// the name of the previous person.
export function goAs(person: MeViewJson, href: string): void {
  batch(() => {
    go(href, true);
    me.value = person;
  });
}

const rising = ["GRANT_READ", "GRANT_TAKE_PART", "GRANT_FACILITATE", "GRANT_ADMINISTER"] as const;
export type Grant = typeof rising[number];

// membership gives what the person here may do in an initiative, by an own membership or one of the whole workspace; the seat comes from the first.
export function membership(workspace: string, initiative: string): MembershipJson | undefined {
  const of = (me.value?.memberships ?? []).filter((m) => m.workspace === workspace && (!m.initiative || m.initiative === initiative));
  const own = of.find((m) => m.initiative === initiative), whole = of.find((m) => !m.initiative);
  if (!own || !whole) return own ?? whole;
  return rank(whole) > rank(own) ? { ...own, grant: whole.grant! } : own;
}

const rank = (m: MembershipJson): number => rising.indexOf(String(m.grant) as Grant);

// The session that the person here leads for the time being, as "workspace session": on its screens they may what one who facilitates may.
export const leading = signal("");
const leadsHere = (workspace: string, initiative: string): boolean => {
  const r = route.value;
  return (r.screen === "session" || r.screen === "decision") && r.workspace === workspace && initiativeOf(r.id) === initiative && leading.value === `${workspace} ${sessionOf(r.id)}`;
};

// The ended group that the current screen shows, as "workspace initiative". There everyone may only read.
export const readOnly = signal("");

// may tells whether the person here has a grant in an initiative; each grant includes those before it.
export const may = (grant: Grant, workspace: string, initiative: string): boolean => has(grant, workspace, initiative) || grant === "GRANT_FACILITATE" && leadsHere(workspace, initiative);

// runs tells whether they facilitate the initiative itself, and not only one meeting.
export const runs = (workspace: string, initiative: string): boolean => has("GRANT_FACILITATE", workspace, initiative);

// evaluates tells whether they read an initiative only as an evaluator of its department.
export const evaluates = (workspace: string, initiative: string): boolean =>
  !me.value?.administers && membership(workspace, initiative)?.grant === "GRANT_READ" && !membership(workspace, initiative)?.initiative;

function has(grant: Grant, workspace: string, initiative: string): boolean {
  if (grant !== "GRANT_READ" && readOnly.value === `${workspace} ${initiative}`) return false;
  if (me.value?.administers) return true;
  const m = membership(workspace, initiative);
  return m !== undefined && rank(m) >= rising.indexOf(grant);
}

// facilitated lists the groups that the person here belongs to and facilitates.
export const facilitated = (): { workspace: string; initiative: string }[] =>
  (me.value?.memberships ?? []).flatMap(({ workspace = "", initiative = "" }) =>
    initiative && rank(membership(workspace, initiative)!) >= rising.indexOf("GRANT_FACILITATE") ? [{ workspace, initiative }] : []);

// seat gives the pseudonym of the person here in an initiative. Undefined: no seat.
export const seat = (workspace: string, initiative: string): string | undefined => membership(workspace, initiative)?.participant || undefined;
