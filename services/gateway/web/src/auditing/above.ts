import { areaOf, cut, type Partition } from "./places";

// above lists what a place lies in, the widest first: of a region its area too.
export function above(place: string, partition: Partition): string[] {
  const [kind, code] = cut(place),
    area = kind === "region" ? areaOf(partition, code) : undefined;
  return !kind ? [] : area ? ["", `${partition}/${area.code}`] : [""];
}
