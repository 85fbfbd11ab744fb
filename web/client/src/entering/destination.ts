// Where an invitation leads a member: to the room while a meeting is open, and else to its own agenda or minutes.
import { ask, groupOf } from "../api";
import type { InvitationViewJson } from "../gen/tavolo/api/v1/account_pb";
import { address } from "../route";

// account is the person who has just entered. On a shared device the page still belongs to the person before.
export async function destination(
  { workspace = "", initiative = "", session }: InvitationViewJson,
  account = "",
): Promise<string> {
  const withoutNames = { ...groupOf(workspace, initiative), people: [""], withoutNamesakes: true }; // "" is no one
  const request = { ...withoutNames, including: session ? [session] : [] };
  const group = await ask("InitiativeService/GetInitiative", request, undefined, account).catch(() => undefined);

  const invited = group?.sessions?.find((s) => s.id === session);
  const open = (group?.sessions ?? []).filter((s) => s.phase === "SESSION_PHASE_OPEN" && !s.forgotten);
  const meeting = open.find((s) => s === invited) ?? open.findLast((s) => !s.partOf) ?? invited;
  const id = meeting?.id ?? session;
  if (!id) return address.initiative(workspace, initiative);
  return address.session(workspace, id) + (meeting?.phase === "SESSION_PHASE_CLOSED" ? "/minutes" : "");
}
