// A running clock: how long somebody has been speaking.
import { useEffect, useState } from "preact/hooks";
import { now } from "../clock";
import { t } from "../words";

// elapsed gives whole seconds since a moment, never less than none: what the clock knows of the server's is not exact.
export const elapsed = (since: string | undefined, at: number): number => since ? Math.max(0, Math.floor((at - Date.parse(since)) / 1000)) : 0;

// digits says seconds as on a clock: 1:05.
export const digits = (seconds: number): string => `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;

// Clock is for the eyes: it is no live region, or it would speak every second.
export function Clock({ since }: { since: string | undefined }) {
  const [at, tick] = useState(now());
  useEffect(() => {
    tick(now());
    const timer = setInterval(() => tick(now()), 1000);
    return () => clearInterval(timer);
  }, [since]);
  return <span class="clock" role="timer" aria-live="off" aria-label={t("web/room-clock")}>{digits(elapsed(since, at))}</span>;
}
