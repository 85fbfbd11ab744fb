// The ballot of a secret vote, for the person here and for those who gave them a proxy. After it is cast no screen
// shows its content, not even this one. It can be replaced until the close.
import { effect, untracked } from "@preact/signals";
import { Fragment } from "preact";
import { useId, useState } from "preact/hooks";
import { type Chosen, aboutBallot } from "../deciding/ballots";
import { BallotStatus } from "../deciding/ballotstatus";
import { ballotsOf, isInBox, noteInBox } from "../deciding/box";
import { cast, ownBallot, standingHere } from "../deciding/delivered";
import { type Desk, castBy } from "../deciding/desk";
import { forgetChoice } from "../deciding/unconfirmed";
import { useOwn } from "../deciding/voting";
import type { DecisionViewJson, OwnBallotJson } from "../gen/tavolo/api/v1/record_pb";
import type { ElectorJson } from "../gen/tavolo/event/v1/decision_pb";
import { Act } from "../meeting/doing";
import { isSecret, outbox, whyWaiting } from "../offline/outbox";
import { Heading } from "../parts/heading";
import { named } from "../parts/people";
import { Loaded } from "../parts/loaded";
import { Unsent } from "../parts/unsent";
import { t, withWords } from "../words";
import { codeOf, OwnReceipt } from "./receipt";
import { Choose } from "./secretchoice";

const blindBallot = () => withWords(import("../blind/ballot"), "blind"),
  blindCheck = () => withWords(import("../blind/check"), "blind");

// A ballot can arrive long after its form has closed.
effect(() => {
  const { unsent } = outbox().delivered.value ?? {};
  if (!unsent || !isSecret(unsent)) return;

  const { decision, participant } = unsent.request as { decision: string; participant: string };
  untracked(() => noteInBox(decision, participant, 1));
});

// at is the person whose ballot opens at once, because the button for it was pressed elsewhere.
export function Secret({ desk, at }: { desk: Desk; at?: string | undefined }) {
  const electors = desk.d.electors ?? [],
    casts = castBy(desk.mine ?? "", electors),
    asked = useOwn(desk, casts);
  // The sheet of the room hides the headings of ballots, but the holder of a proxy must see which is whose.
  const labelled = at !== undefined && casts.some((e) => e.participant !== desk.mine);
  return (
    <>
      {casts.map((e) => {
        const who = e.participant ?? "",
          now = who === at;
        return (
          <Fragment key={who}>
            {labelled && (
              <p class="asks">
                {t(who === desk.mine ? "web/vote-yours" : "web/vote-for-other", { who: named(desk.all, who) })}
              </p>
            )}
            {desk.d.box?.blind ? (
              <Loaded file={blindBallot}>
                {(m) => (
                  <m.BlindBallot desk={desk} who={who} now={now}>
                    <SlipWithoutPaper desk={desk} e={e} now={now} />
                  </m.BlindBallot>
                )}
              </Loaded>
            ) : (
              <Slip desk={desk} e={e} now={now} own={ownBallot(asked, desk.d, e)} />
            )}
          </Fragment>
        );
      })}
    </>
  );
}

// SlipWithoutPaper is the ballot of a person who has no paper in a blind vote. The server knows whose it is, so it asks
// for its receipt as in any secret vote.
function SlipWithoutPaper({ desk, e, now }: Omit<SlipProps, "own">) {
  const asked = useOwn({ ...desk, d: { ...desk.d, box: {} } }, [e]);
  return <Slip desk={desk} e={e} now={now} own={ownBallot(asked, desk.d, e)} />;
}

interface SlipProps {
  desk: Desk;
  e: ElectorJson;
  now: boolean;
  own: OwnBallotJson | undefined;
}

// Receipts lists the receipts of all counted ballots, so that voters can find their own.
export function Receipts({ d }: { d: DecisionViewJson }) {
  return (
    <>
      <details class="fold">
        <summary>{t("web/receipts")}</summary>
        <p>{t("web/receipts-what")}</p>
        <ul class="lines">
          {(d.box?.receipts ?? []).map((r) => (
            <li key={r}>
              <code>{codeOf(r)}</code>
            </li>
          ))}
        </ul>
      </details>
      {d.box?.blind && <Loaded file={blindCheck}>{(m) => <m.CheckPapers d={d} />}</Loaded>}
    </>
  );
}

function Slip({ desk, e, now, own }: SlipProps) {
  const who = e.participant ?? "",
    proxy = who !== desk.mine,
    about = aboutBallot(desk.id, who),
    name = { who: named(desk.all, who) };
  const [changing, setChanging] = useState(now),
    [done, setDone] = useState(0),
    heading = useId();
  const { unsent } = standingHere(desk.d, e),
    why = whyWaiting(unsent),
    there = ballotsOf(desk.d).some((b) => b.participant === who),
    voted = isInBox(desk.id, who) || unsent !== undefined;
  const settled = there
    ? t(proxy ? "web/secret-in-other" : "web/secret-in", name)
    : voted
      ? ""
      : t("web/vote-none-yet");
  const status = unsent ? `${t("web/secret-waits")} ${why ? t(why) : ""}` : settled;
  const choose = (chosen: Chosen) => {
    cast(desk, e, chosen);
    setChanging(false);
    setDone(done + 1);
  };
  return (
    <article class={`ballot ${proxy ? "for-another" : ""}`} aria-labelledby={heading}>
      <Heading id={heading}>{t(proxy ? "web/vote-for-other" : "web/vote-yours", name)}</Heading>
      <BallotStatus
        class={`given ${unsent ? "unsent" : there ? "sent" : "none"}`}
        text={status}
        unsent={unsent}
        moves={done}
      />
      <Unsent about={about} all={desk.all} />
      {own?.wasMerged && there && !changing && <p class="notice">{t("web/secret-twice")}</p>}
      {changing ? (
        <Choose
          desk={desk}
          who={who}
          voted={voted}
          limit={t("web/secret-limit")}
          cast={choose}
          leave={() => {
            forgetChoice(desk.id);
            setChanging(false);
          }}
        />
      ) : (
        <Act look={there || unsent ? "plain" : "main"} class="wide" onClick={() => setChanging(true)}>
          {t(there || unsent ? "web/vote-change" : "web/vote-now")}
        </Act>
      )}
      {own?.receipt && there && !changing && <OwnReceipt receipt={own.receipt} />}
    </article>
  );
}
