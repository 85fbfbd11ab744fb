// The role that service users had in each decision of a meeting. The roles are not added up, because matters differ.
import { ask, useAsked } from "../api";
import { wordingInLanguage } from "../gaps";
import { RoleName } from "../parts/badges";
import { Empty, Loading, Problem } from "../parts/screen";
import { initiativeOf } from "../route";
import { own } from "../typed";
import { t } from "../words";

interface Props {
  workspace: string;
  sessionId: string;
  // The roles are loaded again when this sequence grows.
  sequence?: string;
}

export function RoleMeter({ workspace, sessionId, sequence = "0" }: Props) {
  const meeting = { workspace, initiative: initiativeOf(sessionId), session: sessionId, atLeastSequence: sequence };
  const asked = useAsked(`${sessionId} ${sequence}`, (signal) =>
    ask("RoleService/ListRoles", { ...meeting, who: "users:strict" }, signal),
  );
  if (asked.problem) return <Problem asked={asked} />;
  if (!asked.data) return <Loading />;
  if (!asked.data.decisions) return <Empty>{t("web/meter-none")}</Empty>;

  return (
    <>
      <p>{t("web/meter-what")}</p>
      <ul class="lines">
        {asked.data.decisions.map(({ id, summary, roles }) => (
          <li key={id}>
            <q>{own(wordingInLanguage(summary?.wording))}</q> <RoleName role={roles?.[0]?.role} />
          </li>
        ))}
      </ul>
      <p class="under">{t("web/roles-mean")}</p>
    </>
  );
}
