// The ballot of a vote among several options, for the person here and for those who gave them a proxy. Like every
// ballot it stays in the outbox until the server has recorded it.
import { useEffect, useId, useLayoutEffect, useState } from "preact/hooks";
import { ask, useAsked, useSlowly } from "../api";
import { aboutAdvice, aboutBallot } from "../deciding/ballots";
import { BallotStatus } from "../deciding/ballotstatus";
import { Choices } from "../deciding/choices";
import { useDelivered } from "../deciding/delivered";
import { type Desk, castBy, of } from "../deciding/desk";
import { forgetChoice, noteChoice } from "../deciding/unconfirmed";
import type { OwnBallotJson } from "../gen/tavolo/api/v1/record_pb";
import type { ElectorJson, SelectionJson } from "../gen/tavolo/event/v1/decision_pb";
import { me } from "../me";
import { Act, Trouble, useDoing } from "../meeting/doing";
import { outbox, send, whyWaiting } from "../offline/outbox";
import { closes } from "../parts/closes";
import { focusOn, useProblem } from "../parts/form";
import { Heading } from "../parts/heading";
import { Loaded } from "../parts/loaded";
import { named } from "../parts/people";
import { OwnReaders } from "../parts/ownreaders";
import { useSpoken } from "../parts/voice";
import { say, t, withWords } from "../words";
import { type Marks, marksOf, said, same, selectionOf, shuffled } from "./marks";
import { howToChoose, Picker } from "./picker";

const twice = () => withWords(import("../deciding/twice"), "entering");

// at is the person whose ballot opens at once, because the button for it was pressed elsewhere.
export function Choosing({ desk, at }: { desk: Desk; at?: string | undefined }) {
  const { d, mine = "", workspace, session, sequence } = desk,
    electors = d.electors ?? [],
    slow = useSlowly(sequence);
  const asks = electors.filter((e) => e.participant === mine && e.standing === "STANDING_CONSULTED"),
    casts = [...asks, ...castBy(mine, electors)],
    whose = casts.map((e) => e.participant);
  const theirs = [...(d.ballots ?? []), ...(d.advice ?? [])].filter((b) => whose.includes(b.participant));
  const asked = useAsked(
    mine && casts.length > 0 ? JSON.stringify([desk.id, mine, slow, me.value?.mergedSeats, theirs]) : "",
    (signal) =>
      mine && casts.length > 0
        ? ask(
            "DecisionService/GetOwnBallots",
            { workspace, session, participant: mine, atLeastSequence: sequence },
            signal,
          )
        : Promise.resolve(undefined),
  );
  const own = asked.data?.ballots ?? [];
  return (
    <>
      {casts.map((e) => (
        <Slip
          key={e.participant}
          desk={desk}
          e={e}
          now={e.participant === at}
          own={own.find((b) => b.decision === desk.id && b.participant === e.participant)}
        />
      ))}
    </>
  );
}

interface SlipProps {
  desk: Desk;
  e: ElectorJson;
  now: boolean;
  own: OwnBallotJson | undefined;
}

function Slip({ desk, e, now, own }: SlipProps) {
  const { d } = desk,
    who = e.participant ?? "",
    advises = e.standing === "STANDING_CONSULTED",
    proxy = who !== desk.mine,
    about = advises ? aboutAdvice(desk.id, who) : aboutBallot(desk.id, who);
  const [sent, setSent] = useState<SelectionJson | undefined>(undefined),
    [changing, setChanging] = useState(now),
    [done, setDone] = useState(0),
    heading = useId(),
    doing = useDoing();
  const waiting = outbox()
      .unsent.value.filter((u) => u.about === about)
      .at(-1),
    recorded = sent ?? own?.selection;
  useDelivered((command) => {
    if (command.about === about) setSent(chosenIn(command.request));
  });
  useEffect(() => {
    if (sent && same(sent, own?.selection)) setSent(undefined); // the record now contains it
  }, [own]);
  const cast = async (selection: SelectionJson) => {
    let arrived = false;
    const ok = await doing.work(async () => {
      outbox().dropAbout(about);
      arrived = advises
        ? await send("DecisionService/GiveAdvice", { ...of(desk), advice: [{ participant: who, selection }] }, about)
        : await send("DecisionService/CastBallots", { ...of(desk), ballots: [{ participant: who, selection }] }, about);
    });
    if (!ok) return;
    if (arrived) setSent(selection);
    setChanging(false);
    setDone(done + 1);
  };
  const unsent = waiting && !waiting.refused ? chosenIn(waiting.request) : undefined,
    why = waiting && whyWaiting(waiting),
    entered = !sent && !proxy && own?.origin === "BALLOT_ORIGIN_ENTERED" && !waiting;
  const enteredBy = own?.enteredBy ? named(desk.all, own.enteredBy) : t("web/whoever-facilitates");
  const enteredNote = entered && t("web/entered-for-you", { who: enteredBy });
  useSpoken(enteredNote); // also while the choices are open, and hide it
  const status = unsent
    ? `${t("web/chosen-waits", { what: said(d, unsent) })} ${why ? t(why) : ""}`
    : recorded
      ? t("web/chosen-is", { what: said(d, recorded) })
      : t(own?.withheld ? "web/vote-withheld" : "web/chosen-none-yet");
  return (
    <article class={`ballot ${proxy ? "for-another" : ""}`} aria-labelledby={heading}>
      <Heading id={heading}>
        {t(advises ? "web/vote-your-advice" : proxy ? "web/vote-for-other" : "web/vote-yours", {
          who: named(desk.all, who),
        })}
      </Heading>
      <BallotStatus
        class={`given ${unsent ? "unsent" : recorded ? "sent" : "none"}`}
        text={status}
        unsent={unsent && waiting}
        moves={done}
      />
      {waiting?.refused && (
        <div role="alert" class="trouble">
          <p>
            <strong>{t("web/vote-refused")}</strong> {say(waiting.refused)}
          </p>
          <Act look="small" onClick={() => outbox().drop(waiting.id)}>
            {t("web/vote-understood")}
          </Act>
        </div>
      )}
      {entered && !changing && own?.selection && (
        <div class="notice">
          <p>{enteredNote}</p>
          <Act look="main" class="wide" busy={doing.busy} onClick={() => void cast(own.selection ?? {})}>
            {t("web/entered-right")}
          </Act>
        </div>
      )}
      {!changing && !sent && !proxy && own?.selection && own.otherSelection && (
        <Loaded file={twice}>
          {(m) => (
            <m.VotedTwice
              counts={said(d, own.selection ?? {})}
              other={said(d, own.otherSelection ?? {})}
              busy={doing.busy}
              keep={() => void cast(own.selection ?? {})}
              take={() => void cast(own.otherSelection ?? {})}
            />
          )}
        </Loaded>
      )}
      {changing ? (
        <Choose
          desk={desk}
          who={who}
          was={marksOf(unsent ?? recorded)}
          voted={recorded !== undefined || unsent !== undefined}
          busy={doing.busy}
          cast={cast}
          leave={() => {
            forgetChoice(desk.id);
            setChanging(false);
          }}
        />
      ) : (
        <Act look={recorded || unsent ? "plain" : "main"} class="wide" onClick={() => setChanging(true)}>
          {t(recorded || unsent ? "web/choice-change" : "web/choice-now")}
        </Act>
      )}
      <Trouble of={doing} all={desk.all} />
    </article>
  );
}

function chosenIn(request: object): SelectionJson | undefined {
  const r = request as { ballots?: { selection?: SelectionJson }[]; advice?: { selection?: SelectionJson }[] };
  return r.ballots?.[0]?.selection ?? r.advice?.[0]?.selection;
}

interface ChooseProps {
  desk: Desk;
  who: string;
  was: Marks;
  voted: boolean;
  busy: boolean;
  cast: (selection: SelectionJson) => Promise<void>;
  leave: () => void;
}

function Choose({ desk, who, was, voted, busy, cast, leave }: ChooseProps) {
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
      void cast(selection);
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
        <Act look="main" class="wide" submit busy={busy}>
          {t("web/choice-confirm")}
        </Act>
        <Act look="small" onClick={leave}>
          {t("web/form-cancel")}
        </Act>
      </div>
    </form>
  );
}
