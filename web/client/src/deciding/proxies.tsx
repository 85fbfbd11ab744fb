// A member who is away appoints a proxy, reads who it is and who recorded it, and can end it.
import { useState } from "preact/hooks";
import { tell } from "../api";
import type { LapsedProxyJson } from "../gen/tavolo/api/v1/record_pb";
import type { ProxyJson } from "../gen/tavolo/event/v1/decision_pb";
import { Act, Trouble, useDoing } from "../meeting/doing";
import { announce } from "../parts/announce";
import { Check, Form, Select } from "../parts/form";
import { named, someone } from "../parts/people";
import { t } from "../words";
import { type Desk, of, planned, recorderOf } from "./desk";

export function Given({ desk, proxy }: { desk: Desk; proxy: ProxyJson }) {
  const doing = useDoing(),
    participant = desk.mine ?? "",
    who = named(desk.all, proxy.to);
  return (
    <div class="notice">
      <p>
        {proxy.enteredBy === participant
          ? t("web/vote-proxy-own", { who })
          : t("web/vote-proxy-given", { who, by: recorderOf(desk, proxy) })}
      </p>
      <Act
        busy={doing.busy}
        onClick={() => void doing.tell("DecisionService/TakeBackProxy", { ...of(desk), participant })}
      >
        {t("web/vote-proxy-end")}
      </Act>
      <Trouble of={doing} all={desk.all} />
    </div>
  );
}

export function Lapsed({ desk, proxy }: { desk: Desk; proxy: LapsedProxyJson }) {
  const isOpen = desk.d.phase === "DECISION_PHASE_OPEN";
  const isHere = desk.seats.some((s) => s.present && s.participant === desk.mine);
  const isElector = !isOpen || desk.d.electors?.some((e) => e.participant === desk.mine);
  const who = named(desk.all, proxy.holder);
  return (
    <div class="notice care">
      <p>{t(proxy.holderLeftGroup ? "web/vote-proxy-left" : "web/vote-proxy-lapsed", { who })}</p>
      {isOpen && proxy.holderLeftGroup && <p>{t("web/vote-proxy-cast")}</p>}
      {!isHere && isElector && <Give desk={desk} />}
    </div>
  );
}

// Give offers the people present who vote for themselves.
export function Give({ desk }: { desk: Desk }) {
  const [open, setOpen] = useState(false),
    [to, setTo] = useState(""),
    [instructed, setInstructed] = useState(false);
  const gave = new Set((planned(desk.d).electors ?? []).filter((e) => e.proxy).map((e) => e.participant));
  const there = desk.seats.filter((s) => s.present && s.participant !== desk.mine && !gave.has(s.participant));
  if (there.length === 0) return null;
  if (!open) return <Act onClick={() => setOpen(true)}>{t("web/proxy-give")}</Act>;
  const send = async () => {
    await tell("DecisionService/GiveProxy", { ...of(desk), participant: desk.mine ?? "", to, instructed });
    setOpen(false);
    announce({ key: "web/proxy-gave" });
  };
  return (
    <Form
      label={t("web/proxy-give")}
      action={t("web/proxy-give-send")}
      cancel={() => setOpen(false)}
      check={() => (to ? {} : { "proxy-holder": { key: "web/proxy-give-lacks" } })}
      send={send}
    >
      <p>{t("web/proxy-give-what")}</p>
      <Select
        id="proxy-holder"
        label={t("web/proxy-give-who")}
        value={to}
        set={setTo}
        options={someone(there, "web/room-choose")}
      />
      <Check id="proxy-instructed" label={t("web/proxy-give-told")} value={instructed} set={setInstructed} />
    </Form>
  );
}
