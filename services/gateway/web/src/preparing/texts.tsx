// Links of a group to pages without JavaScript: its questions to people, and for participants its joint documents.
import { t } from "../words";

export function Texts({ workspace, id, takesPart }: { workspace: string; id: string; takesPart: boolean }) {
  const group = `/w/${encodeURIComponent(workspace)}/i/${encodeURIComponent(id)}`;
  return (
    <ul class="lines">
      <li>
        <a href={`${group}/questions`}>{t("web/questionnaires")}</a>
      </li>
      {takesPart && (
        <li>
          <a href={`${group}/texts`}>{t("web/joint-documents")}</a>
        </li>
      )}
    </ul>
  );
}
