// The pages behind a department's first page: the cautions, the ledger, how strong the role was, and what to look at.
import { useRef } from "preact/hooks";
import { ask, useAsked } from "../api";
import { Department } from "../auditing/department";
import { read, shared, spans, write } from "../auditing/filters";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { may } from "../me";
import { distinct } from "../parts/distinct";
import { Loaded } from "../parts/loaded";
import { A, Screen } from "../parts/screen";
import { address } from "../route";
import { type Key, t, withWords } from "../words";

const known = () => withWords(import("../auditing/known"), "comparing", "events");
const compare = () => withWords(import("../auditing/compare"), "comparing");
const data = () => withWords(import("../auditing/data"), "comparing");
const findings = () => withWords(import("../auditing/findings"), "findings");
const strength = () => import("../auditing/strength"), ledger = () => import("../auditing/ledger");

const titles: Record<string, Key> = { "": "web/audit", details: "web/audit-details", ledger: "web/audit-ledger", strength: "web/audit-strength", findings: "web/audit-findings", compare: "web/compare", data: "web/audit-data" };

export function Audit({ workspace, part, query }: { workspace: string; part: string; query: string }) {
  const asked = useAsked(workspace, async (signal) => {
    const { workspaces = [] } = await ask("WorkspaceService/ListWorkspaces", {}, signal);
    return distinct(workspaces).find((w) => w.id === workspace) ?? { id: workspace };
  });
  const reads = may("GRANT_READ", workspace, ""), could = useRef(reads);
  could.current ||= reads;
  const props = { workspace, query, page: address.audit(workspace, part), of: asked.data ?? {} };
  const tabs = <Parts workspace={workspace} part={part} query={query} />;
  return (
    <Screen kind={t(titles[part] ?? "web/audit")} title={asked.data ? asked.data.name || workspace : undefined} asked={asked} back={<Back of={asked.data} query={query} />}>
      {could.current && !reads ? <p role="alert" class="notice">{t("web/readers-ended")}</p> : <>
      {part !== "details" && tabs}
      {read(query).known_at && <Loaded file={known}>{(m) => <m.Known workspace={workspace} page={props.page} query={query} />}</Loaded>}
      {part === "ledger" ? <Loaded file={ledger}>{(m) => <m.Ledger {...props} />}</Loaded> : part === "strength" ? <Loaded file={strength}>{(m) => <m.Strength {...props} />}</Loaded> : part === "findings" ? <Loaded file={findings}>{(m) => <m.Findings {...props} />}</Loaded> : part === "compare" ? <Loaded file={compare}>{(m) => <m.Compare {...props} />}</Loaded> : part === "data" ? <Loaded file={data}>{(m) => <m.Data {...props} />}</Loaded> : <Department {...props} tabs={tabs} />}
      </>}
    </Screen>
  );
}

// Back leads up, to the region and the nation that a department lies in.
function Back({ of, query }: { of: WorkspaceViewJson | undefined; query: string }) {
  const kept = write(shared(read(query))), up = (place: string, says: string) => <li><A href={address.territory(place) + kept}>{says}</A></li>;
  return (
    <nav aria-label={t("web/where")}>
      <ol class="crumbs">
        <li><A href={address.home}>{t("web/home")}</A></li>
        {up("", t("web/nation"))}
        {of?.regionCode && up(`region/${of.regionCode}`, of.region ?? "")}
        {of?.name && <li aria-current="page">{of.name}</li>}
      </ol>
    </nav>
  );
}

// Parts leads from page to page and keeps the period.
function Parts({ workspace, part, query }: { workspace: string; part: string; query: string }) {
  const kept = write(shared(read(query)));
  return (
    <nav aria-label={t("web/audit-pages")}>
      <ul class="tabs">
        {Object.entries(titles).map(([page, says]) => (
          <li key={page}>{page === part ? <strong aria-current="page">{t(says)}</strong> : <A href={address.audit(workspace, page) + kept}>{t(says)}</A>}</li>
        ))}
        <li><A href={address.table3 + write({ ...spans(read(query)), ws: workspace })}>{t("web/table3")}</A></li>
      </ul>
    </nav>
  );
}
