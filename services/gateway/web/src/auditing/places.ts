// Territories: a region, a macro area of a partition, the nation. The lists of the survey are those of pkg/domain/territory, the same file; further ones come
// from the program (learn), and so does which region a department lies in.
import macro3 from "../../../../../pkg/domain/territory/lists/macro3.json";
import macro5 from "../../../../../pkg/domain/territory/lists/macro5.json";
import list from "../../../../../pkg/domain/territory/lists/regions.json";
import type { ListWorkspacesResponseJson, PartitionViewJson, WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { distinct } from "../parts/distinct";
import { spoken, t } from "../words";

interface Area { code: string; it: string; en: string; regions: string[] }

// partitions are the ways to put regions together, by the names of their lists. An address may hold any name: also one that every object has.
export const partitions: Record<string, Area[]> = Object.assign(Object.create(null), { macro5: macro5.areas, macro3: macro3.areas });
export type Partition = string;

// learn adds the partitions that this installation has besides.
export function learn(more: PartitionViewJson[] = []): void {
  for (const { list, areas = [] } of more) if (list) partitions[list] ??= areas.map(({ code = "", it = "", en = "", regions = [] }) => ({ code, it, en, regions }));
}

// departmentsOf gives the departments of an answer, and learns its partitions.
export function departmentsOf(answer: ListWorkspacesResponseJson): WorkspaceViewJson[] {
  learn(answer.partitions);
  return distinct(answer.workspaces ?? []);
}

// A place is written as in an address: "" for the nation, macro5/centre, region/03, and region/unknown for departments whose region nobody recognises.
export const cut = (place: string): [string, string] => [place.split("/")[0] ?? "", place.split("/")[1] ?? ""];

const regionOf = (code: string) => (list.regions as { code: string; it: string; en: string; within?: string }[]).find((r) => r.code === code);

// areaOf gives the area of a region; a province that is not named itself belongs where its region does.
export function areaOf(partition: Partition, region: string) {
  const within = regionOf(region)?.within;
  return partitions[partition]?.find((a) => a.regions.includes(region) || within !== undefined && a.regions.includes(within));
}

// lies tells whether a region, by its code ("" when nobody recognises it), is in a place.
export function lies(place: string, region: string): boolean {
  const [kind, code] = cut(place);
  if (!kind) return true;
  if (kind === "region") return code === (region || "unknown") || regionOf(region)?.within === code;
  return (areaOf(kind, region)?.code ?? "unknown") === code;
}

export const inside = (place: string, all: WorkspaceViewJson[]): WorkspaceViewJson[] => all.filter((w) => lies(place, w.regionCode ?? ""));

// named gives the region or the area of a place; none for the nation and for unknown regions.
function named(place: string) {
  const [kind, code] = cut(place), region = regionOf(code);
  return kind === "region" ? region && { ...region, regions: [code] } : partitions[kind]?.find((a) => a.code === code);
}

export const regionsOf = (place: string): string[] => named(place)?.regions ?? [];

// called gives the name of a place.
export function called(place: string): string {
  const area = named(place);
  return area ? spoken.value.language === "en" ? area.en : area.it : t(place ? "web/region-unknown" : "web/nation");
}

// known tells whether there is such a place.
export const known = (place: string): boolean => !place || cut(place)[1] === "unknown" || named(place) !== undefined;

export const partitionOf = (place: string): Partition | undefined => cut(place)[0] in partitions ? cut(place)[0] : undefined;
