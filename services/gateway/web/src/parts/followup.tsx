// Whether the day of a decision or a task has passed.

// isLate tells whether a last day (yyyy-mm-dd) or a moment is over, as the record's own rule has it for the roles: a day ends where it ends in UTC, wherever
// the screen is. Otherwise a list would say what the ledger denies.
export function isLate(due: string, now: string): boolean {
  const end = new Date(due);
  if (due.length === 10) end.setUTCDate(end.getUTCDate() + 1);
  return due !== "" && end <= new Date(now);
}
