// Opens the editor of a task for an item of the live meeting, and writes its answers as an entry.
import { useState } from "preact/hooks";
import { write } from "../offline/entries";
import { isAdopted } from "../parts/outcomelabel";
import { asks } from "../parts/summary";
import { type Task, changedFields, newTaskFields, taskOf } from "../parts/task";
import { Chip } from "../sheets/chips";
import { TaskSheet } from "../sheets/task";
import { taskKey, taskRef } from "../record/openpoints";
import { own } from "../typed";
import { t } from "../words";
import { assignable } from "./attendance";
import { nextMeetingDay } from "./book";
import { dropTaskEntries } from "./outcomedraft";
import { decisionsOf } from "./phase";
import { type ItemSheetProps, fieldsId, targetOf, writeAll } from "./sheetentries";
import { closeTool } from "./tool";

export function ItemTaskSheet(props: ItemSheetProps) {
  const { book, item, tool } = props;
  const { workspace, initiative, session } = book;
  // An unsent task gets another key when it arrives, which may happen while the sheet is open.
  const [changed] = useState(() => book.view.tasks?.find((task) => taskKey(task) === tool.changes));
  const its = { workspace, initiative, ...taskRef(changed) };
  const nextMeeting = nextMeetingDay(book);
  const outcomes = changed
    ? []
    : decisionsOf(item).filter((d) => isAdopted(d.summary) && d.summary?.label !== "replaced");
  const [decision, setDecision] = useState(tool.belongsTo ?? (outcomes.length === 1 ? (outcomes[0]?.id ?? "") : ""));

  const add = (task: Task) => {
    const origin = { session, item: item.id ?? "", decision };
    write(session, "InitiativeService/TakeTask", { ...its, ...origin, ...newTaskFields(task) }, task.text);
    closeTool();
  };
  const change = (task: Task, before: Task) => {
    const fields = changedFields(before, task);
    if (fields) write(session, "InitiativeService/ChangeTask", { ...its, inSession: session, ...fields }, task.text);
    closeTool();
  };
  const drop = () => {
    writeAll(session, dropTaskEntries(targetOf(props, decision), its));
    closeTool();
  };

  const belongsTo = outcomes.length > 0 && (
    <fieldset class="ask">
      <legend>{t("web/duty-belongs")}</legend>
      <div class="pills">
        {outcomes.map((d) => (
          <Chip key={d.id} on={d.id === decision} press={() => setDecision(d.id === decision ? "" : (d.id ?? ""))}>
            {own(asks(d))}
          </Chip>
        ))}
      </div>
    </fieldset>
  );

  return (
    <TaskSheet
      id={fieldsId(props)}
      first={changed ? taskOf(changed) : { text: tool.wording ?? "", people: [], due: nextMeeting }}
      people={assignable(book)}
      nextMeeting={nextMeeting}
      more={belongsTo}
      save={changed ? change : add}
      takeBack={changed && drop}
      close={closeTool}
    />
  );
}
