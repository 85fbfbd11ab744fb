// Adds a person without a device to the group and the session in one step. As for everyone who enters, consents that
// they were not asked for count as refused.
import { useState } from "preact/hooks";
import { send } from "../offline/outbox";
import { announce } from "../parts/announce";
import { Field, Form } from "../parts/form";
import { NoticeLink } from "../parts/noticelink";
import { t } from "../words";
import { enrolment } from "./enrolment";
import { goOn } from "./goon";
import type { Here } from "./here";

export function Newcomer({ here }: { here: Here }) {
  const { workspace, session } = here;
  const [name, set] = useState("");
  const add = async () => {
    const typed = name.trim();
    const about = `newcomer:${session}`;
    const { participant, request } = enrolment(here, typed, false);
    goOn(async () => {
      await send("InitiativeService/EnrolParticipants", request, about, typed);
      if (
        await send("SessionService/SeatParticipants", { workspace, session, seats: [{ participant }] }, about, typed)
      ) {
        announce({ key: "web/newcomer-done", with: { name: typed } });
      }
    });
    set("");
  };
  return (
    <Form
      action={t("web/newcomer-add")}
      label={t("web/newcomer")}
      check={() => (name.trim() ? {} : { newcomer: { key: "web/newcomer-missing" } })}
      send={add}
    >
      <NoticeLink workspace={workspace} />
      <Field id="newcomer" label={t("web/newcomer")} value={name} set={set} max={80} />
    </Form>
  );
}
