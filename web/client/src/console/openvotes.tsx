// The votes that are still open when the meeting closes. The facilitator says what becomes of each.
import { useState } from "preact/hooks";
import { tell } from "../api";
import { onSlips } from "../deciding/box";
import type { Here } from "../meeting/here";
import { Choice, type Problems } from "../parts/form";
import { asks } from "../parts/summary";
import { dayAndTime, t } from "../words";

export function useOpenVotes({ workspace, view }: Here) {
  const [chosen, setChosen] = useState<Record<string, string>>({});
  const votes = (view.items ?? [])
    .flatMap((item) => item.decisions ?? [])
    .filter((d) => d.phase === "DECISION_PHASE_OPEN" && !d.stopped)
    .map((d) => ({ id: d.id ?? "", title: asks(d), closesAt: d.closesAt, hasSlips: onSlips(d) }));

  const check = (): Problems =>
    Object.fromEntries(
      votes
        .filter(({ id }) => !chosen[id])
        .map(({ id, title }) => [`end-${id}`, { key: "web/end-lacks", with: { title } }]),
    );

  const end = async () => {
    for (const { id: decision } of votes) {
      if (chosen[decision] === "count") await tell("DecisionService/CloseVoting", { workspace, decision });
      if (chosen[decision] === "cancel") {
        await tell("DecisionService/CancelVoting", {
          workspace,
          decision,
          reason: { clear: t("web/end-cancel-reason") },
        });
      }
    }
  };

  const questions = votes.length > 0 && (
    <>
      <p>{t("web/end-votes")}</p>
      {votes.map(({ id, title, closesAt, hasSlips }) => (
        <Choice
          key={id}
          id={`end-${id}`}
          label={title}
          value={chosen[id]}
          set={(how) => setChosen({ ...chosen, [id]: how })}
          options={[
            hasSlips
              ? { value: "later", label: t("web/end-slips"), hint: t("web/end-slips-what") }
              : { value: "count", label: t("web/end-count"), hint: t("web/end-count-what") },
            { value: "cancel", label: t("web/end-cancel"), hint: t("web/end-cancel-what") },
            ...(closesAt ? [{ value: "run", label: t("web/end-run", { when: dayAndTime(closesAt) }) }] : []),
          ]}
        />
      ))}
    </>
  );

  return { questions, check, end };
}
