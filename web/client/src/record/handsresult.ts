// What a show of hands will give, so that the room hears it before it is written down, also without a connection. The
// server's count is the record. pkg/domain/decision/testdata/hands.json keeps the two alike.
import type { RuleJson, TallyJson } from "../gen/tavolo/event/v1/decision_pb";

export interface Hands {
  against: string[];
  abstaining: string[];
  byMajority?: boolean;
}

export interface HandsRoom {
  // The group's usual rule.
  rule: RuleJson | undefined;
  voters: string[];
  // Number of members with a vote who are not among the voters.
  absent: number;
  chair: string | undefined;
}

export interface HandsResult {
  inFavour: number;
  // Undefined: only the server can tell.
  outcome: "adopted" | "rejected" | "undecided" | undefined;
  // How many votes in favour the rule needs, and of how many. Absent: it needs more for than against, or no one against.
  needs?: { votes: number; of: number };
}

export const talksUntilAgreed = (rule: RuleJson | undefined): boolean => !rule || rule.method === "METHOD_AGREEMENT";

export const countsSides = ({ constituencies = [], quorum }: RuleJson = {}): boolean =>
  constituencies.length > 0 || Object.keys(quorum?.constituencies ?? {}).length > 0;

export const goesByObjection = (rule: RuleJson | undefined): boolean =>
  rule?.method === "METHOD_CONSENT" || rule?.method === "METHOD_CONSENSUS";

function tieOutcome({ tie }: RuleJson, { voters, chair = "" }: HandsRoom, hands?: Hands): HandsResult["outcome"] {
  if (tie === "TIE_DEFER") return "undecided";
  if (tie !== "TIE_CHAIR" || !hands) return "rejected";
  if (!voters.includes(chair)) return undefined;
  return [...hands.against, ...hands.abstaining].includes(chair) ? "rejected" : "adopted";
}

function votesNeeded({ method, threshold: { votes, fraction } = {} }: RuleJson, base: number): number {
  if (method === "METHOD_UNANIMITY") return base;
  if (votes) return Number(votes);
  if (fraction) return Math.ceil((base * (fraction.numerator ?? 0)) / (fraction.denominator ?? 1));
  return Math.floor(base / 2) + 1;
}

export function handsResult(room: HandsRoom, hands: Hands): HandsResult {
  const [against, abstaining] = [hands.against.length, hands.abstaining.length];
  return resultOf(room, { inFavour: room.voters.length - against - abstaining, against, abstaining }, hands);
}

// totalsResult is handsResult for a vote without names, in which some of those present may not have voted.
export function totalsResult(
  room: HandsRoom,
  { for: yes = "0", against = "0", abstain = "0" }: TallyJson,
): HandsResult {
  return resultOf(room, { inFavour: Number(yes), against: Number(against), abstaining: Number(abstain) });
}

type Count = Record<"inFavour" | "against" | "abstaining", number>;

function resultOf(room: HandsRoom, { inFavour, against, abstaining }: Count, hands?: Hands): HandsResult {
  const present = room.voters.length;
  if (countsSides(room.rule)) return { inFavour, outcome: undefined };

  const rule: RuleJson = talksUntilAgreed(room.rule) ? {} : (room.rule ?? {});
  const { minMembersFor = 0, threshold } = rule;
  if (goesByObjection(rule)) {
    if (against === 0 && inFavour + abstaining < present) return { inFavour, outcome: "undecided" };
    return { inFavour, outcome: against === 0 && inFavour >= minMembersFor ? "adopted" : "rejected" };
  }

  // Without a quorum, only those present belong to the electorate.
  const all = rule.quorum ? present + room.absent : present;
  const base = rule.base === "BASE_MEMBERS" ? all : rule.base === "BASE_PRESENT" ? present : inFavour + against;
  const votes = Math.max(votesNeeded(rule, base), minMembersFor, 1);
  const isHalf = rule.method !== "METHOD_UNANIMITY" && !threshold?.votes && !threshold?.fraction;
  const isTie = isHalf && inFavour === against && 2 * inFavour === base && inFavour >= minMembersFor;
  const isSimple = isHalf && minMembersFor === 0 && rule.base !== "BASE_MEMBERS" && rule.base !== "BASE_PRESENT";

  return {
    inFavour,
    outcome: isTie ? tieOutcome(rule, room, hands) : inFavour >= votes ? "adopted" : "rejected",
    ...(!isSimple && { needs: { votes, of: threshold?.votes || votes > base ? all : base } }),
  };
}
