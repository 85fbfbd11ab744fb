import type { People } from "../parts/people";

// Table is what the parts of preparing have in common.
export interface Table {
  workspace: string;
  initiative: string;
  // Full id.
  session: string;
  all: People;
  mine: string | undefined;
  takesPart: boolean;
  facilitates: boolean;
  // Ids on this session's agenda, in order.
  agenda: string[];
}
