// The button that starts a meeting. After its planned day, it first asks which day is true.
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
  const [asks, setAsks] = useState(false);
  const question = useRef<HTMLFieldSetElement>(null);
  useEffect(() => question.current?.focus(), [asks]);
  const { startsAt = "" } = view.session ?? {};
  const isLate = startsAt !== "" && dayOf(Date.parse(startsAt)) < dayOf(now());

  if (!asks || !isLate) {
    return (
      <Button look={look} busy={busy} onClick={() => (isLate ? setAsks(true) : begin(false))}>
        {t("web/room-begin")}
      </Button>
    );
  }
  return (
    <fieldset class="ask" ref={question} tabIndex={-1}>
      <legend>{t("web/begin-which-day")}</legend>
      <div class="acts">
        <Button look="plain" busy={busy} onClick={() => begin(true)}>
          {t("web/begin-as-planned", { day: day(startsAt) })}
        </Button>
        <Button look="plain" busy={busy} onClick={() => begin(false)}>
          {t("web/begin-today")}
        </Button>
        {changeDay && (
          <Button look="plain" onClick={changeDay}>
            {t("web/begin-other-day")}
          </Button>
        )}
      </div>
    </fieldset>
  );
}
