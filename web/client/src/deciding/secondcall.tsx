// The second call of a vote that missed its quorum. The charter states whether there is one, and from when.
import { useRef, useState } from "preact/hooks";
import { now } from "../clock";
import { Form } from "../parts/form";
import { Act } from "../meeting/doing";
import { uuid } from "../uuid";
import { dayAndTime, t } from "../words";
import { putAgain } from "./again";
import type { Desk } from "./desk";

export const canCallAgain = ({ d, over, begunAgain, facilitates }: Desk): boolean =>
  facilitates &&
  !over &&
  !begunAgain &&
  d.charter?.rule?.secondCall !== undefined &&
  d.outcomeReason === "OUTCOME_REASON_NO_QUORUM";

export function SecondCall({ desk }: { desk: Desk }) {
  const { d } = desk,
    [open, setOpen] = useState(false),
    next = useRef("");
  const { quorum, afterMinutes = 0 } = d.charter?.rule?.secondCall ?? {},
    from = Date.parse(d.openedAt ?? "") + afterMinutes * 60_000;
  if (!open)
    return (
      <div class="acts">
        <Act look="main" onClick={() => setOpen(true)}>
          {t("web/second-call")}
        </Act>
      </div>
    );
  const send = async () => {
    next.current ||= `${desk.session}:d-${uuid().slice(-8)}`;
    await putAgain(desk, next.current, d.summary?.wording ?? "", {
      ...d.charter,
      rule: { ...d.charter?.rule, call: 2 },
    });
    setOpen(false);
  };
  return (
    <Form send={send} action={t("web/second-call")} cancel={() => setOpen(false)} label={t("web/second-call")}>
      <p>
        {t("web/second-call-what")}{" "}
        {quorum?.count ? t("web/second-call-needs", { n: quorum.count }) : !quorum && t("web/second-call-any")}
      </p>
      {from > now() && (
        <p class="notice">{t("web/second-call-from", { time: dayAndTime(new Date(from).toISOString()) })}</p>
      )}
    </Form>
  );
}
