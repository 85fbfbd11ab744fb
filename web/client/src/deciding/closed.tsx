// A decision that is closed: what came out, one's own role and vote, and the objections there were.
import type { Desk } from "./desk";
import { Outcome } from "./outcome";
import { OwnRole } from "./ownrole";
import { OwnVote } from "./ownvote";
import { Objections } from "./rounds";
import { canCallAgain, SecondCall } from "./secondcall";

export function Closed({ desk }: { desk: Desk }) {
  return (
    <>
      <Outcome d={desk.d} all={desk.all} />
      {canCallAgain(desk) && <SecondCall desk={desk} />}
      {desk.d.phase === "DECISION_PHASE_CLOSED" && <OwnRole desk={desk} />}
      <OwnVote desk={desk} />
      <Objections desk={desk} />
    </>
  );
}
