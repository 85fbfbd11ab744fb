import { now } from "../clock";
import type { SessionSummaryJson } from "../gen/tavolo/api/v1/record_pb";
import { dayAndHour, momentOf } from "../hours";
import type { Problems } from "../parts/form";

// movesToPast reports whether a meeting gets another day that is over, and so the day on which it took place.
export const movesToPast = ({ startsAt }: SessionSummaryJson, day: string): boolean =>
  day !== "" && day !== dayAndHour(startsAt)[0] && day < dayAndHour(new Date(now()).toISOString())[0];

const halfYear = 183 * 24 * 3600_000; // milliseconds

// mayHaveBeenOn reports whether a meeting is overdue, and a past day is no slip: while a year is typed, its field passes
// through years such as 0002. Earlier plans count, because a mistyped day may have been saved.
export const mayHaveBeenOn = ({ startsAt = "", movedFrom = [] }: SessionSummaryJson, day: string): boolean =>
  [startsAt, ...movedFrom].map(Date.parse).some((planned) => planned < now() && Date.parse(day) > planned - halfYear);

// dateProblems checks the fields <prefix>-day and <prefix>-hour. Both may be empty.
export function dateProblems(prefix: string, day: string, hour: string): Problems {
  if (!day) return hour ? { [`${prefix}-day`]: { key: "web/day-missing" } } : {};
  if (!momentOf(day, hour || "00:00")) return { [`${prefix}-day`]: { key: "web/day-wrong" } };
  return hour ? {} : { [`${prefix}-hour`]: { key: "web/hour-missing" } };
}
