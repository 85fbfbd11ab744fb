// One's own counted ballot beside the result. Two taps report that it is wrong, and people who were present confirm
// or reject that in the same place.
import { useState } from "preact/hooks";
import { ask, useAsked } from "../api";
import type { OwnBallotJson } from "../gen/tavolo/api/v1/record_pb";
import { Act, Trouble, useDoing } from "../meeting/doing";
import { me } from "../me";
import { OwnReaders } from "../parts/ownreaders";
import { type Key, t } from "../words";
import { choiceName } from "./choicename";
import { Claim, isCountedTwice, WrongBallot } from "./claim";
import { type Desk, of, recorderOf } from "./desk";
import { Own } from "./dispute";
import { choicesOf } from "./voting";

// OwnVote is shown to participants. With `room` it also shows the claims of others, which that screen has nowhere
// else.
export function OwnVote({ desk, room = false }: { desk: Desk; room?: boolean }) {
  const { workspace, session, mine = "", d } = desk,
    disputes = d.openDisputes ?? [],
    own = disputes.find((x) => x.by === mine);
  const asked = useAsked(`own vote ${desk.id} ${mine} ${d.correctedBallots?.length ?? 0}`, (signal) =>
    mine
      ? ask(
          "DecisionService/GetOwnBallots",
          { workspace, session, participant: mine, atLeastSequence: desk.sequence },
          signal,
        )
      : Promise.resolve(undefined),
  );
  if (!desk.takesPart || !mine) return null;
  const voted = asked.data?.ballots?.find(
    (b) => b.decision === desk.id && b.participant === mine && (b.selection || b.choice !== "CHOICE_UNSPECIFIED"),
  );
  return (
    <div class="own-vote">
      {own ? (
        <Own desk={desk} own={own} />
      ) : voted?.selection ? (
        <WrongBallot desk={desk} counted={voted} />
      ) : (
        voted && <Wrong desk={desk} counted={voted} />
      )}
      {room && disputes.filter((x) => x !== own && x.ballot).map((x) => <Claim key={x.by} desk={desk} dispute={x} />)}
    </div>
  );
}

const castByOthers: Record<string, Key> = {
  BALLOT_ORIGIN_ENTERED: "web/own-vote-entered",
  BALLOT_ORIGIN_PROXY: "web/own-vote-proxy",
};

function Wrong({ desk, counted }: { desk: Desk; counted: OwnBallotJson }) {
  const [open, show] = useState(false),
    doing = useDoing(),
    choice = choiceName(desk, String(counted.choice));
  const sentence = castByOthers[counted.origin ?? ""] ?? "web/own-vote";
  const isTwice = isCountedTwice(desk, desk.mine);
  const isUnseen = me.value?.shared || counted.origin === "BALLOT_ORIGIN_PROXY";
  const question = isUnseen ? "web/own-vote-unseen" : "web/own-vote-wrong";
  const claim = (really: ReturnType<typeof choicesOf>[number]) =>
    void doing.tell("DecisionService/ContestMinutes", {
      ...of(desk),
      by: desk.mine ?? "",
      ballot: { choice: really },
    });
  return (
    <>
      <p>
        {isTwice
          ? t("web/own-vote-twice")
          : !me.value?.shared && t(sentence, { choice, who: recorderOf(desk, counted) })}{" "}
        <Act look="small" expanded={open} onClick={() => show(!open)}>
          {t(isTwice ? "web/own-vote-once" : question)}
        </Act>
      </p>
      <fieldset hidden={!open}>
        <legend class="h6">{t(isTwice ? "web/claim-question-once" : "web/claim-question")}</legend>
        <p>{t("web/claim-how")}</p>
        <OwnReaders named line="web/who-reads-claim" unquoted="web/who-reads-claim-unquoted" />
        <div class="acts">
          {choicesOf(desk, false)
            .filter((c) => c !== counted.choice || isTwice)
            .map((c) => (
              <Act key={c} busy={doing.busy} onClick={() => claim(c)}>
                {choiceName(desk, c)}
              </Act>
            ))}
        </div>
      </fieldset>
      <Trouble of={doing} all={desk.all} />
    </>
  );
}
