// The ways from a request to its pages: where the management answers, and where a facilitator sends it or writes down
// what came of it.
import { runs } from "../me";
import { isAdopted } from "../parts/outcomelabel";
import { hasOwnAnswer } from "../parts/summary";
import { address } from "../route";
import { t } from "../words";
import type { Desk } from "./desk";

export function RequestLinks({ desk: { workspace, initiative, id, d, mine } }: { desk: Desk }) {
  const { summary } = d;
  if (!summary?.request || !isAdopted(summary) || hasOwnAnswer(d)) return null;

  const page = address.decision(workspace, id);
  if (mine !== undefined && d.request?.confirmer === mine) {
    return (
      <p>
        <a href={`${page}/confirm`}>{t("web/request-answer")}</a>
      </p>
    );
  }
  if (!runs(workspace, initiative)) return null;

  return (
    <p>
      <a href={`${page}/request`}>{t(summary.label === "unsent" ? "web/request" : "web/request-write-down")}</a>
    </p>
  );
}
