// The person's own part in one group's decisions of this year, and what became of their proposals.
import { ask, useAsked } from "../api";
import type { OwnDecisionJson, OwnProposalJson } from "../gen/tavolo/api/v1/ownyear_pb";
import { outcomeWords, sentences } from "../parts/outcomewords";
import { Loading, Problem } from "../parts/screen";
import { address } from "../route";
import { own } from "../typed";
import { type Key, day, t } from "../words";
import type { Seat } from "./seats";

const roles: [string, Key][] = [
  ["decisive", "web/year-decisive"],
  ["consultative", "web/year-consultative"],
  ["none", "web/year-none"],
  ["other", "web/year-other"],
  ["questioned", "web/year-questioned"],
];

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

  const { year = 0, decisions = [], proposals = [] } = asked.data;
  const group = address.initiative(seat.workspace, seat.initiative);
  const yearPage = `${group}/people/${seat.participant}/year`;
  return (
    <>
      <section class="panel stack close own-year">
        <h2>
          {t("web/year")} {groupTitle && <span class="small d-block">{own(groupTitle)}</span>}
        </h2>
        <p class="lead">
          {decisions.length > 0 ? t("web/year-decisions", { n: decisions.length }) : t("web/year-nothing")}
        </p>
        {decisions.length > 0 && (
          <>
            <RoleBar decisions={decisions} />
            <a class="link" href={yearPage}>
              {t("web/year-see")}
            </a>
          </>
        )}
        {decisions.length === 0 && (
          <a class="link" href={`${yearPage}?year=${year - 1}`}>
            {t("web/year-before")}
          </a>
        )}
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

// A member who denied an agreement must not read that they decided it.
const kindOf = ({ role, summary }: OwnDecisionJson) => (summary?.label === "questioned" ? "questioned" : role);

function RoleBar({ decisions }: { decisions: OwnDecisionJson[] }) {
  const counts = roles
    .map(([role, text]) => ({ role, text, n: decisions.filter((decision) => kindOf(decision) === role).length }))
    .filter(({ n }) => n > 0);
  return (
    <div>
      <div class="chart d-flex" aria-hidden="true">
        {counts.map(({ role, n }) => (
          <span key={role} class={role} style={{ flexGrow: n }} />
        ))}
      </div>
      <p class="apart">
        {counts.map(({ role, text, n }) => (
          <span key={role} class={`role-name ${role}`}>
            {t(text, { n })}
          </span>
        ))}
      </p>
    </div>
  );
}

function Proposal({ proposal, href }: { proposal: OwnProposalJson; href: string }) {
  const { title, state = "", at, reason, summary } = proposal;
  const words = outcomeWords(summary);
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
