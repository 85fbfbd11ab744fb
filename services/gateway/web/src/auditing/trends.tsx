// Figures beside the roles, quarter by quarter: for each a picture and a table with the same numbers. A quarter in which nothing was counted has no point.
import { ask } from "../api";
import type { GetFiguresRequestJson, TrendPointJson, TrendShareJson } from "../gen/tavolo/api/v1/evidence_pb";
import { Empty, Loading, Problem } from "../parts/screen";
import { Cell, Head, Row, Table } from "../parts/table";
import { type Key, number, t } from "../words";
import { OtherMachines } from "./among";
import { interval, percent } from "./shares";
import { quarterOf } from "./filters";
import { useFigures } from "./usefigures";

// Below five divergent decisions luck would say more than the share.
const fewest = 5;
type Measure = { name: Key; of: (p: TrendPointJson) => TrendShareJson | undefined; least?: number; withheld?: (p: TrendPointJson) => boolean | undefined };
const measures: Measure[] = [
  { name: "web/strength-conditional", of: (p) => p.conditionalSuccess, least: fewest, withheld: (p) => p.successWithheld },
  { name: "web/strength-agenda", of: (p) => p.agenda }, { name: "web/strength-turns", of: (p) => p.turns },
  { name: "web/strength-answered", of: (p) => p.answered }, { name: "web/strength-implemented", of: (p) => p.implemented },
];

// Trends asks about what the figures ask about: one workspace, or all departments of the period together.
export function Trends({ asks }: { asks: GetFiguresRequestJson }) {
  const asked = useFigures(`trends ${JSON.stringify(asks)}`, (signal) =>
    ask("EvidenceService/ListTrends", { ...asks, step: "TREND_STEP_QUARTER", level: asks.workspace ? "LEDGER_LEVEL_WORKSPACE" : "LEDGER_LEVEL_NATION" }, signal));
  if (asked.problem) return <Problem asked={asked} />;
  if (!asked.data) return <Loading />;
  const points = asked.data.series?.[0]?.points ?? [];
  if (points.length === 0) return <Empty>{t("web/audit-nothing")}</Empty>;
  return (
    <>
      <p>{t("web/trends-what")}{points.some((p) => p.turns?.method === "departments") && ` ${t("web/by-departments")}`}</p>
      <OtherMachines receivedLeftOut={asked.data.receivedLeftOut ?? 0} />
      {measures.map((m) => <Line key={m.name} measure={m} points={points} />)}
      <Admission points={points} />
    </>
  );
}

const quarter = (p: TrendPointJson): string => { const q = quarterOf(p.key ?? ""); return t("web/quarter-of", { n: q.n, year: q.year }); };

// told is the share of a point, when there is enough to tell one.
const told = (m: Measure, p: TrendPointJson): TrendShareJson | undefined => Number(m.of(p)?.share?.of ?? 0) >= (m.least ?? 1) ? m.of(p) : undefined;

function Line({ measure: m, points }: { measure: Measure; points: TrendPointJson[] }) {
  const isWithheld = (p: TrendPointJson) => m.withheld?.(p) || (p.sidesWithheld && !m.of(p));
  const counted = points.filter((p) => m.of(p)?.share?.of || isWithheld(p)), columns = [t("web/quarter"), t("web/strength-value"), t("web/interval")];
  return (
    <>
      <h3>{t(m.name)}</h3>
      {counted.length === 0 ? <Empty>{t("web/trends-none")}</Empty> : (
        <div class="beside">
          {points.some((p) => told(m, p)) && <Picture points={points} shares={points.map((p) => told(m, p))} />}
          <Table titled caption={t(m.name)} columns={columns}>
            {counted.map((p) => {
              const s = m.of(p)!, enough = told(m, p);
              return (
                <Row key={p.key}>
                  <Head>{quarter(p)}</Head>
                  <Cell of={columns[1]!}>{enough ? t("web/strength-of", { n: s.share!.n ?? 0, all: s.share!.of!, percent: percent(s.share) }) : isWithheld(p) ? t("web/withheld") : t("web/strength-needs-five", { n: s.share!.of! })}</Cell>
                  <Cell of={columns[2]!}>{enough ? interval(s.interval) : "–"}</Cell>
                </Row>
              );
            })}
          </Table>
        </div>
      )}
    </>
  );
}

const left = 42; // room for the percentages
const labels = 5; // more quarters than these would touch each other

// Picture goes from 0 at the bottom to 100 at the top: a dot for each share, its interval as a bar, and a line between neighbours.
function Picture({ points, shares }: { points: TrendPointJson[]; shares: (TrendShareJson | undefined)[] }) {
  const step = (300 - left) / shares.length, x = (i: number) => left + step * (i + 0.5), y = (value: string | undefined) => 110 - Number(value ?? 0);
  const lines = shares.flatMap((s, i) => s && shares[i + 1] ? [{ from: s, to: shares[i + 1]!, i }] : []), every = Math.ceil(shares.length / labels);
  return (
    <svg class="trend" viewBox="0 0 300 150" font-size="12" aria-hidden="true" focusable="false">
      {["0", "50", "100"].map((at) => <g key={at}><line class="grid" x1={left} x2="300" y1={y(at)} y2={y(at)} /><text x={left - 6} y={y(at) + 4} text-anchor="end">{at}%</text></g>)}
      {points.map((p, i) => {
        const q = quarterOf(p.key ?? "");
        return i % every === 0 && <text key={p.key} x={x(i)} y="128" text-anchor="middle">{t("web/quarter-short", { n: q.n })}<tspan x={x(i)} dy="14">{q.year}</tspan></text>;
      })}
      {lines.map(({ from, to, i }) => <line key={i} class="way" x1={x(i)} y1={y(from.share?.percent)} x2={x(i + 1)} y2={y(to.share?.percent)} />)}
      {shares.map((s, i) => s && (
        <g key={i}>
          <line class="span" x1={x(i)} x2={x(i)} y1={y(s.interval?.low)} y2={y(s.interval?.high)} />
          <circle cx={x(i)} cy={y(s.share?.percent)} r="4" />
        </g>
      ))}
    </svg>
  );
}

// Admission is no share: days from proposal to admission.
function Admission({ points }: { points: TrendPointJson[] }) {
  const counted = points.filter((p) => p.admitted), columns = [t("web/quarter"), t("web/trends-days"), t("web/trends-items")];
  if (counted.length === 0) return null;
  return (
    <>
      <h3>{t("web/trends-admission")}</h3>
      <Table titled caption={t("web/trends-admission")} columns={columns}>
        {counted.map((p) => <Row key={p.key}><Head>{quarter(p)}</Head><Cell of={columns[1]!}>{number(Number(p.daysToAdmission ?? 0), undefined, 1)}</Cell><Cell of={columns[2]!}>{p.admitted}</Cell></Row>)}
      </Table>
    </>
  );
}
