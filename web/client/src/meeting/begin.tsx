// The button that starts a meeting. On any but its planned day, it first asks which day is true.
import { useEffect, useRef, useState } from "preact/hooks";
import { now } from "../clock";
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Button } from "../parts/form";
import { dayOf } from "../record/weekday";
import { day, t } from "../words";

interface Props {
  view: SessionViewJson;
  look?: "main" | "plain";
  busy?: boolean;
  begin: (onPlannedDay: boolean) => void;
  // Leads to where the day is changed. Absent: this screen cannot change it.
  changeDay?: () => void;
}

export function BeginButton({ view, look = "main", busy = false, begin, changeDay }: Props) {
  const [asks, setAsks] = useState<boolean>();
  const question = useRef<HTMLFieldSetElement>(null);
  useEffect(() => {
    if (asks !== undefined) (question.current ?? document.getElementById("meeting-begin"))?.focus();
  }, [asks]);
  const { startsAt = "" } = view.session ?? {};
  const today = dayOf(now());
  const plannedDay = startsAt ? dayOf(Date.parse(startsAt)) : today;

  if (!asks || plannedDay === today) {
    return (
      <Button
        id="meeting-begin"
        look={look}
        busy={busy}
        onClick={() => (plannedDay === today ? begin(false) : setAsks(true))}
      >
        {t("web/room-begin")}
      </Button>
    );
  }

  const isEarly = plannedDay > today;
  return (
    <fieldset class="ask" ref={question} tabIndex={-1}>
      <legend>{isEarly ? t("web/begin-early", { day: day(startsAt) }) : t("web/begin-which-day")}</legend>
      <div class="acts">
        <Button look="plain" busy={busy} onClick={() => (isEarly ? setAsks(false) : begin(true))}>
          {t(isEarly ? "web/begin-not-yet" : "web/begin-as-planned", { day: day(startsAt) })}
        </Button>
        <Button look="plain" busy={busy} onClick={() => begin(false)}>
          {t("web/begin-today")}
        </Button>
        {changeDay && !isEarly && (
          <Button look="plain" onClick={changeDay}>
            {t("web/begin-other-day")}
          </Button>
        )}
      </div>
    </fieldset>
  );
}
