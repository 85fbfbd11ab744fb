// The editor of a task: what, who, and by when. The sheet of an outcome has the same questions.
import { useState } from "preact/hooks";
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { FieldNames } from "../marks/fields";
import { Button, Field, Form, type Problems, focusOn } from "../parts/form";
import type { Task } from "../parts/task";
import { nearDay } from "../record/weekday";
import { t } from "../words";
import { PeopleChips } from "./chips";
import { Dialog } from "./dialog";
import { type SheetProps, TakeBack, maxWording } from "./outcome";

interface Offers {
  // Those who can be given the task.
  people: ParticipantViewJson[];
  // The day of the next meeting. Empty: not known.
  nextMeeting: string;
}

// TaskSheet also gives `save` the task as the sheet first showed it, to which the changes refer.
export function TaskSheet(
  props: Omit<SheetProps<Task>, "save"> & Offers & { save: (now: Task, was: Task) => unknown },
) {
  const { id, people, nextMeeting, save, takeBack, close } = props;
  const [first] = useState(props.first);
  const [task, setTask] = useState(first);
  const change = (changed: Partial<Task>) => setTask((before) => ({ ...before, ...changed }));
  const text = task.text.trim();

  return (
    <Dialog title={t("web/duty")} close={close} focus={first.text ? undefined : `${id}-text`}>
      <Form
        action={t("web/duty-save")}
        check={() => taskProblems(id, task)}
        send={async () => save({ ...task, text }, first)}
      >
        <TaskFields id={id} value={task} change={change} people={people} nextMeeting={nextMeeting} />
        {props.more}
      </Form>
      <TakeBack run={takeBack} />
    </Dialog>
  );
}

export const taskProblems = (id: string, task: Task | undefined): Problems =>
  task && !task.text.trim() ? { [`${id}-text`]: { key: "web/duty-lacks-text" } } : {};

interface FieldsProps extends Offers {
  id: string;
  value: Task;
  change: (changed: Partial<Task>) => void;
}

export function TaskFields({ id, value: { text, people: chosen, due }, change, people, nextMeeting }: FieldsProps) {
  const [asksDay, setAsksDay] = useState(false);
  const askDay = () => {
    setAsksDay(true);
    requestAnimationFrame(() => focusOn(`${id}-due`));
  };
  const toggle = (who: string) =>
    change({ people: chosen.includes(who) ? chosen.filter((other) => other !== who) : [...chosen, who] });

  return (
    <>
      <Field
        id={`${id}-text`}
        label={t("web/duty-text")}
        value={text}
        set={(text) => change({ text })}
        max={maxWording}
      />
      <FieldNames field={`${id}-text`} text={text} />
      {people.length > 0 && (
        <fieldset class="ask over-who">
          <legend>{t("web/duty-who")}</legend>
          <PeopleChips people={people} isOn={(who) => chosen.includes(who)} press={toggle} />
        </fieldset>
      )}
      {asksDay ? (
        <Field
          id={`${id}-due`}
          type="date"
          label={t("web/duty-when")}
          hint={t("web/duty-when-hint")}
          value={due}
          set={(due) => change({ due })}
        />
      ) : (
        <p class="over-fact">
          <span>
            {due
              ? t(due === nextMeeting ? "web/duty-next-meeting" : "web/duty-day", { day: nearDay(due) })
              : t("web/duty-no-day")}
          </span>
          <Button look="small" class="as-text" onClick={askDay}>
            {t(due ? "web/duty-other-day" : "web/duty-a-day")}
          </Button>
        </p>
      )}
    </>
  );
}
