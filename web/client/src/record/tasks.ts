// Which tasks remain to be done.
import type { DecisionViewJson, SessionViewJson, TaskViewJson } from "../gen/tavolo/api/v1/record_pb";

// isOpenTask is also true for a task that was given back, which now waits for another person.
export const isOpenTask = ({ end }: TaskViewJson): boolean => end !== "TASK_END_DONE" && end !== "TASK_END_DROPPED";

export const openTasksOf = ({ tasks = [] }: SessionViewJson, { id }: DecisionViewJson): TaskViewJson[] =>
  tasks.filter((task) => task.decision === id && isOpenTask(task));
