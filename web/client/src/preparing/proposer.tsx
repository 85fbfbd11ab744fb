// The field in which a note-taker says whose item she is typing.
import { useGroup } from "../live";
import { Select } from "../parts/form";
import { isMember, people, someone } from "../parts/people";
import { t } from "../words";
import type { Table } from "./table";

interface Props {
  id: string;
  table: Pick<Table, "workspace" | "initiative" | "all">;
  // Empty: not stated.
  value: string;
  set: (participant: string) => void;
}

export function Proposer({ id, table, value, set }: Props) {
  // Before a meeting, most members have no seat at its table.
  const group = useGroup(table.workspace, table.initiative).data;
  const known = people([...table.all.values(), ...(group?.participants ?? [])]);
  const members = [...known.values()].filter((person) => isMember(person) || person.participant === value);
  const options = someone(members, "web/propose-proposer-unsaid");

  return <Select id={`${id}-proposer`} label={t("web/propose-proposer")} value={value} set={set} options={options} />;
}
