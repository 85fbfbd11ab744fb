// Gives the fields of the notebook their line of names. It asks the server nothing, so it works without a connection.
import type { ComponentChildren } from "preact";
import type { MarkedTextJson } from "../gen/tavolo/api/v1/notes_pb";
import type { TextJson } from "../gen/tavolo/command/v1/text_pb";
import { NameChips } from "../marks/chips";
import { type FieldText, NamesLine } from "../marks/fields";
import { unsentEntries } from "../offline/entries";
import type { Unsent } from "../offline/outbox";
import { type Book, nameableIn } from "./book";
import { tool } from "./tool";

function textsOf({ request }: Unsent): MarkedTextJson[] {
  const { item, decision, number } = request as { item?: string; decision?: string; number?: number };
  const of = number ? `task:${number}` : decision ? `decision:${decision}` : `item:${item}`;
  return Object.values(request).flatMap((value: TextJson | undefined) =>
    value?.runs ? [{ of, runs: value.runs }] : [],
  );
}

// storedTexts puts those first that the open sheet is about, because two texts can have the same words.
function storedTexts({ session, markedTexts }: Book): MarkedTextJson[] {
  const { changes, item } = tool.value ?? {};
  const all = [...unsentEntries(session).flatMap(textsOf).reverse(), ...markedTexts];
  const own = all.filter(({ of }) => [`decision:${changes}`, `task:${changes}`, `item:${item}`].includes(of ?? ""));
  return [...own, ...all];
}

export function BookNames({ book, children }: { book: Book; children: ComponentChildren }) {
  const line = (field: FieldText) => (
    <NameChips
      {...field}
      findNames={book.findNames}
      groupIsPublic={!!book.isPublic}
      members={nameableIn(book)}
      stored={storedTexts(book)}
      passesOn={() => tool.peek() !== undefined}
    />
  );
  return <NamesLine.Provider value={line}>{children}</NamesLine.Provider>;
}
