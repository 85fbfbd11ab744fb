// Loads the role counts that a department's page of details and its page of tables both show.
import { ask } from "../api";
import type { LedgerLevelJson, LedgerRowJson } from "../gen/tavolo/api/v1/evidence_pb";
import type { SessionSummaryJson } from "../gen/tavolo/api/v1/record_pb";
import { question, read } from "./filters";
import { useFigures } from "./usefigures";

export interface DepartmentFigures {
  // The instant at which all of these figures were read from the record.
  asOf: string;
  // The version of the role rules, such as "roles/2".
  rules: string;
  total: LedgerRowJson;
  quarters: LedgerRowJson[];
  // A row for each group, or for each meeting if the filters select one group.
  breakdown: LedgerRowJson[];
  // The meetings of the selected group; empty if no group is selected.
  sessions: SessionSummaryJson[];
}

export function useDepartmentFigures(workspace: string, query: string) {
  return useFigures(`department ${workspace} ${query}`, async (signal): Promise<DepartmentFigures> => {
    const filters = read(query);
    const { initiative } = filters;
    const request = question(workspace, filters);
    const { asOf = "", rules = "", rows = [] } = await ask("EvidenceService/ListRoleLedger", request, signal);

    const rowsBy = (level: LedgerLevelJson) =>
      ask("EvidenceService/ListRoleLedger", { ...request, period: { ...request.period, asOf }, level }, signal);
    const [quarters, breakdown, group] = await Promise.all([
      rowsBy("LEDGER_LEVEL_QUARTER"),
      rowsBy(initiative ? "LEDGER_LEVEL_SESSION" : "LEDGER_LEVEL_INITIATIVE"),
      initiative ? ask("InitiativeService/GetInitiative", { workspace, initiative }, signal) : undefined,
    ]);

    return {
      asOf,
      rules,
      total: rows[0] ?? {},
      quarters: quarters.rows ?? [],
      breakdown: breakdown.rows ?? [],
      sessions: group?.sessions ?? [],
    };
  });
}
