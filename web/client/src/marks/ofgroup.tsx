// The names in the fields of a facilitator who prepares a meeting. Members prepare on the same screens, and load none
// of this.
import type { ComponentChildren } from "preact";
import { useContext, useEffect, useState } from "preact/hooks";
import { runs } from "../me";
import { withWords } from "../words";
import type { GroupProps } from "./fetchedchips";
import { type FieldText, NamesLine } from "./fields";

export function GroupNames({ children, ...group }: GroupProps & { children: ComponentChildren }) {
  const [loaded, setLoaded] = useState<typeof import("./fetchedchips")>();
  const isFacilitator = runs(group.workspace, group.initiative);

  // If the file does not arrive, the server still marks the names.
  useEffect(() => {
    if (isFacilitator) withWords(import("./fetchedchips"), "notebook").then(setLoaded, () => {});
  }, [isFacilitator]);

  // A stand-in prepares within the notebook, which has the names.
  const outer = useContext(NamesLine);
  const line = (field: FieldText) => loaded && field.text && <loaded.FetchedChips {...group} {...field} />;
  return <NamesLine.Provider value={isFacilitator ? line : outer}>{children}</NamesLine.Provider>;
}
