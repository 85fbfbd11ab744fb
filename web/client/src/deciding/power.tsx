// The power panel: what each side and each seat can do under a rule, before anyone votes, in words and as one picture with the same figures as a table;
// and other rules under which the users could matter more. The figures come from the gateway, exact; here they are only said.
import { useEffect, useId, useState } from "preact/hooks";
import { ask, useAsked } from "../api";
import type { PowerResponseJson, SeatPowerJson } from "../gen/tavolo/api/v1/roles_pb";
import type { ElectorJson, RuleJson } from "../gen/tavolo/event/v1/decision_pb";
import { Act } from "../meeting/doing";
import { runs } from "../me";
import { Heading } from "../parts/heading";
import { Loading, Problem } from "../parts/screen";
import { Cell, Head, Row, Table } from "../parts/table";
import { tone } from "../parts/tone";
import { Spoken } from "../parts/voice";
import { type Key, constituency, t } from "../words";
import { type Desk, inRounds, knowsVotersSides, votes } from "./desk";
import { type Hundred, gain, hundredOf, inHundred, width } from "./hundred";
import { firstPlan, withRule } from "./plan";
import { ruleNames } from "./rulenames";

// PowerOf is the panel of a decision that is posed. Only facilitators get it, because it follows from people's sides.
export function PowerOf({ desk }: { desk: Desk }) {
  const electors = desk.d.plannedElectors ?? [], rule = desk.d.charter?.rule;
  return rule && electors.length > 0 && runs(desk.workspace, desk.initiative) ? <PowerPanel rule={rule} electors={electors} /> : null;
}

const pause = 400; // milliseconds without a change before the gateway is asked

function useSteady<T>(value: T, key: string): { value: T; key: string } {
  const [steady, set] = useState({ value, key });
  useEffect(() => {
    if (key === steady.key) return;
    const later = setTimeout(() => set({ value, key }), pause);
    return () => clearTimeout(later);
  }, [key]);
  return steady;
}

export function PowerPanel({ rule, electors, use }: { rule: RuleJson; electors: ElectorJson[]; use?: (rule: RuleJson, kind: string) => void }) {
  const title = useId(), now = useSteady({ rule, electors }, JSON.stringify([rule, electors]));
  const asked = useAsked(now.key, (signal) => ask("RoleService/Power", { ...now.value, once: true }, signal));
  return (
    <div class="power" role="group" aria-labelledby={title}>
      <Heading id={title}>{t("web/power-title")}</Heading>
      {asked.problem ? <Problem asked={asked} /> : !asked.data ? <Loading /> : <Panel of={asked.data} rule={now.value.rule} electors={now.value.electors} use={use} />}
    </div>
  );
}

interface Side { name: string; who: string; voters: number; alone: Hundred | undefined; among: Hundred | undefined; stops: boolean; decides: boolean }

// sidesIn gives the sides to show, of those that have a vote: the users first, the wider circle only where it is wider, then every other constituency.
function sidesIn(groups: SeatPowerJson[]): Side[] {
  const of = (who: string) => groups.find((g) => g.who === who), strict = of("users:strict"), broad = of("users:broad");
  const shown = [strict, broad && broad.voters !== strict?.voters ? broad : undefined, ...groups.filter((g) => g.who?.startsWith("constituency:") && (g.who !== "constituency:user" || g.voters !== strict?.voters))];
  return shown.filter((g) => g !== undefined && (g.voters ?? 0) > 0).map((g) => g!).map((g) => ({
    who: g.who ?? "", voters: g.voters ?? 0, alone: hundredOf(g.power), among: hundredOf(g.powerAmongBlocs), stops: hundredOf(g.prevent) === "always", decides: hundredOf(g.initiate) === "always",
    name: g.who === "users:strict" ? t("web/users-strict") : g.who === "users:broad" ? t("web/users-broad") : constituency(g.who?.slice(13)),
  }));
}

function Panel({ of, rule, electors, use }: { of: PowerResponseJson; rule: RuleJson; electors: ElectorJson[]; use: ((rule: RuleJson, kind: string) => void) | undefined }) {
  const groups = of.groups ?? [], sides = sidesIn(groups), users = sides.find((s) => s.who === "users:strict"), all = electors.filter(votes).length;
  const never = users ? users.alone === "never" : rule.method === "METHOD_SOLE" || knowsVotersSides(electors);
  const onlyTogether = users && !never && users.among === "never";
  return (
    <>
      {users && <p class="power-says">{usersSay(users, sides, all, rule, electors)}</p>}
      {never && <div class="notice bad"><p><strong>{t("web/power-warning")}</strong> <Spoken>{t(users ? "web/power-never-what" : rule.method === "METHOD_SOLE" ? "web/power-advice-what" : "web/power-no-users")}</Spoken></p></div>}
      {onlyTogether && <div class="notice"><p><Spoken>{t("web/power-blocs-warning")}</Spoken></p></div>}
      {sides.length > 0 && !eachCanStop(rule) && <Picture sides={sides} />}
      {!eachCanStop(rule) && <Seats seats={of.seats ?? []} electors={electors} />}
      {(of.proposals ?? []).length > 0 && (
        <>
          <Heading down={2} class="h6">{t("web/power-others")}</Heading>
          <ul class="lines proposals">
            {(of.proposals ?? []).map((p) => {
              const h = hundredOf(p.power), among = hundredOf(p.powerAmongBlocs);
              return (
                <li key={p.kind}>
                  <span><strong>{t(kinds[p.kind ?? ""] ?? "web/rule-written")}</strong></span>
                  <span class="d-block">{t(when[gain(p.power, groups.find((g) => g.who === "users:strict")?.power)])}</span>
                  {eachCanStop(p.rule ?? {})
                    ? <span class="under">{t("web/power-stops")} {t("web/power-each-stops")}</span>
                    : <span class="under">{t("web/power-would", { n: inHundred(h) })} {among === "never" ? t("web/power-would-not") : t("web/power-would-blocs", { n: inHundred(among) })}</span>}
                  {use && <Act onClick={() => use(p.rule ?? {}, p.kind ?? "")}>{t("web/power-use")} <span class="visually-hidden">{t(kinds[p.kind ?? ""] ?? "web/rule-written")}</span></Act>}
                </li>
              );
            })}
          </ul>
        </>
      )}
    </>
  );
}

const eachCanStop = (rule: RuleJson): boolean => inRounds(rule) || rule.method === "METHOD_UNANIMITY";

// when says in which case a proposal gives the users more. Once the others vote as one it always does: that is why it is proposed.
const when: Record<ReturnType<typeof gain>, Key> = { more: "web/power-more", same: "web/power-more-same", less: "web/power-more-blocs" };

const kinds: Record<string, Key> = {
  double_majority: "web/rule-double", consent: "web/rule-consent", unanimity: "web/rule-unanimity", users_veto: "web/rule-ours", users_decide: "web/rule-users", two_thirds: "web/rule-qualified",
  simple_majority: "web/rule-simple", one_person_one_vote: "web/rule-one-vote",
};

// usersSay says the power of the users as a sentence, such as: 3 of 15, simple majority: together they change the result in 61 possible votes of 100, and
// in none if everybody else votes as one.
function usersSay(u: Side, sides: Side[], all: number, rule: RuleJson, electors: ElectorJson[]): string {
  const name = t(ruleNames[withRule(firstPlan, rule, electors).rule]);
  const others = sides.filter((s) => s.who.startsWith("constituency:") && s.who !== "constituency:user"), only = others.length === 1 ? others[0] : undefined;
  const says = [t("web/power-who", { n: u.voters, all, rule: name })];
  // How seldom a vote changes a random result says nothing where each person can stop the proposal.
  if (eachCanStop(rule)) return [...says, t("web/power-stops"), t("web/power-each-stops")].join(" ");
  if (u.alone === "never") says.push(t("web/power-never"));
  else if (u.alone === "always") says.push(t("web/power-always"));
  else says.push(t("web/power-change", { n: inHundred(u.alone) }));
  if (u.alone !== "never" && u.alone !== "always" && u.among !== undefined && all > u.voters) {
    const args = { n: inHundred(u.among), who: only ? t("web/power-side", { n: only.voters, who: only.name.toLowerCase() }) : t("web/power-the-others") };
    says.push(t(u.among === "never" ? "web/power-blocs-never" : u.among === "always" ? "web/power-blocs-always" : "web/power-blocs", args));
  }
  if (u.stops && u.alone !== "always") says.push(t("web/power-stops"));
  if (u.decides && u.alone !== "always") says.push(t("web/power-decides"));
  return says.join(" ");
}

// colour is that of a side's constituency.
const colour = (who: string): string => tone(who.startsWith("users:") ? "user" : who.slice(13));

// Picture is a table with bars, out of 100 possible votes: when all others choose for themselves, and when each other side votes as one.
function Picture({ sides }: { sides: Side[] }) {
  const columns = [t("web/power-side-title"), t("web/power-alone"), t("web/power-among")];
  const can = (s: Side) => [s.stops && t("web/power-can-stop"), s.decides && t("web/power-can-decide")].filter(Boolean).join(" ");
  return (
    <div class="power-picture">
      <Table caption={t("web/power-caption")} columns={columns}>
        {sides.map((s) => (
          <Row key={s.who}>
            <Head>
              {s.name} <span class="n">{t("web/power-votes-n", { n: s.voters })}</span>
              {can(s) && <span class="note d-block">{can(s)}</span>}
            </Head>
            {[s.alone, s.among].map((power, i) => (
              <Cell key={i} of={columns[i + 1]!}>
                <svg width="64" height="12" viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true" focusable="false"><rect fill="#c5cdd6" width="100" height="8" /><rect fill={colour(s.who)} width={width(power)} height="8" /></svg>{" "}
                {inHundred(power)}
              </Cell>
            ))}
          </Row>
        ))}
      </Table>
    </div>
  );
}

// Seats says the power of single people; those who sit for the same and can do the same are one line.
function Seats({ seats, electors }: { seats: SeatPowerJson[]; electors: ElectorJson[] }) {
  const lines = new Map<string, { of: string; power: Hundred | undefined; n: number }>();
  const side = new Map(electors.map((e) => [e.participant, e.constituency]));
  for (const s of seats.filter((s) => (s.voters ?? 0) > 0)) {
    const { power } = seats[(s.sameAs ?? 0) - 1] ?? s, of = constituency(side.get(s.who)), key = `${of} ${power}`;
    lines.set(key, { of, power: hundredOf(power), n: (lines.get(key)?.n ?? 0) + 1 });
  }
  if (lines.size === 0) return null;
  const columns = [t("web/power-seat"), t("web/people"), t("web/power-alone-seat")];
  return (
    <details class="fold">
      <summary>{t("web/power-seats")}</summary>
      <Table caption={t("web/power-seats-caption")} columns={columns}>
        {[...lines].map(([key, l]) => <Row key={key}><Head>{l.of}</Head><Cell of={columns[1]!}>{l.n}</Cell><Cell of={columns[2]!}>{inHundred(l.power)}</Cell></Row>)}
      </Table>
    </details>
  );
}
