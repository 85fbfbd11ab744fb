import type { Command } from "../../api";
import type { Unsent } from "../outbox";

// These come with something else that the person did.
const byTheWay: Command[] = ["ItemService/AdmitItem", "SessionService/SetCurrentItem"];

// thingsIn counts as a person would: a new item is one thing, although it is three commands.
export function thingsIn(list: Unsent[]): number {
  const things = list.filter(({ name }) => !byTheWay.includes(name)).map((u) => `${u.about} ${u.text || u.name}`);
  return list.length === 0 ? 0 : Math.max(1, new Set(things).size);
}

// meetingOf returns undefined for a command that is no entry of a notebook.
export const meetingOf = ({ about }: Unsent): string | undefined => /^entry:(.+)/.exec(about)?.[1];

export const workspaceOf = ({ request }: Unsent): string => (request as { workspace?: string }).workspace ?? "";
