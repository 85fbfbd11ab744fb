// Computes the days of a series of sessions. Pure functions; a day is yyyy-mm-dd, without hour or time zone.
export type Every = "once" | "week" | "fortnight" | "month";

export const mostMeetings = 12;

const aDay = 24 * 3600_000; // milliseconds
const written = (at: number): string => new Date(at).toISOString().slice(0, 10);

// repeated returns the days of a series, including the first. A monthly session keeps its weekday and its position in
// the month, such as the second Tuesday. A fifth weekday becomes the last one in shorter months.
export function repeated(day: string, every: Every, times: number): string[] {
  const first = new Date(`${day}T00:00:00Z`),
    n = every === "once" ? 1 : Math.min(Math.max(Math.floor(times) || 1, 1), mostMeetings);
  return Array.from({ length: n }, (_, i) => {
    if (every !== "month") return written(first.getTime() + i * (every === "fortnight" ? 14 : 7) * aDay);
    const month = Date.UTC(first.getUTCFullYear(), first.getUTCMonth() + i, 1),
      ahead = (first.getUTCDay() - new Date(month).getUTCDay() + 7) % 7,
      at = month + (ahead + 7 * Math.floor((first.getUTCDate() - 1) / 7)) * aDay;
    return written(new Date(at).getUTCMonth() === new Date(month).getUTCMonth() ? at : at - 7 * aDay);
  });
}
