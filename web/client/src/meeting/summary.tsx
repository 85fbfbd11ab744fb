// A closed session on one phone screen: its outcomes and the person's own tasks. Everything else is below.
import { asks, isOutcome } from "../parts/summary";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Came } from "../parts/badges";
import { A, Section } from "../parts/screen";
import { address } from "../route";
import { own } from "../typed";
import { t } from "../words";
import type { Here } from "./here";
import { owed } from "./owed";
import { OwnTasks } from "./owntasks";

const first = 3; // decisions, so that the tasks still fit on a phone

const won = (d: DecisionViewJson) =>
  (d.options ?? []).filter((o) => (o.place ?? 0) > 0).sort((a, b) => (a.place ?? 0) - (b.place ?? 0));

export function Summary({ here }: { here: Here }) {
  const { workspace, initiative, view } = here,
    decisions = (view.items ?? []).flatMap((i) => i.decisions ?? []).filter(isOutcome),
    tasks = owed(view.tasks, here.mine).map((task) => ({ ...task, workspace, initiative }));
  const line = (d: DecisionViewJson) => (
    <li key={d.id}>
      <A href={address.decision(workspace, d.id ?? "")}>{own(asks(d))}</A>{" "}
      <Came
        d={{
          ...(d.outcome && { outcome: d.outcome }),
          ...(d.summary && { summary: d.summary }),
          options: d.options?.length ?? 0,
          winners: won(d).map((o) => o.id ?? ""),
          winnerTitles: won(d).map((o) => o.title ?? ""),
        }}
      />
    </li>
  );
  return (
    <>
      {decisions.length > 0 && (
        <Section id="decided" title={t("web/outcomes")}>
          <ul class="lines">{decisions.slice(0, first).map(line)}</ul>
          {decisions.length > first && (
            <details class="fold">
              <summary>{t("web/outcomes-more", { n: decisions.length - first })}</summary>
              <ul class="lines">{decisions.slice(first).map(line)}</ul>
            </details>
          )}
        </Section>
      )}
      {tasks.length > 0 && (
        <Section id="own-tasks" title={t("web/your-tasks")}>
          <OwnTasks tasks={tasks} />
        </Section>
      )}
    </>
  );
}
