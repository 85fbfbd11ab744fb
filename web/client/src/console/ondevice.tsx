// What the note-taker must know about this device: what it cannot keep, and that a meeting has ended only here.
import { useLayoutEffect } from "preact/hooks";
import { now } from "../clock";
import { beginMeeting, eveningsAround, isCopyFull, isCutOff, nextOf } from "../offline/copy";
import { me, runs } from "../me";
import { meetingTitle } from "../notetexts";
import { isPersistent, unsentEntries, writeUndated } from "../offline/entries";
import { isWaiting, outbox } from "../offline/outbox";
import { Button } from "../parts/form";
import { A } from "../parts/screen";
import { address, go } from "../route";
import { own } from "../typed";
import { t } from "../words";
import type { Book } from "./book";
import { planNext } from "./closing";

export function OnDevice({ book }: { book: Book }) {
  const isFull = outbox().isFull.value || isCopyFull.value;
  const lacksCopy = me.value?.shared ? "web/notes-shared" : !isSecureContext && "web/copy-insecure";

  return (
    <>
      <div role="status">
        {isFull && <p class="notice care">{t(outbox().isFull.value ? "web/copy-full" : "web/copy-no-room")}</p>}
        <Ended book={book} />
      </div>
      {lacksCopy && <p class="small">{t(lacksCopy)}</p>}
    </>
  );
}

const mayBeDeleted = (): boolean =>
  !isPersistent.value && !outbox().isFull.value && outbox().unsent.value.some(isWaiting);

const hasWaitingClose = (session: string): boolean =>
  unsentEntries(session).some((entry) => entry.name === "SessionService/CloseSession" && isWaiting(entry));

// SendSoon stands at the notebook's end, where it moves no button when it appears. After the close, Ended says it.
export function SendSoon({ session }: { session: string }) {
  const isShown = mayBeDeleted() && !hasWaitingClose(session);
  return <div role="status">{isShown && <p class="notice know">{t("web/copy-send-soon")}</p>}</div>;
}

// Ended leads on to the next meeting, which may have to begin before this one is sent.
function Ended({ book }: { book: Book }) {
  const { workspace, initiative, session, view } = book;
  const closeWaits = hasWaitingClose(session);
  useLayoutEffect(() => {
    if (closeWaits) scrollTo(0, 0);
  }, [closeWaits]);
  if (!isCutOff(view)) return null;

  const evenings = eveningsAround(workspace, session);
  if (!closeWaits && !evenings.find(({ id }) => id === session)?.isOver) return null;

  const next =
    evenings.findLast(({ id, view, isOver }) => id !== session && view.session?.openedAt && !isOver) ??
    nextOf(evenings, Date.now());
  const beginAnother = () => {
    const id = planNext({ ...book, nextMeeting: undefined }, new Date(now()).toISOString(), writeUndated) ?? "";
    void beginMeeting(workspace, id, { isCopy: true });
    go(address.session(workspace, id));
  };

  return (
    <div class="notice know">
      <p>{t(closeWaits ? "web/closing-waits" : "web/copy-earlier")}</p>
      {closeWaits && mayBeDeleted() && <p>{t("web/copy-send-soon")}</p>}
      {next && (
        <A class="link" href={address.session(workspace, next.id)}>
          {t("web/copy-next", { title: own(meetingTitle(next.view.session)) })}
        </A>
      )}
      {!next && evenings.length > 0 && runs(workspace, initiative) && (
        <Button look="plain" onClick={beginAnother}>
          {t("web/copy-another")}
        </Button>
      )}
    </div>
  );
}
