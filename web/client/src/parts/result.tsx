// What can be said of the totals of a vote.
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { label, number, t } from "../words";

// abstentions returns the number of abstentions, or says that the minutes do not state it.
const abstentions = (d: DecisionViewJson): string => d.tally?.abstainUnknown ? t("web/tally-unknown") : of(d.tally?.abstain);
const of = (weight: string | number | undefined): string => number(Number(weight ?? 0));

// untold says why there are no figures of a vote: it was secret, they would tell a side, or the reader is an evaluator. Undefined where there are.
export const untold = (d: DecisionViewJson): string | undefined => d.votersWithheld ? t("web/voters-withheld") : d.countsWithheld ? t("web/counts-withheld") : d.box?.telling === "TELLING_TOTALS" ? undefined : label("telling", d.box?.telling);

// tallied tells whether there were votes to count.
const tallied = (d: DecisionViewJson): boolean => [d.tally?.for, d.tally?.against, d.tally?.abstain].some((w) => Number(w ?? 0) > 0);

// tallyWords gives the totals of a vote in one line, or "" if there are none.
export const tallyWords = (d: DecisionViewJson): string =>
  tallied(d) ? t("web/tally", { for: of(d.tally?.for), against: of(d.tally?.against), abstain: abstentions(d) }) : "";
