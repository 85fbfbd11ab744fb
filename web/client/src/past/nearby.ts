// The recorded meetings around the day of a draft.
import { ask, useAsked } from "../api";
import type { InitiativeViewJson, SessionSummaryJson } from "../gen/tavolo/api/v1/record_pb";
import { dayAndHour } from "../hours";
import { moment } from "../parts/sessions";

export interface Nearby {
  sameDay?: SessionSummaryJson | undefined;
  // The last meeting before the day, if its minutes are a draft.
  toApprove?: SessionSummaryJson | undefined;
}

// meetingsAround returns the ended meetings in the year of a day and in the two years beside it. The view of a group
// has only its latest meetings, and old minutes are usually far from those.
export async function meetingsAround(
  day: string,
  workspace: string,
  initiative: string,
): Promise<SessionSummaryJson[]> {
  const ofYear = (year: number) =>
    ask("GroupService/ListGroupMeetings", { workspace, initiative, page: { year, size: 200 } });

  const year = Number(day.slice(0, 4)),
    pages = year > 0 ? await Promise.all([year - 1, year, year + 1].map(ofYear)) : [];
  return pages.flatMap((page) => page.meetings ?? []).flatMap((meeting) => meeting.session ?? []);
}

export function useNearby(day: string, workspace: string, view: InitiativeViewJson): Nearby {
  const initiative = view.initiative?.id ?? "";
  const { data = [] } = useAsked(`past ${initiative} in ${day.slice(0, 4)}`, () =>
    meetingsAround(day, workspace, initiative),
  );
  if (!day) return {};

  const dayOf = (meeting: SessionSummaryJson) => dayAndHour(moment(meeting))[0];
  const previous = data
    .filter((meeting) => meeting.closedAt && !meeting.partOf && dayOf(meeting) < day)
    .sort((a, b) => Date.parse(a.openedAt ?? "") - Date.parse(b.openedAt ?? ""))
    .at(-1);
  return {
    sameDay: [...(view.sessions ?? []), ...data].find((meeting) => dayOf(meeting) === day),
    toApprove: previous?.approval?.state === "MINUTES_STATE_DRAFT" ? previous : undefined,
  };
}
