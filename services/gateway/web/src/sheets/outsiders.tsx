// Shows, under a wording that names a member, what people outside the group will read (docs/rules/names.md). It asks
// the server nothing, so it also works without a connection.
import { forOutsiders } from "../marks/outside";
import type { NameFinder } from "../record/recognise";
import { type Run, plainOf } from "../record/runs";
import { quoted, t } from "../words";

export function OutsidersRead({ runs, findNames }: { runs: Run[]; findNames: NameFinder }) {
  const shown = forOutsiders(runs, findNames);
  const differs = shown !== plainOf(runs);

  return (
    <>
      {/* Only the first sentence is announced, because the wording changes with every key. */}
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
