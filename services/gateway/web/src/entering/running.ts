// An old invitation leads to the session that is open now instead of the one for which it was made.
import { ask, groupOf } from "../api";
import type { InvitationViewJson } from "../gen/tavolo/api/v1/account_pb";

// account is the person who has just entered. On a shared device the page still belongs to the person before.
export async function runningNow(
  { workspace = "", initiative, session }: InvitationViewJson,
  account = "",
): Promise<string | undefined> {
  if (!initiative || !session) return session;
  const withoutNames = { ...groupOf(workspace, initiative), people: [""], withoutNamesakes: true }, // "" is no one
    query = ask("InitiativeService/GetInitiative", withoutNames, undefined, account),
    group = await query.catch(() => undefined),
    open = (group?.sessions ?? []).filter((s) => s.phase === "SESSION_PHASE_OPEN" && !s.forgotten);
  return open.some((s) => s.id === session) ? session : (open.at(-1)?.id ?? session);
}
