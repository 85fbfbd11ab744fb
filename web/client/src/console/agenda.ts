// The notebook's entries about items.
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { textOf } from "../marks/fields";
import { type Here, agendaOf, current, where } from "../meeting/here";
import { write } from "../offline/entries";
import { newId } from "../uuid";
import { t } from "../words";
import { openVoteOf } from "./phase";

// turnTo moves the members' phones and the projector to an item.
export function turnTo(here: Here, item: ItemViewJson): void {
  if (here.closed || item.id === here.view.currentItem) return;
  write(here.session, "SessionService/SetCurrentItem", where(here, item));
}

// advanceTo turns to a later item. Correcting an earlier one moves no phone, and neither does writing during a vote.
export function advanceTo(here: Here, item: ItemViewJson): void {
  const ids = agendaOf(here.view).map((i) => i.id);
  const isLater = ids.indexOf(item.id) > ids.indexOf(here.view.currentItem);
  if (isLater && !openVoteOf(current(here.view))) turnTo(here, item);
}

// addItem puts a new item at the end of the agenda, and returns its id.
export function addItem({ workspace, initiative, session }: Here, title: string): string {
  const item = `${initiative}:${newId("a")}`;
  write(session, "ItemService/ProposeItem", { workspace, item, title: textOf(title) }, title);
  write(session, "ItemService/AdmitItem", { workspace, item, reason: { clear: t("web/item-new-reason") } });
  write(session, "SessionService/SetAgenda", { workspace, session, items: [item], append: true }, title);
  return item;
}

export function setProposer({ workspace, session }: Here, item: ItemViewJson, proposedBy: string): void {
  const { id = "", title: clear = "", minutes = 0, purpose } = item;
  const described = { workspace, item: id, title: { clear }, minutes, proposedBy, ...(purpose && { purpose }) };
  write(session, "ItemService/DescribeItem", { ...described, inSession: session });
}

export function postpone(here: Here, item: ItemViewJson, undo = false): void {
  write(here.session, "SessionService/PostponeItem", { ...where(here, item), undo });
}
