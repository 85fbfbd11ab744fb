// A department's page "Method and data": the tables behind its first page, the files, the citation and the codes.
import { ask } from "../api";
import type { LedgerRowJson } from "../gen/tavolo/api/v1/evidence_pb";
import { RoleName } from "../parts/badges";
import { Median } from "../parts/median";
import { A, Empty, Loading, Problem, Section } from "../parts/screen";
import { Cell, Head, Row, Table } from "../parts/table";
import { address } from "../route";
import { dayAndTime, t } from "../words";
import { Below, Count } from "./below";
import { Breakdown, ledgerAddress } from "./breakdown";
import { Cite } from "./cite";
import { useDepartmentFigures } from "./departmentfigures";
import { Codes, Details } from "./details";
import { Downloads } from "./downloads";
import { FilterForm, Whose } from "./filterform";
import { type Filters, quarterOf, question, read, within } from "./filters";
import type { Page } from "./page";
import { type Role, RoleBar, Textures } from "./picture";
import { Excluded, interval, Missing, percent } from "./shares";
import { useFigures } from "./usefigures";

interface Selection {
  workspace: string;
  filters: Filters;
}

const roleName = (role: string | undefined) => t(`role/${(role || "other") as Role}`);

export function Data(props: Page) {
  const { workspace, query, page, of: department } = props;
  const selection = { workspace, filters: read(query) };
  const asked = useDepartmentFigures(workspace, query);
  const figures = asked.data;

  return (
    <>
      <Whose page={page} query={query} />
      <FilterForm page={page} query={query} decisions={department} />
      <Textures />
      <div class="cols data">
        {asked.problem ? (
          <Problem asked={asked} />
        ) : !figures ? (
          <Loading />
        ) : (
          <div>
            <Section id="figure" title={t("web/audit-figure")}>
              <Figure {...selection} total={figures.total} />
              <OtherView {...selection} asOf={figures.asOf} />
              <p role="status" class="under">
                {t("web/audit-read", { when: dayAndTime(figures.asOf) })}
              </p>
            </Section>
          </div>
        )}
        <div class="panel">
          <Section id="out" title={t("web/downloads")}>
            <Downloads workspace={workspace} f={selection.filters} />
          </Section>
        </div>
      </div>
      {figures && (
        <>
          <Details id="trend" title={t("web/audit-trend")}>
            <Trend {...selection} quarters={figures.quarters} />
          </Details>
          <Details id="inner" title={t(selection.filters.initiative ? "web/sessions" : "web/initiatives")}>
            <Breakdown {...props} figures={figures} />
          </Details>
        </>
      )}
      <Details id="cite" title={t("web/cite")}>
        <Cite workspace={workspace} f={selection.filters} />
      </Details>
      {figures && <Codes rules={figures.rules} />}
    </>
  );
}

// Figure shows the median role, the share of each role, and the decisions that are not counted.
function Figure({ total, ...selection }: Selection & { total: LedgerRowJson }) {
  const { workspace, filters } = selection;
  const counted = Number(total.included ?? 0);

  return (
    <>
      {total.tooFew ? <p>{t("web/median-too-few", { n: counted })}</p> : <Median row={total} />}
      <Missing row={total} />
      {counted === 0 ? (
        <Empty>{t("web/audit-nothing")}</Empty>
      ) : (
        <>
          <RoleBar counts={total.distribution ?? {}} />
          <RoleShares {...selection} total={total} />
          <p class="hint">{t("web/interval-what")}</p>
          <ul>
            {total.best && (
              <li>
                {t("web/best", { role: roleName(total.best) })}{" "}
                <ProofLink id={total.bestDecision} filters={filters} text={t("web/see-best")} />
              </li>
            )}
            {total.worst && total.worst !== total.best && (
              <li>
                {t("web/worst", { role: roleName(total.worst) })}{" "}
                <ProofLink id={total.worstDecision} filters={filters} text={t("web/see-worst")} />
              </li>
            )}
          </ul>
          <p>
            <A href={ledgerAddress(workspace, filters)}>{t("web/see-decisions")}</A>
          </p>
        </>
      )}
      <Excluded counts={total.excluded ?? {}} href={ledgerAddress(workspace, { ...filters, role: "left_out" })} />
    </>
  );
}

function RoleShares({ workspace, filters, total }: Selection & { total: LedgerRowJson }) {
  const [decisionsColumn, shareColumn, intervalColumn] = [t("web/decisions"), t("web/share"), t("web/interval")];
  return (
    <Table
      caption={t("web/roles-n", { n: Number(total.included ?? 0) })}
      columns={[t("web/role"), decisionsColumn, shareColumn, intervalColumn]}
    >
      {total.shares?.map(({ role = "", share, possible, interval: bounds }) => (
        <Row key={role}>
          <Head>
            <RoleName role={role} />
          </Head>
          <Cell of={decisionsColumn}>
            <Count n={share?.n} href={ledgerAddress(workspace, { ...filters, role })} what={[roleName(role)]} />
          </Cell>
          <Cell of={shareColumn}>
            {percent(share)}
            {possible && <span class="note d-block">{t("web/t3-possible", { percent: interval(possible) })}</span>}
          </Cell>
          <Cell of={intervalColumn}>{interval(bounds)}</Cell>
        </Row>
      ))}
    </Table>
  );
}

// OtherView states the median role under the definition of service users (strict or broad) that is not selected.
function OtherView({ workspace, filters, asOf }: Selection & { asOf: string }) {
  const isBroad = filters.who === "users:broad";
  const request = question(workspace, { ...filters, who: isBroad ? "users:strict" : "users:broad", as_of: asOf });
  const asked = useFigures(JSON.stringify(request), (signal) => ask("EvidenceService/ListRoleLedger", request, signal));
  if (asked.problem) return <Problem asked={asked} />;
  if (!asked.data) return <Loading />;

  const { role, included = 0 } = asked.data.rows?.[0] ?? {};
  const view = t(isBroad ? "web/users-strict" : "web/users-broad");
  return <p class="under">{t("web/other-view", { view, role: roleName(role), n: Number(included) })}</p>;
}

// ProofLink links to a decision with the proof of its role open. id is "workspace/decision".
function ProofLink({ id = "", filters, text }: { id: string | undefined; filters: Filters; text: string }) {
  const [workspace = "", decision = ""] = id.split("/");
  const query = new URLSearchParams({ why: filters.who || "users:strict" });
  return decision ? <A href={`${address.decision(workspace, decision)}?${query}`}>{text}</A> : null;
}

// Trend is the table of roles for each quarter.
function Trend({ workspace, filters, quarters }: Selection & { quarters: LedgerRowJson[] }) {
  const lines = quarters.map((row) => {
    const { n, year, from, to } = quarterOf(row.key ?? "");
    const inQuarter = within(filters, from, to);
    return {
      row,
      name: t("web/quarter-of", { n, year }),
      href: ledgerAddress(workspace, inQuarter),
      behind: (role: string) => ledgerAddress(workspace, { ...inQuarter, role }),
    };
  });

  return (
    <>
      <Below caption="web/trend-caption" first="web/quarter" of="web/decisions" lines={lines} />
      {quarters.length > 0 && <p class="hint">{t("web/trend-what")}</p>}
    </>
  );
}
