// What became of a decision, in a word and a day.
import { type Summarized, pending } from "./summary";
import { day, t } from "../words";

// isLate tells whether a last day (yyyy-mm-dd) or a moment is over, as the record's own rule has it for the roles: a day ends where it ends in UTC, wherever
// the screen is. Otherwise a list would say what the ledger denies.
export function isLate(due: string, now: string): boolean {
  const end = new Date(due);
  if (due.length === 10) end.setUTCDate(end.getUTCDate() + 1);
  return due !== "" && end <= new Date(now);
}

// Due is the last day of a decision that waits to be carried out.
export const Due = ({ d }: { d: Summarized }) => pending(d) && d.summary?.until && !d.summary.unsent ? <span class="note">{t("web/act-due", { day: day(d.summary.until) })}</span> : null;
