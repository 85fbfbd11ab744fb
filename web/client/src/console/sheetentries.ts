// What the sheets over an item share when they write their answers.
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { runs } from "../me";
import { write } from "../offline/entries";
import { type Book, presentIn } from "./book";
import type { Entry, Target } from "./outcomedraft";
import type { Tool } from "./tool";

export interface ItemSheetProps {
  book: Book;
  item: ItemViewJson;
  tool: Tool;
}

export const fieldsId = ({ tool, item }: ItemSheetProps): string =>
  `${tool.name}-${tool.changes ?? tool.inPlaceOf ?? item.id}`;

export function targetOf({ book, item }: ItemSheetProps, decision: string): Target {
  const { workspace, initiative, session, view } = book;
  const isStandIn = !runs(workspace, initiative);
  return { workspace, initiative, session, view, isStandIn, decision, item: item.id ?? "", present: presentIn(book) };
}

export function writeAll(session: string, entries: Entry[]): void {
  for (const [name, request, text] of entries) write(session, name, request, text);
}
