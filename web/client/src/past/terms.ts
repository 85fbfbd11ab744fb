// The answers that hold for a decision: its own, else those of the meeting, else the group's usual ones.
import type { StandingRuleViewJson } from "../gen/tavolo/api/v1/record_pb";
import { dayAndHour } from "../hours";
import { type LastWord, lastWordOf } from "../sheets/kind";
import { type Decided, type How, type Meeting, type Way, otherBody } from "./meeting";

export interface Terms {
  // The group's usual rule on the day of the meeting.
  usual: StandingRuleViewJson | undefined;
  // Empty: not answered.
  way: Way;
}

export function termsOf(m: Meeting, rules: StandingRuleViewJson[] = []): Terms {
  const latest = rules.findLast(({ since }) => !since || !m.day || dayAndHour(since)[0] <= m.day);
  const usual = latest?.rule && latest;
  const followsUsual = usual && (m.way === "" || m.way === "unknown");
  const usualWay = usual?.rule?.method === "METHOD_AGREEMENT" ? "agreed" : "voted";

  return { usual, way: followsUsual ? usualWay : m.way };
}

// howOf takes a unanimous decision of a meeting that talks until it agrees for an agreement, which has no ballots.
export function howOf({ how, hint }: Decided, { way }: Terms): How {
  if (how) return how;
  if (hint === "majority") return "counted";
  if (way === "agreed" || hint === "agreed") return "agreed";
  if (hint === "unanimous") return "all";
  return way === "voted" ? "counted" : "";
}

// isException reports whether the document suggests more about a decision than the meeting's answers say.
export const isException = (d: Decided, terms: Terms): boolean =>
  d.how !== "" || howOf(d, terms) !== howOf({ ...d, hint: undefined }, terms);

// hasRule reports whether a person or the usual rule has said how the group decided. A wording alone does not.
export function hasRule(d: Decided, terms: Terms): boolean {
  const how = howOf(d, terms);
  if (d.outcome === "no_decision" || (how === "agreed" && !d.outcome)) return false;
  return terms.way === "agreed" || terms.way === "voted" || d.how === "agreed" || how === "elsewhere";
}

// lastWordIn returns the last word under which the kind of an outcome is recorded. The group's usual one does not hold
// for another body.
export const lastWordIn = (d: Decided, { usual }: Terms): LastWord | undefined =>
  d.kind && lastWordOf(d.kind, otherBody(d) ? undefined : usual?.lastWord);
