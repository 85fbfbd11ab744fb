// Moves all notes of an item to the end of another item's.
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { agendaOf } from "../meeting/here";
import { write } from "../offline/entries";
import { announce } from "../parts/announce";
import { titleOf } from "../parts/summary";
import { t } from "../words";
import type { Book } from "./book";
import { closeTool } from "./tool";

export function MoveNotes({ book: { workspace, session, view }, item }: { book: Book; item: ItemViewJson }) {
  const moveTo = (other: ItemViewJson) => {
    write(session, "SessionService/TakeNotes", { workspace, session, item: other.id ?? "", moveFrom: item.id ?? "" });
    announce({ key: "web/notes-moved", with: { title: titleOf(other) } });
    closeTool();
  };

  return (
    <>
      <p>{t("web/notes-move-where", { title: titleOf(item) })}</p>
      <ul class="rows">
        {agendaOf(view)
          .filter(({ id }) => id !== item.id)
          .map((other) => (
            <li key={other.id}>
              <button type="button" class="row" onClick={() => moveTo(other)}>
                <b>{titleOf(other)}</b>
              </button>
            </li>
          ))}
      </ul>
    </>
  );
}
