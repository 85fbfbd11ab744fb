// The record as it was known on an earlier day: a notice that says so, and what has changed since.
import { useState } from "preact/hooks";
import { ask } from "../api";
import type { KnownDecisionJson, RevisionViewJson } from "../gen/tavolo/api/v1/evidence_pb";
import { OutcomeName, StateName } from "../parts/badges";
import { Button, Notice } from "../parts/form";
import { A, Empty, Loading, Problem } from "../parts/screen";
import { Cell, Head, Row, Table } from "../parts/table";
import { eventName } from "../parts/why";
import { address } from "../route";
import { day, dayAndTime, type Key, t } from "../words";
import { period, read, write } from "./filters";
import { questions } from "./questions";
import { useFigures } from "./usefigures";

export function Known({ workspace, page, query }: { workspace: string; page: string; query: string }) {
  const f = read(query),
    [open, setOpen] = useState(false),
    then = period(f).knownAt;
  if (!then) return null;
  return (
    <Notice look="know">
      <p>{t("web/known-then", { when: dayAndTime(then) })}</p>
      <p class="buttons">
        <Button look="plain" expanded={open} onClick={() => setOpen(!open)}>
          {t("web/known-since")}
        </Button>
        <A href={page + write({ ...f, as_of: "", known_at: "", figures: "", page: "" })}>{t("web/known-now")}</A>
      </p>
      {open && <Revisions workspace={workspace} since={then} query={query} />}
    </Notice>
  );
}

function Revisions({ workspace, since, query }: { workspace: string; since: string; query: string }) {
  const asked = useFigures(`revisions ${workspace} ${query}`, async (signal) => {
    const { knownAt: _, ...now } = period(read(query));
    const [list, names] = await Promise.all([
      ask("EvidenceService/ListRevisions", { workspace, since, period: now }, signal),
      questions(workspace, {}, signal),
    ]);
    return { revisions: list.revisions ?? [], names };
  });
  if (asked.problem) return <Problem asked={asked} />;
  if (!asked.data) return <Loading />;
  const { revisions, names } = asked.data,
    before = t("web/known-before"),
    after = t("web/known-after"),
    why = t("web/known-why");
  if (revisions.length === 0) return <Empty>{t("web/known-nothing")}</Empty>;
  return (
    <Table caption={t("web/known-n", { n: revisions.length })} columns={[t("web/decision"), before, after, why]}>
      {revisions.map((r) => (
        <Row key={r.decision}>
          <Head>
            <A href={address.decision(workspace, r.decision ?? "")}>{names.get(r.decision ?? "") || r.decision}</A>
          </Head>
          <Cell of={before}>{said(r.before, "web/known-not-yet")}</Cell>
          <Cell of={after}>{said(r.after, "web/known-gone")}</Cell>
          <Cell of={why}>{cause(r)}</Cell>
        </Row>
      ))}
    </Table>
  );
}

// A revision is about the outcome itself, so a request is named without what came of it.
function KnownOutcome({ d }: { d: KnownDecisionJson }) {
  if (d.outcome !== "OUTCOME_ADOPTED") return <OutcomeName outcome={d.outcome} />;
  if (d.kind === "request") return <strong class="outcome">{t("web/known-request")}</strong>;
  return <StateName d={{ summary: { label: d.kind === "outside" ? "decided_by_others" : "decided" } }} />;
}

// said shows role, outcome and day of a decision as one reading of the record had them, or the text `none`.
const said = (d: KnownDecisionJson | undefined, none: Key) =>
  d ? (
    <>
      {t(`role/${d.role}` as Key)} <KnownOutcome d={d} />
      {d.closedAt && <span class="note d-block">{day(d.closedAt)}</span>}
    </>
  ) : (
    t(none)
  );

// cause names the first event that changed a decision, and when it was recorded. A decision that was only recorded
// late has no such event.
function cause(r: RevisionViewJson) {
  const first = r.causes?.[0],
    what = r.before && first?.events?.[0];
  return (
    <>
      {what ? eventName(what) || what : t("web/known-late")}
      {first?.recordedAt && <span class="note d-block">{dayAndTime(first.recordedAt)}</span>}
    </>
  );
}
