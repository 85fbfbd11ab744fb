// An entry that waited while another device took its item off the agenda. The room did talk about the item, and an item
// with a record stays in its meeting (docs/rules/offline.md).
import type { ReceiptJson } from "../../gen/tavolo/command/v1/command_pb";
import { uuid } from "../../uuid";
import type { Deliver } from "./box";
import type { Unsent } from "./unsent";

// deliverWithItem puts the item back first. Turning to an item records nothing, so such an entry is only dropped.
export async function deliverWithItem(entry: Unsent, deliver: Deliver): Promise<ReceiptJson> {
  if (entry.name === "SessionService/SetCurrentItem") return {};

  const { workspace, item } = entry.request as { workspace?: string; item?: string };
  const request = { workspace, session: entry.about.slice("entry:".length), items: [item], append: true };
  await deliver({ ...entry, id: uuid(), name: "SessionService/SetAgenda", request });
  return deliver(entry);
}
