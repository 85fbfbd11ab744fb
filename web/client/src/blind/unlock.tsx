// The facilitator's step between handing out the papers of a blind vote and voting.
import { useAsked } from "../api";
import { type Desk, of } from "../deciding/desk";
import { Act, Trouble, useDoing } from "../meeting/doing";
import { named } from "../parts/people";
import { list, t } from "../words";
import { askPapers } from "./requests";

const mostNames = 20;

export function Unlock({ desk }: { desk: Desk }) {
  const doing = useDoing(),
    without = useAsked(desk.sequence, (signal) => askPapers(desk, signal)).data?.withoutPaper ?? [],
    names = without.slice(0, mostNames).map((who) => named(desk.all, who));
  return (
    <div class="notice">
      <p role="status">
        <strong>{t("web/blind-taken", { n: desk.d.box?.blind?.papers ?? 0 })}</strong>
      </p>
      {without.length > 0 && (
        <p>{t("web/blind-without", { who: list(without.length > mostNames ? [...names, "…"] : names) })}</p>
      )}
      <p>{t("web/blind-unlock-what")}</p>
      <Act look="main" busy={doing.busy} onClick={() => void doing.tell("DecisionService/UnlockBox", of(desk))}>
        {t("web/blind-unlock")}
      </Act>
      <Trouble of={doing} all={desk.all} />
    </div>
  );
}
