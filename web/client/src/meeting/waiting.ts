// Groups the entries that wait for the facilitator: forty raised hands on one item are one entry.
import type { WaitingJson } from "../gen/tavolo/api/v1/record_pb";

interface Wait {
  w: WaitingJson;
  // The pseudonyms of the people who wait.
  who: string[];
}

const shared = ["WAITING_KIND_HAND", "WAITING_KIND_WITHOUT_VOTE"];

export function together(list: WaitingJson[]): Wait[] {
  const lines = new Map<string, Wait>();
  for (const w of list) {
    const key = JSON.stringify(shared.includes(String(w.kind)) ? [w.kind, w.item, w.decision] : w),
      line = lines.get(key) ?? { w, who: [] };
    line.who.push(w.participant ?? "");
    lines.set(key, line);
  }
  return [...lines.values()];
}
