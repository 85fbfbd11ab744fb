// Who is asked, and what each can do: the electorate as it is foreseen. Proxies, weights and mandates are there for who needs them.
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Check, Choice, Field, Select } from "../parts/form";
import { Many } from "../parts/many";
import { type People as Names, called, named, someone } from "../parts/people";
import { type Key, t } from "../words";
import { type Chair, type Part, type Plan, partOf } from "./plan";

const parts: [Part, Key][] = [
  ["votes", "web/part-votes"], ["vetoes", "web/part-vetoes"], ["advises", "web/part-advises"], ["informed", "web/part-informed"], ["recused", "web/part-recused"], ["out", "web/part-out"],
];

interface PeopleProps {
  plan: Plan; set: (by: Partial<Plan>) => void; roll: ParticipantViewJson[]; all: Names;
  // The person here. No proxy goes to them: the person who writes it down does not gain by it.
  mine: string | undefined;
}

export function People({ plan, set, roll, all, mine }: PeopleProps) {
  const there = roll.filter((p) => p.present), away = roll.filter((p) => !p.present), shown = plan.who === "room" ? there : roll;
  const gives = away.filter((p) => plan.chairs[p.participant ?? ""]?.proxy !== undefined);
  const change = (who: string, by: Partial<Chair>) => set({ chairs: { ...plan.chairs, [who]: { ...plan.chairs[who], ...by } } });
  return (
    <>
      <Choice id="plan-who" label={t("web/plan-who")} value={plan.who} set={(who) => set({ who: who as Plan["who"] })} options={[
        { value: "room", label: t("web/who-room", { n: there.length }), hint: t("web/who-room-what") }, { value: "enrolled", label: t("web/who-enrolled", { n: roll.length }), hint: t("web/who-enrolled-what") },
        { value: "listed", label: t("web/who-listed"), hint: t("web/who-listed-what") },
      ]} />
      <Many all={shown} name={called} first={24}>{(some) => some.map((p) => <One key={p.participant} plan={plan} p={p} all={all} change={change} />)}</Many>
      {away.length > 0 && (
        <details class="fold" open={gives.length > 0}>
          <summary>{t("web/proxies")}</summary>
          <p>{t("web/proxies-what")}</p>
          {gives.map((p) => <Proxy key={p.participant} plan={plan} p={p} there={there.filter((o) => o.participant !== mine)} all={all} change={change} />)}
          <Select id="proxy-add" label={t("web/proxy-add")} value="" set={(who) => { if (who) change(who, { proxy: "" }); }} options={someone(away.filter((p) => !gives.includes(p)), "web/proxy-add-none")} />
        </details>
      )}
      <details class="fold">
        <summary>{t("web/weights")}</summary>
        <p>{t("web/weights-what")}</p>
        <Many all={shown.filter((p) => ["votes", "vetoes"].includes(partOf(plan, p)))} name={called}>{(some) => some.map((p) => {
          const who = p.participant ?? "", chair = plan.chairs[who] ?? {};
          return (
            <fieldset key={who} class="roll inline">
              <legend>{named(all, who)}</legend>
              <Field id={`weight-${who}`} type="number" label={t("web/weight-of")} value={String(chair.weight ?? 1)} set={(n) => change(who, { weight: Math.max(1, Math.floor(Number(n)) || 1) })} />
              <Field id={`mandate-${who}`} label={t("web/mandate-of")} value={chair.mandate ?? ""} max={64} set={(mandate) => change(who, { mandate })} />
            </fieldset>
          );
        })}</Many>
      </details>
    </>
  );
}

interface OneProps { plan: Plan; p: ParticipantViewJson; all: Names; change: (who: string, by: Partial<Chair>) => void }

function One({ plan, p, all, change }: OneProps) {
  const who = p.participant ?? "", holds = plan.rule === "advisory" && who === plan.holder;
  if (holds) return <p class="seat"><span class="who">{named(all, who)}</span> <span>{t("web/part-holder")}</span></p>;
  const offered = plan.rule === "advisory" ? parts.filter(([part]) => part !== "votes" && part !== "vetoes" && part !== "recused") : parts;
  const options = offered.map(([value, key]) => ({ value: value as string, label: t(key) }));
  return <Select id={`part-${who}`} label={named(all, who)} value={partOf(plan, p)} set={(part) => change(who, { part: part as Part })} options={options} />;
}

function Proxy({ plan, p, there, all, change }: OneProps & { there: ParticipantViewJson[] }) {
  const who = p.participant ?? "", chair = plan.chairs[who] ?? {};
  return (
    <fieldset class="roll">
      <legend>{named(all, who)}</legend>
      <Select id={`proxy-${who}`} label={t("web/proxy-to")} value={chair.proxy ?? ""} set={(proxy) => change(who, { proxy })} options={someone(there, "web/nobody")} />
      {chair.proxy && <Check id={`instructed-${who}`} label={t("web/proxy-told")} value={chair.instructed ?? false} set={(instructed) => change(who, { instructed })} />}
    </fieldset>
  );
}
