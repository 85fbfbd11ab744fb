// The link to the privacy notice, which stands before every field for a person's name or address. It opens beside the
// form, so that neither the typed words nor the invitation are lost.
import { t } from "../words";

export const noticeAddress = (workspace?: string): string =>
  workspace ? `/w/${encodeURIComponent(workspace)}/privacy` : "/privacy";

export function NoticeLink({ workspace }: { workspace?: string | undefined }) {
  return (
    <p class="notice-link">
      <a href={noticeAddress(workspace)} target="_blank" rel="noopener">
        {t("web/frame-notice")}
      </a>
    </p>
  );
}
