// Compares a department with its own previous year, another department, a region, or the other definition of "users".
// Every figure counts decisions.
import { ask } from "../api";
import type { ListRoleLedgerRequestJson, ShareDifferenceJson } from "../gen/tavolo/api/v1/evidence_pb";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { RoleName } from "../parts/badges";
import { distinct } from "../parts/distinct";
import { type Option, Select } from "../parts/form";
import { Empty, Loading, Problem, Section } from "../parts/screen";
import { Cell, Head, Row, Table } from "../parts/table";
import { refine } from "../route";
import { day, t } from "../words";
import { among } from "./among";
import { FilterForm, Whose } from "./filterform";
import { type Filters, inYear, period, question, read, then, write, yearBefore } from "./filters";
import type { Page } from "./page";
import { RoleBar, roles, Textures } from "./picture";
import { percent, signed } from "./shares";
import { useFigures } from "./usefigures";

interface Side {
  name: string;
  q: ListRoleLedgerRequestJson;
}

// sides returns the two queries to compare, each with its label.
function sides(workspace: string, own: string, f: Filters, all: WorkspaceViewJson[]): [Side, Side] {
  const here = { name: own, q: question(workspace, f) };
  if (f.against === "view") {
    const turned = { ...f, who: f.who === "users:broad" ? "" : "users:broad" },
      view = (g: Filters) => t(g.who === "users:broad" ? "web/users-broad" : "web/users-strict");
    return [
      { ...here, name: view(f) },
      { name: view(turned), q: question(workspace, turned) },
    ];
  }
  if (f.against === "" || f.against === "year") {
    const now = inYear(f),
      spell = (g: Filters) => ({
        name: t("web/compare-period", { from: day(g.from), to: day(g.to) }),
        q: question(workspace, g),
      });
    return [spell(now), spell(yearBefore(now))];
  }
  const region = /^region\/(\d\d)$/.exec(f.against)?.[1],
    elsewhere = { ...f, initiative: "", session: "" };
  const there = all.filter((w) => (region ? w.regionCode === region : w.id === f.against));
  const name = region ? there[0]?.region || region : there[0]?.name || f.against;
  if (!region && !there[0]?.signedAt) return [here, { name, q: question(f.against, elsewhere) }];

  const q = question("", elsewhere);
  return [here, { name, q: { ...q, period: { ...q.period, ...among(there) } } }];
}

export function Compare({ workspace, query, page, of }: Page) {
  const f = read(query),
    own = of.name || workspace;
  const asked = useFigures(`compare ${workspace} ${own} ${query}`, async (signal) => {
    const answered = await ask("WorkspaceService/ListWorkspaces", { ...then(period(f)), otherMachines: true }, signal);
    const workspaces = distinct(answered.workspaces ?? []);
    const both = sides(workspace, own, f, workspaces);
    const [first, second] = both;
    const answer = await ask("EvidenceService/CompareRoles", { first: first.q, second: second.q }, signal);
    const differences = answer.differences ?? [];
    // Counts of the bars are those that the answer compares.
    const counts = (["first", "second"] as const).map((side) =>
      Object.fromEntries(roles.map((role, i) => [role, differences[i]?.[side]?.n ?? 0]).filter(([, n]) => n)),
    );
    return { workspaces, names: both.map((s) => s.name), counts, differences, method: answer.method ?? "" };
  });
  const d = asked.data,
    empty = d?.counts.findIndex((c) => Object.keys(c).length === 0) ?? -1;
  return (
    <>
      <Whose page={page} query={query} />
      <FilterForm page={page} query={query} decisions={of} />
      {asked.problem ? (
        <Problem asked={asked} />
      ) : !d ? (
        <Loading />
      ) : (
        <Section id="compare" title={t("web/compare")}>
          <Select
            id="against"
            label={t("web/compare-with")}
            value={f.against || "year"}
            set={(against) => refine(page + write({ ...f, against }))}
            options={choices(workspace, d.workspaces)}
          />
          <Textures />
          {empty >= 0 ? (
            <Empty>{t("web/compare-nothing", { name: d.names[empty] ?? "" })}</Empty>
          ) : (
            <Beside names={d.names} counts={d.counts} differences={d.differences} method={d.method} />
          )}
        </Section>
      )}
    </>
  );
}

function choices(workspace: string, all: WorkspaceViewJson[]): Option[] {
  const regions = new Map(all.filter((w) => w.regionCode).map((w) => [w.regionCode, w.region ?? ""]));
  return [
    { value: "year", label: t("web/compare-year") },
    { value: "view", label: t("web/compare-view") },
    ...[...regions].map(([code, name]) => ({ value: `region/${code}`, label: t("web/compare-region", { name }) })),
    ...all.filter((w) => w.id !== workspace).map((w) => ({ value: w.id ?? "", label: w.name || (w.id ?? "") })),
  ];
}

function Beside({
  names,
  counts,
  differences,
  method,
}: {
  names: string[];
  counts: Record<string, number>[];
  differences: ShareDifferenceJson[];
  method: string;
}) {
  const [first = "", second = ""] = names,
    apart = t("web/compare-difference");
  return (
    <>
      <div class="facts" aria-hidden="true">
        {names.map((name, i) => (
          <div key={name}>
            <span>{name}</span>
            <RoleBar counts={counts[i] ?? {}} />
          </div>
        ))}
      </div>
      <Table caption={t("web/compare-caption")} columns={[t("web/role"), first, second, apart]}>
        {roles.map((role, i) => {
          const d = differences[i] ?? {};
          return (
            <Row key={role}>
              <Head>
                <RoleName role={role} />
              </Head>
              <Cell of={first}>{share(d.first)}</Cell>
              <Cell of={second}>{share(d.second)}</Cell>
              <Cell of={apart}>
                {t("web/compare-points", {
                  points: signed(d.points),
                  low: signed(d.interval?.low),
                  high: signed(d.interval?.high),
                })}
                <span class="note d-block">{t(d.canBeChance ? "web/compare-chance" : "web/compare-no-chance")}</span>
              </Cell>
            </Row>
          );
        })}
      </Table>
      <p class="hint">{t("web/compare-what")}</p>
      {method === "paired" && <p class="hint">{t("web/compare-paired")}</p>}
      {method === "departments" && <p class="hint">{t("web/compare-departments")}</p>}
    </>
  );
}

const share = (s: ShareDifferenceJson["first"]) =>
  t("web/compare-share", { percent: percent(s), n: s?.n ?? 0, of: s?.of ?? 0 });
