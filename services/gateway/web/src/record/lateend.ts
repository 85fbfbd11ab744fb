// When a meeting ended, if the facilitator closes it long afterwards (docs/rules/offline.md).
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";

const minute = 60_000; // milliseconds
const idleLimit = 120 * minute;
// An entry on the next morning, such as a corrected typo, must not hide the question.
const night = 12 * 60 * minute;

// endToConfirm returns the time of the last entry if `now` is unlikely to be the end. `laterEntries` has the times of
// the entries that the view lacks.
export function endToConfirm(view: SessionViewJson, laterEntries: number[], now: number): string | undefined {
  const { openedAt, startsAt, minutes = 0, writtenLater } = view.session ?? {};
  if (!openedAt || writtenLater) return undefined;

  // The server's time stays as it is written, because it is finer than a millisecond.
  const recorded = view.lastEntryAt ?? openedAt;
  const last = Math.max(Date.parse(recorded), ...laterEntries);
  const plannedEnd = Math.max(Date.parse(startsAt ?? openedAt) + minutes * minute, Date.parse(openedAt));
  const isLate = (now > plannedEnd && now - last >= idleLimit) || now - plannedEnd >= night;
  if (!isLate) return undefined;
  return last > Date.parse(recorded) ? new Date(last).toISOString() : recorded;
}
