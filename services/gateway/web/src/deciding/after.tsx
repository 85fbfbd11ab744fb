// After the vote: what became of the decision, told by those who carry it out or facilitate, and minutes that somebody contests.
import { useId, useState } from "preact/hooks";
import type { ActKindJson } from "../gen/tavolo/event/v1/decision_pb";
import { Act, Trouble, useDoing } from "../meeting/doing";
import { Acts } from "../parts/acts";
import { Choice, Field, Form, Select } from "../parts/form";
import { isAdopted } from "../parts/outcomelabel";
import { type Key, t } from "../words";
import { DecisionTasks } from "./decisiontasks";
import { type Desk, of } from "./desk";
import { Contest } from "./dispute";
import { RequestLinks } from "./requestlinks";
import { Seen } from "./seen";
import { someone } from "./someone";

// Objections are told above, each with what became of it; why the group set one aside stands here.
const told = ["ACT_KIND_OBJECTION_RAISED", "ACT_KIND_OBJECTION_INTEGRATED", "ACT_KIND_OBJECTION_WITHDRAWN"];

export function After({ desk }: { desk: Desk }) {
  const { d } = desk, implements_ = desk.takesPart && d.charter?.implementer === desk.mine || desk.takesPart && (d.acts ?? []).some((a) => a.act?.kind === "ACT_KIND_IMPLEMENTATION_DUE" && a.act.owner === desk.mine);
  const acts = (d.acts ?? []).filter((a) => !told.includes(String(a.act?.kind)));
  return (
    <div class="after">
      <RequestLinks desk={desk} />
      <DecisionTasks desk={desk} />
      {acts.length > 0 && <Acts d={{ ...d, acts }} all={desk.all} />}
      <Seen desk={desk} />
      {(desk.facilitates || implements_ && isAdopted(d.summary)) && <Tell desk={desk} />}
      {d.phase === "DECISION_PHASE_CLOSED" && <Contest desk={desk} />}
    </div>
  );
}

type Kind = Extract<ActKindJson, string>;
const byImplementer: [Kind, Key][] = [["ACT_KIND_IMPLEMENTED", "web/act-implemented"], ["ACT_KIND_IMPLEMENTATION_EXPLAINED", "web/act-explained"]];
const byFacilitator: [Kind, Key][] = [
  ["ACT_KIND_IMPLEMENTATION_DUE", "web/act-due-by"], ...byImplementer, ["ACT_KIND_IMPLEMENTATION_SEEN", "web/act-seen"], ["ACT_KIND_IMPLEMENTATION_REFUSED", "web/act-refused"], ["ACT_KIND_FINAL_ACT", "followed/yes"], ["ACT_KIND_REVERSED", "web/act-reversed"],
];
const needsReason: Kind[] = ["ACT_KIND_IMPLEMENTATION_EXPLAINED", "ACT_KIND_IMPLEMENTATION_REFUSED", "ACT_KIND_REVERSED"];

// isOffered leaves out what has another place: who does it and by when is a task, and an answer has the request's page.
function isOffered(kind: Kind, { summary }: Desk["d"]): boolean {
  if (kind === "ACT_KIND_IMPLEMENTATION_DUE") return summary?.kind !== "decision" && !/unsent|waiting/.test(summary?.label ?? ""); // a day that others have promised
  if (kind === "ACT_KIND_FINAL_ACT") return Boolean(summary?.outside?.heard && !summary.outside.followed);
  if (kind === "ACT_KIND_IMPLEMENTED") return !summary?.request || summary.request.answer === "yes" || summary.request.answer === "in_part";
  return kind !== "ACT_KIND_IMPLEMENTATION_SEEN" || summary?.label === "done";
}

// Tell records what became of a decision. Whoever carries it out says what is done or why it is late; the rest is for who facilitates.
function Tell({ desk }: { desk: Desk }) {
  const [open, setOpen] = useState(false), id = useId();
  return (
    <>
      <div class="acts"><Act expanded={open} controls={id} onClick={() => setOpen(!open)}>{t("web/tell")}</Act></div>
      <div id={id} hidden={!open}>{open && <TellForm desk={desk} done={() => setOpen(false)} />}</div>
    </>
  );
}

function TellForm({ desk, done }: { desk: Desk; done: () => void }) {
  const [kind, setKind] = useState<Kind | undefined>(undefined), [reason, setReason] = useState(""), [who, setWho] = useState(desk.d.charter?.implementer ?? ""), [due, setDue] = useState(desk.d.charter?.due ?? "");
  const doing = useDoing(), roll = [...desk.all.values()], key = desk.id.split(":").at(-1);
  const ids = { kind: `act-kind-${key}`, who: `act-who-${key}`, due: `act-due-${key}`, reason: `act-reason-${key}` };
  const kinds = (desk.facilitates ? byFacilitator : byImplementer).filter(([k]) => isOffered(k, desk.d));
  const check = () => {
    if (!kind) return { [ids.kind]: { key: "web/lacks-act" as Key } };
    if (kind === "ACT_KIND_IMPLEMENTATION_DUE" && !due) return { [ids.due]: { key: "web/lacks-due" as Key } };
    if ((kind === "ACT_KIND_REVERSED" || kind === "ACT_KIND_IMPLEMENTATION_SEEN") && !who) return { [ids.who]: { key: "web/lacks-who" as Key } };
    if (needsReason.includes(kind) && !reason.trim()) return { [ids.reason]: { key: "web/lacks-reason" as Key } };
    return {};
  };
  const save = async () => {
    if (!kind) return;
    const by = kind === "ACT_KIND_IMPLEMENTATION_DUE" || who === electorate ? {} : desk.facilitates && who ? { by: who } : desk.mine ? { by: desk.mine } : {};
    const act = {
      kind, ...by, ...(kind === "ACT_KIND_IMPLEMENTATION_DUE" ? { due } : {}),
      ...(kind === "ACT_KIND_FINAL_ACT" ? { sameAsOutcome: true } : {}), ...(kind === "ACT_KIND_REVERSED" && who === electorate ? { byElectorate: true } : {}),
    };
    if (await doing.tell("DecisionService/RecordAct", { ...of(desk), act, ...(reason.trim() ? { reason: { clear: reason.trim() } } : {}) })) done();
  };
  return (
    <Form check={check} send={save} action={t("web/tell-save")} cancel={done} label={t("web/tell")}>
      <Choice id={ids.kind} label={t("web/tell-what")} value={kind} set={(k) => { setKind(k as Kind); if (k === "ACT_KIND_IMPLEMENTATION_SEEN") setWho(""); }} options={kinds.map(([value, label]) => ({ value, label: t(label) }))} />
      {kind && kind !== "ACT_KIND_IMPLEMENTATION_DUE" && desk.facilitates && <Select id={ids.who} label={t(kind === "ACT_KIND_IMPLEMENTATION_SEEN" ? "web/seen-who" : "web/tell-who")} value={who} set={setWho} options={kind === "ACT_KIND_REVERSED" ? [...someone(roll, "web/room-choose"), { value: electorate, label: t("web/same-electorate") }] : someone(roll, "web/not-fixed")} />}
      {kind === "ACT_KIND_IMPLEMENTATION_DUE" && <Field id={ids.due} type="date" label={t("web/plan-due")} value={due} set={setDue} />}
      {kind && <Field id={ids.reason} lines={3} max={4000} label={t(needsReason.includes(kind) ? "web/tell-reason" : "web/tell-reason-may")} value={reason} set={setReason} />}
      <Trouble of={doing} all={desk.all} />
    </Form>
  );
}

const electorate = "electorate";
