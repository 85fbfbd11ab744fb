// The top of an evaluator's page: the role of service users with its basis, its cautions, its direction and its checks.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { ask } from "../api";
import type { LedgerRowJson } from "../gen/tavolo/api/v1/evidence_pb";
import type { BasisJson, HeadlineJson, ListHeadlinesRequestJson } from "../gen/tavolo/api/v1/headline_pb";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { RoleName } from "../parts/badges";
import { A, Empty, Loading, Problem } from "../parts/screen";
import { Cell, Head, Row, Table } from "../parts/table";
import { address } from "../route";
import { number, t } from "../words";
import { among, departmentAddress } from "./among";
import { Cautions } from "./cautions";
import { Details } from "./details";
import { type Filters, period, quarterOf, question, shared, write } from "./filters";
import { PathPicture } from "./path";
import { PersonRoles, Spread } from "./personroles";
import { LineBar, RoleBar, roles } from "./picture";
import {
  basisSentence,
  entryName,
  noCautionsSentence,
  shown,
  checkName,
  checkResult,
  countsByGroup,
  directionNumbers,
  directionVerdict,
  groupTitle,
  originSentence,
  usersSentence,
  vouchingSentence,
} from "./sentences";
import { useFigures } from "./usefigures";

// The chart has room for two years. The page "Method and data" has every quarter.
const maxQuarters = 8;

interface Props {
  department: WorkspaceViewJson;
  filters: Filters;
  // The instant at which the rest of the page reads the record.
  asOf: string;
  quarters: LedgerRowJson[];
  // The rows of the department's groups; empty if one group is selected.
  groups: LedgerRowJson[];
  // What stands between the chart and the table of groups, such as the links to the other pages.
  children: ComponentChildren;
}

function headlineRequest(workspace: string, filters: Filters, more: object): ListHeadlinesRequestJson {
  const request = question(workspace, { ...filters, session: "" });
  return { ...request, period: { ...request.period, ...more } };
}

export function Headline({ department, filters, asOf, quarters, groups, children }: Props) {
  const [answers, setAnswers] = useState(0);
  const request = headlineRequest(department.id ?? "", filters, { asOf, caughtUp: answers > 0 });
  const asked = useFigures(`${answers} ${JSON.stringify(request)}`, (signal) =>
    ask("HeadlineService/ListHeadlines", request, signal),
  );
  if (asked.problem) return <Problem asked={asked} />;
  if (!asked.data) return <Loading />;

  const headline = asked.data.headlines?.[0] ?? {};
  const ledger = address.audit(department.id ?? "", "ledger") + write(shared(filters));
  const hasDecisions = (headline.basis?.decisions ?? 0) > 0;
  return (
    <div class="stack">
      <div class="halves">
        <RolePanel headline={headline} isBroad={filters.who === "users:broad"}>
          {hasDecisions && <Spread request={request} />}
        </RolePanel>
        <Cautions
          headline={headline}
          department={department}
          period={period(filters)}
          ledger={ledger}
          reload={() => setAnswers(answers + 1)}
        />
      </div>
      <PathPicture path={headline.path} />
      {hasDecisions && (
        <section class="stack close" aria-labelledby="direction">
          <h2 id="direction">{directionVerdict(headline.direction)}</h2>
          {headline.direction?.difference && <p class="mw-100">{directionNumbers(headline.direction)}</p>}
          <Quarters rows={quarters.slice(-maxQuarters)} />
        </section>
      )}
      <div>
        {children}
        {groups.length > 0 && <Groups rows={groups} headline={headline} department={department} filters={filters} />}
        {hasDecisions && <PersonRoles request={request} department={department} />}
        {hasDecisions && <Checks headline={headline} department={department} />}
      </div>
    </div>
  );
}

interface RolePanelProps {
  headline: HeadlineJson;
  isBroad: boolean;
  children: ComponentChildren;
}

function RolePanel({ headline, isBroad, children }: RolePanelProps) {
  const { role, cases = 0, distribution = {} } = headline.roles ?? {};
  const cautions = shown(headline.cautions).length;
  const reaching = (distribution[role ?? ""] ?? 0) + (role === "consultative" ? (distribution.decisive ?? 0) : 0);

  return (
    <section class="panel stack close" aria-labelledby="headline">
      <div class="stack tight">
        <h2 id="headline">{t(isBroad ? "web/headline-broad" : "web/headline")}</h2>
        <p class="small">{t("web/headline-all-together")}</p>
        <p class="number">{role ? <RoleName role={role} /> : t("web/too-few")}</p>
        <p>
          {role &&
            t(role === "consultative" ? "web/headline-at-least" : "web/headline-in", { n: reaching, all: cases })}{" "}
          {cautions > 0 && <strong>{t("web/cautions-read-with", { n: cautions })}</strong>}
        </p>
      </div>
      {cases > 0 && (
        <div>
          <RoleBar counts={distribution} />
          <RoleCounts counts={distribution} />
        </div>
      )}
      <hr />
      <Basis basis={headline.basis ?? {}} />
      {children}
    </section>
  );
}

function RoleCounts({ counts }: { counts: Record<string, number | undefined> }) {
  return (
    <p class="side role-counts">
      {roles
        .filter((role) => counts[role])
        .map((role) => (
          <span key={role}>
            <RoleName role={role} /> <b>{number(counts[role] ?? 0)}</b>
          </span>
        ))}
    </p>
  );
}

function Basis({ basis }: { basis: BasisJson }) {
  const { decisions = 0, meetings = 0, users } = basis;
  const isExact = users !== undefined && !basis.usersIncomplete;
  const usersUnit = users === 1 ? "web/unit-user" : "web/unit-users";
  const figure = (n: number, label: string) => (
    <span>
      <span class="number">{number(n)}</span> {label}
    </span>
  );

  return (
    <>
      <p class="basis">
        {figure(decisions, t(decisions === 1 ? "web/unit-decision" : "web/unit-decisions"))}
        {figure(meetings, t(meetings === 1 ? "web/unit-meeting" : "web/unit-meetings"))}
        {isExact && figure(users, t(countsByGroup(basis) ? "web/unit-users-by-group" : usersUnit))}
      </p>
      <p>
        {isExact ? countsByGroup(basis) && t("web/basis-by-group") : usersSentence(basis)} {originSentence(basis)}
      </p>
      {basis.vouching && <p>{vouchingSentence(basis)}</p>}
    </>
  );
}

function Quarters({ rows }: { rows: LedgerRowJson[] }) {
  return (
    <ol class="quarters">
      {rows.map(({ key = "", included = 0, distribution = {} }) => (
        <li key={key}>
          <div class="chart" aria-hidden="true">
            {roles.map((role) => (
              <span key={role} class={role} style={{ flexGrow: distribution[role] ?? 0 }} />
            ))}
          </div>
          <RoleCounts counts={distribution} />
          <p>
            <b class="d-block">{t("web/quarter-of", quarterOf(key))}</b>
            <span class="small">{t("web/basis-decisions", { n: included })}</span>
          </p>
        </li>
      ))}
    </ol>
  );
}

function Checks({ headline, department }: { headline: HeadlineJson; department: WorkspaceViewJson }) {
  return (
    <Details id="checks" title={t("web/recounts")}>
      <ul class="rows">
        {headline.checks?.map((check) => (
          <li key={check.code} class="apart py-2">
            <span>{checkName(check.code, groupTitle(department, check.initiative))}:</span>{" "}
            <b>{checkResult(check, headline.sidesWithheld ?? false)}</b>
          </li>
        ))}
      </ul>
    </Details>
  );
}

interface GroupsProps {
  rows: LedgerRowJson[];
  headline: HeadlineJson;
  department: WorkspaceViewJson;
  filters: Filters;
}

function Groups({ rows, headline, department, filters }: GroupsProps) {
  const [group, role, decisive, meetings, later] = [
    t("web/groups-group"),
    t("web/role"),
    t("web/groups-decisive"),
    t("web/groups-meetings"),
    t("web/groups-later"),
  ] as const;

  return (
    <Table titled caption={t("web/groups-caption")} columns={[group, role, decisive, meetings, later]}>
      {rows.map((row) => {
        const initiative = row.key?.split("/")[1] ?? "";
        const basis = headline.groups?.[initiative] ?? {};
        const ofAll = (n = 0) => t("web/groups-of", { n, all: row.included ?? 0 });
        return (
          <Row key={row.key}>
            <Head>
              <A href={address.audit(department.id ?? "", "details") + write({ ...shared(filters), initiative })}>
                {groupTitle(department, initiative)}
              </A>
            </Head>
            <Cell of={role} class="role-and-bar">
              {row.tooFew ? t("web/too-few") : <RoleName role={row.role} />}
              <LineBar counts={row.distribution ?? {}} />
            </Cell>
            <Cell of={decisive}>{ofAll(row.distribution?.decisive)}</Cell>
            <Cell of={meetings}>{t("web/basis-meetings", { n: basis.meetings ?? 0 })}</Cell>
            <Cell of={later}>{ofAll(basis.writtenLater)}</Cell>
          </Row>
        );
      })}
    </Table>
  );
}

interface TerritoryProps {
  departments: WorkspaceViewJson[];
  filters: Filters;
  asOf: string;
  // The departments of other machines that the page does not count at all.
  leftOut: number;
}

// TerritoryHeadline says what the role of a territory rests on, and which departments have which cautions.
export function TerritoryHeadline({ departments, filters, asOf, leftOut }: TerritoryProps) {
  const request = headlineRequest("", filters, { asOf, ...among(departments) });
  const asked = useFigures(JSON.stringify(request), (signal) => ask("HeadlineService/ListHeadlines", request, signal));
  if (asked.problem) return <Problem asked={asked} />;
  if (!asked.data) return <Loading />;

  const { headlines = [], basis = {}, direction, path, receivedLeftOut = 0 } = asked.data;
  const inPart = receivedLeftOut > leftOut && (
    <p class="notice">{t("web/figures-received-in-part", { n: receivedLeftOut - leftOut })}</p>
  );
  if (headlines.length === 0 && receivedLeftOut > 0) return inPart || null;

  const byName = new Map<string, Set<string>>();
  for (const { workspace = "", cautions = [] } of headlines) {
    for (const name of shown(cautions).map(entryName)) {
      byName.set(name, (byName.get(name) ?? new Set<string>()).add(workspace));
    }
  }
  const kinds = [...byName].sort(([, a], [, b]) => b.size - a.size);
  const cautioned = headlines.filter((headline) => shown(headline.cautions).length > 0).length;
  const countWithSpot = (matches: (code: string) => boolean) =>
    headlines.filter(({ blindSpots = [] }) => blindSpots.some(({ code = "" }) => matches(code))).length;
  // These two codes describe what the reader may see, not the record.
  const incomplete = countWithSpot((code) => code !== "ballots" && code !== "sides");
  const withGaps = countWithSpot((code) => code === "months");

  return (
    <div class="stack">
      {inPart}
      <div class="halves">
        <div class="panel stack close">
          <p>{basisSentence(basis)}</p>
          {basis.vouching && <p>{vouchingSentence(basis)}</p>}
          <p>
            <strong>{directionVerdict(direction)}</strong> {directionNumbers(direction)}
          </p>
        </div>
        <div class={cautioned > 0 ? "panel stop details cautions" : "panel"}>
          {cautioned === 0 ? (
            <Empty>{receivedLeftOut > 0 ? t("web/cautions-elsewhere") : noCautionsSentence(headlines)}</Empty>
          ) : (
            <p>
              <strong>{t("web/cautions-departments", { n: cautioned, all: headlines.length })}</strong>
            </p>
          )}
          {kinds.map(([name, workspaces]) => (
            <details key={name}>
              <summary>{`${name}: ${number(workspaces.size)}`}</summary>
              <ul class="lines">
                {[...workspaces].map((id) => (
                  <li key={id}>
                    <A href={departmentAddress(departments, id, filters)}>
                      {departments.find((d) => d.id === id)?.name || id}
                    </A>
                  </li>
                ))}
              </ul>
            </details>
          ))}
          {incomplete > 0 && (
            <p class="small">
              {t("web/blind-departments", { n: incomplete, all: headlines.length })}{" "}
              {withGaps > 0 && t("web/blind-departments-months", { n: withGaps })}
            </p>
          )}
        </div>
      </div>
      <PathPicture path={path} />
    </div>
  );
}
