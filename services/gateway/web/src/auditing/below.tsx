// What lies below a figure, one line each: areas, regions, departments, initiatives, sessions or quarters, with a bar, the same numbers and the way down.
import type { LedgerRowJson } from "../gen/tavolo/api/v1/evidence_pb";
import { useState } from "preact/hooks";
import { Select } from "../parts/form";
import { RoleName } from "../parts/badges";
import { A, Empty } from "../parts/screen";
import { Cell, Head, Row, Table } from "../parts/table";
import { type Key, number, t } from "../words";
import { Legend, LineBar, roles } from "./picture";

export interface Line {
  name: string;
  // The way down. Undefined: there is none.
  href?: string | undefined;
  // Where what a cell counts is shown: of a role, "counted" or "left_out".
  behind: (role: string) => string;
  row: LedgerRowJson;
}

export const left = (row: LedgerRowJson): number => Object.values(row.excluded ?? {}).reduce((sum, n) => sum + Number(n), 0);

// Count is a number that leads to what it counts. what: the row and the column, for who hears the link alone.
export function Count({ n, href, what }: { n: number | string | undefined; href: string; what: string[] }) {
  return Number(n ?? 0) > 0 ? <A class="text-nowrap" href={href} aria-label={t("web/see-which", { n: Number(n), what: what.join(", ") })}>{number(Number(n))}</A> : <>0</>;
}

// What lines can be sorted by: their names, or a number, the largest first.
const numbers: Record<string, (row: LedgerRowJson) => number> = {
  included: (row) => Number(row.included ?? 0),
  median: (row) => row.tooFew ? -1 : roles.length - roles.indexOf((row.role || "other") as typeof roles[number]),
  ...Object.fromEntries(roles.map((r) => [r, (row: LedgerRowJson) => Number(row.distribution?.[r] ?? 0)])), left_out: left,
};

const alphabet = new Intl.Collator("it", { numeric: true });

// main is the reason that most decisions had.
const main = (row: LedgerRowJson): string | undefined => Object.entries(row.reasons ?? {}).sort(([a, m], [b, n]) => Number(n) - Number(m) || (a < b ? -1 : 1))[0]?.[0];

// of says what is counted: decisions, or departments above the workspace. explained: each line says its most frequent reason, and the reader chooses the order.
export function Below({ caption, first, of, lines: all, explained = false }: { caption: Key; first: Key; of: Key; lines: Line[]; explained?: boolean }) {
  const [by, sort] = useState("name"), number_ = numbers[by];
  const named = explained ? [...all].sort((a, b) => alphabet.compare(a.name, b.name)) : all;
  const lines = number_ ? [...named].sort((a, b) => number_(b.row) - number_(a.row)) : named;
  if (lines.length === 0) return <Empty>{t("web/audit-nothing")}</Empty>;
  const columns = [t(first), t(of), t("web/median-short"), ...roles.map((r) => t(`role/${r}`)), t("web/left-out")];
  return (
    <>
      {explained && lines.length > 1 && (
        <Select id="sort" label={t("web/sort")} value={by} set={sort} options={[{ value: "name", label: t("web/sort-name") }, ...Object.keys(numbers).map((value, i) => ({ value, label: columns[i + 1]! }))]} />
      )}
      <Legend />
      <Table caption={t(caption)} columns={columns}>
        {lines.map(({ name, href, behind, row }) => (
          <Row key={row.key}>
            <Head>{href ? <A href={href}>{name}</A> : name}</Head>
            <Cell of={columns[1]!}><Count n={row.included} href={behind("counted")} what={[name, columns[1]!]} /></Cell>
            <Cell of={columns[2]!}>
              {row.tooFew ? t("web/too-few") : <RoleName role={row.role} />}
              <LineBar counts={row.distribution ?? {}} />
              {explained && main(row) && <span class="note d-block">{t("web/main-reason", { reason: t(`reason/${main(row)}` as Key) })}</span>}
            </Cell>
            {roles.map((r, i) => <Cell key={r} of={columns[i + 3]!}><Count n={row.distribution?.[r]} href={behind(r)} what={[name, columns[i + 3]!]} /></Cell>)}
            <Cell of={columns[7]!}><Count n={left(row)} href={behind("left_out")} what={[name, columns[7]!]} /></Cell>
          </Row>
        ))}
      </Table>
    </>
  );
}
