// The questions of decisions and the titles of items, by their full ids: what findings and figures point at is an id.
import { ask } from "../api";
import { wordingInLanguage } from "../gaps";
import type { EvidencePeriodJson, GetFiguresResponseJson, ListRoleLedgerRequestJson } from "../gen/tavolo/api/v1/evidence_pb";
import { initiativeOf } from "../route";

// A few of them at a time would be more requests than all of them at once; what is not there is said by its id.
export async function questions(workspace: string, then: Pick<EvidencePeriodJson, "asOf" | "knownAt">, signal: AbortSignal): Promise<Map<string, string>> {
  const { decisions = [] } = await ask("RoleService/ListRoles", { workspace, who: "users:strict", ...then }, signal);
  return new Map(decisions.map((d) => [`${d.initiative}:${d.session}:${d.id}`, wordingInLanguage(d.summary?.wording)]));
}

// hasVotes tells whether anyone voted. For a reader who gets no figures of votes, only the decisions can tell.
export async function hasVotes(f: GetFiguresResponseJson, { period, ...filter }: ListRoleLedgerRequestJson, signal: AbortSignal): Promise<boolean> {
  if (f.pivotal?.of || f.success?.of || f.withPower) return true;
  if (!filter.workspace) return false;
  const limits = Object.fromEntries(Object.entries(period ?? {}).filter(([name]) => /^(who|from|to|asOf|knownAt|origin)$/.test(name)));
  const { decisions = [] } = await ask("RoleService/ListRoles", { ...filter, ...limits }, signal);
  return decisions.some((d) => !d.summary?.way);
}

export interface Refused { title: string; reason: string }

// refusedItems tells what items were called that were kept off the agenda, and why.
export async function refusedItems(workspace: string, ids: string[], signal: AbortSignal): Promise<Map<string, Refused>> {
  const homes = await Promise.all([...new Set(ids.map(initiativeOf))].map((initiative) => ask("InitiativeService/GetInitiative", { workspace, initiative, recent: true, including: ids }, signal)));
  return new Map(homes.flatMap((i) => i.items ?? []).filter((i) => ids.includes(i.id ?? "")).map((i) => [i.id ?? "", { title: i.title ?? "", reason: i.reason ?? "" }]));
}
