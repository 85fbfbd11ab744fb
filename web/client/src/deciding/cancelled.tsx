// A cancelled vote: the reason, and whether there is a new vote for the person here.
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { A } from "../parts/screen";
import { address } from "../route";
import { t } from "../words";

interface Props {
  workspace: string;
  d: DecisionViewJson;
  again: DecisionViewJson | undefined;
}

export function Cancelled({ workspace, d, again }: Props) {
  return (
    <div class="notice">
      <p>
        <strong>
          {d.keyLost
            ? t("web/cancelled-key-lost")
            : d.cancelledBecause
              ? t("web/cancelled-because", { reason: d.cancelledBecause })
              : t("web/cancelled")}
        </strong>
      </p>
      {again && (
        <p>
          <A href={address.liveDecision(workspace, again.id ?? "")}>{t("web/cancelled-again")}</A>
        </p>
      )}
    </div>
  );
}
