import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";

// Page is what the pages of a department have in common.
export interface Page {
  workspace: string;
  query: string;
  // Its address without the query.
  page: string;
  // Name and initiatives.
  of: WorkspaceViewJson;
}
