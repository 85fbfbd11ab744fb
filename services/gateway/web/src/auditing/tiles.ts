// The tiles of the map of regions: where each lies, and how many departments of which role it shows.
import type { LedgerRowJson } from "../gen/tavolo/api/v1/evidence_pb";
import type { Role } from "./picture";

export interface Tile {
  code: string;
  short: string;
  column: number;
  line: number;
  // Columns that it covers.
  width: number;
  // Departments with a role, and the role in at least half of them.
  n: number;
  role: Role;
  // False if no department lies there.
  known: boolean;
}

// places are the regions with their short names, columns and lines.
const places: [string, string, number, number][] = [
  ["02", "VdA", 1, 1],
  ["03", "LOM", 3, 1],
  ["04", "TAA", 5, 1],
  ["21", "BZ", 5, 1],
  ["22", "TN", 6, 1],
  ["05", "VEN", 7, 1],
  ["06", "FVG", 9, 1],
  ["01", "PIE", 1, 2],
  ["07", "LIG", 3, 2],
  ["08", "EMR", 5, 2],
  ["09", "TOS", 3, 3],
  ["10", "UMB", 5, 3],
  ["11", "MAR", 7, 3],
  ["12", "LAZ", 5, 4],
  ["13", "ABR", 7, 4],
  ["20", "SAR", 1, 5],
  ["15", "CAM", 5, 5],
  ["14", "MOL", 7, 5],
  ["16", "PUG", 9, 5],
  ["17", "BAS", 7, 6],
  ["18", "CAL", 7, 7],
  ["19", "SIC", 5, 7],
];
const whole = "04",
  provinces = ["21", "22"];

// tilesOf places the rows of regions. The two autonomous provinces share a tile unless departments name them. If others
// name the region that consists of both, the provinces get a line of their own above it.
export function tilesOf(rows: LedgerRowJson[]): Tile[] {
  const at = new Map(rows.map((r) => [r.key ?? "", r])),
    apart = provinces.some((p) => at.has(p)),
    both = apart && at.has(whole);
  return places
    .filter(([code]) => (code === whole ? !apart || both : apart || !provinces.includes(code)))
    .map(([code, short, column, line]) => {
      const row = at.get(code),
        province = provinces.includes(code);
      return {
        code,
        short,
        column,
        line: both && !province ? line + 1 : line,
        width: province ? 1 : 2,
        n: Number(row?.included ?? 0),
        role: (row?.role || "other") as Role,
        known: row !== undefined,
      };
    });
}
