// The filters of a page, in the address: sending the form changes the address, and that the page.
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { follow } from "../live";
import { Choice, Field, Form, type Option, Select } from "../parts/form";
import { A } from "../parts/screen";
import { refine } from "../route";
import { type Key, day, label, t } from "../words";
import { type Filters, read, write } from "./filters";
import { roles } from "./picture";

const scopes = ["STRATEGIC_PLANNING", "AREA"], areas = ["REHABILITATION", "CARE_PATHWAYS", "NEW_SERVICES", "STAFF_TRAINING", "OTHER"], stages = ["COMMISSION", "DESIGN", "DELIVER", "ASSESS"];
const kinds = ["MEETING", "PLENARY", "WORKING_GROUP", "FOCUS_GROUP", "REFLECTIVE_MEETING", "ASSEMBLY", "PUBLIC_EVENT"];

const any = (): Option => ({ value: "", label: t("web/any") });
const options = (list: "scope" | "area" | "stage" | "session_kind", prefix: string, codes: string[]): Option[] =>
  [any(), ...codes.map((c) => ({ value: prefix + c, label: label(list, prefix + c) ?? c }))];
const origins = (): Option[] => [{ value: "ORIGIN_HELD_HERE", label: t("web/origin-held-here") }, { value: "ORIGIN_WRITTEN_LATER", label: t("web/origin-written-later") }];

// Figures do not follow the record, but the right to read them can end at any time. One connection serves all pages of the tab.
const rights = { workspace: "", topic: "", since: "", document: {}, show: () => {} };

interface Props {
  // The address of the page, without its query.
  page: string;
  query: string;
  // With the filters that choose decisions; without them the period alone.
  decisions?: WorkspaceViewJson | undefined;
  // Further controls at the top of the fold.
  children?: ComponentChildren;
}

export function FilterForm({ page, query, decisions, children }: Props) {
  const now = read(query), [f, setAll] = useState(now), [shown, setShown] = useState(query);
  if (shown !== query) { // gone back to another address
    setShown(query);
    setAll(now);
  }
  useEffect(() => void follow(rights), []);
  const set = (name: keyof Filters) => (value: string) => setAll({ ...f, [name]: value, ...name === "known_at" && { figures: "" } });
  const chosen = write({ ...now, who: "", page: "", ws: "", role: "", persons: "", place: "", answer: "", against: "" });
  const field = (name: "from" | "to" | "as_of" | "known_at", says: Key, hint?: Key) => (
    <Field id={`filter-${name}`} type="date" label={t(says)} value={f[name].slice(0, 10)} set={set(name)} hint={hint && t(hint)} />
  );
  const year = (says: Key, n: number) => <A class="link" href={page + write({ ...now, from: `${n}-01-01`, to: `${n}-12-31`, page: "" })}>{t(says)}</A>, today = new Date().getUTCFullYear();
  return (
    <div class="period">
    {year("web/this-year", today)}
    {year("web/last-year", today - 1)}
    {chosen && <p class="notice know">{inWords(now, decisions)} <A href={page + write({ who: now.who, ws: now.ws, place: now.place, answer: now.answer, against: now.against })}>{t("web/filters-none")}</A></p>}
    {now.known_at && now.figures === "1" && <p class="notice">{t("web/latest-labels")}</p>}
    {now.known_at && now.figures === "2" && <p class="notice">{t("web/earlier-roles")}</p>}
    <details class="fold" open={location.hash === "#filters" || undefined}>
      <summary>{t("web/filters")}</summary>
      {children}
      <Form action={t("web/filters-set")} label={t("web/filters")} check={() => f.from && f.to && f.from > f.to ? { "filter-to": { key: "web/filters-turned" } } : {}}
        send={() => { refine(page + write({ ...f, page: "", session: f.initiative === now.initiative ? f.session : "" })); return Promise.resolve(); }}>
        <div class="side">{field("from", "web/filter-from")}{field("to", "web/filter-to")}</div>
        {field("as_of", "web/filter-as-of", "web/filter-as-of-hint")}
        {field("known_at", "web/filter-known-at", "web/filter-known-at-hint")}
        {decisions && (
          <>
            {decisions.initiatives && (
              <Select id="filter-initiative" label={t("web/initiative")} value={f.initiative} set={set("initiative")}
                options={[any(), ...decisions.initiatives.map((i) => ({ value: i.id ?? "", label: i.title || (i.id ?? "") }))]} />
            )}
            <Select id="filter-scope" label={t("web/filter-scope")} hint={t("web/filter-scope-hint")} value={f.scope} set={set("scope")} options={options("scope", "SCOPE_", scopes)} />
            <Select id="filter-area" label={t("web/filter-area")} value={f.area} set={set("area")} options={options("area", "AREA_", areas)} />
            <Select id="filter-stage" label={t("web/filter-stage")} value={f.stage} set={set("stage")} options={options("stage", "STAGE_", stages)} />
            <Select id="filter-kind" label={t("web/filter-kind")} value={f.kind} set={set("kind")} options={options("session_kind", "SESSION_KIND_", kinds)} />
            <Select id="filter-origin" label={t("web/filter-origin")} value={f.origin} set={set("origin")} options={[any(), ...origins()]} />
          </>
        )}
      </Form>
    </details>
    </div>
  );
}

// inWords says the active filters in one line.
function inWords(f: Filters, decisions: WorkspaceViewJson | undefined): string {
  const days: [Key, string][] = [["web/filter-from", f.from], ["web/filter-to", f.to], ["web/filter-as-of", f.as_of], ["web/filter-known-at", f.known_at]];
  return [
    ...days.filter(([, at]) => at).map(([says, at]) => `${t(says)} ${day(at)}`),
    f.initiative && (decisions?.initiatives?.find((i) => i.id === f.initiative)?.title || f.initiative),
    f.scope && label("scope", f.scope), f.area && label("area", f.area), f.stage && label("stage", f.stage), f.kind && label("session_kind", f.kind),
    origins().find((origin) => origin.value === f.origin)?.label,
  ].filter(Boolean).join(" · ");
}

// Whose switches between the two views of users.
export function Whose({ page, query }: { page: string; query: string }) {
  const f = read(query), who = f.who || "users:strict";
  return (
    <div class="switch">
      <Choice id="whose" label={t("web/whose")} value={who} set={(to) => refine(page + write({ ...f, who: to === "users:strict" ? "" : to, page: "" }))}
        options={[{ value: "users:strict", label: t("web/users-strict") }, { value: "users:broad", label: t("web/users-broad") }]} />
      <p class="under">{t(who === "users:broad" ? "web/users-broad-what" : "web/users-strict-what")}</p>
    </div>
  );
}

// Only shows the rows of one role, all that count, or those that do not.
export function Only({ page, query }: { page: string; query: string }) {
  const f = read(query), more: [string, Key][] = [["counted", "web/only-counted"], ["left_out", "web/only-left-out"]];
  return (
    <Select id="role" label={t("web/ledger-role")} value={f.role} set={(role) => refine(page + write({ ...f, role, page: "" }))}
      options={[any(), ...roles.map((r) => ({ value: r, label: t(`role/${r}`) })), ...more.map(([value, says]) => ({ value, label: t(says) }))]} />
  );
}
