// The fields for a vote's totals, in past minutes and in a meeting that is written up later.
import { Field } from "../parts/form";
import type { TypedTotals } from "../record/totals";
import { t } from "../words";

export const choices = ["for", "against", "abstain"] as const;

export function Totals({ id, tally, set }: { id: string; tally: TypedTotals; set: (tally: TypedTotals) => void }) {
  return (
    <>
      <div class="over-totals">
        {choices.map((choice) => (
          <Field
            key={choice}
            id={`${id}-${choice}`}
            type="number"
            draft={false}
            label={t(`choice/${choice}`)}
            value={tally[choice]}
            set={(n) => set({ ...tally, [choice]: n })}
          />
        ))}
      </div>
      <p class="hint">{t("web/voted-totals-hint")}</p>
    </>
  );
}
