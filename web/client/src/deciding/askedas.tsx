// The question with which a text was put to the vote. The text itself is the decision's wording.
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { own } from "../typed";
import { t } from "../words";

// AskedAs omits a question that the group went on to change, which the text's history has.
export function AskedAs({ d }: { d: DecisionViewJson }) {
  if (!d.summary?.amended || d.amendedInRound || d.question === d.summary.wording) return null;
  return (
    <p class="clipped">
      {t("web/asked-as")} {own(d.question ?? "")}
    </p>
  );
}
