// For what no live topic reports, such as a consent or a right that another person changes.
import { useEffect } from "preact/hooks";

const renewEvery = 15_000; // milliseconds

// useRenewed calls load for each new key but "", and again from time to time while the page is visible.
export function useRenewed(key: string, load: () => Promise<unknown>): void {
  useEffect(() => {
    if (!key) return;
    const renew = () => document.hidden || load().catch(() => {});
    const timer = setInterval(renew, renewEvery);
    document.addEventListener("visibilitychange", renew);
    void renew();
    return () => {
      clearInterval(timer);
      document.removeEventListener("visibilitychange", renew);
    };
  }, [key]);
}
