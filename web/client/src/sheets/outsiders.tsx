// Shows under a wording who outside the group will read it, and how (docs/rules/names.md). It asks
// the server nothing, so it also works without a connection.
import { forOutsiders } from "../marks/outside";
import type { NameFinder } from "../record/recognise";
import { type Run, plainOf } from "../record/runs";
import { quoted, t } from "../words";

interface Props {
  runs: Run[];
  findNames: NameFinder;
  groupIsPublic: boolean;
}

export function OutsidersRead({ runs, findNames, groupIsPublic }: Props) {
  const shown = forOutsiders(runs, findNames);
  const differs = shown !== plainOf(runs);

  return (
    <>
      {groupIsPublic && <p class="hint">{t("web/outsiders-public")}</p>}
      {/* Only this line is announced, because the wording changes with every key. */}
      <div class="hint" role="status">
        {differs && t("web/outsiders-read")}
      </div>
      {differs && (
        <p class="hint">
          <b>{quoted(shown)}</b> {t("web/outsiders-may-guess")}
        </p>
      )}
    </>
  );
}
