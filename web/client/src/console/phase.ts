// What is happening on an agenda item, from its decisions.
import type { DecisionViewJson, ItemViewJson, SessionViewJson, TaskViewJson } from "../gen/tavolo/api/v1/record_pb";
import { agendaOf } from "../meeting/here";
import { isOutcome } from "../parts/summary";

export const isUnderWay = (d: DecisionViewJson): boolean =>
  d.phase === "DECISION_PHASE_OPEN" || d.phase === "DECISION_PHASE_POSED";

export const isClosed = (d: DecisionViewJson): boolean => d.phase === "DECISION_PHASE_CLOSED";

// isVote is false for a show of hands, which has a sheet and a row like an agreement.
export const isVote = (d: DecisionViewJson): boolean =>
  !d.summary?.way && !d.showOfHands && d.phase !== "DECISION_PHASE_ASKED";

export const decisionsOf = (item: ItemViewJson | undefined): DecisionViewJson[] =>
  (item?.decisions ?? []).filter((d) => d.phase !== "DECISION_PHASE_STRUCK");

export const openVoteOf = (item: ItemViewJson | undefined): DecisionViewJson | undefined =>
  item?.decisions?.findLast((d) => d.phase === "DECISION_PHASE_OPEN");

// votesInFull returns the votes that are under way and, unless one is open, the last decision if it is a vote. The
// latest comes first. All other decisions have one row.
export const votesInFull = (item: ItemViewJson | undefined): DecisionViewJson[] =>
  decisionsOf(item)
    .reverse()
    .filter((d, i) => isUnderWay(d) || (i === 0 && isVote(d) && !openVoteOf(item)));

// Erasing a person drops her task, which leaves its mark.
export const tasksOn = ({ tasks = [], session }: SessionViewJson): TaskViewJson[] =>
  tasks.filter((task) => task.session === session?.id && (task.end !== "TASK_END_DROPPED" || task.erased));

export function hasOutcome(view: SessionViewJson, item: ItemViewJson): boolean {
  const hasTask = tasksOn(view).some((task) => task.item === item.id);
  return !openVoteOf(item) && (item.postponed || hasTask || decisionsOf(item).some(isOutcome));
}

type Noted = { view: SessionViewJson; notes: Map<string, unknown[]> };

export const hasRecord = ({ view, notes }: Noted, item: ItemViewJson): boolean =>
  hasOutcome(view, item) || (!openVoteOf(item) && Boolean(notes.get(item.id ?? "")?.length));

// The twin of services/views/internal/meeting/otherbusiness.go.
const otherBusiness =
  /^[\W\d]*(varie(\W+(ed?\W+)?eventuali)?|eventuali\W+(e\W+)?varie|(any )?other business|a\.?o\.?b)\W*$/i;

// isUnfinished is the server's ItemView.unfinished for a meeting that closes now, perhaps without a connection. The
// closing ends the votes that are open.
export function isUnfinished(book: Noted, item: ItemViewJson): boolean {
  const decisions = decisionsOf(item);
  const decides = (d: DecisionViewJson) =>
    d.phase === "DECISION_PHASE_OPEN" || (isOutcome(d) && d.outcome !== "OUTCOME_NO_DECISION");
  const decidedNothing = (d: DecisionViewJson, i: number) =>
    !decides(d) &&
    !decisions.some(({ repeats }) => repeats === d.id) &&
    !(d.phase === "DECISION_PHASE_CANCELLED" && decisions.slice(i).some(decides));
  if (item.postponed || decisions.some(decidedNothing) || (item.miscounts && !decisions.some(decides))) return true;
  if (otherBusiness.test(item.title ?? "")) return false;

  const cameUp = item.reachedAt || item.id === book.view.currentItem || item.contributions?.length;
  return !(hasRecord(book, item) || openVoteOf(item) || (item.purpose === "ITEM_PURPOSE_TELL" && cameUp));
}

// itemsOf also has an item that was withdrawn or refused after the meeting had written under it.
export function itemsOf(book: Noted): ItemViewJson[] {
  const agenda = agendaOf(book.view);
  return (book.view.items ?? []).filter((item) => agenda.includes(item) || hasRecord(book, item));
}
