// Says whether the notes are saved: in Tavolo, or without a connection on this device.
import { useEffect, useState } from "preact/hooks";
import { state } from "../live";
import { isWriting, unsentEntries } from "../offline/entries";
import { outbox, whyWaiting } from "../offline/outbox";
import { t } from "../words";

const calmAfter = 700; // milliseconds

// Saved announces only that sending has stopped, because screen readers would otherwise speak at each paragraph.
export function Saved({
  session,
  isUnfinished,
  isEmpty,
}: {
  session: string;
  isUnfinished: boolean;
  isEmpty: boolean;
}) {
  const waiting = unsentEntries(session).filter((entry) => !entry.refused);
  const failed = waiting.find((entry) => entry.state === "waiting");
  const isStuck = failed !== undefined || (isUnfinished && state.value === "broken");
  const isOnDevice = isUnfinished || waiting.length > 0;
  const isFull = outbox().isFull.value;

  return (
    <p class="saved">
      <b role="status">{isStuck && t(whyWaiting(failed) ?? (isFull ? "web/notes-not-saved" : "web/notes-not-sent"))}</b>
      {isStuck && !isFull && <SavedHere />}
      {!isStuck && isOnDevice && <span>{t("web/notes-on-device")}</span>}
      {!isStuck && !isOnDevice && !isEmpty && <span class="i-check">{t("web/notes-saved")}</span>}
    </p>
  );
}

// SavedHere waits for the disk, and then for a pause, so that it does not flicker with each key.
function SavedHere() {
  const [isCalm, setCalm] = useState(false);
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const unsubscribe = isWriting.subscribe((writes) => {
      clearTimeout(timer);
      if (writes) setCalm(false);
      else timer = setTimeout(() => setCalm(true), calmAfter);
    });
    return () => {
      unsubscribe();
      clearTimeout(timer);
    };
  }, []);

  return isCalm ? <span class="i-check">{t("web/notes-saved-here")}</span> : <span>{t("web/notes-on-device")}</span>;
}
