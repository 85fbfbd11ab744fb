// The person's own tasks, the next one due first, on the page of a closed session.
import { now } from "../clock";
import type { TaskViewJson } from "../gen/tavolo/api/v1/record_pb";
import { A } from "../parts/screen";
import { isLate } from "../parts/task";
import { address } from "../route";
import { own } from "../typed";
import { day, t } from "../words";

// Placed is a task with the address of its group.
interface Placed extends TaskViewJson {
  workspace: string;
  initiative: string;
}

const soon = 7 * 24 * 3600_000; // milliseconds before the due date from which a task is highlighted

export function OwnTasks({ tasks }: { tasks: Placed[] }) {
  return (
    <ul class="lines own-tasks">
      {tasks.map((task) => (
        <li key={`${task.initiative} ${task.number}`}>
          <span>
            <A href={address.initiative(task.workspace, task.initiative)}>
              {task.text ? own(task.text) : t("web/text-gone")}
            </A>{" "}
            <Due due={task.due ?? ""} />
          </span>
        </li>
      ))}
    </ul>
  );
}

function Due({ due }: { due: string }) {
  if (!due) return null;
  const late = isLate(due, new Date(now()).toISOString()),
    near = Date.parse(due) - now() < soon;
  return (
    <span class={late ? "state late" : near ? "state soon" : "note"}>
      {late ? t("web/task-late") : t("web/task-due", { day: day(due) })}
    </span>
  );
}
