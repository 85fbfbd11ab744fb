// Ends a turn to speak and records the text that was typed during it, by the speaker, the facilitator or the
// note-taker.
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { send } from "../offline/outbox";
import { since } from "../parts/form";
import { keep, kept } from "../parts/kept";
import { over } from "../typed";
import type { Doing } from "./doing";
import { draftKey, turnKey } from "./draft";
import { type Here, where } from "./here";
import type { Kind } from "./kinds";

export interface Turn {
  kind: Kind;
  text: string;
}
export const turnMax = 8000; // characters

// endTurn reports whether the request was sent or waits in the outbox.
export async function endTurn(here: Here, item: ItemViewJson, who: string, doing: Doing): Promise<boolean> {
  const key = turnKey(here, item, who),
    turn = kept<Turn>(key),
    typed = turn?.text.trim() ?? "",
    long = over(typed, turnMax) > 0,
    words = long ? "" : typed;
  const request = {
    ...where(here, item),
    participant: who,
    ...(turn ? { kind: turn.kind } : {}),
    ...(words ? { text: { clear: words } } : {}),
  };
  if (!(await doing.work(() => send("ItemService/ReturnFloor", request, `item:${item.id}`, words)))) return false;
  if (long) return true; // the turn ends without its text, which stays in its field to be shortened
  const more = since(words, kept<Turn>(key)?.text ?? ""),
    next = draftKey(here, item, "new"); // text typed after the request was sent becomes a new draft
  keep(key, undefined);
  if (more) keep(next, { text: [kept<{ text: string }>(next)?.text, more].filter(Boolean).join("\n") });
  return true;
}
