// Days as people name them when they are near.
import { now } from "../clock";
import { formatDate, zone } from "../words";

export const dayLength = 24 * 3600_000; // milliseconds

// formatDay formats the day of an instant in Italy.
export function formatDay(at: number, parts: Intl.DateTimeFormatOptions): string {
  return formatDate(at, { ...parts, timeZone: zone });
}

const isFar = (at: number): boolean => Math.abs(at - now()) > 180 * dayLength;

// weekday returns a day such as "giovedì 26 novembre", with the year if it is more than half a year away.
export function weekday(at: number): string {
  return formatDay(at, { weekday: "long", day: "numeric", month: "long", ...(isFar(at) && { year: "numeric" }) });
}

// nearDay is weekday for a day that is given as yyyy-mm-dd, without the name of the day.
export function nearDay(day: string): string {
  const at = Date.parse(day);
  return formatDay(at, { day: "numeric", month: "long", ...(isFar(at) && { year: "numeric" }) });
}

// dayOf returns the day of an instant in Italy. Swedish writes it as yyyy-mm-dd.
export const dayOf = (at: number): string => new Date(at).toLocaleDateString("sv", { timeZone: zone });

// inDays returns the day in Italy so many days from today. It counts on the calendar, because some days have 23 hours.
export const inDays = (days: number): string => dayOf(Date.parse(dayOf(now())) + days * dayLength);
