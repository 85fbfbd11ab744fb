// Loads the earlier meeting from which a document's draft learns.
import { ask } from "../api";
import type { ReadDocumentResponseJson } from "../gen/tavolo/api/v1/draft_pb";
import type { InitiativeViewJson, SessionSummaryJson } from "../gen/tavolo/api/v1/record_pb";
import { withHabits } from "./habits";
import { type Meeting, knownIn } from "./meeting";
import { meetingsAround } from "./nearby";
import { read } from "./read";

// Only an imported meeting opens at the very moment for which it was planned.
export const isImported = (s: SessionSummaryJson): boolean => Boolean(s.openedAt) && s.openedAt === s.startsAt;

// nearestImport returns the past meeting that is nearest to a day, or the last one.
function nearestImport(sessions: SessionSummaryJson[], day: string): SessionSummaryJson | undefined {
  const time = day ? Date.parse(day) : Date.now(),
    distance = (s: SessionSummaryJson) => Math.abs(Date.parse(s.openedAt ?? "") - time);
  return sessions.filter(isImported).sort((a, b) => distance(a) - distance(b))[0];
}

// formOf converts a draft into the form. If the earlier meeting cannot be loaded, the form has only the draft.
export async function formOf(
  draft: ReadDocumentResponseJson,
  workspace: string,
  group: InitiativeViewJson,
): Promise<Meeting> {
  const day = draft.day?.value || draft.days?.find((one) => /^\d{4}-\d\d-\d\d$/.test(one)) || "",
    older = await meetingsAround(day, workspace, group.initiative?.id ?? "").catch(() => []);

  const members = knownIn(group),
    session = nearestImport([...(group.sessions ?? []), ...older], day)?.id,
    earlier = session ? await ask("SessionService/GetSession", { workspace, session }).catch(() => ({})) : {};

  return withHabits(read(draft, members, earlier), members, earlier);
}
