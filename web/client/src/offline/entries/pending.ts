// Shows entries in the meeting's documents before the server does. The live document may already contain an entry whose
// receipt is still on its way, so applying one twice changes nothing. No role or result is computed here.
import type { Command, Commands } from "../../api";
import type { ItemViewJson, SessionViewJson, TaskViewJson } from "../../gen/tavolo/api/v1/record_pb";
import type { People } from "../../record/people";
import type { Unsent } from "../outbox";
import { type TaskRef, taskKey } from "../../record/openpoints";
import { isOpenTask } from "../../record/tasks";
import { isShownAs } from "../../record/names";
import { type Paragraph, withEdits } from "../../record/paragraphs";
import { withOutcomeEntry, withPresence } from "./pendingoutcomes";
import { withCorrected, withLeft, withSeated } from "./pendingpeople";

type Entry = Pick<Unsent, "id" | "name" | "request">;
type Change<C extends Command> = (
  view: SessionViewJson,
  request: Commands[C],
  members: People,
  id: string,
) => SessionViewJson;

const changeItem = (view: SessionViewJson, id: string | undefined, change: (item: ItemViewJson) => ItemViewJson) => ({
  ...view,
  items: (view.items ?? []).map((item) => (item.id === id ? { ...item, ...change(item) } : item)),
});

const changeTask = (view: SessionViewJson, named: TaskRef, fields: TaskViewJson) => ({
  ...view,
  tasks: (view.tasks ?? []).map((task) => (taskKey(task) === taskKey(named) ? { ...task, ...fields } : task)),
});

const changes: { [C in Command]?: Change<C> } = {
  "SessionService/SeatParticipants": withSeated,
  "SessionService/CorrectAttendance": (view, command, members) => {
    const { byOutcome, absent = [] } = command;
    const listed = withCorrected(view, command, members);
    return byOutcome ? withPresence(listed, byOutcome, absent.length > 0, members) : listed;
  },
  "SessionService/UnseatParticipant": withLeft,
  "SessionService/SetCurrentItem": (view, { item = "" }) => ({ ...view, currentItem: item }),
  "SessionService/PostponeItem": (view, { item, undo }) => changeItem(view, item, () => ({ postponed: !undo })),
  "ItemService/DescribeItem": (view, { item, proposedBy = "" }) => changeItem(view, item, () => ({ proposedBy })),

  "DecisionService/TakeBackOutcome": (view, { decision }) => ({
    ...view,
    items: (view.items ?? []).map((item) => ({
      ...item,
      decisions: (item.decisions ?? []).filter((d) => d.id !== decision),
    })),
    tasks: (view.tasks ?? []).filter((task) => task.decision !== decision || task.end === "TASK_END_DONE"),
  }),

  "InitiativeService/TakeTask": (
    view,
    { number, text, participant = "", others = [], due = "", ...origin },
    _,
    takenIn,
  ) => {
    const { tasks = [] } = view;
    const { item = "", session = "", decision = "" } = origin;
    const task = { participant, others, due, ...(text?.clear && { text: text.clear }) };
    if (number) return changeTask(view, { number }, task); // an entry of an earlier version

    const isThere = tasks.some(
      (old) =>
        isOpenTask(old) &&
        isShownAs(task.text, old.text) &&
        (old.item ?? "") === item &&
        (old.decision ?? "") === decision &&
        (old.participant ?? "") === participant,
    );
    return isThere ? view : { ...view, tasks: [...tasks, { ...task, item, session, decision, ...{ takenIn } }] };
  },
  "InitiativeService/ChangeTask": (view, { text, people, due, ...named }) => {
    const [participant = "", ...others] = people?.participants ?? [];
    return changeTask(view, named, {
      ...(text?.clear && { text: text.clear }),
      ...(people && { participant, others }),
      ...(due !== undefined && { due }),
    });
  },
  "InitiativeService/EndTask": (view, named) => ({
    ...view,
    tasks: (view.tasks ?? []).filter((task) => taskKey(task) !== taskKey(named)),
  }),
};

// withAgenda takes the title of a new item from the entry that puts it on the agenda.
function withAgenda(view: SessionViewJson, { request, text }: Pick<Unsent, "request" | "text">): SessionViewJson {
  const { items = [] } = view;
  const { session, append, items: ids = [] } = request as Commands["SessionService/SetAgenda"];
  if (session !== view.session?.id) return view;
  if (!append) return { ...view, items: items.filter(({ id = "" }) => ids.includes(id)) };

  const [id = ""] = ids;
  return items.some((item) => item.id === id) ? view : { ...view, items: [...items, { id, title: text }] };
}

export function viewWith(view: SessionViewJson, entries: (Entry & { text: string })[], members: People) {
  return entries.reduce((before, entry) => {
    if (entry.name === "SessionService/SetAgenda") return withAgenda(before, entry);
    return (
      changes[entry.name]?.(before, entry.request as never, members, entry.id) ??
      withOutcomeEntry(before, entry, members)
    );
  }, view);
}

// notesWith returns the paragraphs of each item.
export function notesWith(paragraphs: Paragraph[], entries: Entry[]): Map<string, Paragraph[]> {
  const notes = new Map<string, Paragraph[]>();
  for (const paragraph of paragraphs) {
    const { item = "" } = paragraph;
    notes.set(item, [...(notes.get(item) ?? []), paragraph]);
  }

  for (const { id, name, request } of entries) {
    if (name !== "SessionService/TakeNotes") continue;
    const { item = "", edits = [], moveFrom } = request as Commands[typeof name];
    if (moveFrom) {
      const moved = (notes.get(moveFrom) ?? []).map((paragraph) => ({ ...paragraph, item }));
      notes.set(item, [...(notes.get(item) ?? []), ...moved]).delete(moveFrom);
    }
    notes.set(item, withEdits(notes.get(item) ?? [], edits, id));
  }

  return notes;
}
