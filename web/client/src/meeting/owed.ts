// The open tasks of a person, the next one due first.
import type { TaskViewJson } from "../gen/tavolo/api/v1/record_pb";
import { peopleOf } from "../parts/task";
import { isOpenTask } from "../record/tasks";

export const owed = <T extends TaskViewJson>(tasks: T[] = [], mine: string | undefined): T[] =>
  tasks
    .filter((task) => mine && peopleOf(task).includes(mine))
    .filter(isOpenTask)
    .sort((a, b) => (a.due || "9").localeCompare(b.due || "9"));
