// The consents that people are not asked for when they enter, but when they matter: side and research in one step
// before the first vote, name and words at the end of a session. Until then they count as refused.
import { signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { ask } from "../api";
import type { Here } from "../meeting/here";

export type Member = Pick<Here, "workspace" | "initiative" | "mine" | "takesPart">;

// besideName is the consent to show a person's constituency beside their name. Once it is given or refused, the
// person has also been asked for the constituency.
export const besideName = "capacity_beside_name";
export const research = "research";
export const isPrivate = (code: string): boolean => code === besideName || code === research;

// postponed has the participants whose ballot no longer waits for the private questions, until the page is reloaded.
export const postponed = signal<Member["mine"][]>([]);

// open has the codes of consents still to ask, by participant: a shared device has several.
export const open = signal<Record<string, string[]>>({});
const asking = new Set<string>();

// loadUnasked reopens no question, because the response may be older than an answer that was just given here.
export async function loadUnasked({ workspace, initiative, mine = "" }: Member): Promise<void> {
  const request = { workspace, initiative, people: [mine], withoutNamesakes: true };
  const { participants = [], minutesWithoutNames } = await ask("InitiativeService/GetInitiative", request);
  const due = (participants.find((p) => p.participant === mine)?.consents ?? [])
    .filter((c) => c.unasked && !(minutesWithoutNames && c.consent === "name_in_minutes"))
    .map((c) => c.consent ?? "");
  open.value = { ...open.value, [mine]: due.filter((code) => open.value[mine]?.includes(code) ?? true) };
}

export function useUnasked({ workspace, initiative, mine = "", takesPart }: Member): string[] {
  const known = open.value[mine];
  useEffect(() => {
    if (!mine || !takesPart || known || asking.has(mine)) return;
    asking.add(mine);
    loadUnasked({ workspace, initiative, mine, takesPart })
      .catch(() => {}) // the next render tries again
      .finally(() => asking.delete(mine));
  }, [mine, takesPart]);
  return known ?? [];
}
