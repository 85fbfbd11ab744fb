// Ending a group, and reopening it.
import { useState } from "preact/hooks";
import { Refusal, tell } from "../api";
import { announce } from "../parts/announce";
import { Field, Form, type Problems, SendButton } from "../parts/form";
import { isOpenTask } from "../record/tasks";
import { address, go } from "../route";
import { day, t } from "../words";
import { type Group, settingsAddress } from "./group";

export function End({ group }: { group: Group }) {
  const { workspace, initiative, view } = group;
  const [reason, setReason] = useState("");
  const [wasEnded] = useState(Boolean(view.initiative?.endedAt));
  if (wasEnded && view.initiative?.endedAt) return <Reopen group={group} />;

  const planned = (view.sessions ?? []).filter((s) => s.phase === "SESSION_PHASE_PREPARED");
  const tasks = (view.tasks ?? []).filter(isOpenTask).length;
  const requests = (view.decisions ?? []).filter((d) => d.summary?.waitsFor === "management").length;
  const cautions = [
    planned.length > 0 && t("web/end-group-meetings", { n: planned.length }),
    tasks > 0 && t("web/end-group-tasks", { n: tasks }),
    requests > 0 && t("web/end-group-requests", { n: requests }),
  ].filter(Boolean);

  const check = (): Problems => (reason.trim() ? {} : { "end-reason": { key: "web/reason-missing" } });
  const end = () =>
    tell("InitiativeService/EndInitiative", { workspace, initiative, reason: { clear: reason.trim() } });
  const send = async () => {
    // The ledger objects to planned meetings last, so none is called off for a group that cannot end.
    const { sequence = "0" } = await end().catch(async (cause) => {
      if (!(cause instanceof Refusal) || cause.code !== "initiative/end-with-planned-meeting") throw cause;
      for (const { id: session = "" } of planned) {
        await tell("SessionService/CallOffSession", { workspace, session, reason: { clear: reason.trim() } });
      }
      return end();
    });
    go(`${address.initiative(workspace, initiative)}?at=${sequence}`);
  };

  return (
    <div class="ending">
      <ul class="consequences">
        <li class="i-stop">{t("web/end-group-stops")}</li>
        <li class="i-doc">{t("web/end-group-reads")}</li>
        <li class="i-person">{t("web/end-group-told")}</li>
      </ul>
      {cautions.length > 0 && <p class="panel stop">{cautions.join(" ")}</p>}
      <Form
        action={t("web/end-group-yes")}
        cancel={() => go(settingsAddress(group))}
        instead={t("web/end-group-no")}
        check={check}
        send={send}
      >
        <Field id="end-reason" label={t("web/end-group-why")} lines={2} value={reason} set={setReason} max={1000} />
      </Form>
    </div>
  );
}

export function Reopen({ group: { workspace, initiative, view } }: { group: Group }) {
  const reopen = async () => {
    await tell("InitiativeService/ReopenInitiative", { workspace, initiative });
    announce({ key: "web/reopen-group-done" });
  };

  return (
    <div class="panel">
      <p>{t("web/reopen-group-what", { day: day(view.initiative?.endedAt ?? "") })}</p>
      <SendButton look="main" send={reopen}>
        {t("web/reopen-group")}
      </SendButton>
    </div>
  );
}
