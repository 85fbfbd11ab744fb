// Who speaks and who asks to. The server suggests the next speaker; the facilitator can choose any other.
import { useEffect, useState } from "preact/hooks";
import { tell } from "../api";
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Clock } from "../meeting/clock";
import { type Doing, Trouble, useDoing } from "../meeting/doing";
import { forgetWordsLeft, turnKey, wordsLeft } from "../meeting/draft";
import { TurnWords } from "../meeting/floor";
import { type Here, where } from "../meeting/here";
import { isGone } from "../meeting/said";
import { type Turn, endTurn } from "../meeting/turn";
import { Button, Form, Select } from "../parts/form";
import { kept } from "../parts/kept";
import { Loaded } from "../parts/loaded";
import { Many } from "../parts/many";
import { named, someone } from "../parts/people";
import { Settle } from "../parts/settle";
import { type Key, t } from "../words";

const contribute = () => import("../meeting/contribute");

const firstHands = 5; // hands that are seen without a tap

const reasons: Record<string, Key> = {
  perspective_heard_less: "web/room-because-perspective",
  person_heard_less: "web/room-because-person",
};

interface Of {
  here: Here;
  item: ItemViewJson;
}

// During a vote or a round, the floor suggests no next speaker.
export function Floor({ here, item, typing, suggests }: Of & { typing: boolean; suggests: boolean }) {
  const doing = useDoing();
  const { speaking, since, suggested, hands = [] } = here.view.floor ?? {};
  const next = suggests ? suggested || hands[0] : undefined;

  // give ends the present turn first, with the words that were typed for it.
  const give = async (participant: string) => {
    if (speaking && !(await endTurn(here, item, speaking, doing))) return;
    await doing.tell("ItemService/GiveFloor", { ...where(here, item), participant });
  };

  return (
    <Settle by={`${speaking} ${next}`}>
      {speaking && (
        <div class="speaker">
          <p class="speaks">
            <span>{speakerText(here, speaking)}</span> <Clock since={since} />
          </p>
          <div class="acts">
            <EndTurn here={here} item={item} who={speaking} doing={doing} />
          </div>
          <Typed key={speaking} here={here} item={item} who={speaking} wanted={typing} />
        </div>
      )}
      <Trouble of={doing} all={here.all} />
      <LeftWords here={here} item={item} />
      {hands.length > 0 && <Hands here={here} next={next} give={give} busy={doing.busy} />}
    </Settle>
  );
}

const speakerText = (here: Here, who: string): string =>
  who === here.mine ? t("web/room-you-speak") : t("web/room-speaks", { who: named(here.all, who) });

function EndTurn({ here, item, who, doing }: Of & { who: string; doing: Doing }) {
  return (
    <Button look="small" busy={doing.busy} onClick={() => void endTurn(here, item, who, doing)}>
      {who === here.mine ? t("web/circle-finish") : t("web/console-finished", { who: named(here.all, who) })}
    </Button>
  );
}

// Typed has the field for the speaker's words, if it is wanted or holds a draft.
function Typed({ here, item, who, wanted }: Of & { who: string; wanted: boolean }) {
  const [hasDraft] = useState(() => Boolean(kept<Turn>(turnKey(here, item, who))?.text));
  useEffect(() => {
    if (wanted) document.getElementById("turn-text")?.focus();
  }, [wanted]);

  return wanted || hasDraft ? <TurnWords here={here} item={item} who={who} /> : null;
}

interface HandsProps {
  here: Here;
  // The person whom the button below the list names.
  next: string | undefined;
  give: (participant: string) => Promise<void>;
  busy: boolean;
}

function Hands({ here, next, give, busy }: HandsProps) {
  const { hands = [], suggested, suggestedBecause = "" } = here.view.floor ?? {};
  const reason = hands.length > 1 ? reasons[suggestedBecause] : undefined;

  const row = (who: string) => {
    const name = named(here.all, who);
    const turns = here.view.talk?.find((line) => line.who === who)?.contributions ?? 0;
    return (
      <li key={who} class={who === suggested ? "suggested" : undefined}>
        <span class="disc">{hands.indexOf(who) + 1}</span>
        <div>
          <span class="who">{name}</span>{" "}
          <span class="note">{turns > 0 ? t("web/console-spoke-n", { n: turns }) : t("web/console-not-spoken")}</span>
          {who === suggested && reason && <p class="note">{t(reason)}</p>}
        </div>
        {who !== next && (
          <Settle by={hands.indexOf(who)}>
            <Button look="small" name={t("web/console-give-to", { who: name })} busy={busy} onClick={() => give(who)}>
              {t("web/room-give-floor")}
            </Button>
          </Settle>
        )}
      </li>
    );
  };

  return (
    <div class="hands">
      <h2 id="hands">{t("web/room-hands")}</h2>
      <Many all={hands} first={firstHands}>
        {(some) => (
          <ol aria-labelledby="hands">{hands.filter((who) => some.includes(who) || who === suggested).map(row)}</ol>
        )}
      </Many>
      {next && (
        <Button look="plain" busy={busy} onClick={() => void give(next)}>
          {t("web/console-give-to", { who: named(here.all, next) })}
        </Button>
      )}
    </div>
  );
}

// GiveToAnyone is for people in the room who have no device, or did not raise a hand.
export function GiveToAnyone({ here, item, done }: Of & { done: () => void }) {
  const [participant, choose] = useState("");
  const present = (here.view.seats ?? []).filter((s) => s.present);
  const give = async () => {
    await tell("ItemService/GiveFloor", { ...where(here, item), participant });
    done();
  };

  return (
    <Form
      action={t("web/room-give-floor")}
      check={() => (participant ? {} : { "give-other": { key: "web/room-choose" } })}
      send={give}
    >
      <Select
        id="give-other"
        label={t("web/room-give-other")}
        value={participant}
        set={choose}
        options={someone(present, "web/room-choose")}
      />
    </Form>
  );
}

// LeftWords keeps what the facilitator typed for a turn that the speaker ended.
function LeftWords({ here, item }: Of) {
  const [, draw] = useState(0);
  const turn = item.contributions?.findLast(
    (c) => !c.text && !c.textLeftOut && !isGone(c) && wordsLeft(here, item, c.by ?? "") !== "",
  );
  if (!turn) return null;

  const done = () => {
    forgetWordsLeft(here, item, turn.by ?? "");
    draw((n) => n + 1);
  };
  return (
    <div class="speaker">
      <p class="speaks">{t("web/words-left", { who: named(here.all, turn.by) })}</p>
      <Loaded file={contribute}>
        {(m) => <m.Contribute key={turn.number} here={here} item={item} what="word" c={turn} done={done} />}
      </Loaded>
    </div>
  );
}
