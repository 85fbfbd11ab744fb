// The twin of WaitLength in pkg/wording/outcometext. Both must pass that package's testdata/waits.json.
import { dayLength, dayOf } from "../record/weekday";

const maxDays = 59;

// waitLength returns the calendar days between two instants or, from the third month on, the whole months.
export function waitLength(since: number, until: number): { n: number; inMonths: boolean } {
  const days = (Date.parse(dayOf(until)) - Date.parse(dayOf(since))) / dayLength;
  if (days <= maxDays) return { n: days, inMonths: false };
  return { n: Math.floor(days / 365) * 12 + Math.min(11, Math.floor((days % 365) / 30)), inMonths: true };
}
