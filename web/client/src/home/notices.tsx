// What stands at the top of every start page, because it concerns the person or her device rather than one group.
import { useEffect, useState } from "preact/hooks";
import { AccountCards } from "../entering/cards";
import { Left } from "../entering/left";
import { me } from "../me";
import { Loaded } from "../parts/loaded";
import { t, withWords } from "../words";
import type { Start } from "./start";

const evaluations = () => withWords(import("./evaluations"), "entering");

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
      {me.value?.endedEvaluations?.length ? (
        <Loaded file={evaluations}>{(m) => <m.EndedEvaluations workspaces={workspaces} />}</Loaded>
      ) : null}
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
