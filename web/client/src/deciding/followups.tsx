// What became of earlier decisions: to be done, late, done, refused, reversed. As a list in the live meeting.
import { ask, useAsked } from "../api";
import type { DecisionSummaryJson } from "../gen/tavolo/api/v1/record_pb";
import { StateName } from "../parts/badges";
import { isAdopted } from "../parts/outcomelabel";
import { wordsInList, sentences } from "../parts/outcomewords";
import { people, named } from "../parts/people";
import { A, Empty, Loading, Problem } from "../parts/screen";
import { address } from "../route";
import { asks, pending } from "../parts/summary";
import { t } from "../words";

const hasFollowUp = (d: DecisionSummaryJson): boolean => isAdopted(d.summary) && (pending(d) || !d.summary?.label?.startsWith("decided"));

// FollowUps lists the earlier decisions of an initiative of which something is to be said; what is late comes first.
export function FollowUps({ workspace, initiative, known, sequence }: {
  workspace: string;
  initiative: string;
  // What the screen knows of decisions: when it changes, the list is asked for anew, at least as new as the sequence.
  known: string;
  sequence?: string | undefined;
}) {
  const asked = useAsked(`${workspace} ${initiative} ${known}`, (signal) => ask("InitiativeService/GetInitiative", { workspace, initiative, recent: true, ...sequence && { atLeastSequence: sequence } }, signal));
  const shown = asked.data;
  if (!shown) return asked.problem ? <Problem asked={asked} /> : <Loading />;
  const all = people(shown.participants);
  const list = (shown.decisions ?? []).filter((d) => hasFollowUp(d) || d.contested);
  if (list.length === 0) return <Empty>{t("web/follow-none")}</Empty>;
  const rank = (d: DecisionSummaryJson) => d.summary?.label === "overdue" ? 0 : d.summary?.waitsFor || /unsent|waiting|passed_on/.test(d.summary?.label ?? "") ? 1 : 2;
  return (
    <ul class="lines">
      {list.sort((a, b) => rank(a) - rank(b)).map((d) => (
        <li key={d.id}>
          <span><A href={address.decision(workspace, d.id ?? "")}>{asks(d)}</A> <StateName d={d} />{d.contested && <span class="state waits">{t("web/follow-contested")}</span>}</span>
          <span class="under">{[sentences(wordsInList(d.summary)), d.implementer && t("web/act-owner", { who: named(all, d.implementer) })].filter(Boolean).join(" ")}</span>
        </li>
      ))}
    </ul>
  );
}
