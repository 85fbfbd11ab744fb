// A meeting that does not go as it was announced: it is called off, begun or closed by mistake, or forgotten. Who leads says what
// is to become of it.
import { useState } from "preact/hooks";
import { tell } from "../api";
import { now } from "../clock";
import { runs } from "../me";
import { prepare } from "../meeting/agenda";
import { type Here } from "../meeting/here";
import { Trouble, useDoing } from "../meeting/doing";
import { more } from "../meeting/lead";
import { announce } from "../parts/announce";
import { Button, Field, Form, SendButton } from "../parts/form";
import { Loaded } from "../parts/loaded";
import { A } from "../parts/screen";
import { dayLength } from "../record/weekday";
import { address } from "../route";
import { type Key, dayAndTime, t } from "../words";
import { TellOfCancellation } from "./calledoff";
import { Fold } from "./fold";

// Otherwise says that the meeting does not take place, or on another day than was announced; and to whoever leads, that nobody said what became of it.
export function Otherwise({ here }: { here: Here }) {
  const s = here.view.session, before = s?.movedFrom?.at(-1);
  if (here.off) {
    const isPast = Date.parse(s?.startsAt ?? "") + dayLength < now();
    return (
      <>
        <p class="notice">{t("web/no-meeting")}{s?.calledOffBecause && <q class="text d-block">{s.calledOffBecause}</q>}</p>
        {!isPast && runs(here.workspace, here.initiative) && <TellOfCancellation here={here} />}
      </>
    );
  }
  if (s?.endUnconfirmed) return <EndedByItself here={here} />;
  if (s?.forgotten) return here.facilitates ? <p class="notice">{t("web/forgotten-prepared")}</p> : null;
  return before && here.prepared ? <p class="note d-block">{t("web/moved-from", { when: dayAndTime(before) })}</p> : null;
}

function EndedByItself({ here }: { here: Here }) {
  const doing = useDoing();
  const meeting = { workspace: here.workspace, session: here.session };
  return (
    <div class="panel stack close">
      <p><b>{t("web/ended-itself")}</b></p>
      <p>{t("web/ended-itself-what")}</p>
      {here.facilitates && (
        <div class="acts">
          <Button busy={doing.busy} onClick={() => void doing.tell("SessionService/CloseSession", meeting)}>{t("web/ended-itself-yes")}</Button>
          <Button look="plain" busy={doing.busy} onClick={() => void doing.tell("SessionService/ReopenSession", meeting)}>{t("web/ended-itself-no")}</Button>
        </div>
      )}
      <Trouble of={doing} all={here.all} />
    </div>
  );
}

// Course is what whoever leads can do about a meeting that goes otherwise.
function Course({ here }: { here: Here }) {
  const s = here.view.session, off = s?.phase === "SESSION_PHASE_CALLED_OFF", of = { workspace: here.workspace, session: here.session };
  const voted = (here.view.items ?? []).some((i) => (i.decisions ?? []).some((d) => d.openedAt));
  return (
    <>
      {here.prepared && <Fold id="call-off" look="away" label={t("web/call-off")}>{(close) => <CallOff here={here} cancel={close} />}</Fold>}
      {off && <Simply does={() => tell("SessionService/ReopenSession", of)} label="web/announce-again" />}
      {here.closed && s?.mayReopen && !s.endUnconfirmed && <Simply does={() => tell("SessionService/ReopenSession", of)} label="web/reopen" what="web/reopen-what" />}
      {here.open && !voted && <Simply does={() => tell("SessionService/TakeBackOpening", of)} label="web/not-begun" what="web/not-begun-what" />}
    </>
  );
}

function Simply({ does, label, what }: { does: () => Promise<unknown>; label: Key; what?: Key }) {
  return <div class="fold-in">{what && <p class="hint">{t(what)}</p>}<SendButton send={does}>{t(label)}</SendButton></div>;
}

function CallOff({ here, cancel }: { here: Here; cancel: () => void }) {
  const [reason, set] = useState("");
  const send = async () => {
    await tell("SessionService/CallOffSession", { workspace: here.workspace, session: here.session, ...reason.trim() && { reason: { clear: reason.trim() } } });
    announce({ key: "web/called-off" });
  };
  return (
    <Form send={send} action={t("web/call-off-yes")} cancel={cancel} label={t("web/call-off")}>
      <Field id="call-off-why" label={t("web/call-off-why")} hint={t("web/call-off-hint")} value={reason} set={set} lines={2} max={1000} />
    </Form>
  );
}

// Lead is what whoever facilitates has beside the rest.
export function Lead({ here }: { here: Here }) {
  const [handing, hand] = useState(false);
  return (
    <div class="lead-it">
      <ul class="lines">
        {here.open && <li><a href={`/w/${encodeURIComponent(here.workspace)}/i/${encodeURIComponent(here.initiative)}/questions/new?who=present&session=${encodeURIComponent(here.session)}`}>{t("web/ask-here")}</a><span class="under">{t("web/ask-here-what")}</span></li>}
        {!here.open && <li><A href={address.projector(here.workspace, here.session)}>{t("web/room-projector")}</A><span class="under">{t("web/room-projector-what")}</span></li>}
      </ul>
      {here.open && <Loaded file={prepare}>{(m) => <m.When workspace={here.workspace} view={here.view} />}</Loaded>}
      {!here.closed && !here.off && <div class="acts"><Button look="plain" expanded={handing} onClick={() => hand(!handing)}>{t("web/lead-hand-over")}</Button></div>}
      {handing && <Loaded file={more}>{(m) => <m.HandOver here={here} close={() => hand(false)} />}</Loaded>}
      <Course here={here} />
    </div>
  );
}
