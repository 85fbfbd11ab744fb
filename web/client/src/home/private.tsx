// Offers the private questions to a member who has not been asked about research, such as one who has just entered.
import { research, useUnasked } from "../entering/unasked";
import { may, seat } from "../me";
import { A } from "../parts/screen";
import { address } from "../route";
import { t } from "../words";
import { Details } from "./row";
import type { GroupRef } from "./start";

export function PrivateQuestions({ workspace, initiative }: GroupRef) {
  const takesPart = may("GRANT_TAKE_PART", workspace, initiative);
  const mine = seat(workspace, initiative);
  if (!useUnasked({ workspace, initiative, mine, takesPart }).includes(research) || !takesPart) return null;

  return (
    <div class="private-questions stack tight pt-3">
      <A class="btn btn-outline-primary" href={`${address.me}?show=private&seat=${mine}`}>
        {t("web/private")}
      </A>
      <Details parts={[t("web/capacity-can-skip")]} />
    </div>
  );
}
