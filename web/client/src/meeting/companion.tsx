// Calling one's tutor, the person whom a participant has chosen for support, during a session. Only the two of them
// can read it.
import { useEffect } from "preact/hooks";
import { ask, useAsked } from "../api";
import type { GetTutoringResponseJson } from "../gen/tavolo/api/v1/record_pb";
import { Button, Notice } from "../parts/form";
import { named } from "../parts/people";
import { Spoken } from "../parts/voice";
import { t } from "../words";
import { type Doing, Trouble, useDoing } from "./doing";
import type { Here } from "./here";

// The live document has only the number of calls. When it changes, each device asks whether a call is for its user.
const useCalls = ({ workspace, initiative, session, mine = "", view }: Here): GetTutoringResponseJson | undefined =>
  useAsked(`calls ${session} ${mine} ${view.calls ?? 0}`, (signal) =>
    ask(
      "InitiativeService/GetTutoring",
      { workspace, initiative, session, participant: mine, atLeastSequence: view.sequence ?? "0" },
      signal,
    ),
  ).data;

const call = (doing: Doing, { workspace, session }: Here, participant: string, over: boolean) =>
  void doing.tell("SessionService/CallTutor", { workspace, session, participant, over });

// Call is for a person who has a tutor.
export function Call({ here }: { here: Here }) {
  const doing = useDoing(),
    known = useCalls(here);
  if (!known?.tutor) return null;
  const name = named(here.all, known.tutor);
  return (
    <div class="acts">
      {known.calls && (
        <p>
          <Spoken>{t("web/beside-called", { name })}</Spoken>
        </p>
      )}
      <Button look="plain" busy={doing.busy} onClick={() => call(doing, here, here.mine ?? "", known.calls === true)}>
        {known.calls ? t("web/beside-over") : t("web/beside-call", { name })}
      </Button>
      <Trouble of={doing} all={here.all} />
    </div>
  );
}

// Called is for the tutor.
export function Called({ here }: { here: Here }) {
  const doing = useDoing(),
    who = useCalls(here)?.calledBy?.[0];
  useEffect(() => {
    if (who) navigator.vibrate?.(200); // milliseconds
  }, [who]);
  if (!who) return null;
  return (
    <Notice look="know">
      <p>
        <Spoken>{t("web/beside-wanted", { name: named(here.all, who) })}</Spoken>
      </p>
      <Button busy={doing.busy} onClick={() => call(doing, here, who, true)}>
        {t("web/beside-coming")}
      </Button>
      <Trouble of={doing} all={here.all} />
    </Notice>
  );
}
