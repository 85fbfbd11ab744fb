// Proposing an item for an agenda.
import { useState } from "preact/hooks";
import type { ItemPurposeJson } from "../gen/tavolo/event/v1/item_pb";
import { FieldNames, textOf } from "../marks/fields";
import { Unsent } from "../parts/unsent";
import { goOn } from "../meeting/goon";
import { outbox, send } from "../offline/outbox";
import { announce } from "../parts/announce";
import { Field, Form, type Problems } from "../parts/form";
import { fieldKey, kept as keptDraft } from "../parts/kept";
import { people } from "../parts/people";
import { own } from "../typed";
import { newId } from "../uuid";
import { OwnReaders } from "../parts/ownreaders";
import { t } from "../words";
import { Words, minutesWrong } from "./item";
import { Proposer } from "./proposer";
import type { Table } from "./table";

interface Props {
  table: Table;
  // Puts the form in a closed section. Only the first value counts, so that the form does not close while it is used.
  folded?: boolean;
  // Asks only for the title and the proposer, as the last line of the agenda.
  inLine?: boolean;
}

// Propose is the form for new items. In a session, those of a facilitator go on the agenda without being accepted,
// also if they are sent late. She often types what others raised, so she names the proposer, or no one.
export function Propose({ table, folded = false, inLine = false }: Props) {
  const [isFolded] = useState(() => folded && !keptDraft(fieldKey("propose-title")));
  const [title, setTitle] = useState(""),
    [purpose, setPurpose] = useState(""),
    [minutes, setMinutes] = useState(""),
    [proposer, setProposer] = useState(""),
    about = `propose:${table.initiative}`;
  const propose = async () => {
    const words = title.trim();
    const item = `${table.initiative}:${newId("a")}`;
    const proposedBy = table.facilitates ? proposer : table.mine;
    const request = {
      workspace: table.workspace,
      item,
      title: textOf(words),
      minutes: Number(minutes) || 0,
      ...(purpose && { purpose: purpose as ItemPurposeJson }),
      ...(proposedBy && { proposedBy }),
    };
    goOn(async () => {
      const arrived = await send("ItemService/ProposeItem", request, about, words);
      if (table.facilitates) await admitOwn(table, item, words);
      if (arrived) announce({ key: "web/proposed", with: { title: words } });
    });
    for (const set of [setTitle, setMinutes, setPurpose, setProposer]) set("");
  };
  const underWay = outbox().unsent.value.filter((u) => u.about === about && u.state === "sending");
  const check = (): Problems => ({
    ...(!title.trim() && { "propose-title": { key: "web/item-missing" } as const }),
    ...minutesWrong("propose-minutes", minutes),
  });
  const whose = table.facilitates && <Proposer id="propose" table={table} value={proposer} set={setProposer} />;
  const form = inLine ? (
    <Form action={t("web/plan-add")} label={t("web/propose")} check={check} send={propose}>
      <Field id="propose-title" label={t("web/plan-another")} value={title} set={setTitle} max={400} />
      <FieldNames field="propose-title" text={title} />
      {whose || <OwnReaders named line="web/who-reads-item" />}
    </Form>
  ) : (
    <Form action={t("web/propose-send")} label={t("web/propose")} check={check} send={propose}>
      <Words
        id="propose"
        title={title}
        setTitle={setTitle}
        minutes={minutes}
        setMinutes={setMinutes}
        purpose={purpose}
        setPurpose={setPurpose}
        folded={!isFolded}
      />
      {whose || <OwnReaders named line="web/who-reads-item" />}
    </Form>
  );

  return (
    <>
      {isFolded ? (
        <details class="more">
          <summary>{t("web/propose")}</summary>
          {form}
        </details>
      ) : (
        form
      )}
      {underWay.map(({ id, text }) => (
        <p key={id} class="hint">
          {t("web/vote-sending")} {own(text)}
        </p>
      ))}
      <Unsent about={about} all={people([])} />
    </>
  );
}

// admitOwn accepts an item that a facilitator typed. Without a connection, the outbox accepts it later, and the
// agenda follows if the page is still there.
async function admitOwn({ workspace, initiative, session }: Table, item: string, title: string) {
  const about = `admit:${initiative}`;
  const admission = { workspace, item, reason: { clear: t("web/propose-own-reason") } };
  const add = () => send("SessionService/SetAgenda", { workspace, session, items: [item], append: true }, about, title);
  if (await send("ItemService/AdmitItem", admission, about, title)) {
    await add();
    return;
  }

  const box = outbox(),
    stop = box.unsent.subscribe((list) => {
      const waits = list.find((u) => u.about === about && (u.request as { item?: string }).item === item);
      if (waits && !waits.refused) return;
      setTimeout(() => stop());
      if (waits)
        box.drop(waits.id); // the proposal itself was refused, and says so
      else add().catch(() => {}); // it is in the list of accepted items
    });
}
