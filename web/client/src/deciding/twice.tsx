// A person voted on two devices before the group knew that both belong to the same person. They say which ballot
// counts.
import type { OwnBallotJson } from "../gen/tavolo/api/v1/record_pb";
import { Act } from "../meeting/doing";
import { t } from "../words";
import type { Given } from "./ballots";
import { choiceName } from "./choicename";
import { type Desk, inRounds } from "./desk";

interface Props {
  // Descriptions of the two ballots: the one that counts until the person chooses, and the other one.
  counts: string;
  other: string;
  keep: () => void;
  take: () => void;
}

export function VotedTwice({ counts, other, keep, take }: Props) {
  return (
    <div class="notice">
      <p>{t("web/voted-twice", { counts, other })}</p>
      <div class="acts">
        <Act look="main" class="wide" onClick={keep}>
          {t("web/voted-twice-this", { what: counts })}
        </Act>
        <Act look="main" class="wide" onClick={take}>
          {t("web/voted-twice-this", { what: other })}
        </Act>
      </div>
    </div>
  );
}

interface BallotProps {
  desk: Desk;
  own: OwnBallotJson;
  cast: (choice: Given) => void;
  edit: () => void;
}

// BallotTwice is VotedTwice for a vote for and against.
export function BallotTwice({ desk, own, cast, edit }: BallotProps) {
  const { choice, otherChoice } = own as { choice: Given; otherChoice: Given };
  const settle = (which: Given) =>
    which === "CHOICE_AGAINST" && inRounds(desk.d.charter?.rule) ? edit() : cast(which); // it needs a reason
  return (
    <VotedTwice
      counts={choiceName(desk, choice)}
      other={choiceName(desk, otherChoice)}
      keep={() => settle(choice)}
      take={() => settle(otherChoice)}
    />
  );
}
