// "We decide it" or "We ask for it", in the open, because the answer decides the role of service users.
import { Choice } from "../parts/form";
import { t } from "../words";
import type { Kind } from "./kind";
import "./sheets.css";

export function KindField({ id, value, set }: { id: string; value: Kind | undefined; set: (kind: Kind) => void }) {
  return (
    <div class="side-by-side">
      <Choice
        id={id}
        label={t("web/kind")}
        value={value}
        set={(kind) => set(kind as Kind)}
        options={[
          { value: "decided", label: t("web/kind-decided") },
          { value: "asked", label: t("web/kind-asked") },
        ]}
      />
    </div>
  );
}
