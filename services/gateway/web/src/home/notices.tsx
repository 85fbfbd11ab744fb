// What stands at the top of every start page, because it concerns the person or her device rather than one group.
import { useEffect, useState } from "preact/hooks";
import { AccountCards } from "../entering/cards";
import { Left } from "../entering/left";
import { t } from "../words";
import type { Start } from "./start";

export function Notices({ start: { workspaces, view } }: { start: Start }) {
  const [kept, setKept] = useState<typeof import("../entering/kept")>();
  useEffect(() => {
    import("../entering/kept").then(setKept, () => {}); // without a connection, the next visit checks
  }, []);

  const list = workspaces.map((workspace) => ({
    workspace,
    initiatives: (view.groups ?? []).filter((g) => g.workspace === workspace.id),
  }));
  return (
    <>
      <Left />
      <AccountCards />
      {kept && <kept.Kept list={list} />}
      {workspaces
        .filter((w) => w.unverified)
        .map((w) => (
          <p key={w.id} class="notice">
            {t("web/unverified", { sequence: w.sequence ?? "0" })}
          </p>
        ))}
    </>
  );
}
