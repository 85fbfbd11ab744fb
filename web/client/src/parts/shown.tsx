// Says when what is on the screen is not how things stand now: the page is behind, or only what was just sent from here is missing.
import { currentUntil } from "../api";
import { unseen } from "../live";
import { now } from "../clock";
import { day, dayAndTime, t, time } from "../words";
import { Spoken } from "./voice";

const isToday = (moment: string): boolean => day(moment) === day(new Date(now()).toISOString());

export const isOld = (): boolean => currentUntil.value !== "" || unseen.value;

export function Shown() {
  const until = currentUntil.value;
  return isOld() ? <p class="notice care"><Spoken>{until ? t("web/shown-old", { when: isToday(until) ? time(until) : dayAndTime(until) }) : t("web/shown-unseen")}</Spoken></p> : null;
}
