// Shows, under a wording that names a member, what people outside the group will read (docs/rules/names.md). It asks
// the server nothing, so it also works without a connection.
import { createContext } from "preact";
import { useContext } from "preact/hooks";
import { type NameFinder, withoutNames } from "../console/names";
import { own } from "../typed";
import { t } from "../words";

// The screen that opens a sheet provides the names of the group's members.
export const MemberNames = createContext<NameFinder>(() => []);

export function OutsidersRead({ wording }: { wording: string }) {
  const typed = wording.trim();
  const shown = withoutNames(typed, useContext(MemberNames));

  return (
    <>
      {/* Only the first sentence is announced, because the wording changes with every key. */}
      <div class="hint" role="status">
        {shown !== typed && t("web/outsiders-read")}
      </div>
      {shown !== typed && (
        <p class="hint">
          <b>«{own(shown)}»</b> {t("web/outsiders-may-guess")}
        </p>
      )}
    </>
  );
}
