// The minutes of the previous meeting, before this one opens and after it has closed. In between, they are a row of
// "Since last time".
import type { MinutesViewJson } from "../gen/tavolo/api/v1/commitments_pb";
import { Button } from "../parts/form";
import { day, t } from "../words";
import { Trouble, useDoing } from "./doing";
import type { Here } from "./here";

// minutesState names the state of minutes.
export function minutesState(approval: MinutesViewJson | undefined): string {
  if (approval?.state === "MINUTES_STATE_CONTESTED") return t("web/minutes-contested");
  return approval?.approvedAt
    ? t("web/minutes-approved-on", { day: day(approval.approvedAt) })
    : t("web/minutes-draft");
}

export function PreviousMinutes({ here }: { here: Here }) {
  const doing = useDoing();
  const previous = here.view.previousMinutes;
  if (!previous?.id) return null;

  const lapse = previous.approval?.lapse;
  const isDraft = previous.approval?.state === "MINUTES_STATE_DRAFT";
  const { sequence = "" } = here.view; // the copy on the device has none
  const mayAdopt = here.facilitates && !here.prepared && isDraft && sequence !== "";
  const adopt = () =>
    doing.tell("SessionService/AdoptMinutes", {
      workspace: here.workspace,
      session: previous.id ?? "",
      inSession: here.session,
      read: { sequence },
    });

  return (
    <article class="block">
      <h3>{t("web/previous-minutes", { day: day(previous.openedAt ?? "") })}</h3>
      <p role="status">
        {lapse
          ? t(lapse.denied ? "web/minutes-lapsed-denied" : "web/minutes-lapsed-changed")
          : minutesState(previous.approval)}
      </p>
      <p>
        <a href={`/w/${here.workspace}/s/${previous.id}/minutes`}>{t("web/previous-minutes-read")}</a>
      </p>
      {mayAdopt && (
        <>
          <p class="note d-block">{t("web/adopt-what")}</p>
          <Button look="plain" busy={doing.busy} onClick={() => void adopt()}>
            {t("web/adopt")}
          </Button>
        </>
      )}
      <Trouble of={doing} all={here.all} />
    </article>
  );
}
