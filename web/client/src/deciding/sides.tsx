// What each constituency can do in a vote: one sentence and a drawing of the people present, without numbers. The
// sentence depends on two questions: if its members all vote alike and everyone else votes against them, does the
// proposal pass, and can they stop it? In Coleman's terms these are "initiate is 1" and "prevent is 1".
import type { SeatPowerJson } from "../gen/tavolo/api/v1/roles_pb";
import type { RuleJson } from "../gen/tavolo/event/v1/decision_pb";
import { needed } from "../rule";
import { type Key, constituency, t } from "../words";

// sideSays returns the sentence for a constituency.
function sideSays(side: SeatPowerJson): Key {
  const passes = side.initiate === "1",
    stops = side.prevent === "1";
  if (passes) return stops ? "web/side-decides" : "web/side-passes";
  if (stops) return "web/side-stops";
  return side.power === "0" ? "web/side-advises" : "web/side-counts";
}

// sidesOfVote returns one entry for each constituency that has a vote.
export const sidesOfVote = (groups: SeatPowerJson[]): SeatPowerJson[] =>
  groups.filter((g) => g.who?.startsWith("constituency:") && (g.voters ?? 0) > 0);

interface Props {
  groups: SeatPowerJson[];
  rule: RuleJson | undefined;
  // The number of people who have a vote.
  all: number;
}

export function Sides({ groups, rule, all }: Props) {
  const sides = sidesOfVote(groups);
  return (
    <ul class="sides">
      {sides.map((s) => (
        <li key={s.who}>
          <Figures ours={s.voters ?? 0} all={all} line={lineOf(rule, all)} />
          <span>
            <strong>{constituency(s.who?.slice("constituency:".length))}:</strong> {t(sideSays(s))}
          </span>
        </li>
      ))}
    </ul>
  );
}

// lineOf returns how many votes in favour a proposal needs if everyone votes, or undefined if no single number
// decides.
function lineOf(rule: RuleJson | undefined, all: number): number | undefined {
  if (rule?.method === "METHOD_UNANIMITY" || rule?.method === "METHOD_CONSENT") return all;
  return rule?.method === "METHOD_MAJORITY" ? needed(rule.threshold, all) : undefined;
}

const most = 40; // more figures are hard to tell apart on a phone

// Figures draws one figure for each person, those of this constituency filled, and a line at the number of votes
// needed.
function Figures({ ours, all, line }: { ours: number; all: number; line: number | undefined }) {
  if (all === 0 || all > most) return null;
  return (
    <svg class="figures" viewBox={`0 0 ${all * 10} 22`} aria-hidden="true" focusable="false">
      {Array.from({ length: all }, (_, n) => (
        <path
          key={`${n}`}
          class={n < ours ? "ours" : undefined}
          d={`M${n * 10 + 5} 3a2.500 2.500 0 1 1-.01 0zM${n * 10 + 1.5} 20v-6a3.500 3.500 0 0 1 7 0v6z`}
        />
      ))}
      {line !== undefined && <line x1={line * 10} x2={line * 10} y1="0" y2="22" />}
    </svg>
  );
}
