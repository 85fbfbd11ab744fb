// The departments of a territory, on this machine or on others: how a request names them, and where their links lead.
import type { EvidencePeriodJson, ListRoleLedgerResponseJson } from "../gen/tavolo/api/v1/evidence_pb";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { may, me } from "../me";
import { Loaded } from "../parts/loaded";
import { address } from "../route";
import { withWords } from "../words";
import { type Filters, shared, write } from "./filters";

const received = () => withWords(import("./received"), "comparing");

export const readable = (all: WorkspaceViewJson[] = []): WorkspaceViewJson[] =>
  all.filter((w) => w.signedAt || may("GRANT_READ", w.id ?? "", ""));

// The server authorizes a request by `departments`, which cannot name those of other machines. If no other is chosen,
// one that the reader may read stands there, and `only` drops it again.
export function among(chosen: WorkspaceViewJson[]): EvidencePeriodJson {
  const ids = (list: WorkspaceViewJson[]) => list.map((w) => w.id ?? "");
  const local = ids(chosen.filter((w) => !w.signedAt));
  if (local.length === chosen.length) return { departments: local };

  const own = me.value?.memberships?.find((m) => !m.initiative)?.workspace;
  return { departments: local.length > 0 || !own ? local : [own], otherMachines: true, only: ids(chosen) };
}

// A department of another machine has no pages here but its report.
export function departmentAddress(all: WorkspaceViewJson[], id: string, f: Filters, page = "", role = ""): string {
  if (!all.some((w) => w.id === id && w.signedAt)) return address.audit(id, page) + write({ ...shared(f), role });
  return `/report?departments=${encodeURIComponent(id)}${write(shared(f)).replace("?", "&")}`;
}

export type Counted = Pick<ListRoleLedgerResponseJson, "rules" | "received" | "receivedLeftOut"> & {
  // The page lists single decisions, which no file has.
  listsDecisions?: boolean;
};

export function OtherMachines(counted: Counted) {
  if (!counted.received?.length && !counted.receivedLeftOut) return null;
  return <Loaded file={received}>{(m) => <m.Received {...counted} />}</Loaded>;
}
