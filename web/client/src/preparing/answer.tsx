// The facilitator's answer to a proposed item. Accepting and declining both have a reason, which the group reads.
import { useState } from "preact/hooks";
import { tell } from "../api";
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { runs } from "../me";
import { announce } from "../parts/announce";
import { Field, Form, type Problems, SendButton } from "../parts/form";
import { t } from "../words";
import { Fold } from "./fold";
import type { Table } from "./table";

interface Props {
  item: ItemViewJson;
  table: Table;
}

const addToAgenda = ({ workspace, session, agenda }: Table, item: string) =>
  tell("SessionService/SetAgenda", { workspace, session, items: [...agenda, item] });

// Judge accepts an item onto this agenda, or declines it.
export function Judge({ item: { id = "", title = "", phase }, table }: Props) {
  const of = { workspace: table.workspace, item: id };
  const accept = async (clear: string) => {
    await tell("ItemService/AdmitItem", { ...of, reason: { clear } });
    await addToAgenda(table, id);
    announce({ key: "web/admitted", with: { title } });
  };
  const decline = async (clear: string) => {
    await tell("ItemService/RefuseItem", { ...of, reason: { clear } });
    announce({ key: "web/refused", with: { title } });
  };

  return (
    <>
      <Fold id={`admit-${id}`} label={t("web/admit")} name={t("web/admit-of", { title })}>
        {(close) => (
          <Reason
            id={`admit-why-${id}`}
            action={t("web/admit-send")}
            suggested={t("web/admit-reason")}
            send={accept}
            cancel={close}
          />
        )}
      </Fold>
      {phase !== "ITEM_PHASE_REFUSED" && runs(table.workspace, table.initiative) && (
        <Fold id={`refuse-${id}`} look="away" label={t("web/refuse")} name={t("web/refuse-of", { title })}>
          {(close) => <Reason id={`refuse-why-${id}`} action={t("web/refuse-send")} send={decline} cancel={close} />}
        </Fold>
      )}
    </>
  );
}

interface ReasonProps {
  id: string;
  action: string;
  // Only accepting has a usual reason. A person whose proposal is declined is owed words of their own.
  suggested?: string;
  send: (reason: string) => Promise<unknown>;
  cancel: () => void;
}

function Reason({ id, action, suggested = "", send, cancel }: ReasonProps) {
  const [reason, set] = useState(suggested);
  const check = (): Problems => (reason.trim() ? {} : { [id]: { key: "web/reason-missing" } });

  return (
    <Form action={action} label={action} cancel={cancel} check={check} send={() => send(reason.trim())}>
      <Field
        id={id}
        label={t("web/reason")}
        hint={t("web/reason-hint")}
        value={reason}
        set={set}
        lines={2}
        max={2000}
      />
    </Form>
  );
}

// Add puts an item that needs no answer on the agenda.
export function Add({ item: { id = "", title = "" }, table }: Props) {
  const add = async () => {
    await addToAgenda(table, id);
    announce({ key: "web/added", with: { title } });
  };

  return (
    <SendButton name={t("web/add-of", { title })} send={add}>
      {t("web/add")}
    </SendButton>
  );
}
