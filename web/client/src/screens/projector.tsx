// The session on a wall, for everybody in the room: the item, who speaks, the vote, and how to come in. It follows the record and has two controls: the notes, and the code.
import { meetingTitle } from "../notetexts";
import { asks, titleOf } from "../parts/summary";
import { useEffect, useState } from "preact/hooks";
import type { InvitationMadeJson } from "../gen/tavolo/api/v1/account_pb";
import { onSlips, votedN } from "../deciding/box";
import type { DecisionViewJson, ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { state, useRoom } from "../live";
import { Chosen, several } from "../choosing/later";
import { evaluates } from "../me";
import { Clock } from "../meeting/clock";
import { type Here, current, hereOf } from "../meeting/here";
import { Loaded } from "../parts/loaded";
import { closes } from "../parts/closes";
import { useOpened } from "../parts/opened";
import { named, onWall } from "../parts/people";
import { Loading, Problem } from "../parts/screen";
import { Shown } from "../parts/shown";
import { address, go, initiativeOf } from "../route";
import { votersN } from "../rule";
import { own } from "../typed";
import { t, withWords } from "../words";
import "./projector.css";

const notes = () => withWords(import("../meeting/wallnotes"), "notebook"), questions = () => withWords(import("../meeting/questions"), "tasks"), joining = () => import("../meeting/joining"), result = () => withWords(import("../choosing/wallresult"), "choosing"), terms = () => import("../deciding/terms"), since = () => withWords(import("../since/block"), "since");

export function Projector({ workspace, id }: { workspace: string; id: string }) {
  const asked = useRoom(workspace, id);
  useEffect(() => { document.title = `${own(meetingTitle(asked.data?.session))} – ${t("web/name")}`; });
  const isEvaluator = evaluates(workspace, initiativeOf(id)); // the wall shows single people
  useEffect(() => { if (isEvaluator) go(address.session(workspace, id), true); }, [isEvaluator]);
  return (
    <main id="main" class="wall">
      {asked.problem ? <><h1>{t("web/session")}</h1><Problem asked={asked} /></> : asked.data && !isEvaluator ? <Wall here={hereOf(workspace, { ...asked.data, seats: onWall(asked.data.seats) })} /> : <Loading />}
    </main>
  );
}

function Wall({ here }: { here: Here }) {
  const { session, paused } = here.view, item = current(here.view);
  const isStandIn = here.mine !== undefined && here.view.lead?.participant === here.mine;
  const notesShown = useOpened("wall-notes");
  const [made, setMade] = useState<InvitationMadeJson | undefined>(undefined);
  return (
    <>
      <Shown />
      <header class="wall-head">
        <h1>{meetingTitle(session)}</h1>
        {state.value === "broken" && <p class="notice bad">{t("web/room-wall-broken")}</p>}
        {here.open && <Loaded file={notes}>{(m) => <m.NotesSwitch state={notesShown} />}</Loaded>}
        {(here.facilitates || isStandIn) && !here.closed && <Loaded file={joining}>{(m) => <m.Invite here={here} made={made} set={setMade} />}</Loaded>}
      </header>
      <div class="wall-body">
        <div class="wall-main">
          {here.closed ? <p class="wall-big">{t("web/news-over")}</p> : paused ? <p class="wall-big">{t("web/room-paused")}</p> : !here.open ? <p class="wall-big">{t("web/room-not-begun")}</p> : item ? <Item here={here} item={item} hasNotes={notesShown[0]} /> : here.view.previousMinutes || here.view.laterNotes?.length || here.view.openPoints?.length ? <Loaded file={since}>{(m) => <m.SinceLastTime here={here} onWall />}</Loaded> : <p class="wall-big">{t("web/room-no-item")}</p>}
          {(here.view.questionnaires ?? []).length > 0 && <Loaded file={questions}>{(m) => <m.QuestionsOnWall here={here} />}</Loaded>}
        </div>
        {made && <Loaded file={joining}>{(m) => <m.Joining made={made} />}</Loaded>}
      </div>
    </>
  );
}

const isOpen = (d: DecisionViewJson): boolean => d.phase === "DECISION_PHASE_OPEN";

function Item({ here, item, hasNotes }: { here: Here; item: ItemViewJson; hasNotes: boolean }) {
  const decision = (item.decisions ?? []).filter((d) => /POSED|OPEN|CLOSED|ASKED/.test(String(d.phase))).sort((a, b) => Number(isOpen(a)) - Number(isOpen(b))).at(-1), open = decision?.phase === "DECISION_PHASE_OPEN"; // then nothing but the question matters
  return (
    <>
      <h2 class={open ? "wall-small" : "wall-item"}>{titleOf(item)}</h2>
      {!open && (item.minutes ?? 0) > 0 && <p class="wall-small">{t("web/room-minutes-n", { n: item.minutes ?? 0 })}</p>}
      {decision && <Vote d={decision} here={here} />}
      {!open && <Speaking here={here} />}
      {!open && hasNotes && <Loaded file={notes}>{(m) => <m.WallNotes here={here} />}</Loaded>}
    </>
  );
}

function Speaking({ here }: { here: Here }) {
  const called = here.view.circle?.next?.[0];
  if (called) return <p class="wall-speaks">{t("web/circle-called", { who: named(here.all, called) })}</p>;
  const { speaking, since, hands: next = [], suggested } = here.view.floor ?? {}; // in the order of the phones
  return (
    <>
      {speaking && <p class="wall-speaks">{t("web/room-speaks", { who: named(here.all, speaking) })} <Clock since={since} /></p>}
      {next.length > 0 && (
        <>
          <h3 class="wall-small">{t("web/room-hands")}</h3>
          <ol class="wall-next">{next.slice(0, 4).map((who) => <li key={who}>{named(here.all, who)}{who === suggested && next.length > 1 && <span class="note">{t("web/room-suggested")}</span>}</li>)}</ol>
          {next.length > 4 && <p class="wall-small">{t("web/room-wall-more", { n: next.length - 4 })}</p>}
        </>
      )}
    </>
  );
}

const maxLargeWording = 160; // characters; a longer one in large letters would push the count off the wall

function Vote({ d, here }: { d: DecisionViewJson; here: Here }) {
  const open = isOpen(d), posed = d.phase === "DECISION_PHASE_POSED";
  return (
    <section class="wall-vote">
      {open && <p class="wall-speaks">{t(onSlips(d) ? "web/wall-slips" : "web/wall-vote")}</p>}
      <h3 class={open && asks(d).length <= maxLargeWording ? "wall-item" : "text"}>{asks(d)}</h3>
      {(open || posed) && <Loaded file={terms}>{(m) => <m.WallTerms d={d} all={here.all} />}</Loaded>}
      {(open || posed) && several(d) && <ol class="wall-next wall-options">{(d.options ?? []).filter((o) => o.id !== "none").map((o) => <li key={o.id}>{own(o.title || o.id || "")}</li>)}</ol>}
      {posed ? <p class="wall-small">{t("web/terms-changeable")}</p> : open && onSlips(d) ? <p class="wall-small">{t("web/slips-how")} {d.comparable?.[0] && t("web/slips-comparable")}</p> : open ? <p class="wall-count">{t("web/room-voted-of", { n: votedN(d), all: votersN(d) })}{d.closesAt && <span class="wall-small d-block">{closes(d)}</span>}</p> : several(d) ? <Chosen d={d} /> : <Loaded file={result}>{(m) => <m.WallResult d={d} />}</Loaded>}
    </section>
  );
}
