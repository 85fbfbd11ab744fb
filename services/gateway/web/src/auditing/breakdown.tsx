// The table of roles for each group of a department, or for each meeting of the selected group.
import type { LedgerRowJson } from "../gen/tavolo/api/v1/evidence_pb";
import { moment } from "../parts/sessions";
import { address } from "../route";
import { day } from "../words";
import { Below, type Line } from "./below";
import type { DepartmentFigures } from "./departmentfigures";
import { type Filters, read, write } from "./filters";
import type { Page } from "./page";

// ledgerAddress returns the address of the list of decisions that match the filters.
export const ledgerAddress = (workspace: string, filters: Filters): string =>
  address.audit(workspace, "ledger") + write({ ...filters, page: "" });

export function Breakdown({ workspace, query, page, of: department, figures }: Page & { figures: DepartmentFigures }) {
  const filters = read(query);
  const idOf = (row: LedgerRowJson) => (row.key ?? "").slice(workspace.length + 1); // the key is "workspace/id"

  const groupLine = (row: LedgerRowJson): Line => {
    const initiative = idOf(row);
    return {
      row,
      name: department.initiatives?.find((group) => group.id === initiative)?.title || initiative,
      href: page + write({ ...filters, initiative, page: "" }),
      behind: (role) => ledgerAddress(workspace, { ...filters, initiative, role }),
    };
  };

  const meetingLine = (row: LedgerRowJson): Line => {
    const session = idOf(row);
    const summary = figures.sessions.find((candidate) => candidate.id === session);
    const start = summary && moment(summary);
    return {
      row,
      name: [summary?.title, start && day(start)].filter(Boolean).join(", ") || session,
      href: ledgerAddress(workspace, { ...filters, session }),
      behind: (role) => ledgerAddress(workspace, { ...filters, session, role }),
    };
  };

  const lines = figures.breakdown.map(filters.initiative ? meetingLine : groupLine);
  return filters.initiative ? (
    <Below caption="web/sessions-caption" first="web/session" of="web/decisions" lines={lines} />
  ) : (
    <Below caption="web/initiatives-caption" first="web/initiative" of="web/decisions" lines={lines} />
  );
}
