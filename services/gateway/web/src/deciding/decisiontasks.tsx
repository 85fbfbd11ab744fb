// The tasks that carry a decision out, or that belong to a request.
import { Loaded } from "../parts/loaded";
import { isAdopted } from "../parts/outcomelabel";
import { withWords } from "../words";
import type { Desk } from "./desk";

const tasks = () => withWords(import("../meeting/tasks"), "tasks");

export function DecisionTasks({ desk }: { desk: Desk }) {
  const { workspace, initiative, d, all, facilitates } = desk;
  const adds = facilitates && isAdopted(d.summary);
  if (!adds && !d.tasks?.length) return null;

  // A task that is added after the meeting is not in its minutes.
  const session = !desk.over && { session: desk.session };
  const mine = desk.takesPart ? desk.mine : undefined;
  return (
    <Loaded file={tasks}>
      {(m) => (
        <m.Tasks
          {...{ workspace, initiative, all, mine, adds, ...session }}
          of={d}
          tasks={d.tasks}
          leads={facilitates}
        />
      )}
    </Loaded>
  );
}
