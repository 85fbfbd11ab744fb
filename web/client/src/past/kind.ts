// The three kinds of outcome. A person answers the kind for each one, because no wording tells it reliably.
import type { MatterJson } from "../gen/tavolo/event/v1/decision_pb";
import { matterOf } from "../sheets/matter";
import { type Key, t } from "../words";
import type { Answer } from "./guess";
import { type Decided, hasTotals, otherBody } from "./meeting";
import { type Terms, isException } from "./terms";

type KindAnswer = Partial<Pick<Decided, "kind" | "how" | "hearing">>;

const kinds: [Key, KindAnswer][] = [
  ["web/kind-decided", { kind: "decided" }],
  ["web/kind-asked", { kind: "asked" }],
  ["web/member", { kind: "asked", how: "member" }],
  ["web/past-kind-heard", { how: "elsewhere", hearing: "HEARING_HEARD_FIRST" }],
  ["web/past-kind-told", { how: "elsewhere", hearing: "HEARING_ONLY_TOLD" }],
];

export const kindAnswers = (run: (answer: KindAnswer) => void): Answer[] =>
  kinds.map(([says, answer]) => [t(says), () => run(answer)]);

export const lacksKind = (d: Decided): boolean => !d.kind && d.how !== "elsewhere" && d.outcome !== "no_decision";

const hasMatter = (d: Decided): boolean => d.how !== "member" && d.outcome !== "no_decision" && !otherBody(d);

export const matterIn = (d: Decided): MatterJson | undefined =>
  hasMatter(d) ? matterOf(d.how === "elsewhere" ? { matter: d.matter } : d) : undefined;

export const lacksMatter = (d: Decided): boolean => hasMatter(d) && !matterIn(d);

export const hasVotes = (d: Decided): boolean => hasTotals(d) || d.how === "named";

// withKind also confirms what was read. Where the document has neither an outcome nor votes, the answer means that
// the proposal passed.
export function withKind(d: Decided, answer: KindAnswer): Decided {
  const passes = answer.how || (d.line > 0 && !d.outcome && !hasVotes(d));
  return { ...d, ...answer, outcome: passes ? "adopted" : d.outcome, line: 0 };
}

export const isUnclear = (d: Decided): boolean => d.doubts.some((why) => why !== "DOUBT_MORE_VOTES_THAN_PEOPLE");

// withAnswer applies a person's answer to what was read in a passage. The decision stays to be checked if its words say
// more than that answer and the meeting's answers do.
export function withAnswer(found: Decided, answer: Partial<Decided>, terms: Terms): Decided {
  const answered = { ...found, ...answer };
  if (answer.how) return { ...answered, outcome: "adopted", line: 0 };

  const isLeftOpen = isUnclear(found) || hasVotes(found);
  const outcome = answer.outcome ?? (found.outcome || (isLeftOpen ? "" : "adopted"));
  const isSettled = outcome === (answer.outcome ?? "adopted") && !isException(found, terms);
  return { ...answered, outcome, line: isSettled ? 0 : found.line };
}
