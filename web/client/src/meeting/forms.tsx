// Tools of the facilitator: a round in which each participant is called once, a show of thumbs, the notice that a
// participant did not understand, and a reminder to take a break after an hour.
import { useState } from "preact/hooks";
import { now } from "../clock";
import type { CircleFormJson } from "../gen/tavolo/event/v1/session_pb";
import { Button, Field, Form, Notice } from "../parts/form";
import { named } from "../parts/people";
import { Spoken } from "../parts/voice";
import { label, t } from "../words";
import { Trouble, useDoing } from "./doing";
import type { Here } from "./here";

const of = (here: Here) => ({ workspace: here.workspace, session: here.session });
const forms = ["CIRCLE_FORM_ITEM", "CIRCLE_FORM_CHECK_IN", "CIRCLE_FORM_CHECK_OUT"] as const;

// isRoundOn reports whether people are called in turn, or write in silence.
export const isRoundOn = ({ view }: Here): boolean =>
  view.writing !== undefined || (view.circle?.next ?? []).length > 0;

// Round shows the current round or silent writing, if there is one.
export function Round({ here }: { here: Here }) {
  const doing = useDoing(),
    { circle } = here.view,
    called = circle?.next?.[0];
  const begin = (form: CircleFormJson) => doing.tell("SessionService/BeginCircle", { ...of(here), form });
  const answer = (passed: boolean) =>
    void doing.tell("SessionService/AnswerCircle", { ...of(here), participant: called ?? "", passed });
  if (called) {
    return (
      <section class="speaker" aria-labelledby="circle">
        <h3 class="h6" id="circle">
          {label("circle_form", circle?.form) ?? t("web/circle")}
        </h3>
        <p class="speaks">
          <Spoken>{t("web/circle-called", { who: named(here.all, called) })}</Spoken>
        </p>
        <p class="note d-block">{t("web/circle-left", { n: circle?.next?.length ?? 0 })}</p>
        <div class="acts">
          <Button busy={doing.busy} onClick={() => answer(false)}>
            {t("web/circle-spoke")}
          </Button>
          <Button look="plain" busy={doing.busy} onClick={() => answer(true)}>
            {t("web/circle-passes")}
          </Button>
        </div>
        <Trouble of={doing} all={here.all} />
      </section>
    );
  }
  if (here.view.writing) {
    return (
      <section class="speaker" aria-labelledby="writing">
        <h3 class="h6" id="writing">
          {t("web/silent")}
        </h3>
        <p role="status">{t("web/silent-n", { n: here.view.writing.notes ?? 0 })}</p>
        <div class="acts">
          <Button busy={doing.busy} onClick={() => void begin("CIRCLE_FORM_ITEM")}>
            {t("web/silent-round")}
          </Button>
          <Button look="plain" busy={doing.busy} onClick={() => void doing.tell("SessionService/EndWriting", of(here))}>
            {t("web/silent-end")}
          </Button>
        </div>
        <Trouble of={doing} all={here.all} />
      </section>
    );
  }
  return null;
}

// RoundChoices has a button for each kind of round, and one for silent writing.
export function RoundChoices({ here, close }: { here: Here; close: () => void }) {
  const doing = useDoing();
  const closeIf = (accepted: boolean) => accepted && close();
  const begin = (form: CircleFormJson) => doing.tell("SessionService/BeginCircle", { ...of(here), form }).then(closeIf);
  const write = () => doing.tell("SessionService/BeginWriting", of(here)).then(closeIf);

  return (
    <div class="acts">
      {forms.map((form) => (
        <Button key={form} look="plain" busy={doing.busy} onClick={() => void begin(form)}>
          {label("circle_form", form) ?? ""}
        </Button>
      ))}
      <Button look="plain" busy={doing.busy} onClick={() => void write()}>
        {t("web/silent")}
      </Button>
      <Trouble of={doing} all={here.all} />
    </div>
  );
}

const thumbs = ["up", "between", "down"] as const;
const says = { up: "web/thumbs-up", between: "web/thumbs-between", down: "web/thumbs-down" } as const;

// Thumbs is the form for a show of thumbs, which the facilitator counts by eye. It is no vote and records no names.
export function Thumbs({ here, close }: { here: Here; close: () => void }) {
  const doing = useDoing(),
    [counted, set] = useState<Partial<Record<(typeof thumbs)[number], string>>>({});
  const send = async () => {
    const n = Object.fromEntries(thumbs.map((one) => [one, Math.max(0, Math.floor(Number(counted[one])) || 0)]));
    if (await doing.tell("SessionService/TakeTemperature", { ...of(here), ...n })) close();
  };
  return (
    <Form label={t("web/thumbs")} action={t("web/thumbs-save")} cancel={close} send={send}>
      <p>{t("web/thumbs-what")}</p>
      <div class="side">
        {thumbs.map((one) => (
          <Field
            key={one}
            id={`thumbs-${one}`}
            type="number"
            label={t(says[one])}
            value={counted[one] ?? ""}
            set={(n) => set({ ...counted, [one]: n })}
          />
        ))}
      </div>
      <Trouble of={doing} all={here.all} />
    </Form>
  );
}

const hour = 3_600_000; // milliseconds without a break before one is proposed

const breakDue = (here: Here): boolean => {
  const since = Date.parse(here.view.withoutBreakSince ?? "");
  return here.open && !here.view.session?.writtenLater && since > 0 && now() - since >= hour;
};

// Signs shows the facilitator that participants did not understand, or that an hour has passed without a break.
export function Signs({ here }: { here: Here }) {
  const doing = useDoing(),
    unclear = here.view.unclear ?? 0;
  return (
    <>
      {unclear > 0 && (
        <Notice>
          <p>
            <strong>
              <Spoken>{t("web/unclear-n", { n: unclear })}</Spoken>
            </strong>{" "}
            {t("web/unclear-what")}
          </p>
          <Button busy={doing.busy} onClick={() => void doing.tell("SessionService/GiveClarity", of(here))}>
            {t("web/unclear-done")}
          </Button>
        </Notice>
      )}
      {breakDue(here) && (
        <Notice look="know">
          <p>{t("web/break-due")}</p>
          <Button
            look="plain"
            busy={doing.busy}
            onClick={() => void doing.tell("SessionService/PauseSession", of(here))}
          >
            {t("web/break-now")}
          </Button>
        </Notice>
      )}
      <Trouble of={doing} all={here.all} />
    </>
  );
}
