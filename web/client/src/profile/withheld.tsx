// Why this device does not show some of the person's own data, and what they can do about it.
import { whoAdmitted } from "../entering/admissions";
import { me, membership } from "../me";
import { A } from "../parts/screen";
import { address } from "../route";
import { t } from "../words";
import type { Seat } from "./seats";

export const isWithheld = ({ workspace, initiative }: Seat): boolean =>
  Boolean(membership(workspace, initiative)?.secretsWithheld);

export function WhyWithheld() {
  const { admitted, card, memberships = [] } = me.value ?? {};
  if (!admitted && !memberships.some((seat) => seat.secretsWithheld)) return null;

  const waitsOnly = admitted?.byOperator && admitted.how === "RETURNED_CONFIRMED";
  return (
    <details class="fold">
      <summary>{t("web/withheld-ask")}</summary>
      {!card?.heldHere && <p>{admitted ? whoAdmitted(admitted) : t("web/withheld-merged")}</p>}
      <p>{t("web/withheld-why")}</p>
      {waitsOnly && <p>{t("web/withheld-week")}</p>}
      {admitted && !waitsOnly && <p>{t("web/withheld-group")}</p>}
      <p>{t("web/withheld-other-device")}</p>
      {admitted && !waitsOnly && (
        <p>
          <A href={address.enter(address.me)}>{t("web/withheld-words")}</A> {t("web/withheld-operator")}
        </p>
      )}
    </details>
  );
}
