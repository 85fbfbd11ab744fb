// Leads to the letter with the requests of a meeting that have not left the group.
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { runs } from "../me";
import { Notice } from "../parts/form";
import { address, initiativeOf } from "../route";
import { t } from "../words";

export function UnsentRequests({ workspace, view }: { workspace: string; view: SessionViewJson }) {
  const unsent = (view.items ?? [])
    .flatMap((item) => item.decisions ?? [])
    .filter(({ summary }) => (summary?.label === "unsent" && !summary.request?.dormant) || summary?.request?.sendAgain);
  if (unsent.length === 0 || !runs(workspace, initiativeOf(view.session?.id ?? ""))) return null;

  return (
    <Notice>
      <p>
        <strong>{t("web/requests-unsent", { n: unsent.length })}</strong>
      </p>
      <a class="link" href={`${address.decision(workspace, unsent[0]?.id ?? "")}/request`}>
        {t("web/letter-open")}
      </a>
    </Notice>
  );
}
