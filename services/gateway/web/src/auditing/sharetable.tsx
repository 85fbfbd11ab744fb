// The shares of the roles in one table: all decisions, then by region, by area of co-production and by quarter. Each
// number leads to its decisions.
import { ask } from "../api";
import type { ShareGroupJson } from "../gen/tavolo/api/v1/evidence_pb";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { A, Empty, Loading, Problem } from "../parts/screen";
import { Cell, GroupHead, Head, Row, Table } from "../parts/table";
import { address } from "../route";
import { dayAndTime, type Key, label, number, t } from "../words";
import { among, OtherMachines } from "./among";
import { Codes } from "./details";
import { FilterForm, Whose } from "./filterform";
import { type Filters, question, quarterOf, read, shared, within, write } from "./filters";
import { Legend, LineBar, Textures } from "./picture";
import { called } from "./places";
import { interval, percent } from "./shares";
import { useFigures } from "./usefigures";

interface Props {
  place: string;
  departments: WorkspaceViewJson[];
  query: string;
}

// kinds are the parts of the table, each with its heading.
const kinds: [string, Key][] = [
  ["region", "web/regions"],
  ["area", "web/shares-areas"],
  ["quarter", "web/shares-quarters"],
];

export function Shares({ place, departments, query }: Props) {
  const f = read(query),
    page = address.territory(place, "shares"),
    ids = departments.map((w) => w.id ?? "");
  const asked = useFigures(`shares ${ids.join()} ${query}`, (signal) => {
    const { session: _, ...q } = question("", f);
    return ask("EvidenceService/ListShares", { ...q, period: { ...q.period, ...among(departments) } }, signal);
  });
  const groups = asked.data?.groups ?? [];
  return (
    <>
      <Whose page={page} query={query} />
      <FilterForm page={page} query={query} decisions={{}} />
      <OtherMachines receivedLeftOut={asked.data?.receivedLeftOut ?? 0} />
      {asked.problem ? (
        <Problem asked={asked} />
      ) : !asked.data ? (
        <Loading />
      ) : !groups[0]?.included ? (
        <Empty>{t("web/audit-nothing")}</Empty>
      ) : (
        <>
          <p role="status" class="under">
            {t("web/audit-read", { when: dayAndTime(asked.data.asOf ?? "") })}
          </p>
          <p>{t("web/shares-what")}</p>
          <Textures />
          <Legend />
          <Groups place={place} f={f} groups={groups} />
          <p class="hint">{t("web/shares-method")}</p>
          <Codes rules={asked.data.rules} />
        </>
      )}
    </>
  );
}

function Groups({ place, f, groups }: { place: string; f: Filters; groups: ShareGroupJson[] }) {
  const columns = [
    t("web/shares-group"),
    t("web/decisions"),
    ...(["decisive", "consultative", "none", "other"] as const).map((r) => t(`role/${r}`)),
  ];
  const row = (g: ShareGroupJson) => <Group key={`${g.by} ${g.key}`} place={place} f={f} g={g} columns={columns} />;
  return (
    <Table caption={t("web/shares-caption")} columns={columns}>
      {groups.filter((g) => g.by === "all").map(row)}
      {kinds
        .filter(([by]) => by !== "region" || !place.startsWith("region/"))
        .flatMap(([by, says]) => [
          <GroupHead key={by} columns={columns.length}>
            {t(says)}
          </GroupHead>,
          ...groups.filter((g) => g.by === by).map(row),
        ])}
    </Table>
  );
}

function Group({ place, f, g, columns }: { place: string; f: Filters; g: ShareGroupJson; columns: string[] }) {
  const name = nameOf(g),
    counts = Object.fromEntries((g.shares ?? []).map((s) => [s.role ?? "", s.share?.n ?? 0]));
  const link = (role: string, n: number, column: string, says: string) =>
    n > 0 ? (
      <A href={behind(place, f, g, role)} aria-label={t("web/see-which", { n, what: `${name}, ${column}` })}>
        {says}
      </A>
    ) : (
      says
    );
  return (
    <Row>
      <Head>
        {name}
        <LineBar counts={counts} />
      </Head>
      <Cell of={columns[1] ?? ""}>
        {link("counted", g.included ?? 0, columns[1] ?? "", number(g.included ?? 0))}
        <span class="note d-block">{t("web/shares-departments", { n: g.departments ?? 0 })}</span>
        {(g.excluded ?? 0) > 0 && (
          <span class="note d-block">
            {t("web/left-out")}: {link("left_out", g.excluded ?? 0, t("web/left-out"), number(g.excluded ?? 0))}
          </span>
        )}
      </Cell>
      {(g.shares ?? []).map((s, i) => (
        <Cell key={s.role} of={columns[i + 2] ?? ""}>
          {link(
            s.role ?? "",
            s.share?.n ?? 0,
            columns[i + 2] ?? "",
            `${number(s.share?.n ?? 0)} (${percent(s.share)})`,
          )}
          {g.included ? <span class="note d-block">{interval(s.interval)}</span> : null}
        </Cell>
      ))}
    </Row>
  );
}

// nameOf returns the name of a group of decisions.
function nameOf({ by, key = "" }: ShareGroupJson): string {
  if (by === "region") return called(`region/${key}`);
  if (by === "area") return label(key.startsWith("SCOPE_") ? "scope" : "area", key) ?? t("web/shares-no-area");
  if (by === "quarter") {
    const q = quarterOf(key);
    return t("web/quarter-of", { n: q.n, year: q.year });
  }
  return t("web/shares-all");
}

// behind returns the address of the decisions of a group, with one role.
function behind(place: string, f: Filters, { by, key = "" }: ShareGroupJson, role: string): string {
  const kept = { ...shared(f), role };
  if (by === "region") return address.territory(`region/${key}`, "ledger") + write(kept);
  if (by === "area" && key !== "unknown")
    Object.assign(kept, key.startsWith("SCOPE_") ? { scope: key } : { area: key });
  if (by === "quarter") {
    const q = quarterOf(key);
    Object.assign(kept, shared(within(f, q.from, q.to)), { role });
  }
  return address.territory(place, "ledger") + write(kept);
}
