// What evaluators asked about the record of a decision, with the answers.
import { useState } from "preact/hooks";
import type { InquiryViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Act, naming } from "../meeting/doing";
import { may, readOnly } from "../me";
import { send } from "../offline/outbox";
import { Field, Form } from "../parts/form";
import { Section } from "../parts/screen";
import { day, type Key, t } from "../words";
import { type Desk, of } from "./desk";

// Inquiries lists the questions. Evaluators can ask another one, facilitators answer.
export function Inquiries({ desk }: { desk: Desk }) {
  const all = desk.d.inquiries ?? [],
    evaluates =
      !readOnly.value && !desk.takesPart && !desk.facilitates && may("GRANT_READ", desk.workspace, desk.initiative);
  if (all.length === 0 && !evaluates) return null;
  return (
    <Section id="inquiries" title={t("web/inquiries")}>
      <ul class="lines">
        {all.map((q) => (
          <Inquiry key={q.number} desk={desk} q={q} />
        ))}
      </ul>
      {evaluates && <Write desk={desk} id="inquire" opens="web/inquiry-ask" what="web/inquiry-what" hint />}
    </Section>
  );
}

function Inquiry({ desk, q }: { desk: Desk; q: InquiryViewJson }) {
  return (
    <li>
      <span class="text">{q.text || t("web/inquiry-gone")}</span>
      <span class="under">{t("web/inquiry-asked", { day: day(q.askedAt ?? "") })}</span>
      {q.answeredAt ? (
        <>
          <strong class="d-block">{t("web/inquiry-answer", { day: day(q.answeredAt) })}</strong>
          <span class="text">{q.answer || t("web/inquiry-gone")}</span>
        </>
      ) : (
        <span class="d-block">{t("web/inquiry-waits")}</span>
      )}
      {desk.facilitates && (
        <Write
          desk={desk}
          id={`answer-${q.number}`}
          number={q.number}
          opens={q.answeredAt ? "web/inquiry-answer-again" : "web/inquiry-answer-now"}
          what="web/inquiry-answer-what"
        />
      )}
    </li>
  );
}

interface WriteProps {
  desk: Desk;
  id: string;
  // The inquiry to answer; without it this asks a new one.
  number?: number | undefined;
  opens: Key;
  what: Key;
  hint?: boolean;
}

function Write({ desk, id, number, opens, what, hint }: WriteProps) {
  const [open, setOpen] = useState(false),
    [text, set] = useState("");
  const submit = async () => {
    const words = text.trim();
    const request = { ...of(desk), text: { clear: words } };
    const about = `inquiry:${desk.id}`;
    await naming(
      desk.all,
      number
        ? send("DecisionService/AnswerInquiry", { ...request, number }, about, words)
        : send("DecisionService/MakeInquiry", request, about, words),
    );
    set("");
    setOpen(false);
  };
  return (
    <>
      <div class="acts">
        <Act look="small" expanded={open} onClick={() => setOpen(!open)}>
          {t(opens)}
        </Act>
      </div>
      {open && (
        <Form
          check={() => (text.trim() ? {} : { [id]: { key: "web/inquiry-lacks" } })}
          send={submit}
          action={t("web/inquiry-send")}
          cancel={() => setOpen(false)}
          label={t(opens)}
        >
          <Field
            id={id}
            lines={3}
            max={2000}
            label={t(what)}
            hint={hint && t("web/inquiry-hint")}
            value={text}
            set={set}
          />
        </Form>
      )}
    </>
  );
}
