// The live session for participants: the current item, the speaker, the main button, and the text under discussion.
import { Fragment } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { listed } from "../deciding/desk";
import type { DecisionViewJson, ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { me, membership } from "../me";
import { Loaded } from "../parts/loaded";
import { announce } from "../parts/announce";
import { Button } from "../parts/form";
import { titleOf } from "../parts/summary";
import { UnsentElsewhere } from "../parts/unsent";
import { label, t, withWords } from "../words";
import { useConfirmation } from "./confirmation";
import { type Doing, useDoing } from "./doing";
import { type Here, current } from "./here";
import { Line } from "./line";
import { One, findVote } from "./one";
import { OnTable } from "./ontable";
import { Sheet } from "./sheet";
import { Settle } from "../parts/settle";

export function Stage({ here }: { here: Here }) {
  const item = current(here.view),
    doing = useDoing(),
    vote = findVote(here, item),
    [open, show] = useState("");
  useTouched(here, vote?.owes === true);
  const isVoting = vote !== undefined && open === vote.d.id;
  useConfirmation(here, isVoting);
  const stage = useBackInView(isVoting);
  const openBallot = (decision = "") => {
    doing.dismiss(); // the line must be free for the ballot's confirmation
    show(decision);
  };
  const unsent = <UnsentElsewhere all={here.all} decision={vote?.d.id} />;
  const noteworthy = here.present && item?.decisions?.find((d) => needsNotice(here, d, vote?.d === d));
  return (
    <div class="beside-agenda">
      <section class="stage" ref={stage} aria-label={t("web/room-now")}>
        <Item item={item} isWhole={isVoting} />
        <Settle by={vote ? `${vote.d.id} ${vote.d.consentRound} ${open}` : ""}>
          {isVoting ? (
            <Fragment key="ballot">
              <Sheet key={vote.d.consentRound} here={here} vote={vote} close={() => show("")} />
              {unsent}
            </Fragment>
          ) : (
            <>
              <Line here={here} doing={doing} vote={vote} />
              {here.takesPart && (
                <div class="dock">
                  <One here={here} item={item} doing={doing} vote={vote} open={() => openBallot(vote?.d.id)} />
                  <Quiet here={here} doing={doing} />
                </div>
              )}
              {unsent}
              {noteworthy && (
                <Loaded file={yourBallot}>
                  {(m) => <m.YourBallot here={here} d={noteworthy} openBallot={() => openBallot(noteworthy.id)} />}
                </Loaded>
              )}
              <OnTable here={here} item={item} />
            </>
          )}
        </Settle>
      </section>
      <Beside here={here} />
    </div>
  );
}

// useBackInView shows the status line and the main button when the ballot closes. With large text, the voter has
// scrolled far below them to confirm.
function useBackInView(isVoting: boolean) {
  const stage = useRef<HTMLElement>(null);
  const wasVoting = useRef(false);
  useLayoutEffect(() => {
    if (wasVoting.current && !isVoting) {
      for (const part of [".one", ".line"])
        stage.current?.querySelector(part)?.scrollIntoView({ block: "nearest", behavior: "instant" });
    }
    wasVoting.current = isVoting;
  }, [isVoting]);
  return stage;
}

const yourBallot = () => withWords(import("./yourballot"), "entering", "choosing");

// needsNotice tells whether YourBallot may have something to say. Most voters never load it.
function needsNotice(here: Here, d: DecisionViewJson, canVote: boolean): boolean {
  if (d.phase !== "DECISION_PHASE_OPEN" || d.stopped || d.reworded || !listed(d)) return false;
  const isEntered = d.ballots?.some((b) => b.participant === here.mine && b.origin === "BALLOT_ORIGIN_ENTERED");
  const wasMerged = me.value?.mergedSeats || membership(here.workspace, here.initiative)?.second;
  return !canVote || Boolean(isEntered || wasMerged);
}

// Item shows the current agenda item. Its height is three lines, so that a new item moves nothing. Above an open
// ballot it is whole, because the title may be the question.
function Item({ item, isWhole }: { item: ItemViewJson | undefined; isWhole: boolean }) {
  return (
    <div class={isWhole ? "at whole" : "at"}>
      <h2 id="now">{item ? titleOf(item) : t("web/room-no-item")}</h2>
      <p class="asked">{label("item_purpose", item?.purpose)}</p>
    </div>
  );
}

// Quiet has two buttons that need no reason: one reports anonymously that the person did not understand, the other
// pauses the session. Before the person is seated, the first one joins remotely; during a round it passes.
function Quiet({ here, doing }: { here: Here; doing: Doing }) {
  const of = { workspace: here.workspace, session: here.session },
    awaited = here.mine !== undefined && (here.view.circle?.next ?? []).includes(here.mine);
  const ask = async () => {
    if (await doing.tell("SessionService/AskClarity", of)) announce({ key: "web/unclear-asked" });
  };
  const afar = () =>
    void doing.tell("SessionService/SeatParticipants", {
      ...of,
      seats: [{ participant: here.mine ?? "", elsewhere: true }],
    });
  const pass = () =>
    void doing.tell("SessionService/AnswerCircle", { ...of, participant: here.mine ?? "", passed: true });
  return (
    <p class="two">
      {!here.present ? (
        <Button look="plain" busy={doing.busy} onClick={afar}>
          {t("web/room-from-afar")}
        </Button>
      ) : awaited ? (
        <Button look="plain" busy={doing.busy} onClick={pass}>
          {t("web/circle-pass")}
        </Button>
      ) : (
        <Button look="plain" busy={doing.busy} onClick={() => void ask()}>
          {t("web/unclear")}
        </Button>
      )}
      <Button
        look="plain"
        busy={doing.busy}
        disabled={!here.present || here.view.paused}
        onClick={() => void doing.tell("SessionService/PauseSession", of)}
      >
        {t("web/room-pause")}
      </Button>
    </p>
  );
}

// Beside shows the agenda on wide screens, one line an item.
function Beside({ here }: { here: Here }) {
  const { items = [], currentItem } = here.view;
  if (items.length < 2) return null;
  return (
    <ol class="beside-items" aria-label={t("web/agenda")}>
      {items.map((i) => (
        <li key={i.id} aria-current={i.id === currentItem ? "step" : undefined}>
          {titleOf(i)}
        </li>
      ))}
    </ol>
  );
}

// useTouched makes the phone vibrate once when it is the person's turn to speak or to vote.
function useTouched(here: Here, owes: boolean): void {
  const called =
      here.mine !== undefined && [here.view.floor?.speaking, here.view.circle?.next?.[0]].includes(here.mine),
    was = useRef({ called, owes });
  useEffect(() => {
    if ((called && !was.current.called) || (owes && !was.current.owes)) navigator.vibrate?.(200); // milliseconds
    was.current = { called, owes };
  }, [called, owes]);
}
