// The subject and stage of an initiative. Evaluators need both to compare initiatives, but a group can begin without
// them and add them later.
import type { InitiativeSummaryJson } from "../gen/tavolo/api/v1/record_pb";
import type { AreaJson, StageJson } from "../gen/tavolo/event/v1/initiative_pb";
import { Choice } from "../parts/form";
import { type Key, label, t } from "../words";

const areas = [
  "AREA_REHABILITATION",
  "AREA_CARE_PATHWAYS",
  "AREA_NEW_SERVICES",
  "AREA_STAFF_TRAINING",
  "AREA_OTHER",
] as const;
const stages: [StageJson, Key, Key][] = [
  ["STAGE_COMMISSION", "web/stage-commission", "web/stage-commission-what"],
  ["STAGE_DESIGN", "web/stage-design", "web/stage-design-what"],
  ["STAGE_DELIVER", "web/stage-deliver", "web/stage-deliver-what"],
  ["STAGE_ASSESS", "web/stage-assess", "web/stage-assess-what"],
];
const plans = "plan"; // the subject "planning of the whole department"

// Matter holds what was chosen; the rest is undefined.
export interface Matter {
  about?: string;
  stage?: string;
}

// recorded converts the choice into the fields of the record.
export const recorded = ({ about, stage }: Matter) => ({
  ...(about === plans && { scope: "SCOPE_STRATEGIC_PLANNING" as const }),
  ...(about && about !== plans && { scope: "SCOPE_AREA" as const, area: about as AreaJson }),
  ...(stage && { stage: stage as StageJson }),
});

export function Matters({ id, matter, set }: { id: string; matter: Matter; set: (matter: Matter) => void }) {
  return (
    <>
      <Choice
        id={`${id}-about`}
        label={t("web/about")}
        value={matter.about}
        set={(about) => set({ ...matter, about })}
        options={[
          { value: plans, label: t("web/about-plan"), hint: t("web/about-plan-what") },
          ...areas.map((a) => ({ value: a, label: label("area", a) ?? "" })),
        ]}
      />
      <Choice
        id={`${id}-stage`}
        label={t("web/stage")}
        value={matter.stage}
        set={(stage) => set({ ...matter, stage })}
        options={stages.map(([value, says, what]) => ({ value: String(value), label: t(says), hint: t(what) }))}
      />
    </>
  );
}

// matterOf is the inverse of recorded.
export const matterOf = ({ scope, area, stage }: InitiativeSummaryJson): Matter => ({
  ...(scope && scope !== "SCOPE_UNSPECIFIED" && { about: String(scope === "SCOPE_AREA" ? area : plans) }),
  ...(stage && stage !== "STAGE_UNSPECIFIED" && { stage: String(stage) }),
});
