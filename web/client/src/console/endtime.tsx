// The question of the closing sheet about a meeting that ended long before.
import { useState } from "preact/hooks";
import { now } from "../clock";
import { abroad, dayAndHour, momentOf } from "../hours";
import { entriesAfter } from "../offline/entries";
import { Field, type Problems } from "../parts/form";
import { endToConfirm } from "../record/lateend";
import { dayAndTime, t } from "../words";
import type { Book } from "./book";

// The server dates an entry from its arrival, so a slow connection makes it a little later than the device knows.
const travelTime = 5_000; // milliseconds

function waitingEntries({ session, view }: Book): number[] {
  const toServerTime = (at: number) => Math.min(now(), at + now() - Date.now() + travelTime);
  return entriesAfter(session, view.sequence).flatMap(({ written }) => (written ? toServerTime(written.at) : []));
}

// useEndTime decides once whether to ask, because the sheet's own answers are entries too. It returns no endedAt for a
// meeting that ends now.
export function useEndTime(book: Book) {
  const [lastEntry] = useState(() => endToConfirm(book.view, waitingEntries(book), now()));
  const [lastDay, lastHour] = dayAndHour(lastEntry);
  const [day, setDay] = useState(lastDay);
  const [hour, setHour] = useState(lastHour);
  const endedAt = day === lastDay && hour === lastHour ? lastEntry : momentOf(day, hour);

  const check = (): Problems => {
    const start = book.view.session?.openedAt ?? "";
    const end = Date.parse(endedAt ?? "");
    if (!lastEntry || (end >= Date.parse(start) && end <= now())) return {};
    return { "ended-day": { key: "web/closing-ended-wrong", with: { start: dayAndTime(start) } } };
  };

  const question = lastEntry && (
    <fieldset class="ask" aria-describedby="ended-hint">
      <legend>{t("web/closing-ended")}</legend>
      <p class="hint" id="ended-hint">
        {t("web/closing-ended-hint")} {abroad() && t("web/hour-of-italy")}
      </p>
      <div class="when-and-where">
        <Field id="ended-day" type="date" label={t("web/closing-ended-day")} value={day} set={setDay} draft={false} />
        <Field
          id="ended-hour"
          type="time"
          label={t("web/closing-ended-hour")}
          value={hour}
          set={setHour}
          draft={false}
        />
      </div>
    </fieldset>
  );

  return { endedAt, check, question };
}
