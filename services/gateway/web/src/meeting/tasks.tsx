// The tasks of a group. Participants take tasks on themselves; the facilitator also records tasks for others, who can
// return them.
import { useState } from "preact/hooks";
import { tell } from "../api";
import { now } from "../clock";
import type { DecisionViewJson, TaskViewJson } from "../gen/tavolo/api/v1/record_pb";
import { type FieldText, NamesLine } from "../marks/fields";
import { runs } from "../me";
import { announce } from "../parts/announce";
import { Button, Refused, useSending } from "../parts/form";
import { Loaded } from "../parts/loaded";
import { isMember, named, type People } from "../parts/people";
import { Empty } from "../parts/screen";
import { changedFields, isLate, newTaskFields, peopleOf, type Task as TaskFields, taskOf } from "../parts/task";
import { day, type Key, list, t, withWords } from "../words";

const sheet = () => withWords(import("../sheets/task"), "notebook");
const chips = () => withWords(import("../marks/fetchedchips"), "notebook");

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
  // The decision or request that these tasks belong to.
  of?: DecisionViewJson;
}

const ended = (task: TaskViewJson): boolean => task.end === "TASK_END_DONE" || task.end === "TASK_END_DROPPED";

export function Tasks(props: Props) {
  const { tasks = [], mine, leads, adds } = props;
  const [isAdding, setAdding] = useState(false);
  const open = tasks.filter((task) => !ended(task)),
    done = tasks.filter((task) => task.end === "TASK_END_DONE");
  const own = open.filter((task) => mine && peopleOf(task).includes(mine) && task.due);
  return (
    <>
      {open.length === 0 && !props.of && <Empty>{t("web/tasks-none")}</Empty>}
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
      {mine && own.length > 0 && (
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
          <Button look="plain" onClick={() => setAdding(true)}>
            {t("web/task-add")}
          </Button>
        </p>
      )}
      {isAdding && <Editor {...props} close={() => setAdding(false)} />}
    </>
  );
}

function Task(props: Props & { task: TaskViewJson }) {
  const { task, workspace, initiative, all, mine, leads } = props,
    sending = useSending(),
    [changing, change] = useState(false);
  const its = { workspace, initiative, number: task.number ?? 0 },
    free = !task.participant,
    yours = mine !== undefined && peopleOf(task).includes(mine),
    names = list(peopleOf(task).map((id) => named(all, id))),
    over = ended(task);
  const late = !over && isLate(task.due ?? "", new Date(now()).toISOString());
  const act = (says: Key, put: () => Promise<unknown>) =>
    void sending.send(async () => {
      await put();
      announce({ key: says });
    });
  const end = (how: "TASK_END_DONE" | "TASK_END_DROPPED" | "TASK_END_GIVEN_BACK", says: Key) =>
    act(says, () => tell("InitiativeService/EndTask", { ...its, end: how }));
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
      {changing && <Editor {...props} close={() => change(false)} />}
      <p class="buttons">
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
        {!over && (yours || (leads && !free)) && (
          <Button look="plain" onClick={() => end("TASK_END_DONE", "web/task-done-said")}>
            {t("web/task-done")}
          </Button>
        )}
        {!over && yours && (
          <Button look="plain" onClick={() => end("TASK_END_GIVEN_BACK", "web/task-back-said")}>
            {t("web/task-back")}
          </Button>
        )}
        {!over && (yours || leads) && (
          <Button look="plain" onClick={() => change(true)}>
            {t("web/task-change")}
          </Button>
        )}
        {!over && leads && (
          <Button look="plain" onClick={() => end("TASK_END_DROPPED", "web/task-dropped-said")}>
            {t("web/task-drop")}
          </Button>
        )}
        {over && (yours || leads) && (
          <Button
            look="plain"
            onClick={() =>
              act("web/task-again-said", () =>
                tell("InitiativeService/TakeTask", {
                  ...its,
                  participant: yours ? mine : (task.participant ?? ""),
                  due: task.due ?? "",
                }),
              )
            }
          >
            {t("web/task-again")}
          </Button>
        )}
      </p>
      <Refused sending={sending} />
    </li>
  );
}

function Editor(props: Props & { task?: TaskViewJson; close: () => void }) {
  const { workspace, initiative, session = "", of, all, mine, leads, task, close } = props;
  const blank = { text: of?.summary?.wording ?? "", people: !leads && mine ? [mine] : [], due: "" };

  const add = (fields: TaskFields) => {
    const origin = { session, decision: of?.id ?? "", item: (session && of?.item) || "" };
    return tell("InitiativeService/TakeTask", { workspace, initiative, ...origin, ...newTaskFields(fields) });
  };
  const change = (now: TaskFields, was: TaskFields) => {
    const fields = changedFields(was, now);
    const asStandIn = leads && !runs(workspace, initiative) && { inSession: session };
    const its = { workspace, initiative, number: task?.number ?? 0, ...asStandIn };
    return fields && tell("InitiativeService/ChangeTask", { ...its, ...fields });
  };
  const save = async (now: TaskFields, was: TaskFields) => {
    await (task ? change(now, was) : add(now));
    announce({ key: "web/task-saved" });
    close();
  };

  // Recorded marks come with a meeting's notebook. The server keeps those of any other task through a plain correction.
  const hasNames = runs(workspace, initiative) && (!task || !!task.session);
  const group = { workspace, initiative, session: task?.session || session || undefined };
  const namesLine = (field: FieldText) =>
    hasNames && <Loaded file={chips}>{(m) => <m.FetchedChips {...group} {...field} />}</Loaded>;

  return (
    <NamesLine.Provider value={namesLine}>
      <Loaded file={sheet}>
        {(m) => (
          <m.TaskSheet
            id={`task-${task?.number ?? of?.id ?? "new"}`}
            first={task ? taskOf(task) : blank}
            people={leads ? [...all.values()].filter(isMember) : []}
            nextMeeting=""
            save={save}
            close={close}
          />
        )}
      </Loaded>
    </NamesLine.Provider>
  );
}
