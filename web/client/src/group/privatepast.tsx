// The step that publishes what a group decided while it was private, after showing it as the public will read it.
import { ask, tell, useAsked } from "../api";
import type { GroupDecisionJson } from "../gen/tavolo/api/v1/group_pb";
import { Form } from "../parts/form";
import { A, Loading, Problem } from "../parts/screen";
import { address, go } from "../route";
import { own } from "../typed";
import { day, t } from "../words";
import { type Group, backToSettings, settingsAddress } from "./group";

// pageSize is the largest page that the server returns.
const pageSize = 200;

export const askPrivatePast = ({ workspace, initiative }: Group, signal: AbortSignal, number = 1, size = 1) =>
  ask("GroupService/ListGroupDecisions", { workspace, initiative, privatePast: true, page: { number, size } }, signal);

async function wholePast(group: Group, signal: AbortSignal): Promise<GroupDecisionJson[]> {
  const all: GroupDecisionJson[] = [];
  for (let number = 1; ; number++) {
    const { decisions = [], extent } = await askPrivatePast(group, signal, number, pageSize);
    all.push(...decisions);
    if (number * pageSize >= (extent?.total ?? 0)) return all;
  }
}

export function PrivatePast({ group }: { group: Group }) {
  const { workspace, initiative, view } = group;
  const past = useAsked(`whole past ${initiative}`, (signal) => wholePast(group, signal));
  if (!view.public) return <p>{t("web/publication-shut")}</p>;
  if (past.problem) return <Problem asked={past} />;
  if (!past.data) return <Loading />;
  if (past.data.length === 0) return <p>{t("web/private-past-none")}</p>;

  const publish = async () => {
    const command = { workspace, initiative, public: true, withPast: true };
    await backToSettings(group, await tell("InitiativeService/SetPublication", command));
  };

  return (
    <Form
      action={t("web/private-past-publish", { n: past.data.length })}
      cancel={() => go(settingsAddress(group))}
      send={publish}
    >
      <p>{t("web/private-past-what")}</p>
      <ul class="rows private-past">
        {past.data.map(({ decision: { id = "", summary = {} } = {}, at }) => (
          <li key={id}>
            <A class="row" href={`${address.decision(workspace, id)}/page`}>
              <div>
                <b>{own(summary.wording ?? "")}</b>
                {summary.request?.reason && <p>{own(summary.request.reason)}</p>}
                {at && <span class="small">{day(at)}</span>}
              </div>
            </A>
          </li>
        ))}
      </ul>
    </Form>
  );
}
