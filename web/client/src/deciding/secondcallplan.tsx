// The questions of the charter guide about a second call: whether there is one, its quorum, and the time between
// the calls.
import { Choice, Field } from "../parts/form";
import { t } from "../words";
import type { Plan } from "./plan";

const whole = (typed: string): number => Math.max(0, Math.floor(Number(typed)) || 0);

export function SecondCallPlan({ plan, set }: { plan: Plan; set: (by: Partial<Plan>) => void }) {
  const has = plan.second !== undefined;
  return (
    <>
      <Choice
        id="plan-second"
        label={t("web/second-call-plan")}
        value={has ? "yes" : "no"}
        set={(to) => set({ second: to === "yes" ? 0 : undefined, after: undefined })}
        options={[
          { value: "no", label: t("web/second-call-no") },
          { value: "yes", label: t("web/second-call-yes") },
        ]}
      />
      {has && (
        <>
          <Field
            id="plan-second-count"
            type="number"
            label={t("web/second-call-count")}
            hint={t("web/second-call-count-hint")}
            value={String(plan.second)}
            set={(n) => set({ second: whole(n) })}
          />
          <Field
            id="plan-second-after"
            type="number"
            label={t("web/second-call-after")}
            value={String(plan.after ?? 0)}
            set={(n) => set({ after: whole(n) })}
          />
        </>
      )}
    </>
  );
}
