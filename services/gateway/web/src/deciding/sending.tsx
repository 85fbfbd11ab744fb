// What a voter reads while the server has not confirmed a ballot.
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { state } from "../live";
import type { Unsent } from "../offline/outbox";
import { t } from "../words";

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

// NotYetSent has as children what the voter should know once the ballot waits.
export function NotYetSent({ ballot, children }: { ballot: Unsent | undefined; children?: ComponentChildren }) {
  if (useIsSending(ballot)) return <>{t("web/vote-sending")}</>;
  return (
    <>
      <strong class="state waits">{t("web/vote-unsent")}</strong> {children}
    </>
  );
}
