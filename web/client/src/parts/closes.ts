// Until when one can vote, by the hour alone when that is today. Undefined: until somebody closes the vote.
import { now } from "../clock";
import { day, dayAndTime, t, time } from "../words";

export const closes = ({ closesAt }: { closesAt?: string }): string | undefined =>
  closesAt && (day(closesAt) === day(new Date(now()).toISOString()) ? t("web/closes-today", { time: time(closesAt) }) : t("web/closes-at", { when: dayAndTime(closesAt) }));
