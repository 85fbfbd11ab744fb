// One agenda item while it is prepared: its words and those before, who proposed it, how long it may take, and its documents.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { tell } from "../api";
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { ItemPurposeJson } from "../gen/tavolo/event/v1/item_pb";
import { FieldNames, textOf } from "../marks/fields";
import { announce } from "../parts/announce";
import { Button, Field, Form, type Problems, Refused, Select, SendButton, useSending } from "../parts/form";
import { Phase } from "../parts/badges";
import { named } from "../parts/people";
import { titleOf } from "../parts/summary";
import { OwnReaders } from "../parts/ownreaders";
import { day, label, t } from "../words";
import { Fold } from "./fold";
import { Proposer } from "./proposer";
import type { Table } from "./table";

export const minutesWrong = (id: string, minutes: string): Problems => Number(minutes) >= 0 && Number(minutes) <= 1440 ? {} : { [id]: { key: "web/minutes-wrong" } };

// About is the row of an item. `step` is always seen; the children and all other actions come with one tap.
export function About({ item, table, step, children }: { item: ItemViewJson; table: Table; step?: ComponentChildren; children?: ComponentChildren }) {
  const [open, setOpen] = useState(false), title = titleOf(item), written = (item.contributions ?? []).filter((c) => c.beforehand && c.text).length;
  const facts = [
    label("item_purpose", item.purpose), (table.mine || table.facilitates) && table.all.has(item.proposedBy ?? "") && t("web/proposed-by", { who: named(table.all, item.proposedBy) }), item.minutes && t("web/minutes-n", { n: item.minutes }),
    written > 0 && t("web/item-written", { n: written }),
  ].filter(Boolean);
  return (
    <>
      <div class="item-head">
        <div>
          <h3 class="item-title">{title}{item.phase === "ITEM_PHASE_REFUSED" && <>{" "}<Phase phase={item.phase} /></>}</h3>
          {facts.length > 0 && <p class="under">{facts.join(" · ")}</p>}
        </div>
        <Button look="small" expanded={open} name={t("web/item-more-of", { title })} onClick={() => setOpen(!open)}>{t("web/room-more")}</Button>
      </div>
      {item.reason && (open || item.phase === "ITEM_PHASE_REFUSED") && <p>{t("web/reason-was")} <q class="text">{item.reason}</q></p>}
      <Documents item={item} table={table} removes={open} />
      {open && <Before item={item} />}
      {(step || open) && (
        <div class="item-acts">
          {step}
          {open && children}
          {open && table.facilitates && <Change item={item} table={table} />}
          {open && table.takesPart && <Link item={item} table={table} />}
          {open && item.proposedBy && (table.all.get(item.proposedBy)?.mergedInto || item.proposedBy) === table.mine && item.phase !== "ITEM_PHASE_REFUSED" && <Withdraw item={item} table={table} />}
        </div>
      )}
    </>
  );
}

// Before are the words that an item had: the first are those of who proposed it.
function Before({ item }: { item: ItemViewJson }) {
  const before = item.wordings ?? [];
  if (before.length === 0) return null;
  return (
    <details class="more">
      <summary>{t("web/wordings", { n: before.length })}</summary>
      <ol class="lines">
        {before.map((w, i) => <li key={i}><q class="text">{w.title}</q><span class="under">{i === 0 && t("web/wording-first")} {w.until && t("web/wording-until", { day: day(w.until) })}</span></li>)}
      </ol>
    </details>
  );
}

// isWeb lets only addresses of the web become links: another kind could run something here.
const isWeb = (url: string): boolean => {
  try {
    return ["http:", "https:"].includes(new URL(url).protocol);
  } catch {
    return false;
  }
};

function Documents({ item, table, removes }: { item: ItemViewJson; table: Table; removes: boolean }) {
  const list = item.attachments ?? [], sending = useSending();
  if (list.length === 0) return null;
  const away = (number: number, title: string) => void sending.send(async () => {
    await tell("ItemService/RemoveAttachment", { workspace: table.workspace, item: item.id ?? "", number });
    announce({ key: "web/document-away", with: { title } });
  });
  return (
    <>
      <ul class="lines documents">
        {list.map((a) => (
          <li key={a.number} class="with-button">
            <div>
              {isWeb(a.url ?? "") ? <a href={a.url ?? ""} target="_blank" rel="noopener noreferrer">{a.title || a.url}</a> : a.title}
              <span class="note">{t("web/other-tab")}</span>
              {a.by && <span class="under d-block">{t("web/linked-by", { who: named(table.all, a.by) })}</span>}
            </div>
            {removes && table.facilitates && <Button look="away" name={t("web/document-remove-of", { title: a.title ?? "" })} onClick={() => away(a.number ?? 0, a.title ?? "")}>{t("web/document-remove")}</Button>}
          </li>
        ))}
      </ul>
      <Refused sending={sending} />
    </>
  );
}

const purposes = ["ITEM_PURPOSE_DECIDE", "ITEM_PURPOSE_ADVISE", "ITEM_PURPOSE_TELL"] as const;

interface WordsProps {
  id: string;
  title: string;
  setTitle: (v: string) => void;
  minutes: string;
  setMinutes: (v: string) => void;
  // What is asked of people, so that they know it beforehand. Empty: not said.
  purpose: string;
  setPurpose: (v: string) => void;
  // Purpose and minutes are in a fold.
  folded?: boolean;
}

export function Words({ id, title, setTitle, minutes, setMinutes, purpose, setPurpose, folded = false }: WordsProps) {
  const optional = (
    <>
      <Select id={`${id}-purpose`} label={t("web/item-purpose")} value={purpose} set={setPurpose} options={[{ value: "", label: t("web/item-purpose-unsaid") }, ...purposes.map((p) => ({ value: p, label: label("item_purpose", p) ?? "" }))]} />
      <Field id={`${id}-minutes`} type="number" label={t("web/item-minutes")} hint={t("web/item-minutes-hint")} value={minutes} set={setMinutes} />
    </>
  );
  return (
    <>
      <Field id={`${id}-title`} label={t("web/item-title")} hint={t("web/item-title-hint")} value={title} set={setTitle} lines={2} max={400} />
      <FieldNames field={`${id}-title`} text={title} />
      {folded ? <details class="more"><summary>{t("web/item-optional")}</summary>{optional}</details> : optional}
    </>
  );
}

function Change({ item, table }: { item: ItemViewJson; table: Table }) {
  return (
    <Fold id={`change-${item.id}`} label={t("web/change")} name={t("web/change-of", { title: item.title ?? "" })}>
      {(close) => <ChangeForm table={table} item={item} close={close} />}
    </Fold>
  );
}

export function ChangeForm({ table, item, close }: { table: Pick<Table, "workspace" | "initiative" | "session" | "all">; item: ItemViewJson; close: () => void }) {
  const [title, setTitle] = useState(item.title ?? ""), [purpose, setPurpose] = useState<string>(purposes.find((p) => p === item.purpose) ?? ""), [minutes, setMinutes] = useState(item.minutes ? String(item.minutes) : ""), id = `changed-${item.id}`;
  const [proposedBy, setProposedBy] = useState(item.proposedBy ?? ""), { workspace, session } = table;
  const check = (): Problems => ({ ...!title.trim() && { [`${id}-title`]: { key: "web/item-missing" } as const }, ...minutesWrong(`${id}-minutes`, minutes) });
  const send = async () => {
    await tell("ItemService/DescribeItem", { workspace, inSession: session, item: item.id ?? "", title: textOf(title.trim()), minutes: Number(minutes) || 0, ...purpose && { purpose: purpose as ItemPurposeJson }, proposedBy });
    announce({ key: "web/saved" });
    close();
  };
  return (
    <Form action={t("web/save")} label={t("web/change-of", { title: item.title ?? "" })} cancel={close} check={check} send={send}>
      <p class="hint">{t("web/change-keeps")}</p>
      <Words id={id} title={title} setTitle={setTitle} minutes={minutes} setMinutes={setMinutes} purpose={purpose} setPurpose={setPurpose} />
      <Proposer id={id} table={table} value={proposedBy} set={setProposedBy} />
    </Form>
  );
}

function Link({ item, table }: { item: ItemViewJson; table: Table }) {
  return (
    <Fold id={`link-${item.id}`} label={t("web/document-add")} name={t("web/document-add-of", { title: item.title ?? "" })}>
      {(close) => <LinkForm item={item} table={table} close={close} />}
    </Fold>
  );
}

function LinkForm({ item, table, close }: { item: ItemViewJson; table: Table; close: () => void }) {
  const [title, setTitle] = useState(""), [url, setUrl] = useState(""), id = `linked-${item.id}`;
  const check = (): Problems => ({
    ...!title.trim() && { [`${id}-title`]: { key: "web/document-title-missing" } as const }, ...!isWeb(url.trim()) && { [`${id}-url`]: { key: "web/document-url-wrong" } as const },
  });
  const send = async () => {
    await tell("ItemService/LinkAttachment", { workspace: table.workspace, item: item.id ?? "", title: { clear: title.trim() }, url: { clear: url.trim() }, ...table.mine && { by: table.mine } });
    announce({ key: "web/document-added", with: { title: title.trim() } });
    close();
  };
  return (
    <Form action={t("web/document-send")} label={t("web/document-add-of", { title: item.title ?? "" })} cancel={close} check={check} send={send}>
      <Field id={`${id}-title`} label={t("web/document-title")} value={title} set={setTitle} max={200} />
      <Field id={`${id}-url`} type="url" label={t("web/document-url")} hint={t("web/document-url-hint")} value={url} set={setUrl} max={2000} />
      <OwnReaders named line="web/who-reads-link" />
    </Form>
  );
}

function Withdraw({ item, table }: { item: ItemViewJson; table: Table }) {
  const withdraw = async () => {
    await tell("ItemService/WithdrawItem", { workspace: table.workspace, item: item.id ?? "" });
    announce({ key: "web/withdrawn", with: { title: item.title ?? "" } });
  };
  return (
    <div>
      <OwnReaders line="web/withdraw-readers" />
      <SendButton look="away" name={t("web/withdraw-of", { title: item.title ?? "" })} send={withdraw}>{t("web/withdraw")}</SendButton>
    </div>
  );
}
