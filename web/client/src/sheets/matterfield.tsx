// "What is it about?", and a second question for the largest claim: that the group alone decides the department's plans.
import type { MatterJson } from "../gen/tavolo/event/v1/decision_pb";
import { Button, Choice } from "../parts/form";
import { t } from "../words";
import { type Claim, asksIfFinal, matterOf, matters } from "./matter";
import "./sheets.css";

export function MatterField({ id, value, change }: { id: string; value: Claim; change: (changed: Claim) => void }) {
  const answer = (changed: Claim) => () => {
    document.getElementById(`${id}-matter-MATTER_PLANS`)?.focus();
    change(changed);
  };

  return (
    <>
      <div class="side-by-side matters">
        <Choice
          id={`${id}-matter`}
          label={t("web/matter")}
          value={matterOf(value)}
          set={(matter) => change({ matter: matter as MatterJson, isFinal: false })}
          options={matters.map(([value, name, examples]) => ({ value, label: t(name), hint: t(examples) }))}
        />
      </div>
      <div aria-live="polite">
        {asksIfFinal(value) && (
          <div class="over-panel is-final" id={`${id}-final`} tabIndex={-1}>
            <p>{t("web/matter-final")}</p>
            <div class="pills">
              <Button look="plain" onClick={answer({ isFinal: true })}>
                {t("web/matter-final-yes")}
              </Button>
              <Button look="plain" onClick={answer({ kind: "asked" })}>
                {t("web/matter-final-no")}
              </Button>
            </div>
          </div>
        )}
      </div>
    </>
  );
}
