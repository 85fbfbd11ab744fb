// What a person must know about their part in an open vote without opening anything: that another person entered
// their ballot, that they voted from two devices, or why they have no vote.
import { said } from "../choosing/marks";
import type { Given } from "../deciding/ballots";
import { onSlips } from "../deciding/box";
import { choiceName } from "../deciding/choicename";
import { cast, ownBallot, standingHere } from "../deciding/delivered";
import { type Desk, deskOf, followsRoom, recorderOf } from "../deciding/desk";
import { useOwn, whoLeads } from "../deciding/voting";
import type { DecisionViewJson, OwnBallotJson } from "../gen/tavolo/api/v1/record_pb";
import { me } from "../me";
import { Button } from "../parts/form";
import { Readers } from "../parts/readers";
import { Spoken, useSpoken } from "../parts/voice";
import { type Key, t } from "../words";
import type { Here } from "./here";

interface Props {
  here: Here;
  d: DecisionViewJson;
  openBallot: () => void;
}

export function YourBallot({ here, d, openBallot }: Props) {
  const desk = deskOf(here.workspace, d, here.view, [], here.view.sequence ?? "0");
  const mine = here.mine ?? "";
  const ballots = useOwn(desk);
  const own = ownBallot(ballots, d, { participant: mine });
  const stands = standingHere(d, { participant: mine }, ballots);

  const withoutVote = reasonWithoutVote(d, mine);
  if (withoutVote) return <p class="notice">{t(withoutVote, { who: whoLeads(desk) })}</p>;
  if (onSlips(d)) return <Slips d={d} />;
  if (!own || stands.unsent) return null;
  if (own.otherSelection || (own.otherChoice ?? "CHOICE_UNSPECIFIED") !== "CHOICE_UNSPECIFIED") {
    return (
      <div class="notice">
        <p>
          <Spoken>{t("web/room-voted-twice")}</Spoken>
        </p>
        <Button look="plain" onClick={openBallot}>
          {t("web/room-voted-twice-choose")}
        </Button>
      </div>
    );
  }

  return stands.origin === "BALLOT_ORIGIN_ENTERED" ? <Entered desk={desk} own={own} /> : null;
}

function Slips({ d }: { d: DecisionViewJson }) {
  const how = `${t("web/slips-how")} ${d.comparable?.[0] ? t("web/slips-comparable") : ""}`;
  useSpoken(how);
  // Readers describes the buttons in its parent, so it needs one of its own.
  return (
    <div>
      <Readers says={how} />
    </div>
  );
}

function reasonWithoutVote(d: DecisionViewJson, mine: string): Key | undefined {
  const elector = d.electors?.find((e) => e.participant === mine);
  if (!elector) return followsRoom(d.charter) ? undefined : "web/vote-not-listed";
  if (elector.recused) return "web/vote-recused";
  return elector.standing === "STANDING_INFORMED" ? "web/vote-informed" : undefined;
}

function Entered({ desk, own }: { desk: Desk; own: OwnBallotJson }) {
  const chosen = own.selection ? { selection: own.selection } : { choice: own.choice as Given };
  const confirm = () => cast(desk, { participant: own.participant ?? "" }, chosen);

  const choice = own.selection ? said(desk.d, own.selection) : choiceName(desk, own.choice as Given);
  const note = t("web/entered-for-you", { who: recorderOf(desk, own) });
  useSpoken(me.value?.shared ? note : `${note} ${choice}`);
  return (
    <div class="notice">
      <p>
        {note} {!me.value?.shared && <strong>{choice}</strong>}
      </p>
      <Button onClick={confirm}>{t("web/entered-right")}</Button>
    </div>
  );
}
