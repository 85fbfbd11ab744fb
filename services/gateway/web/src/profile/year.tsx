// The person's own part in one group's decisions of this year, and what became of their proposals.
import { ask, useAsked } from "../api";
import type { MarkCountJson } from "../gen/tavolo/api/v1/marks_pb";
import type { OwnProposalJson } from "../gen/tavolo/api/v1/ownyear_pb";
import { wordsInList, sentences } from "../parts/outcomewords";
import { Loading, Problem } from "../parts/screen";
import { address } from "../route";
import { own } from "../typed";
import { type Key, day, t } from "../words";
import type { Seat } from "./seats";

const matters: Record<string, Key> = {
  MATTER_PLANS: "web/year-plans",
  MATTER_SERVICE: "web/year-service",
  MATTER_GROUP: "web/year-group",
};

const kinds: Record<string, Key> = {
  decisive: "web/year-decisive",
  consultative: "web/year-consultative",
  left_out: "web/year-left-out",
  did_not_vote: "web/year-did-not-vote",
  absent: "web/year-absent",
  questioned: "web/year-questioned",
};

// The states of a proposal without a decision.
const itemStates: Record<string, Key> = {
  proposed: "web/proposal-proposed",
  not_admitted: "web/proposal-not-admitted",
  withdrawn: "web/proposal-withdrawn",
};

export function OwnYear({ seat, groupTitle }: { seat: Seat; groupTitle: string | undefined }) {
  const asked = useAsked(`year ${seat.participant}`, (abort) => ask("InitiativeService/GetOwnYear", seat, abort));
  if (asked.problem) return <Problem asked={asked} />;
  if (!asked.data) return <Loading />;

  const { year = 0, table, proposals = [] } = asked.data;
  const parts = (table?.columns ?? [])
    .map(({ matter }, i) => ({ matter: matter ?? "", counts: table?.people?.[0]?.cells?.[i]?.counts ?? [] }))
    .filter(({ counts }) => counts.length > 0);
  const group = address.initiative(seat.workspace, seat.initiative);
  const yearPage = `${group}/people/${seat.participant}/year`;
  return (
    <>
      <section class="panel stack close own-year">
        <h2>
          {t("web/year")} {groupTitle && <span class="small d-block">{own(groupTitle)}</span>}
        </h2>
        {parts.map((part) => (
          <MatterCounts key={part.matter} {...part} />
        ))}
        {parts.length === 0 && <p class="lead">{t("web/year-nothing")}</p>}
        <a class="link" href={parts.length > 0 ? yearPage : `${yearPage}?year=${year - 1}`}>
          {t(parts.length > 0 ? "web/year-see" : "web/year-before")}
        </a>
      </section>
      {proposals.length > 0 && (
        <section>
          <h2>{t("web/year-proposals")}</h2>
          <ul class="rows">
            {proposals.map((proposal) => (
              <Proposal
                key={`${proposal.item} ${proposal.decision}`}
                proposal={proposal}
                href={proposal.decision ? `/w/${seat.workspace}/d/${proposal.decision}` : `${group}/items`}
              />
            ))}
          </ul>
        </section>
      )}
    </>
  );
}

function MatterCounts({ matter, counts }: { matter: string; counts: MarkCountJson[] }) {
  return (
    <div>
      <h3>{t(matters[matter] ?? "web/year-no-matter")}</h3>
      <p>
        {counts.map(({ kind = "", decisions = 0 }) => (
          <span key={kind} class={`role-sign round ${kind === "left_out" ? "none" : kind}`}>
            {t(kinds[kind] ?? "web/year-other", { n: decisions })}
          </span>
        ))}
      </p>
    </div>
  );
}

function Proposal({ proposal, href }: { proposal: OwnProposalJson; href: string }) {
  const { title, state = "", at, reason, summary } = proposal;
  const words = wordsInList(summary);
  const label = words.label || t(itemStates[state] ?? "web/proposal-admitted");
  const tone = state === "proposed" ? "wait" : words.tone;
  const details = sentences({ ...words, reason: reason || words.reason });
  return (
    <li>
      <a class="row" href={href}>
        <div>
          <b>{title ? own(title) : t("web/proposal-gone")}</b>
          <span class="facts-line">
            <strong class={`outcome ${tone}`}>{label}</strong> <span class="small">{at && day(at)}</span>
          </span>
          {details && <span class="small d-block">{details}</span>}
        </div>
      </a>
    </li>
  );
}
