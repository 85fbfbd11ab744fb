// How much influence the people who were present saw, beside the roles that the record gives.
import { ask, useAsked } from "../api";
import type { InfluenceResultJson } from "../gen/tavolo/event/v1/influence_pb";
import { Section } from "../parts/screen";
import { type Key, constituency, day, t } from "../words";

function verdictOf({ roles }: InfluenceResultJson): Key {
  if (!roles) return "web/perceived-alike";
  const gap = (roles.higher ?? 0) - (roles.lower ?? 0);
  if (gap === 0) return "web/perceived-equal";
  return gap > 0 ? "web/perceived-more" : "web/perceived-less";
}

export function Perceived({ workspace }: { workspace: string }) {
  const periods = useAsked(`influence ${workspace}`, (signal) =>
    ask("QuestionnaireService/ListInfluence", { workspace }, signal),
  ).data?.periods;
  if (!periods?.length) return null;

  const { openedAt = "", closesAt = "", result } = periods.find((period) => period.result) ?? periods[0] ?? {};
  return (
    <Section id="perceived" title={t("web/perceived")}>
      <p class="small">{t("web/perceived-period", { from: day(openedAt), to: day(closesAt) })}</p>
      {!result && <p>{t("web/perceived-open")}</p>}
      {result && !result.results?.length && <p>{t("web/perceived-too-few", { n: result.people ?? 0 })}</p>}
      {result?.results?.map((side) => (
        <p key={side.constituency}>
          <strong>
            {constituency(side.constituency)} ({side.people}).
          </strong>{" "}
          {t(verdictOf(side))}
        </p>
      ))}
      <a class="link" href={`/w/${encodeURIComponent(workspace)}/influence`}>
        {t("web/perceived-all")}
      </a>
    </Section>
  );
}
