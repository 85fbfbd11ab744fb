// The data controller of a department deletes the data of a person who asked for it and cannot do it on their own
// page. The reason is recorded, and the person can object for a week.
import { useState } from "preact/hooks";
import { ask } from "../api";
import type { InitiativeViewJson, ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { seat } from "../me";
import { announce } from "../parts/announce";
import { Field, Form, Select } from "../parts/form";
import { someone } from "../parts/people";
import { dayAndTime, t } from "../words";
import { PlannedErasures } from "./erasures";
import { Fold } from "./fold";

type Of = { workspace: string; initiative: string; view: InitiativeViewJson };

// A person's page links here with her pseudonym.
export function ForgetOther(of: Of) {
  const { workspace, initiative, view } = of;
  const [changes, setChanges] = useState(0);
  const changed = () => setChanges((count) => count + 1);
  const people = [...(view.participants ?? []), ...(view.guests ?? [])];
  const others = people.filter((p) => !p.forgotten && p.participant !== seat(workspace, initiative));
  const linked = others.find((p) => p.participant === new URLSearchParams(location.search).get("who"))?.participant;
  return (
    <>
      <Fold id="forget-other" label={t("web/forget-other-open")} opened={!!linked}>
        {(close) => <Ask {...of} others={others} linked={linked ?? ""} close={close} changed={changed} />}
      </Fold>
      <PlannedErasures {...{ workspace, initiative, people, changes, changed }} />
    </>
  );
}

type Asking = Of & { others: ParticipantViewJson[]; linked: string; close: () => void; changed: () => void };

function Ask({ workspace, initiative, others, linked, close, changed }: Asking) {
  const [who, choose] = useState(linked),
    [why, write] = useState("");
  return (
    <Form
      action={t("web/forget-other-send")}
      label={t("web/forget-other-open")}
      cancel={close}
      check={() => ({
        ...(!who && { "forget-who": { key: "web/forget-other-who-missing" } }),
        ...(!why.trim() && { "forget-why": { key: "web/forget-other-why-missing" } }),
      })}
      send={async () => {
        const { dueAt = "" } = await ask("AccountService/ForgetPerson", {
          workspace,
          initiative,
          participant: who,
          reason: why.trim(),
        });
        announce({ key: "web/forget-other-done", with: { when: dayAndTime(dueAt) } });
        changed();
        close();
      }}
    >
      <p>{t("web/forget-other-week")}</p>
      <p>{t("web/forget-other-mentions")}</p>
      <Select
        id="forget-who"
        label={t("web/forget-other-who")}
        value={who}
        set={choose}
        options={someone(others, "web/forget-other-choose")}
      />
      <Field
        id="forget-why"
        label={t("web/forget-other-why")}
        hint={t("web/forget-other-hint")}
        value={why}
        set={write}
        max={500}
      />
    </Form>
  );
}
