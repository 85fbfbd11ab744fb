// Finds the votes in which the person here has not voted yet. The live documents do not say it: they name no voters,
// and in a secret vote they must not say who has voted. Only the request for one's own ballots tells.
//
// Dependencies are parameters, not imports: this file is loaded separately, and the bundler would split every module
// that it shares with others.
import type { ask as Ask } from "../api";
import type { OwnBallotJson } from "../gen/tavolo/api/v1/record_pb";

// Seat is the person here as a participant of a session with an open vote.
interface Seat {
  workspace: string;
  session: string;
  participant: string;
}

// openly reports whether the person has voted in an open vote. Of a secret ballot the server returns only the
// receipt.
const openly = (b: OwnBallotJson): boolean => b.selection !== undefined || (b.choice ?? none) !== none;
const none = "CHOICE_UNSPECIFIED";

// byProxy reports whether another person voted for the member, who may still vote instead.
const byProxy = (b: OwnBallotJson): boolean => b.origin === "BALLOT_ORIGIN_PROXY";

// waiting returns the ids of these votes. It leaves out votes for which the server cannot tell, so that no link leads
// to a vote already cast.
export async function waiting(ask: typeof Ask, seats: Seat[]): Promise<string[]> {
  const meetings = seats.filter((s, i) => seats.findIndex((x) => x.session === s.session) === i),
    answers = await Promise.all(meetings.map((s) => ask("DecisionService/GetOwnBallots", s).catch(() => undefined)));
  return answers.flatMap((own, i) =>
    (own?.receiptsUnknown ? [] : (own?.ballots ?? []))
      .filter(
        (b) =>
          b.participant === meetings[i]?.participant &&
          b.open &&
          !b.receipt &&
          !b.paperTaken &&
          (!openly(b) || byProxy(b)),
      )
      .map((b) => b.decision ?? ""),
  );
}
