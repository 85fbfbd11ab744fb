// Offers to send the requests of a meeting that have not left the group.
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { runs } from "../me";
import { Notice } from "../parts/form";
import { asks } from "../parts/summary";
import { address, initiativeOf } from "../route";
import { t } from "../words";

export function UnsentRequests({ workspace, view }: { workspace: string; view: SessionViewJson }) {
  const unsent = (view.items ?? [])
    .flatMap((item) => item.decisions ?? [])
    .filter((d) => d.summary?.label === "unsent" && !d.summary.request?.dormant);
  if (unsent.length === 0 || !runs(workspace, initiativeOf(view.session?.id ?? ""))) return null;

  return (
    <Notice>
      <p>
        <strong>{t("web/requests-unsent", { n: unsent.length })}</strong>
      </p>
      <ul class="plain-list">
        {unsent.map((d) => (
          <li key={d.id}>
            <a href={`${address.decision(workspace, d.id ?? "")}/request`}>
              {t("web/request-send", { what: asks(d) })}
            </a>
          </li>
        ))}
      </ul>
    </Notice>
  );
}
