// The screens of a group that need the client: its settings, and announcing a meeting.
import type { ComponentChildren } from "preact";
import type { InitiativeViewJson } from "../gen/tavolo/api/v1/record_pb";
import { useGroup } from "../live";
import { readOnly, runs } from "../me";
import { Loaded } from "../parts/loaded";
import { Screen } from "../parts/screen";
import { address, go } from "../route";
import { type Key, t, withWords } from "../words";

interface Props {
  workspace: string;
  id: string;
}

const create = () => import("../preparing/create");
const settings = () => withWords(import("../group/settings"), "group");

export const Settings = ({ workspace, id, part }: Props & { part?: string | undefined }) => (
  <ForFacilitators workspace={workspace} id={id} heading="web/settings">
    {(view) => (
      <Loaded file={settings}>{(m) => <m.Settings group={{ workspace, initiative: id, view }} part={part} />}</Loaded>
    )}
  </ForFacilitators>
);

export function NewMeeting({ workspace, id }: Props) {
  const cancel = () => go(`${address.initiative(workspace, id)}/meetings`);
  return (
    <ForFacilitators workspace={workspace} id={id} heading="web/session-new">
      {() => (
        <Screen kind={t("web/session-new")}>
          <Loaded file={create}>
            {(m) => <m.SessionForm workspace={workspace} initiative={id} cancel={cancel} />}
          </Loaded>
        </Screen>
      )}
    </ForFacilitators>
  );
}

interface GuardProps extends Props {
  // Names the screen while it loads, or if the person may not use it.
  heading: Key;
  children: (view: InitiativeViewJson) => ComponentChildren;
}

function ForFacilitators({ workspace, id, heading, children }: GuardProps) {
  const asked = useGroup(workspace, id);
  if (asked.data && !asked.problem && runs(workspace, id)) return <>{children(asked.data)}</>;

  return (
    <Screen kind={t(heading)} asked={asked}>
      {!readOnly.value && <p>{t("web/facilitators-only")}</p>}
    </Screen>
  );
}
