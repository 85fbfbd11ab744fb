// The role of service users in each vote of a meeting, from one request for the whole notebook.
import { createContext } from "preact";
import { ask, useAsked } from "../api";
import type { Here } from "../meeting/here";
import { isClosed, isVote } from "./phase";

// UsersRoles has the role by the decision's id.
export const UsersRoles = createContext(new Map<string, string>());

export function useUsersRoles({ workspace, session, view }: Here): Map<string, string> {
  const closed = (view.items ?? []).flatMap((item) => item.decisions ?? []).filter((d) => isVote(d) && isClosed(d));
  const heard = (view.items ?? []).filter((item) => item.decisions?.some(isClosed)).map((item) => item.sources);
  const key = JSON.stringify([closed.map((d) => [d.id, d.sequence, d.summary]), heard, !view.sequence]);

  const asked = useAsked(key, async (signal) => {
    if (closed.length === 0) return undefined;
    const request = { workspace, session, who: "users:strict", atLeastSequence: view.sequence ?? "0" };
    return ask("RoleService/ListRoles", request, signal);
  });

  return new Map((asked.data?.decisions ?? []).map((d) => [`${session}:${d.id}`, d.roles?.[0]?.role ?? ""]));
}
