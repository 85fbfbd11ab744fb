// Tells an administrator that the privacy notice lacks entries. It blocks nothing.
import { ask, useAsked } from "../api";
import { noticeAddress } from "../parts/noticelink";
import { t } from "../words";

export const useRetention = (workspace: string) =>
  useAsked(`retention ${workspace}`, (signal) =>
    ask("WorkspaceService/GetRetention", { workspace, withoutCounts: true }, signal),
  ).data;

export function NoticeDue({ workspace, retention }: { workspace: string; retention: ReturnType<typeof useRetention> }) {
  if (!retention || retention.notice?.complete) return null;
  return (
    <p class="notice">
      {t("web/notice-due")} <a href={`${noticeAddress(workspace)}/edit`}>{t("web/notice-due-open")}</a>
    </p>
  );
}
