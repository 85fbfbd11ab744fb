// Names of departments with what tells those of the same name apart.
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";

export const distinct = (all: WorkspaceViewJson[]): WorkspaceViewJson[] =>
  all.map((w) => (w.apart ? { ...w, name: `${w.name} (${w.apart})` } : w));
