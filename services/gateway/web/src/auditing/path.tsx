// How far the items of a period came, by who raised them, and the months that the record covers.
import type { PathJson, PathMonthJson, PathStepJson } from "../gen/tavolo/api/v1/path_pb";
import { Cell, Head, Row, Table } from "../parts/table";
import { monthName, number, t } from "../words";
import { stepName } from "./sentences";

const maxMonths = 24;

const raised = (steps: PathStepJson[]): number => steps[0]?.reached ?? 0;

export function PathPicture({ path }: { path: PathJson | undefined }) {
  const { all = [], users = [], others = [], months = [], departmentsWithoutSides = 0 } = path ?? {};
  const funnels: [string, PathStepJson[]][] = [];
  if (users.length > 0) funnels.push([t("web/path-users"), users], [t("web/path-others"), others]);
  if (raised(all) > raised(users) + raised(others)) funnels.push([t("web/path-all"), all]);

  return (
    <section class="stack close path" aria-labelledby="path">
      <h2 id="path">{t("web/path")}</h2>
      {raised(all) === 0 ? (
        <p>{t("web/path-empty")}</p>
      ) : (
        <Table narrow caption={t("web/path-what")} columns={[t("web/path-step"), ...funnels.map(([name]) => name)]}>
          {all.map(({ code }, i) => (
            <Row key={code}>
              <Head>{stepName(code)}</Head>
              {funnels.map(([name, steps]) => (
                <Cell key={name} of={name}>
                  <Step step={steps[i] ?? {}} of={raised(steps)} />
                </Cell>
              ))}
            </Row>
          ))}
        </Table>
      )}
      {users.length > 0 && departmentsWithoutSides > 0 && (
        <p class="small">{t("web/path-without-sides", { n: departmentsWithoutSides })}</p>
      )}
      {months.length > 0 && <Months months={months} />}
    </section>
  );
}

function Step({ step: { reached = 0, waiting = 0, lost = 0 }, of }: { step: PathStepJson; of: number }) {
  return (
    <>
      <svg class="small-bar" viewBox={`0 0 ${of || 1} 1`} preserveAspectRatio="none" aria-hidden="true">
        <rect class="reached" width={reached} height="1" />
        <rect class="waiting" x={reached} width={waiting} height="1" />
        <rect class="lost" x={reached + waiting} width={lost} height="1" />
      </svg>
      <b>{number(reached)}</b>{" "}
      {waiting > 0 && <span class="small waiting">{t("web/path-waiting", { n: waiting })}</span>}{" "}
      {lost > 0 && <span class="small lost">{t("web/path-lost", { n: lost })}</span>}
    </>
  );
}

function Months({ months }: { months: PathMonthJson[] }) {
  const longName = (month: PathMonthJson | undefined) =>
    monthName(month?.month ?? "", { month: "long", year: "numeric" });
  const covered = months.filter((month) => month.meetings).length;

  return (
    <>
      <p>
        {t("web/path-months", {
          n: covered,
          all: months.length,
          from: longName(months[0]),
          to: longName(months.at(-1)),
        })}
      </p>
      <ol class="months">
        {months.slice(-maxMonths).map((month) => (
          <li key={month.month} class={month.meetings ? "covered" : undefined}>
            <span aria-hidden="true">
              {monthName(month.month ?? "", { month: "short" })} <b class="d-block">{month.meetings ?? "–"}</b>
            </span>
            <span class="visually-hidden">
              {t("web/path-month-meetings", { month: longName(month), n: month.meetings ?? 0 })}
            </span>
          </li>
        ))}
      </ol>
    </>
  );
}
