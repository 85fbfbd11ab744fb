// What an auditor would circle, in plain sentences, each with its decisions. A finding is a place to look at; it is no verdict and changes no role.
import { useState } from "preact/hooks";
import { ask, useAsked } from "../api";
import type { FindingViewJson, ListFindingsRequestJson, ReplacementJson } from "../gen/tavolo/api/v1/evidence_pb";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Button } from "../parts/form";
import { A, Empty, Loading, Problem, Section } from "../parts/screen";
import { Cell, Head, Row, Table } from "../parts/table";
import { address } from "../route";
import { type Key, day, dayAndTime, has, number, t } from "../words";
import { among, departmentAddress, OtherMachines } from "./among";
import { FilterForm } from "./filterform";
import { question, read } from "./filters";
import type { Page } from "./page";
import { useFigures } from "./usefigures";

export function Findings({ workspace, query, page, of }: Page) {
  const request = { ...question(workspace, read(query)), withQuestions: true };
  const asked = useFigures(`findings ${workspace} ${query}`, (signal) => ask("EvidenceService/ListFindings", { ...request, latest: shownAtFirst }, signal));
  const d = asked.data, findings = d?.findings ?? [], codes = [...new Set(findings.map((f) => f.code ?? ""))];
  // Members get all findings and no counts.
  const count = (code: string) => d?.counts?.find((c) => c.code === code)?.n ?? findings.filter((f) => f.code === code).length;
  const initiatives = new Map((of.initiatives ?? []).map((i) => [i.id ?? "", i.title ?? ""]));
  return (
    <>
      <p>{t("web/findings-what")}</p>
      <FilterForm page={page} query={query} decisions={of} />
      {asked.problem ? <Problem asked={asked} /> : !d ? <Loading /> : (
        <>
          <p role="status">{codes.length === 0 ? t("web/findings-none") : t("web/findings-n", { n: codes.reduce((n, code) => n + count(code), 0) })}</p>
          {codes.length > 0 && <Contents codes={codes} count={count} />}
          {codes.map((code) => {
            const list = findings.filter((f) => f.code === code);
            return (
              <Section key={code} id={`finding-${code}`} title={title(code)}>
                <p>{t(`web/finding-${code.replaceAll("_", "-")}-what` as Key)}</p>
                <Few key={query} request={{ ...request, code }} first={list} total={count(code)} initiatives={initiatives} />
              </Section>
            );
          })}
          {!codes.includes("unlogged_decision") && <Section id="unlogged" title={title("unlogged_decision")}><Empty>{t("web/findings-unlogged-none")}</Empty></Section>}
        </>
      )}
    </>
  );
}

// Contents counts each kind and leads to it.
function Contents({ codes, count }: { codes: string[]; count: (code: string) => number }) {
  const columns = [t("web/findings-kind"), t("web/findings-count")];
  const jump = (event: MouseEvent, id: string) => { // as an address it would be a move, and the title would take the focus
    event.preventDefault();
    const heading = document.getElementById(id);
    heading?.setAttribute("tabindex", "-1");
    heading?.focus();
    heading?.scrollIntoView();
  };
  return (
    <Table titled caption={t("web/audit-findings")} columns={columns} narrow>
      {codes.map((code) => (
        <Row key={code}>
          <Head><a href={`#finding-${code}`} onClick={(e) => jump(e, `finding-${code}`)}>{title(code)}</a></Head>
          <Cell of={columns[1]!}>{number(count(code))}</Cell>
        </Row>
      ))}
    </Table>
  );
}

const shownAtFirst = 5, shownPerStep = 50;

interface FewProps { request: ListFindingsRequestJson; first: FindingViewJson[]; total: number; initiatives: Map<string, string> }

// Few shows the findings of one kind, the latest first, and loads earlier ones on request.
function Few({ request, first, total, initiatives }: FewProps) {
  const [latest, setLatest] = useState(shownAtFirst), isLoaded = first.length >= Math.min(latest, total);
  const more = useAsked(isLoaded ? "" : String(latest), async (signal) => isLoaded ? undefined : (await ask("EvidenceService/ListFindings", { ...request, latest }, signal)).findings);
  const shown = (more.data ?? first).slice(-latest).reverse(), left = total - shown.length;
  return (
    <>
      <ul class="lines">{shown.map((f, n) => <Finding key={n} workspace={request.workspace ?? ""} f={f} initiatives={initiatives} />)}</ul>
      {more.problem ? <Problem asked={more} /> : left > 0 && (
        <Button look="plain" onClick={() => setLatest(shown.length + shownPerStep)}>
          {t("web/findings-others", { n: Math.min(left, shownPerStep) })} <span class="visually-hidden">{title(request.code ?? "")}</span>
        </Button>
      )}
    </>
  );
}

// FindingsOf counts those of many departments: the weightiest kind first, and in each the department with the most of them. From there one gets to the decisions.
export function FindingsOf({ departments, query, page }: { departments: WorkspaceViewJson[]; query: string; page: string }) {
  const f = read(query), ids = departments.map((w) => w.id ?? "");
  const asked = useFigures(`findings of ${ids.join()} ${query}`, async (signal) => {
    const q = question("", f);
    return ask("EvidenceService/ListFindings", { ...q, period: { ...q.period, ...among(departments) }, counted: true }, signal);
  });
  const counts = asked.data?.counts ?? [], sum = (of: typeof counts) => of.reduce((all, c) => all + (c.n ?? 0), 0);
  return (
    <>
      <p>{t("web/findings-what")}</p>
      <FilterForm page={page} query={query} decisions={{}} />
      {asked.problem ? <Problem asked={asked} /> : !asked.data ? <Loading /> : (
        <>
          <p role="status">{counts.length === 0 ? t("web/findings-none") : t("web/findings-n", { n: sum(counts) })}</p>
          <OtherMachines receivedLeftOut={asked.data.receivedLeftOut ?? 0} />
          {[...new Set(counts.map((c) => c.code ?? ""))].map((code) => {
            const where = counts.filter((c) => c.code === code);
            return (
              <details class="fold" key={code} id={`finding-${code}`} open={location.hash === `#finding-${code}`}>
                <summary>{title(code)}: {number(sum(where))}</summary>
                <p>{t(`web/finding-${code.replaceAll("_", "-")}-what` as Key)} {t("web/departments-n", { n: where.length })}</p>
                <ul class="lines">
                  {where.map((c) => <li key={c.workspace}><A href={departmentAddress(departments, c.workspace ?? "", f, "findings")}>{departments.find((w) => w.id === c.workspace)?.name || c.workspace}</A>: {number(c.n ?? 0)}</li>)}
                </ul>
              </details>
            );
          })}
        </>
      )}
    </>
  );
}

// title says a finding in one line.
export function title(code: string): string {
  const key = `web/finding-${code.replaceAll("_", "-")}`;
  return has(key) ? t(key) : code;
}

// Replaced says how a rule or votes were replaced after a vote: the roles before and after, who did it, when it was recorded, and why.
function Replaced({ r }: { r: ReplacementJson }) {
  const by = r.by ? t("web/replaced-by-person", { n: r.by }) : t(r.capacity === "CAPACITY_IMPORT" ? "web/replaced-by-import" : "web/replaced-by-operator");
  const role = (code = "") => t(`role/${code || "other"}` as Key);
  return (
    <>
      {(r.roles ?? []).map((c) => <span key={c.who} class="d-block">{t("web/replaced-roles", { who: t(c.who === "users:broad" ? "web/users-broad" : "web/users-strict"), before: role(c.before), after: role(c.after) })}</span>)}
      <span class="under d-block">{t("web/replaced-when", { when: dayAndTime(r.recordedAt ?? ""), by })} {r.withoutReason ? t("web/replaced-no-reason") : <>{t("web/replaced-why")} {r.reason ? <q>{r.reason}</q> : t("web/replaced-reason-gone")}</>}</span>
    </>
  );
}

function Finding({ workspace, f, initiatives }: { workspace: string; f: FindingViewJson; initiatives: Map<string, string> }) {
  const decisions = f.decisions ?? [];
  return (
    <li>
      {decisions.map((id) => <span key={id} class="d-block"><A href={`${address.decision(workspace, id)}?why=users%3Abroad`}>{f.questions?.[id] || id}</A></span>)}
      {decisions.length === 0 && <A href={address.initiative(workspace, f.initiative ?? "") + (f.code === "unlogged_decision" ? "/unlogged" : "")}>{initiatives.get(f.initiative ?? "") || f.initiative}</A>}
      <span class="under">{[f.at && day(f.at), (f.people ?? 0) > 0 && t("web/people-n", { n: f.people ?? 0 })].filter(Boolean).join(" · ")}</span>
      {f.replacement && <Replaced r={f.replacement} />}
    </li>
  );
}
