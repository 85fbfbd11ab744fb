// A new meeting begins with the items that the last one left open. A public event has no previous minutes, and gets none.
import { ask, tell } from "../api";
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { isMeeting } from "../record/sessionkind";

export async function carryOver(workspace: string, created: SessionViewJson): Promise<void> {
  const session = created.session?.id ?? "";
  const previous = created.previousMinutes?.id;
  if (!previous || !isMeeting(created.previousMinutes)) return;

  const last = await ask("SessionService/GetSession", { workspace, session: previous, withoutLists: true });
  const items = (last.items ?? []).filter((item) => item.unfinished).map((item) => item.id ?? "");
  if (items.length > 0) await tell("SessionService/SetAgenda", { workspace, session, items });
}
