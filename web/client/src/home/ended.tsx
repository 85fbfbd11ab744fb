// Stands in place of the next meeting once a group has ended.
import { useGroup } from "../live";
import { runs } from "../me";
import { named, people } from "../parts/people";
import { A, Problem, Section } from "../parts/screen";
import { address } from "../route";
import { own } from "../typed";
import { day, t } from "../words";
import type { GroupRef } from "./start";

export function Ended({ workspace, initiative }: GroupRef) {
  const asked = useGroup(workspace, initiative);
  const { initiative: { endedAt } = {}, endedBy, endedBecause, participants } = asked.data ?? {};
  if (!endedAt) return <Problem asked={asked} />;

  return (
    <Section id="ended" title={t("web/home-ended-on", { day: day(endedAt) })}>
      {endedBecause && (
        <p>
          {t("web/home-because")} {own(endedBecause)}
        </p>
      )}
      <p>
        {endedBy && t("web/home-ended-by", { who: named(people(participants), endedBy) })} {t("web/frame-group-ended")}
      </p>
      {runs(workspace, initiative) && (
        <A class="link" href={`${address.initiative(workspace, initiative)}/settings`}>
          {t("web/home-reopen")}
        </A>
      )}
    </Section>
  );
}
