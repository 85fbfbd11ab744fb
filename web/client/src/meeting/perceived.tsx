// For a week after a meeting with a decision, asks its participants how much influence service users had. The
// questions are on a page of their own, so this screen stays light.
import { ask, useAsked } from "../api";
import { Button, Notice } from "../parts/form";
import { everyMeeting, isAsked, stopAsking } from "../parts/influence";
import { address } from "../route";
import { t } from "../words";
import type { Here } from "./here";

export function Perceived({ here: { workspace, session, all, mine = "" } }: { here: Here }) {
  const asks = isAsked(session) && all.has(mine);
  const asked = useAsked(`${session} ${asks}`, async (signal) =>
    asks ? ask("QuestionnaireService/GetMeetingInfluence", { workspace, session }, signal) : undefined,
  );
  if (!asks || !asked.data?.asksUntil) return null;

  return (
    <Notice look="know">
      <h2 class="h5">{t("web/influence")}</h2>
      <div class="in-a-row text-buttons">
        <a class="link" href={`${address.session(workspace, session)}/influence`}>
          {t("web/influence-answer")}
        </a>
        <Button look="plain" onClick={() => stopAsking(session)}>
          {t("web/influence-not-now")}
        </Button>
        <Button look="plain" onClick={() => stopAsking(everyMeeting)}>
          {t("web/influence-never")}
        </Button>
      </div>
    </Notice>
  );
}
