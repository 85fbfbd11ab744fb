// A task as its editor holds it, and as commands state it.
import type { TaskViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { TakeTaskJson } from "../gen/tavolo/command/v1/command_pb";
import type { ChangeTaskJson } from "../gen/tavolo/command/v1/request_pb";
import { dayAndHour } from "../hours";
import { hasNewMarks, textOf } from "../marks/fields";

export interface Task {
  text: string;
  // Empty: not assigned.
  people: string[];
  // The last day, as yyyy-mm-dd. Empty: not fixed.
  due: string;
}

export const peopleOf = ({ participant, others = [] }: Pick<TaskViewJson, "participant" | "others">): string[] =>
  participant ? [participant, ...others] : [];

// isLate reports whether a last day (yyyy-mm-dd) or a moment is over.
export function isLate(due: string, now: string): boolean {
  return due.length === 10 ? due < dayAndHour(now)[0] : Date.parse(due) <= Date.parse(now);
}

export const taskOf = (view: TaskViewJson): Task => ({
  text: view.text ?? "",
  people: peopleOf(view),
  due: view.due ?? "",
});

export function newTaskFields({ text, people: [participant = "", ...others], due }: Task): TakeTaskJson {
  return { text: textOf(text), participant, others, due };
}

// changedFields names only what the editor changed, so that what others did to the task meanwhile stays. It returns
// undefined if nothing changed.
export function changedFields(before: Task, after: Task): ChangeTaskJson | undefined {
  const hasSamePeople = [...before.people].sort().join() === [...after.people].sort().join();
  const fields = {
    ...((after.text !== before.text || hasNewMarks(after.text)) && { text: textOf(after.text) }),
    ...(!hasSamePeople && { people: { participants: after.people } }),
    ...(after.due !== before.due && { due: after.due }),
  };
  return Object.keys(fields).length > 0 ? fields : undefined;
}
