// As in a live meeting, approving the last minutes is no decision, and so gives no one a role.
import { Chip } from "../sheets/chips";
import { day, t } from "../words";
import type { Draft } from "./draft";
import type { Answer } from "./guess";

interface Answers {
  answers: Answer[];
  others: Answer[];
}

// withApprovalAnswer puts that answer first if the words mention minutes, and otherwise among the rare ones.
export function withApprovalAnswer({ answers, others }: Answers, words: string, approve: () => void): Answers {
  const approval: Answer = [t("web/past-approval"), approve];
  return /verbal[ei]|minutes/i.test(words)
    ? { answers: [approval, ...answers], others }
    : { answers, others: [approval, ...others] };
}

export function LastMinutes({
  draft: {
    m,
    put,
    nearby: { toApprove },
  },
}: {
  draft: Draft;
}) {
  if (!toApprove && !m.approves) return null;

  return (
    <section aria-labelledby="past-since">
      <h2 id="past-since">{t("web/past-since")}</h2>
      <Chip on={!!m.approves} press={() => put({ ...m, approves: !m.approves })}>
        {toApprove ? t("web/past-approves", { day: day(toApprove.openedAt ?? "") }) : t("web/past-approval")}
      </Chip>
      <p class="hint">{t("web/past-approval-what")}</p>
    </section>
  );
}
