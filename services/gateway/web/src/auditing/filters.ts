// What an evaluator looks at: a period, whose role, which decisions. It stands in the address, so that what is seen can be kept, sent on and gone back to.
// Days are Italian, as in the files and in the report, and both of them are included.
import type { EvidencePeriodJson, ListRoleLedgerRequestJson } from "../gen/tavolo/api/v1/evidence_pb";
import { dayAndHour, momentOf } from "../hours";

export interface Filters {
  from: string;
  to: string;
  // The record as it stood at the end of this day, or at this moment.
  as_of: string;
  // What the record knew then: nothing that was recorded later.
  known_at: string;
  // The version of the rules under which figures were cited. In version 1 a group's new label applied to all its decisions. Before version 3 days were those of UTC, and before version 4 Table 3 read the decisions of planning groups.
  figures: string;
  who: string;
  initiative: string;
  scope: string;
  area: string;
  stage: string;
  kind: string;
  // Only votes held in Tavolo, or only decisions written later.
  origin: string;
  // Of the ledger and of lists of departments: one role, or all that is counted, or what is left out.
  role: string;
  // Of the ledger alone: persons too, the page (from 0).
  persons: string;
  page: string;
  // Of the ledger and its quarters: one session, by its full id.
  session: string;
  // Of the table alone: departments, and the territory that they are chosen from (places.ts).
  ws: string;
  place: string;
  // Of lists of departments: those that gave this answer in Table 3, as role/none.
  answer: string;
  // Of the comparison alone: year, view, region/03, or a department.
  against: string;
}

export const none: Filters = { from: "", to: "", as_of: "", known_at: "", figures: "", who: "", initiative: "", scope: "", area: "", stage: "", kind: "", origin: "", role: "", persons: "", page: "", session: "", ws: "", place: "", answer: "", against: "" };
const names = Object.keys(none) as (keyof Filters)[];
// In addresses they are called as in the API; as_of is how the first version wrote it.
const written: Partial<Record<keyof Filters, string>> = { as_of: "asOf", known_at: "knownAt" };

const day = /^\d{4}-\d{2}-\d{2}$/, moment = /^\d{4}-\d{2}-\d{2}(T\d{2}:\d{2}:\d{2}(\.\d+)?Z)?$/, code = /^[A-Z_]{1,60}$/;
const forms: Partial<Record<keyof Filters, RegExp>> = {
  from: day, to: day, as_of: moment, known_at: moment, figures: /^[1234]$/, who: /^users:(strict|broad)$/, scope: code, area: code, stage: code, kind: code, origin: /^ORIGIN_(HELD_HERE|WRITTEN_LATER)$/, role: /^(decisive|consultative|none|other|counted|left_out)$/, persons: /^1$/, page: /^\d{1,6}$/,
  answer: /^[a-z]{1,10}\/[a-z_]{1,20}$/,
  place: /^(region\/(\d\d|unknown)|(?!region\/)[a-z][a-z0-9_-]*\/[a-z][a-z0-9_-]*)$/,
};

// read takes from an address what is a filter; what is none is left out.
export function read(query: string): Filters {
  const given = new URLSearchParams(query), out = { ...none };
  for (const name of names) {
    const value = given.get(written[name] ?? name) ?? given.get(name) ?? "";
    if (value && (forms[name]?.test(value) ?? value.length < 2000) && (forms[name] !== day && forms[name] !== moment || isDay(value.slice(0, 10)) && !Number.isNaN(Date.parse(value)))) out[name] = value;
  }
  if (!out.figures && out.as_of.includes("T") && out.known_at.includes("T")) out.figures = "1"; // its citations name no version
  return out;
}

const isDay = (text: string): boolean => day.test(text) && !Number.isNaN(Date.parse(text)) && new Date(text).toISOString().startsWith(text);

// write gives the query of an address, "" when nothing is chosen. Which names a page knows is its own business.
export function write(f: Partial<Filters>): string {
  const q = new URLSearchParams();
  for (const name of names) if (f[name]) q.set(written[name] ?? name, f[name]);
  const text = q.toString().replaceAll("%3A", ":").replaceAll("%2C", ",").replaceAll("%2F", "/");
  return text && `?${text}`;
}

// spans are the filters that hold for whole departments too.
export const spans = (f: Filters): Partial<Filters> => ({ from: f.from, to: f.to, as_of: f.as_of, known_at: f.known_at, figures: f.figures, who: f.who });

// shared are the filters that every page of a department and its files understand.
export const shared = (f: Filters): Partial<Filters> => ({ ...spans(f), initiative: f.initiative, scope: f.scope, area: f.area, stage: f.stage, kind: f.kind, origin: f.origin });

const nextDay = (text: string): string => new Date(Date.parse(text) + 86_400_000).toISOString().slice(0, 10);
const startOf = (f: Filters, text: string): number => Date.parse(f.known_at && (f.figures === "1" || f.figures === "2") ? text : momentOf(text, "00:00") ?? text);
// A day means its last second, because a region can hold from the next midnight. A moment means itself.
const until = (f: Filters, text: string): string =>
  day.test(text) ? new Date(startOf(f, nextDay(text)) - 1000).toISOString() : text;

// isBeforeMatters tells whether the address is a citation of versions 1 to 3.
export const isBeforeMatters = (f: Filters): boolean => Boolean(f.known_at) && ["1", "2", "3"].includes(f.figures);

// period writes what the API asks for.
export function period(f: Filters): EvidencePeriodJson {
  const p: EvidencePeriodJson = { who: f.who || "users:strict" };
  if (f.from) p.from = new Date(startOf(f, f.from)).toISOString();
  if (f.to) p.to = new Date(startOf(f, nextDay(f.to))).toISOString();
  if (f.as_of) p.asOf = until(f, f.as_of);
  if (f.known_at) p.knownAt = until(f, f.known_at);
  if (f.known_at && f.figures === "1") p.latestLabels = true;
  if (f.known_at && f.figures === "2") p.earlierRoles = true;
  if (f.known_at && f.figures === "3") p.beforeMatters = true;
  if (f.origin) p.origin = f.origin as NonNullable<EvidencePeriodJson["origin"]>;
  return p;
}

// then is when a question reads the record, for another one beside it.
export const then = (p: EvidencePeriodJson | undefined): Pick<EvidencePeriodJson, "asOf" | "knownAt"> => ({ ...p?.asOf && { asOf: p.asOf }, ...p?.knownAt && { knownAt: p.knownAt } });

// placedAt is the moment that decides in which region a department is counted: the end of the period, or of what is known.
export function placedAt(f: Filters): Pick<EvidencePeriodJson, "asOf" | "knownAt"> {
  const p = period(f), ends = [p.to && p.to < new Date().toISOString() ? new Date(Date.parse(p.to) - 1).toISOString() : "", p.asOf ?? "", p.knownAt ?? ""].filter(Boolean).sort();
  return { ...ends[0] && { asOf: ends[0] }, ...p.knownAt && { knownAt: p.knownAt } };
}

const shifted = (text: string, years: number): string => text && `${Number(text.slice(0, 4)) + years}${text.slice(4) === "-02-29" ? "-02-28" : text.slice(4)}`;

// inYear gives a period that has an end: where none is chosen, this year.
export function inYear(f: Filters, today = new Date()): Filters {
  const [last] = dayAndHour(today.toISOString()), year = last.slice(0, 4);
  return f.from || f.to ? { ...f, from: f.from || shifted(f.to, -1), to: f.to || last } : { ...f, from: `${year}-01-01`, to: `${year}-12-31` };
}

// yearBefore is the same period one year earlier.
export const yearBefore = (f: Filters): Filters => ({ ...f, from: shifted(f.from, -1), to: shifted(f.to, -1) });

// question asks the ledger of a department; without one, of those that the period is to name.
export function question(workspace: string, f: Filters): ListRoleLedgerRequestJson {
  const q: ListRoleLedgerRequestJson = { ...workspace && { workspace }, period: period(f) };
  if (f.initiative) q.initiative = f.initiative;
  if (f.session) q.session = f.session;
  if (f.scope) q.scope = f.scope as NonNullable<ListRoleLedgerRequestJson["scope"]>;
  if (f.area) q.area = f.area as NonNullable<ListRoleLedgerRequestJson["area"]>;
  if (f.stage) q.stage = f.stage as NonNullable<ListRoleLedgerRequestJson["stage"]>;
  if (f.kind) q.kind = f.kind as NonNullable<ListRoleLedgerRequestJson["kind"]>;
  return q;
}

// quarterOf reads dsm/2026-Q3, or 2026-Q3, as its number, year, first and last day.
export function quarterOf(key: string): { n: string; year: string; from: string; to: string } {
  const [, year = "", n = ""] = /(?:^|\/)(\d{4})-Q([1-4])$/.exec(key) ?? [];
  const first = (Number(n) - 1) * 3, at = (month: number, d: number) => new Date(Date.UTC(Number(year), month, d)).toISOString().slice(0, 10);
  return year ? { n, year, from: at(first, 1), to: at(first + 3, 0) } : { n, year, from: "", to: "" };
}

// within keeps a quarter inside the period that is looked at.
export const within = (f: Filters, from: string, to: string): Filters => ({
  ...f, from: f.from > from ? f.from : from, to: f.to && f.to < to ? f.to : to, page: "",
});
