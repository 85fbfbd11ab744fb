// When a session takes place, and what an initiative is about in one line.
import type { InitiativeSummaryJson, SessionSummaryJson } from "../gen/tavolo/api/v1/record_pb";
import { label } from "../words";

// subject says scope or area, and stage.
export function subject(i: InitiativeSummaryJson | undefined): string {
  const what = label("area", i?.area) ?? label("scope", i?.scope);
  return [what, label("stage", i?.stage)].filter((s) => s !== undefined).join(" · ");
}

// moment is when a session took place, else when it is meant to.
export const moment = (s: SessionSummaryJson | undefined): string | undefined => s?.openedAt ?? s?.startsAt;
