// The survey's Table 3 from the record of the departments that one chooses, beside the published one.
import { ask } from "../api";
import { among, OtherMachines, readable } from "../auditing/among";
import { decimal, interval, percent, signed } from "../auditing/shares";
import { Codes } from "../auditing/details";
import { FilterForm, Whose } from "../auditing/filterform";
import { type Filters, isBeforeMatters, period, placedAt, read, spans, write } from "../auditing/filters";
import { RoleBar, Textures } from "../auditing/picture";
import { called, departmentsOf, inside, regionsOf } from "../auditing/places";
import { useFigures } from "../auditing/usefigures";
import type { GetTable3ResponseJson, ShareDifferenceJson, Table3RowJson, TableShareJson } from "../gen/tavolo/api/v1/evidence_pb";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { may } from "../me";
import { RoleName } from "../parts/badges";
import { Loaded } from "../parts/loaded";
import { A, Empty, Loading, Problem, Screen, Section } from "../parts/screen";
import { Cell, Head, Row, Table } from "../parts/table";
import { address, refine } from "../route";
import { type Key, dayAndTime, has, t, withWords } from "../words";

const downloads = () => import("../auditing/downloads"), choice = () => import("../auditing/choosedepartments"), cite = () => withWords(import("../auditing/cite"), "comparing");

export function Table3({ query }: { query: string }) {
  const at = placedAt(read(query)); // a department belongs to a region from a day
  const asked = useFigures(`departments ${JSON.stringify(at)}`, async (signal) => departmentsOf(await ask("WorkspaceService/ListWorkspaces", { withPartitions: true, otherMachines: true, ...at }, signal)));
  const open = readable(asked.data);
  return (
    <Screen kind={t("web/table3")} asked={asked}>
      <p>{t("web/table3-what")}</p>
      {open[0] || may("GRANT_READ", "", "") ? <In query={query} open={open} /> : <Empty>{t("web/table3-nowhere")}</Empty>}
    </Screen>
  );
}

// In takes the departments of a territory, when the address names one, as if there were no others.
function In({ query, open }: { query: string; open: WorkspaceViewJson[] }) {
  const f = read(query), there = f.place ? inside(f.place, open) : open;
  return (
    <>
      {f.place && <p class="notice">{t("web/table3-place", { place: called(f.place), n: there.length })} <A href={address.table3 + write({ ...f, place: "", ws: "" })}>{t("web/table3-everywhere")}</A></p>}
      {there[0] ? <Chosen query={query} open={there} /> : <Empty>{t("web/territory-nowhere")}</Empty>}
    </>
  );
}

function Chosen({ query, open }: { query: string; open: WorkspaceViewJson[] }) {
  const f = read(query), ids = open.map((w) => w.id ?? ""), wanted = f.ws ? f.ws.split(",").filter((id) => ids.includes(id)) : ids, departments = wanted.length > 0 ? wanted : ids;
  const asked = useFigures(`table3 ${query} ${departments.join()}`, (signal) => ask("EvidenceService/GetTable3", { period: { ...period(f), ...among(open.filter((w) => departments.includes(w.id ?? ""))), ...!f.ws && { regions: regionsOf(f.place) } }, ...f.place && { regional: true } }, signal));
  return (
    <>
      {open[1] && <Loaded file={choice}>{(m) => <m.ChooseDepartments key={query} open={open} chosen={departments} set={(list) => refine(address.table3 + write({ ...f, ws: list.length === ids.length ? "" : list.join(",") }))} />}</Loaded>}
      <Whose page={address.table3} query={query} />
      <FilterForm page={address.table3} query={query} />
      {asked.problem ? <Problem asked={asked} /> : !asked.data ? <Loading /> : asked.data.departments ? <Answer d={asked.data} f={f} /> : <Empty>{t("web/territory-nowhere")}</Empty>}
    </>
  );
}

const items: [string, Key][] = [["role", "web/t3-role"], ["tools", "web/t3-tools"], ["engages", "web/t3-engages"], ["areas", "web/t3-areas"], ["extent", "web/t3-extent"]];

function Answer({ d, f }: { d: GetTable3ResponseJson; f: Filters }) {
  const unseen = (d.population ?? 0) - (d.departments ?? 0);
  return (
    <>
      <p role="status" class="under">{t(d.population ? "web/table3-read" : "web/table3-read-part", { n: d.departments ?? 0, population: d.population ?? 0, when: dayAndTime(d.asOf ?? "") })}</p>
      <OtherMachines {...d} />
      {isBeforeMatters(f) && <p class="notice">{t("web/t3-before-matters")}</p>}
      {(d.silent ?? 0) > 0 && <p class="notice">{t("web/t3-silent", { n: d.silent ?? 0, all: d.departments ?? 0 })}</p>}
      {(d.tooFew ?? 0) > 0 && <p class="notice">{t("web/table3-too-few", { n: d.tooFew ?? 0 })}</p>}
      {unseen > 0 && <p>{t("web/t3-bounds-what", { n: unseen, all: d.population ?? 0 })}</p>}
      {!d.rows?.some((r) => r.declared) && <p>{t("web/t3-not-asked")}</p>}
      {items.map(([item, says]) => <Item key={item} f={f} says={says} item={item} population={d.population ?? 0} rows={(d.rows ?? []).filter((r) => r.item === item)} />)}
      <Codes rules={d.rules} />
      <Section id="notes" title={t("web/table3-notes")}>
        <ul>
          {!isBeforeMatters(f) && <li>{t("web/table3-note-planning")}</li>}
          <li>{t("web/table3-note-rounding")}</li><li>{t("web/table3-note-interval")}</li>{(d.population ?? 0) > 0 && <li>{t("web/table3-note-finite", { population: d.population ?? 0 })}</li>}
          <li>{t("web/table3-note-misprint")}</li><li>{t("web/table3-note-declared")}</li><li>{t("web/table3-note-limits")}</li>
        </ul>
      </Section>
      <Section id="out" title={t("web/downloads")}><Loaded file={downloads}>{(m) => <m.DownloadsOf place={f.place} chosen={f.ws} f={f} table3 />}</Loaded></Section>
      <Section id="cite" title={t("web/cite")}><Loaded file={cite}>{(m) => <m.Cite workspace="" f={f} />}</Loaded></Section>
    </>
  );
}

const share = (s: TableShareJson | undefined): string => s?.of ? t("web/t3-share", { n: s.n ?? 0, all: s.of ?? 0, percent: percent(s) }) : t("web/t3-not-here");

// apart counts the departments of a row whose role is not confirmed or questioned.
const apart = (r: Table3RowJson): number => (r.notConfirmed ?? 0) + (r.questioned ?? 0);

function Apart({ row: { notConfirmed = 0, questioned = 0 } }: { row: Table3RowJson }) {
  return (
    <>
      {notConfirmed > 0 && <strong class="d-block">{t("web/t3-not-confirmed", { n: notConfirmed })}</strong>}
      {questioned > 0 && <strong class="d-block">{t("web/t3-questioned", { n: questioned })}</strong>}
    </>
  );
}

// possible says what the departments of which the record does not say could change.
const possible = (r: Table3RowJson): string => r.missing && r.possible ? t("web/t3-possible", { percent: interval(r.possible) }) : "";

// bounds says how many departments of all there are would give an answer if none of those that are not here gave it, and if all of them did.
export function bounds(r: Table3RowJson, population: number): string | undefined {
  if (!r.evidenced || !r.worstCase) return undefined;
  const n = r.evidenced.n ?? 0, here = r.evidenced.of ?? 0, unseen = Math.max(population - here, 0);
  return t("web/t3-bounds-n", { low: n, high: n + unseen, all: here + unseen, percent: interval(r.worstCase) });
}

function Item({ item, says, population, rows, f }: { item: string; says: Key; population: number; rows: Table3RowJson[]; f: Filters }) {
  const missing = rows[0]?.missing ?? 0, recorded = rows.some((r) => r.evidenced?.of), asked = rows.some((r) => r.declared);
  const columns = { option: t("web/t3-option"), evidenced: t("web/t3-evidenced"), declared: t("web/t3-declared"), published: t("web/t3-published"), difference: t("web/t3-chance") };
  const one = exclusive.includes(item) ? rows : [];
  return (
    <Section id={`item-${item}`} title={t(says)}>
      {missing > 0 && recorded && <p>{t("web/t3-missing", { n: missing, all: missing + (rows[0]?.evidenced?.of ?? 0) })}</p>}
      {!recorded && <p>{t("web/t3-not-here")}.</p>}
      {one.length > 0 && <Bars item={item} rows={one} recorded={recorded} />}
      {rows.some(apart) && <p>{t("web/t3-apart")} {t("web/t3-pale")}</p>}
      <Table titled caption={t(says)} columns={[columns.option, ...recorded ? [columns.evidenced] : [], ...asked ? [columns.declared] : [], columns.published, ...recorded ? [columns.difference] : []]}>
        {rows.map((r, i) => (
          <Row key={r.option}>
            <Head>{item === "role" ? <RoleName role={r.option} /> : <>{one.length > 0 && <Tone i={i} />}{option(item, r.option ?? "")}</>}</Head>
            {recorded && <Cell of={columns.evidenced}>{r.departments?.[0] ? <A href={behind(f, item, r)}>{share(r.evidenced)}</A> : share(r.evidenced)}<Apart row={r} />{possible(r) && <span class="note d-block">{possible(r)}</span>}</Cell>}
            {asked && <Cell of={columns.declared}>{r.declared ? share(r.declared) : t("web/t3-later")}</Cell>}
            <Cell of={columns.published}>{share(r.published)}{misprinted(r) && <span class="note d-block">{t("web/t3-printed", { printed: decimal(r.printed ?? "") })}</span>}</Cell>
            {recorded && <Cell of={columns.difference}><Chance d={r.difference} /></Cell>}
          </Row>
        ))}
      </Table>
      {recorded && <p class="hint">{t(rows.some((r) => r.difference) ? "web/t3-chance-how" : "web/t3-no-sample")}</p>}
      {recorded && <Intervals item={item} says={says} population={population} rows={rows} />}
    </Section>
  );
}

// behind lists the departments that a share counts.
const behind = (f: Filters, item: string, r: Table3RowJson): string =>
  address.territory(f.place, "departments") + write({ ...spans(f), ws: f.ws, answer: `${item}/${r.option}`, ...item === "role" && isBeforeMatters(f) && { scope: "SCOPE_STRATEGIC_PLANNING" } });

// Chance answers whether the difference from the survey can be chance, with the difference and its interval.
function Chance({ d }: { d: ShareDifferenceJson | undefined }) {
  if (!d) return <>–</>;
  return <>{t(d.canBeChance ? "web/compare-chance" : "web/compare-no-chance")}<span class="note d-block">{t("web/compare-points", { points: signed(d.points), low: signed(d.interval?.low), high: signed(d.interval?.high) })}</span></>;
}

// Intervals say how sure the shares of the record are.
function Intervals({ item, says, population, rows }: { item: string; says: Key; population: number; rows: Table3RowJson[] }) {
  const columns = [t("web/t3-option"), t("web/interval"), t("web/t3-finite"), t("web/t3-bounds")], name = `${t("web/t3-intervals")}: ${t(says)}`;
  return (
    <details class="more">
      <summary>{t("web/t3-intervals")} <span class="visually-hidden">{t(says)}</span></summary>
      <Table titled caption={name} columns={columns}>
        {rows.map((r) => (
          <Row key={r.option}>
            <Head>{option(item, r.option ?? "")}</Head>
            <Cell of={columns[1]!}>{interval(r.sampled)}</Cell>
            <Cell of={columns[2]!}>{interval(r.finite)}</Cell>
            <Cell of={columns[3]!}>{bounds(r, population) ?? "–"}</Cell>
          </Row>
        ))}
      </Table>
    </details>
  );
}

// Of these questions a department gives one answer, so that its answers make up a bar.
const exclusive = ["role", "tools", "engages", "extent"];

// Blues of answers that are no roles, from dark to light.
const tones = ["#003366", "#0059b3", "#4d94db", "#99c2eb", "#d6e6f5", "#f2f6fa"];

const Tone = ({ i }: { i: number }) => <svg class="swatch" viewBox="0 0 8 8" aria-hidden="true" focusable="false"><rect fill={tones[i % tones.length]} stroke="#17324d" width="8" height="8" /></svg>;

// Bars puts the answers of the record above those that were published; the table has the numbers.
function Bars({ item, rows, recorded }: { item: string; rows: Table3RowJson[]; recorded: boolean }) {
  const byRole = (count: (r: Table3RowJson) => number) => Object.fromEntries(rows.map((r) => [r.option ?? "", count(r)]));
  const bar = (of: (r: Table3RowJson) => TableShareJson | undefined, pale: Record<string, number> = {}) =>
    item === "role" ? <RoleBar counts={byRole((r) => of(r)?.n ?? 0)} pale={pale} /> : <ToneBar counts={rows.map((r) => of(r)?.n ?? 0)} />;
  return (
    <>
      {item === "role" && <Textures />}
      <div class="facts" aria-hidden="true">
        {recorded && <div><span>{t("web/t3-evidenced")}</span>{bar((r) => r.evidenced, byRole(apart))}</div>}
        <div><span>{t("web/t3-published")}</span>{bar((r) => r.published)}</div>
      </div>
    </>
  );
}

function ToneBar({ counts }: { counts: number[] }) {
  const sum = counts.reduce((a, b) => a + b, 0) || 1, before = (i: number) => counts.slice(0, i).reduce((a, b) => a + b, 0);
  return (
    <svg class="chart" viewBox="0 0 1000 40" preserveAspectRatio="none" aria-hidden="true" focusable="false">
      {counts.map((n, i) => n > 0 && <rect key={i} fill={tones[i % tones.length]} x={1000 * before(i) / sum} width={1000 * n / sum} height="40" />)}
    </svg>
  );
}

// misprinted tells whether what is printed there is not what its counts give.
export const misprinted = (r: Table3RowJson): boolean => Boolean(r.printed && r.published?.percent) && Number(r.printed) !== Number(r.published?.percent);

// option says an answer of the survey; areas and roles have their words already.
function option(item: string, code: string): string {
  const key = item === "role" ? `role/${code}` : item === "areas" ? `area/${code}` : `web/t3-${code.replaceAll("_", "-")}`;
  return has(key) ? t(key) : code;
}
