// The ballot of a vote among several options, for the person here and for those who gave them a proxy. Like every
// ballot it stays in the outbox until the server has recorded it.
import { useId, useLayoutEffect, useState } from "preact/hooks";
import { aboutChoice, isConsulted } from "../deciding/ballots";
import { BallotStatus } from "../deciding/ballotstatus";
import { Choices } from "../deciding/choices";
import { cast, ownBallot, standingHere } from "../deciding/delivered";
import { type Desk, recorderOf } from "../deciding/desk";
import { forgetChoice, noteChoice } from "../deciding/unconfirmed";
import { ownElectors, useOwn } from "../deciding/voting";
import type { GetOwnBallotsResponseJson } from "../gen/tavolo/api/v1/record_pb";
import type { ElectorJson, SelectionJson } from "../gen/tavolo/event/v1/decision_pb";
import { Act } from "../meeting/doing";
import { whyWaiting } from "../offline/outbox";
import { closes } from "../parts/closes";
import { focusOn, useProblem } from "../parts/form";
import { Heading } from "../parts/heading";
import { Loaded } from "../parts/loaded";
import { named } from "../parts/people";
import { OwnReaders } from "../parts/ownreaders";
import { Unsent } from "../parts/unsent";
import { useSpoken } from "../parts/voice";
import { t, withWords } from "../words";
import { type Marks, marksOf, said, selectionOf, shuffled } from "./marks";
import { howToChoose, Picker } from "./picker";

const twice = () => withWords(import("../deciding/twice"), "entering");

// at is the person whose ballot opens at once, because the button for it was pressed elsewhere.
export function Choosing({ desk, at }: { desk: Desk; at?: string | undefined }) {
  const ballots = useOwn(desk);
  return (
    <>
      {ownElectors(desk).map((e) => (
        <Slip key={e.participant} desk={desk} e={e} now={e.participant === at} ballots={ballots} />
      ))}
    </>
  );
}

interface SlipProps {
  desk: Desk;
  e: ElectorJson;
  now: boolean;
  ballots: GetOwnBallotsResponseJson | undefined;
}

function Slip({ desk, e, now, ballots }: SlipProps) {
  const { d } = desk,
    who = e.participant ?? "",
    advises = isConsulted(e),
    proxy = who !== desk.mine;
  const [changing, setChanging] = useState(now),
    [done, setDone] = useState(0),
    heading = useId();
  const own = ownBallot(ballots, d, e),
    { is, selection, unsent, origin } = standingHere(d, e, ballots);
  const choose = (selection: SelectionJson | undefined) => {
    cast(desk, e, { selection });
    setChanging(false);
    setDone(done + 1);
  };
  const why = whyWaiting(unsent),
    entered = !proxy && origin === "BALLOT_ORIGIN_ENTERED";
  const enteredNote = entered && t("web/entered-for-you", { who: recorderOf(desk, own) });
  useSpoken(enteredNote); // also while the choices are open, and hide it
  const status = selection
    ? `${t(unsent ? "web/chosen-waits" : "web/chosen-is", { what: said(d, selection) })}${why ? ` ${t(why)}` : ""}`
    : t(own?.withheld ? "web/vote-withheld" : "web/chosen-none-yet");
  return (
    <article class={`ballot ${proxy ? "for-another" : ""}`} aria-labelledby={heading}>
      <Heading id={heading}>
        {t(advises ? "web/vote-your-advice" : proxy ? "web/vote-for-other" : "web/vote-yours", {
          who: named(desk.all, who),
        })}
      </Heading>
      <BallotStatus class={`given ${is}`} text={status} unsent={unsent} moves={done} />
      <Unsent about={aboutChoice(d, e)} all={desk.all} />
      {entered && !changing && (
        <div class="notice">
          <p>{enteredNote}</p>
          <Act look="main" class="wide" onClick={() => choose(selection)}>
            {t("web/entered-right")}
          </Act>
        </div>
      )}
      {!changing && !unsent && !proxy && own?.selection && own.otherSelection && (
        <Loaded file={twice}>
          {(m) => (
            <m.VotedTwice
              counts={said(d, own.selection ?? {})}
              other={said(d, own.otherSelection ?? {})}
              keep={() => choose(own.selection)}
              take={() => choose(own.otherSelection)}
            />
          )}
        </Loaded>
      )}
      {changing ? (
        <Choose
          desk={desk}
          who={who}
          was={marksOf(selection)}
          voted={is !== "none"}
          choose={choose}
          leave={() => {
            forgetChoice(desk.id);
            setChanging(false);
          }}
        />
      ) : (
        <Act look={selection ? "plain" : "main"} class="wide" onClick={() => setChanging(true)}>
          {t(selection ? "web/choice-change" : "web/choice-now")}
        </Act>
      )}
    </article>
  );
}

interface ChooseProps {
  desk: Desk;
  who: string;
  was: Marks;
  voted: boolean;
  choose: (selection: SelectionJson) => void;
  leave: () => void;
}

function Choose({ desk, who, was, voted, choose, leave }: ChooseProps) {
  const { d } = desk,
    [marks, set] = useState(was),
    [lacks, setLacks] = useProblem(),
    id = `choice-${desk.id}-${who}`;
  useLayoutEffect(() => focusOn(id), []);
  const confirm = () => {
    const selection = selectionOf(marks),
      empty = selection.marks?.length === 0;
    setLacks(empty && "web/choice-lacks");
    if (empty) focusOn(id);
    else {
      forgetChoice(desk.id);
      choose(selection);
    }
  };
  return (
    <form
      noValidate
      class="choose"
      onSubmit={(event) => {
        event.preventDefault();
        confirm();
      }}
    >
      <Choices d={d} id={id} legend={howToChoose(d)} lacks={lacks}>
        <Picker
          d={d}
          id={id}
          marks={marks}
          set={(now) => {
            set(now);
            noteChoice(desk.id, voted);
          }}
          options={shuffled(d.options ?? [], `${desk.id} ${who}`)}
        />
      </Choices>
      {d.closesAt && <p class="note d-block">{closes(d)}</p>}
      <OwnReaders named line={who === desk.mine ? "web/who-reads-open-ballot" : "web/who-reads-proxy-ballot"} />
      <div class="acts">
        <Act look="main" class="wide" submit>
          {t("web/choice-confirm")}
        </Act>
        <Act look="small" onClick={leave}>
          {t("web/form-cancel")}
        </Act>
      </div>
    </form>
  );
}
