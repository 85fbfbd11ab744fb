// Why everyone is asked for consent again, and what changed in the text.
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { named, type People } from "../parts/people";
import { t } from "../words";

export function AskedAgain({ d, all }: { d: DecisionViewJson; all: People }) {
  const again = d.askedAgain;
  if (!again) return null;
  const { before, removed, added } = again;
  return (
    <div class="notice asked-again">
      <p>
        <strong>{t(before ? "web/again-changed" : "web/again-same")}</strong>
      </p>
      {(again.objections ?? []).map((o) => (
        <p key={o.by}>
          {t("web/again-because", { who: named(all, o.by) })} {o.reason && <q class="text">{o.reason}</q>}
        </p>
      ))}
      {removed && (
        <p>
          {t(added ? "web/again-before" : "web/again-removed")} <q class="text">{removed}</q>
        </p>
      )}
      {added && (
        <p>
          {t(removed ? "web/again-now" : "web/again-added")} <q class="text">{added}</q>
        </p>
      )}
    </div>
  );
}
