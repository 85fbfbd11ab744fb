import type { SessionSummaryJson } from "../gen/tavolo/api/v1/record_pb";

// isMeeting is false for a public event, which takes over neither unfinished items nor the approval of minutes.
export const isMeeting = (session: SessionSummaryJson | undefined): boolean =>
  session?.kind !== "SESSION_KIND_PUBLIC_EVENT";
