// When a meeting ended, if the facilitator closes it long afterwards (docs/rules/offline.md).
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";

const minute = 60_000; // milliseconds
const idleLimit = 120 * minute;
// An entry on the next morning, such as a corrected typo, must not hide the question.
const night = 12 * 60 * minute;
// The server has the same limit for the entries that it knows.
const longPause = 4 * 60 * minute;

// endToConfirm returns the likely end if `now` is unlikely to be it. `laterEntries` has the times of the entries that
// the view lacks.
export function endToConfirm(view: SessionViewJson, laterEntries: number[], now: number): string | undefined {
  const { openedAt, startsAt, minutes = 0, writtenLater } = view.session ?? {};
  if (!openedAt || writtenLater) return undefined;

  // The server's time stays as it is written, because it is finer than a millisecond.
  let end = view.earlierEndAt ?? view.lastEntryAt ?? openedAt;
  let isEarlier = Boolean(view.earlierEndAt);
  const plannedEnd = Math.max(Date.parse(startsAt ?? openedAt) + minutes * minute, Date.parse(openedAt));
  for (const at of [...laterEntries].sort((a, b) => a - b)) {
    if (at > plannedEnd && at - Date.parse(end) >= longPause) return end;
    if (at > Date.parse(end)) [end, isEarlier] = [new Date(at).toISOString(), false];
  }

  const isLate = (now > plannedEnd && now - Date.parse(end) >= idleLimit) || now - plannedEnd >= night;
  return isEarlier || isLate ? end : undefined;
}
