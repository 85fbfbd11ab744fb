// The line of names outside the notebook, which has to ask the server for the members and the recorded marks.
import { useMemo } from "preact/hooks";
import { ask, useAsked } from "../api";
import { isMember } from "../parts/people";
import { NameChips } from "./chips";
import type { FieldText } from "./fields";
import { nameFinder } from "../record/recognise";

export interface GroupProps {
  workspace: string;
  initiative: string;
  // Absent: the meeting does not exist yet.
  session: string | undefined;
}

async function fetchNames({ workspace, initiative, session }: GroupProps, signal: AbortSignal) {
  const group = await ask("InitiativeService/GetInitiative", { workspace, initiative, recent: true }, signal);
  const meeting = session ?? group.sessions?.at(-1)?.id;
  const notebook = meeting ? await ask("SessionService/GetNotebook", { workspace, session: meeting }, signal) : {};
  return {
    members: [...(group.participants ?? []), ...(group.guests ?? [])].filter(isMember),
    isPublic: group.public,
    ...notebook,
  };
}

export function FetchedChips({ workspace, initiative, session, ...field }: GroupProps & FieldText) {
  const { data } = useAsked(`names ${workspace} ${initiative} ${session}`, (signal) =>
    fetchNames({ workspace, initiative, session }, signal),
  );
  const findNames = useMemo(() => nameFinder(data?.names ?? [], data?.nicknames), [data]);
  return (
    <NameChips
      {...field}
      groupIsPublic={!!data?.isPublic}
      findNames={findNames}
      members={data?.members ?? []}
      stored={data?.markedTexts ?? []}
    />
  );
}
