// Why somebody had a role: the rule that fired, what would have made it decisive, the figures beside it, and the events that prove it.
import { ask, useAsked } from "../api";
import type { ObstacleJson, ProofJson, WhyResponseJson } from "../gen/tavolo/api/v1/roles_pb";
import { own } from "../typed";
import { dayAndTime, has, type Key, label, t, withWords } from "../words";
import { roleWord } from "./badges";
import { Loaded } from "./loaded";
import { Loading, Problem } from "./screen";
import { sentence } from "./sentence";
import { Cell, Head, Row, Table } from "./table";

const calculation = () => import("./calculation");

export function Why({ workspace, decision, sequence, who }: {
  workspace: string;
  decision: string;
  sequence: string;
  who: string;
}) {
  const asked = useAsked(`${decision} ${who} ${sequence}`, (signal) => withWords(ask("RoleService/Why", { workspace, decision, who, atLeastSequence: sequence }, signal), "events", "findings"));
  if (asked.problem) return <Problem asked={asked} />;
  return asked.data ? <Answer a={asked.data} /> : <Loading />;
}

function Answer({ a }: { a: WhyResponseJson }) {
  const j = a.judgement ?? {};
  return (
    <div class="answer">
      {j.reason === "no_decision" && a.undecided && <p>{t(`outcome_reason/${a.undecided}` as Key)}.</p>}
      {a.call === 2 && <p>{t("outcome_reason/second_call")}.</p>}
      {j.roleAtDecision && j.roleAtDecision !== j.role && <p>{t("why/at-decision", { role: roleWord(j.roleAtDecision) })}</p>}
      {a.standingRule && <p>{t("web/rule-standing-source", { source: own(a.standingRule.source ?? "") })}</p>}
      <Obstacles list={a.obstacles ?? []} free={a.decisiveWithout ?? false} />
      <Loaded file={calculation}>{(m) => <m.Calculation a={a} />}</Loaded>
      {j.pivotalWithheld && <p>{t("web/pivotal-withheld")}</p>}
      <Proof a={a} />
    </div>
  );
}

function Obstacles({ list, free }: { list: ObstacleJson[]; free: boolean }) {
  if (list.length === 0) return null;
  return (
    <>
      <p class="mb-1">{t("why/in-the-way")}</p>
      <ul>{list.map((o) => <li key={`${o.rule} ${o.remedy}`}>{sentence("remedy", o.remedy)}</li>)}</ul>
      {free && <p>{t("why/otherwise-decisive")}</p>}
    </>
  );
}

function Proof({ a }: { a: WhyResponseJson }) {
  const columns = [t("web/sequence"), t("web/event"), t("web/when")];
  if ((a.proof ?? []).length === 0) return <p>{t("web/no-proof")}</p>;
  return (
    <Table caption={t("why/proof")} columns={columns}>
      {(a.proof ?? []).map((p) => (
        <Row key={p.sequence}>
          <Head>{p.sequence}</Head>
          <Cell of={columns[1]!}>{(p.events ?? []).map((e) => <span key={e} class="d-block">{eventName(e)}</span>)}{(p.ballots ?? []).map((o) => <span key={o} class="note d-block">{label("ballot_origin", o)}</span>)}</Cell>
          <Cell of={columns[2]!}>{p.occurredAt && dayAndTime(p.occurredAt)}{later(p) && <span class="note d-block">{t("web/proof-recorded", { when: dayAndTime(p.recordedAt ?? "") })}</span>}</Cell>
        </Row>
      ))}
    </Table>
  );
}

// later tells whether something was recorded more than an hour after it happened, as old minutes and corrections are.
const later = (p: ProofJson): boolean => Date.parse(p.recordedAt ?? "") - Date.parse(p.occurredAt ?? "") > 3_600_000;

// eventName says an event in words, by its name in the contract.
function eventName(name: string): string {
  const key = `event/${name}`;
  return has(key) ? t(key) : "";
}
