// Minutes that somebody contests: what they say is wrong and what is proposed stand side by side. Only whoever contests ends it.
import { useState } from "preact/hooks";
import type { OpenDisputeViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Act, Trouble, useDoing } from "../meeting/doing";
import { Field, Form } from "../parts/form";
import { named } from "../parts/people";
import { OwnReaders } from "../parts/ownreaders";
import { type Key, t } from "../words";
import { type Desk, of } from "./desk";

// Contest is what the person here can do about minutes that are wrong: contest them, or propose how to settle it. Their own dispute stands beside the result (ownvote.tsx).
export function Contest({ desk }: { desk: Desk }) {
  const open = desk.d.openDisputes ?? [], own = open.find((x) => x.by === desk.mine), others = open.filter((x) => x !== own);
  return (
    <>
      {desk.facilitates && others.map((x) => <Says key={x.by} desk={desk} id={`settle-${x.by}`} opens={t("web/settle-of", { who: named(desk.all, x.by) })} label="web/settle" what="web/settle-how" hint="web/settle-hint" lacks="web/lacks-settled" action="web/settle-save" alwaysQuoted
        send={(text) => ["DecisionService/SettleDispute", { ...of(desk), by: desk.mine ?? "", text, contestedBy: x.by ?? "" }]} />)}
      {!own && desk.takesPart && (
        <Says desk={desk} id="contest" opens={t("web/contest-minutes")} label="web/contest-minutes" what="web/contest-what" hint="web/contest-hint" lacks="web/lacks-wrong" action="web/contest-save"
          send={(text) => ["DecisionService/ContestMinutes", { ...of(desk), by: desk.mine ?? "", text }]} />
      )}
    </>
  );
}

// Own: whoever contests agrees, says what is still wrong, or takes it back. Nobody else can.
export function Own({ desk, own }: { desk: Desk; own: OpenDisputeViewJson }) {
  const doing = useDoing(), by = desk.mine ?? "", waits = own.proposedAt && !own.declined;
  return (
    <>
      <p class="note d-block">{t(waits ? "web/dispute-your-answer" : own.ballot ? "web/claim-waits" : "web/dispute-yours")}</p>
      {waits && own.ballot && <p class="note d-block">{t("web/claim-agree-words")}</p>}
      {waits && <div class="acts"><Act look="main" busy={doing.busy} onClick={() => void doing.tell("DecisionService/AnswerSettlement", { ...of(desk), by, agreed: true })}>{t("web/dispute-agree")}</Act></div>}
      {waits && <Says desk={desk} id="decline" opens={t("web/dispute-decline")} label="web/dispute-decline" what="web/dispute-still" hint="web/contest-hint" lacks="web/lacks-wrong" action="web/dispute-send"
        send={(text) => ["DecisionService/AnswerSettlement", { ...of(desk), by, text }]} />}
      <div class="acts"><Act look="small" busy={doing.busy} onClick={() => void doing.tell("DecisionService/WithdrawDispute", { ...of(desk), by })}>{t("web/dispute-withdraw")}</Act></div>
      <Trouble of={doing} all={desk.all} />
    </>
  );
}

type Words = { clear: string };
type Command = "DecisionService/SettleDispute" | "DecisionService/ContestMinutes" | "DecisionService/AnswerSettlement";

// Says is a button that opens a few lines to write, and sends them.
// A settlement is alwaysQuoted: the group reads it even if its writer keeps her words out of the minutes.
function Says({ desk, id: own, opens, label, what, hint, lacks, action, alwaysQuoted, send }: {
  desk: Desk; id: string; opens: string; label: Key; what: Key; hint: Key; lacks: Key; action: Key; alwaysQuoted?: boolean; send: (text: Words) => [Command, { workspace: string; decision: string; by: string }];
}) {
  const [open, setOpen] = useState(false), [text, set] = useState(""), doing = useDoing(), id = `${own}-${desk.id.split(":").at(-1)}`;
  const save = async () => {
    const [command, request] = send({ clear: text.trim() });
    if (await doing.tell(command, request)) { set(""); setOpen(false); }
  };
  return (
    <>
      <div class="acts"><Act look="small" expanded={open} onClick={() => setOpen(!open)}>{opens}</Act></div>
      {open && (
        <Form check={() => text.trim() ? {} : { [id]: { key: lacks } }} send={save} action={t(action)} cancel={() => setOpen(false)} label={t(label)}>
          <Field id={id} lines={3} max={4000} label={t(what)} hint={t(hint)} value={text} set={set} />
          <Trouble of={doing} all={desk.all} />
          <OwnReaders named line="web/who-reads-dispute" unquoted={alwaysQuoted ? undefined : "web/who-reads-dispute-unquoted"} />
        </Form>
      )}
    </>
  );
}
