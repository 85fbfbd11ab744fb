// A turn to speak as the speaker and the note-taker see it, and one's own place in the room. The facilitator's side is in console/floor.tsx.
import { useState } from "preact/hooks";
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Button, Field } from "../parts/form";
import { kept } from "../parts/kept";
import { named } from "../parts/people";
import { OwnReaders } from "../parts/ownreaders";
import { t } from "../words";
import { Clock } from "./clock";
import { Trouble, useDoing } from "./doing";
import { turnKey, useDraft } from "./draft";
import type { Here } from "./here";
import { Kinds } from "./kinds";
import { type Turn, endTurn, turnMax } from "./turn";

interface Of { here: Here; item: ItemViewJson; who: string }

export function Speaker({ here, item, who, since }: Of & { since: string | undefined }) {
  const doing = useDoing(), mine = who === here.mine;
  const [typing, setTyping] = useState(() => Boolean(kept<Turn>(turnKey(here, item, who))?.text));
  return (
    <div class={mine ? "speaker own" : "speaker"}>
      <p class="speaks"><span>{mine ? t("web/room-you-speak") : t("web/room-speaks", { who: named(here.all, who) })}</span> <Clock since={since} /></p>
      <div class="acts">
        {!mine && <Button busy={doing.busy} onClick={() => void endTurn(here, item, who, doing)}>{t("web/room-end-turn")}</Button>}
        <Button look="small" expanded={typing} onClick={() => setTyping(!typing)}>{t("web/room-turn-write")}</Button>
      </div>
      <div hidden={!typing}><TurnWords here={here} item={item} who={who} /></div>
      <Trouble of={doing} all={here.all} />
    </div>
  );
}

// TurnWords are the fields for what is said in a turn. endTurn sends their draft.
export function TurnWords({ here, item, who }: Of) {
  const [turn, change] = useDraft<Turn>(turnKey(here, item, who), { kind: "CONTRIBUTION_KIND_STATEMENT", text: "" });
  return (
    <>
      <Kinds id="turn-kind" value={turn.kind} choose={(kind) => change({ kind })} />
      <Field id="turn-text" label={t("web/room-turn-words")} hint={t("web/room-turn-hint")} lines={3} draft={false} max={turnMax} value={turn.text} set={(text) => change({ text })} />
      {who === here.mine && <OwnReaders named line="web/who-reads-words" unquoted="web/who-reads-words-unquoted" />}
    </>
  );
}

// Unheard tells somebody, after the meeting, that they asked to speak and were not heard.
export function Unheard({ here }: { here: Here }) {
  const titles = (here.view.waiting ?? []).filter((w) => here.closed && w.kind === "WAITING_KIND_HAND" && w.participant === here.mine).map((w) => (here.view.items ?? []).find((i) => i.id === w.item)?.title ?? "");
  return <>{titles.map((title) => <p key={title} class="notice">{t("web/hand-unheard", { title })}</p>)}</>;
}

// SeatYourself says that one is in the room.
export function SeatYourself({ here }: { here: Here }) {
  const doing = useDoing(), mine = here.mine ?? "";
  const offices = here.facilitates ? here.all.get(mine)?.offices ?? [] : []; // who facilitates gives offices
  return (
    <>
      <Button busy={doing.busy} onClick={() => void doing.tell("SessionService/SeatParticipants", { workspace: here.workspace, session: here.session, seats: [{ participant: mine, offices }] })}>
        {t("web/room-i-am-here")}
      </Button>
      <Trouble of={doing} all={here.all} />
    </>
  );
}
