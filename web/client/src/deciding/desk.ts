// A decision, and what the person at this device can do about it. The gateway decides; this only keeps buttons away that would be refused.
import type { DecisionViewJson, ParticipantViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { CharterJson, ElectorJson, ProxyJson, RuleJson } from "../gen/tavolo/event/v1/decision_pb";
import { may, seat } from "../me";
import { type People, named, people } from "../parts/people";
import { hasAgreements } from "../parts/summary";
import { initiativeOf, sessionOf } from "../route";
import { votes } from "../rule";
import { t } from "../words";

export interface Desk {
  workspace: string;
  // Full ids.
  id: string;
  session: string;
  initiative: string;
  d: DecisionViewJson;
  all: People;
  // Who is or was in the session.
  seats: ParticipantViewJson[];
  // Pseudonym of the person here. Undefined: no seat.
  mine: string | undefined;
  takesPart: boolean;
  // They lead, and the lists of the vote are here whole: before, nothing is done with it. Where it is folded, lists come when they are needed (listing.tsx).
  facilitates: boolean;
  // Many vote, or there are many votes: who may vote and who did is there when somebody opens it (near.ts).
  folded: boolean;
  // The meeting is over: nothing is opened any more.
  over: boolean;
  // The meeting has a decision without a vote, which counts everyone who was marked present.
  hasAgreements: boolean;
  hasHands: boolean;
  // Another question took the place of this one.
  begunAgain: boolean;
  // The open vote that puts this cancelled question again, where the person here has a vote in it.
  again: DecisionViewJson | undefined;
  // Up to which sequence the screen is true: when it grows, what was asked beside is asked anew.
  sequence: string;
}

export function deskOf(workspace: string, d: DecisionViewJson, view: SessionViewJson | undefined, others: ParticipantViewJson[], sequence: string, folded = false): Desk {
  const id = d.id ?? "", initiative = initiativeOf(id), mine = seat(workspace, initiative), seats = view?.seats ?? [];
  return {
    workspace, id, initiative, session: sessionOf(id), d, seats, mine, sequence, folded, all: people([...others, ...seats]),
    takesPart: mine !== undefined && may("GRANT_TAKE_PART", workspace, initiative), facilitates: (!d.turnout || folded) && may("GRANT_FACILITATE", workspace, initiative),
    over: view?.session?.phase === "SESSION_PHASE_CLOSED", begunAgain: (view?.items ?? []).some((i) => i.decisions?.some((o) => o.repeats === id)),
    hasHands: (view?.items ?? []).some((i) => i.decisions?.some((other) => other.showOfHands)),
    hasAgreements: hasAgreements(view),
    again: d.cancelledAt ? votesAgain((view?.items ?? []).flatMap((i) => i.decisions ?? []), id, mine) : undefined,
  };
}

// listed tells whether the lists of a vote are here, whole or one's own line (lists.ts).
export const listed = (d: DecisionViewJson): boolean => !d.turnout || !d.shortened;

// planned gives a decision as it would be with the electorate foreseen, to say it with the same words as one that is open.
export const planned = (d: DecisionViewJson): DecisionViewJson => d.phase === "DECISION_PHASE_POSED" ? { ...d, electors: d.plannedElectors ?? [] } : d;

// lapsedProxy gives the proxy of a member that no one holds any more.
export const lapsedProxy = (d: DecisionViewJson, mine: string | undefined) => d.lapsedProxies?.find((p) => p.participant === mine);

// ownProxy gives who votes for a member, before the vote and while it is open.
export const ownProxy = (d: DecisionViewJson, mine: string | undefined): ProxyJson | undefined =>
  d.phase === "DECISION_PHASE_POSED" || d.phase === "DECISION_PHASE_OPEN" ? planned(d).electors?.find((e) => e.participant === mine)?.proxy : undefined;

export const of = (desk: Desk) => ({ workspace: desk.workspace, decision: desk.id });

// roundOf states the consent round that the person here has read, so that a ballot sent later is no answer to a changed text.
export const roundOf = ({ d }: Desk) => (d.consentRound ? { consentRound: d.consentRound } : {});

export { votes };

// knowsVotersSides is false if a voter shows no side, and so may be a service user.
export const knowsVotersSides = (electors: ElectorJson[]): boolean =>
  electors.filter(votes).every((e) => Boolean(e.constituency));

export const advisesHere = (e: ElectorJson): boolean => e.standing === "STANDING_CONSULTED" && Boolean(e.present);

// inRounds tells whether everyone is asked for assent or an objection, instead of a majority.
export const inRounds = (rule: RuleJson | undefined): boolean => rule?.method === "METHOD_CONSENT" || rule?.method === "METHOD_CONSENSUS";

// followsRoom tells whether the record itself says who has a vote, from who came and went: then none is stated when voting opens.
export const followsRoom = (c: CharterJson | undefined): boolean => c?.electorate?.rule === "ELECTORATE_RULE_HERE" || c?.electorate?.rule === "ELECTORATE_RULE_GROUP";

// castBy gives the electors whose ballot somebody can cast: their own first, also when they gave it to somebody else, then those whose proxy they hold.
export function castBy(mine: string, electors: ElectorJson[]): ElectorJson[] {
  const voters = electors.filter(votes);
  return [...voters.filter((e) => e.participant === mine), ...voters.filter((e) => e.proxy?.to === mine)];
}

// votesAgain finds the open vote that puts the question again, if the person here has a vote in it.
export const votesAgain = (all: DecisionViewJson[], cancelled: string, mine: string | undefined): DecisionViewJson | undefined =>
  all.find((d) => d.repeats === cancelled && d.phase === "DECISION_PHASE_OPEN" && !d.stopped && mine !== undefined && castBy(mine, d.electors ?? []).length > 0);

// recorderOf names who entered a ballot or a proxy. A program has no pseudonym, nor has a facilitator who is no member.
export const recorderOf = (desk: Desk, entry: { enteredBy?: string | undefined } | undefined): string =>
  entry?.enteredBy ? named(desk.all, entry.enteredBy) : t("web/facilitator-or-program");
