// Tells a ballot that has only just left from one that waits.
import { useEffect, useState } from "preact/hooks";
import { state } from "../live";
import type { Unsent } from "../offline/outbox";

const patience = 2_000; // milliseconds

// useIsSending reports whether a ballot is on its first try, and there is no reason to worry yet.
export function useIsSending(ballot: Unsent | undefined): boolean {
  const [slow, setSlow] = useState<string>();
  useEffect(() => {
    const timer = ballot && setTimeout(setSlow, patience, ballot.id);
    return () => clearTimeout(timer);
  }, [ballot?.id]);

  const isConnected = navigator.onLine && state.value !== "broken";
  return isConnected && ballot?.state === "sending" && ballot.id !== slow;
}
