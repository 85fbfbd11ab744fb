// Translates the notes that replace a withdrawn, erased or lost text, and the titles that follow a meeting's day
// (pkg/text/placeholder). Any title or wording can be one, so a response is translated as a whole, before it is parsed.
import type { SessionSummaryJson } from "./gen/tavolo/api/v1/record_pb";
import { day, has, t } from "./words";

const keys = {
  withdrawn: "web/wording-withdrawn",
  erased: "web/wording-erased",
  "text lost": "web/wording-lost",
} as const;

const titleOfDay = (at: string | undefined): string =>
  at ? t("web/session-of", { day: day(at).replace(/ \d+$/, "") }) : t("web/session");

// meetingTitle also follows a change of language, and serves a meeting that only this device knows.
export const meetingTitle = ({ title, untitled, openedAt, startsAt, datesOpen }: SessionSummaryJson = {}): string =>
  (!untitled && title) || titleOfDay(openedAt ?? (datesOpen ? undefined : startsAt));

export const notesInLanguage = (json: string): string =>
  json
    .replace(/"\[(withdrawn|erased|text lost)\]"/g, (stable, note: keyof typeof keys) => {
      const key = keys[note];
      return has(key) ? JSON.stringify(t(key)) : stable;
    })
    .replace(/(itle": *)"Meeting (?:of (\d{4}-\d\d-\d\d)|without a day)"/g, (stable, field: string, at?: string) =>
      has("web/session") && (!at || Date.parse(at)) ? field + JSON.stringify(titleOfDay(at)) : stable,
    );
