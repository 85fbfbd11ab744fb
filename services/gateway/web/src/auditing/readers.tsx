// The evaluators of a department: its administrator invites them here and sees who has access.
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Grants } from "../group/access";
import { may } from "../me";
import { Section } from "../parts/screen";
import { Invitations } from "../preparing/invite";
import { spoken, t } from "../words";

// ReadersOf invites an evaluator for all departments that a region, an area or the country has today.
export function ReadersOf({ there, title }: { there: WorkspaceViewJson[]; title: string }) {
  const [workspace = "", ...also] = there.map((w) => w.id ?? "");
  return (
    <Section id="readers" title={t("web/readers-there")}>
      <p>{t("web/readers-there-what", { n: there.length })}</p>
      <Invitations workspace={workspace} initiative="" view={{ initiative: { title } }} also={also} evaluators />
    </Section>
  );
}

export function Readers({ of }: { of: WorkspaceViewJson }) {
  const workspace = of.id ?? "",
    view = { initiative: { title: of.name || workspace } };
  return (
    <>
      <p>{t("web/readers-what")}</p>
      <p>
        <a href={`/w/${encodeURIComponent(workspace)}/readers?lang=${spoken.value.language}`}>
          {t("web/readers-opened")}
        </a>
      </p>
      {may("GRANT_ADMINISTER", workspace, "") && (
        <p>
          <a href={`/w/${encodeURIComponent(workspace)}/rights?lang=${spoken.value.language}`}>{t("web/rights")}</a>
        </p>
      )}
      <Invitations workspace={workspace} initiative="" view={view} evaluators />
      <h3 class="h6">{t("web/grants")}</h3>
      <Grants workspace={workspace} initiative="" />
    </>
  );
}
