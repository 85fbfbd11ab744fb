// The tasks of a group, as a meeting lists them. The notebook and a task's own page edit them.
import { useState } from "preact/hooks";
import { ask, tell } from "../api";
import { now } from "../clock";
import type { TaskViewJson } from "../gen/tavolo/api/v1/record_pb";
import { runs } from "../me";
import { announce } from "../parts/announce";
import { Button, Refused, focusOn, useSending } from "../parts/form";
import { named, type People } from "../parts/people";
import { Empty } from "../parts/screen";
import { isLate, peopleOf } from "../parts/task";
import { isOpenTask } from "../record/tasks";
import { address } from "../route";
import { day, type Key, list, quoted, t } from "../words";

interface Props {
  workspace: string;
  initiative: string;
  // The session in which new tasks are recorded; undefined between sessions.
  session?: string;
  tasks: TaskViewJson[] | undefined;
  all: People;
  // The participant at this device; undefined for people who can only read.
  mine: string | undefined;
  leads: boolean;
  // Whether new tasks can be added here.
  adds: boolean;
}

export function Tasks(props: Props) {
  const { tasks = [], mine, leads, adds } = props;
  const origin = new URLSearchParams({ session: props.session ?? "" });
  const open = tasks.filter(isOpenTask),
    done = tasks.filter((task) => task.end === "TASK_END_DONE");
  const dated = open.filter((task) => mine && peopleOf(task).includes(mine) && task.due);
  return (
    <>
      {open.length === 0 && <Empty>{t("web/tasks-none")}</Empty>}
      {open.length > 0 && (
        <ul class="lines">
          {open.map((task) => (
            <Task key={task.number} {...props} task={task} />
          ))}
        </ul>
      )}
      {done.length > 0 && (
        <details class="part">
          <summary>{t("web/tasks-done", { n: done.length })}</summary>
          <ul class="lines">
            {done.map((task) => (
              <Task key={task.number} {...props} task={task} />
            ))}
          </ul>
        </details>
      )}
      {mine && dated.length > 0 && (
        <p>
          <a
            href={`/v1/workspaces/${encodeURIComponent(props.workspace)}/initiatives/${encodeURIComponent(props.initiative)}/tasks.ics`}
            download
          >
            {t("web/tasks-calendar")}
          </a>
        </p>
      )}
      {adds && (mine || leads) && (
        <p>
          <a class="link" href={`${address.initiative(props.workspace, props.initiative)}/tasks/new?${origin}`}>
            {t("web/task-add")}
          </a>
        </p>
      )}
    </>
  );
}

function Task(props: Props & { task: TaskViewJson }) {
  const { task, workspace, initiative, all, mine, leads } = props,
    sending = useSending();
  const its = { workspace, initiative, number: task.number ?? 0 },
    free = !task.participant,
    yours = mine !== undefined && peopleOf(task).includes(mine),
    names = list(peopleOf(task).map((id) => named(all, id))),
    over = !isOpenTask(task);
  const late = !over && isLate(task.due ?? "", new Date(now()).toISOString());
  const act = (says: Key, put: () => Promise<unknown>) =>
    void sending.send(async () => {
      await put();
      announce({ key: says });
    });
  const giveBack = () =>
    act("web/task-back-said", () => tell("InitiativeService/EndTask", { ...its, end: "TASK_END_GIVEN_BACK" }));
  const finish = async (decisionDone: boolean) => {
    await tell("InitiativeService/EndTask", { ...its, end: "TASK_END_DONE", decisionDone });
    announce({ key: "web/task-done-said" });
    setDecision(undefined);
  };

  // The question comes before the tick, because a task that is done leaves the list.
  const [decision, setDecision] = useState<string>();
  const questionId = `task-${task.number}-question`;
  const tick = async () => {
    const view = task.decision ? await ask("DecisionService/GetDecision", { workspace, decision: task.decision }) : {};
    if (view.lastTask !== task.number) return finish(false);
    setDecision(view.summary?.wording || t("web/text-gone"));
    requestAnimationFrame(() => focusOn(questionId));
  };
  const isAsking = !over && decision !== undefined;
  return (
    <li class="task">
      <span class="text">{task.text || t("web/text-gone")}</span>
      <span class="under">
        {[
          free ? t("web/task-free") : yours && !task.others?.length ? t("web/task-yours") : names,
          task.due && t("web/task-due", { day: day(task.due) }),
        ]
          .filter(Boolean)
          .join(" · ")}
        {late && (
          <>
            {" "}
            <span class="state late">{t("web/task-late")}</span>
          </>
        )}
      </span>
      {isAsking && (
        <p id={questionId} tabIndex={-1}>
          {t("web/task-last")} {quoted(decision)}
        </p>
      )}
      <p class="buttons">
        {isAsking &&
          [false, true].map((isDone) => (
            <Button key={`${isDone}`} look="plain" onClick={() => void sending.send(() => finish(isDone))}>
              {t(isDone ? "web/task-done-both" : "web/task-done-only")}
            </Button>
          ))}
        {!over && free && mine && (
          <Button
            look="main"
            onClick={() =>
              act("web/task-taken", () =>
                tell("InitiativeService/ChangeTask", { ...its, people: { participants: [mine] } }),
              )
            }
          >
            {t("web/task-take")}
          </Button>
        )}
        {!over && !isAsking && (yours || (leads && !free)) && (
          <Button look="plain" onClick={() => void sending.send(tick)}>
            {t("web/task-done")}
          </Button>
        )}
        {isAsking && (
          <Button look="plain" onClick={() => setDecision(undefined)}>
            {t("web/form-cancel")}
          </Button>
        )}
        {!over && !isAsking && yours && (
          <Button look="plain" onClick={giveBack}>
            {t("web/task-back")}
          </Button>
        )}
        {(yours || runs(workspace, initiative)) && (
          <a class="link" href={`${address.initiative(workspace, initiative)}/tasks/${task.number}`}>
            {t("web/task-change")}
          </a>
        )}
      </p>
      <Refused sending={sending} />
    </li>
  );
}
