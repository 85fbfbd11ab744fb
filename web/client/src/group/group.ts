// What the screens about a whole group share.
import { ask, groupOf } from "../api";
import type { GrantLineJson } from "../gen/tavolo/api/v1/account_pb";
import type { InitiativeViewJson, ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { address, go } from "../route";

export interface Group {
  workspace: string;
  initiative: string;
  view: InitiativeViewJson;
}

export const settingsAddress = ({ workspace, initiative }: Omit<Group, "view">, part = ""): string =>
  `${address.initiative(workspace, initiative)}/settings${part && `/${part}`}`;

// backToSettings returns to the list of settings once that shows what a command recorded.
export async function backToSettings(group: Group, { sequence = "0" }: { sequence?: string }): Promise<void> {
  await ask("InitiativeService/GetInitiative", {
    ...groupOf(group.workspace, group.initiative),
    atLeastSequence: sequence,
  });
  go(settingsAddress(group));
}

// membersOf returns the people who belong to the group now, without organisations.
export const membersOf = ({ participants = [] }: InitiativeViewJson): ParticipantViewJson[] =>
  participants.filter((p) => !p.forgotten && !p.mergedInto && !p.membershipEnd && !p.body);

const facilitates = ({ grant }: GrantLineJson): boolean => grant === "GRANT_FACILITATE" || grant === "GRANT_ADMINISTER";

// facilitatorsOf counts a person with a right in the whole department only while she is a member, as the gateway does.
export function facilitatorsOf(view: InitiativeViewJson, grants: GrantLineJson[]): GrantLineJson[] {
  const members = membersOf(view).map((p) => p.participant);
  return grants.filter((line) => facilitates(line) && (!line.wholeWorkspace || members.includes(line.participant)));
}
