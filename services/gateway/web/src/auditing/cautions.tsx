// The cautions beside a department's headline, each with its decisions and the department's answer.
import { useState } from "preact/hooks";
import { tell, useAsked } from "../api";
import type { EvidencePeriodJson } from "../gen/tavolo/api/v1/evidence_pb";
import type { CautionJson, HeadlineJson } from "../gen/tavolo/api/v1/headline_pb";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { may } from "../me";
import { announce } from "../parts/announce";
import { Field, Form } from "../parts/form";
import { A, Loading, Problem } from "../parts/screen";
import { address, initiativeOf } from "../route";
import { own } from "../typed";
import { day, t } from "../words";
import { then } from "./filters";
import { questions, refusedItems } from "./questions";
import { blindSpotSentence, cautionSentence, type Entry, entryName, noCautionsSentence, shown } from "./sentences";

interface Scope {
  department: WorkspaceViewJson;
  period: EvidencePeriodJson;
  // The address of all decisions of the period.
  ledger: string;
  // Reloads the headline after an answer.
  reload: () => void;
}

export function Cautions({ headline, ...scope }: Scope & { headline: HeadlineJson }) {
  const entries = shown(headline.cautions);
  const { blindSpots = [] } = headline;
  const inconclusive = headline.cautions?.filter((caution) => caution.inconclusive) ?? [];
  return (
    <section class={entries.length > 0 ? "panel stop stack close" : "panel stack close"} aria-labelledby="cautions">
      <h2 id="cautions" class={entries.length > 0 ? "in-a-row i-warn" : ""}>
        {entries.length > 0 ? t("web/cautions-n", { n: entries.length }) : t("web/cautions")}
      </h2>
      {entries.length === 0 ? (
        <p>{noCautionsSentence([headline])}</p>
      ) : (
        <>
          <div class="details cautions">
            {entries.map((entry) => (
              <Caution key={cautionKey(entry[0])} entry={entry} {...scope} />
            ))}
          </div>
          <p class="small">{t("web/cautions-what")}</p>
        </>
      )}
      {blindSpots.length + inconclusive.length > 0 && (
        <div>
          <h3>{t("web/blind-spots")}</h3>
          {blindSpots.length > 0 && (
            <ul class="small">
              {blindSpots.map((spot) => (
                <li key={spot.code}>{blindSpotSentence(spot)}</li>
              ))}
            </ul>
          )}
          {inconclusive.map((caution) => (
            <div key={caution.code} class="details cautions">
              <Caution entry={[caution]} {...scope} />
            </div>
          ))}
        </div>
      )}
    </section>
  );
}

const cautionKey = ({ code, subject = "" }: CautionJson): string => `${code}-${subject}`;

function Caution({ entry, ...scope }: Scope & { entry: Entry }) {
  const [open, setOpen] = useState(false);
  const [first, ...others] = entry;
  const sentence = cautionSentence(first, scope.department);
  const answered = entry.filter((caution) => caution.answeredAt);
  const mayAnswer = may("GRANT_ADMINISTER", scope.department.id ?? "", "");

  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <span>
          {first.step ? entryName(entry) : sentence}
          {first.step && <span class="small d-block">{sentence}</span>}
          {answered.map((caution) => (
            <span key={cautionKey(caution)} class="small d-block">
              {t("web/caution-answer", { day: day(caution.answeredAt ?? "") })} <q>{own(caution.answer ?? "")}</q>
            </span>
          ))}
        </span>
      </summary>
      {others.map((caution) => (
        <p key={cautionKey(caution)}>{cautionSentence(caution, scope.department)}</p>
      ))}
      {mayAnswer &&
        (answered.length > 0 ? answered : [first]).map((caution) => (
          <Answer key={cautionKey(caution)} caution={caution} {...scope} />
        ))}
      {open && <Cases entry={entry} {...scope} />}
    </details>
  );
}

// Cases links to the decisions and items behind a caution. One that may name none links to all decisions.
function Cases({ entry, department, period, ledger }: Scope & { entry: Entry }) {
  const decisions = [...new Set(entry.flatMap((caution) => caution.decisions ?? []))];
  const items = [...new Set(entry.flatMap((caution) => caution.items ?? []))];
  const workspace = department.id ?? "";
  const asked = useAsked([...decisions, ...items].join(), (signal) =>
    Promise.all([
      decisions.length > 0 ? questions(workspace, then(period), signal) : new Map<string, string>(),
      refusedItems(workspace, items, signal),
    ]),
  );
  if (asked.problem) return <Problem asked={asked} />;
  if (!asked.data) return <Loading />;

  const [wordings, titles] = asked.data;
  return (
    <ul class="lines">
      {decisions.map((id) => (
        <li key={id}>
          <A href={address.decision(workspace, id)}>{own(wordings.get(id) || id)}</A>
        </li>
      ))}
      {items.map((id) => (
        <li key={id}>
          <A href={address.initiative(workspace, initiativeOf(id))}>{own(titles.get(id)?.title || id)}</A>
        </li>
      ))}
      {decisions.length + items.length === 0 && (
        <li>
          <A href={ledger}>{t("web/caution-see")}</A>
        </li>
      )}
    </ul>
  );
}

function Answer({ caution, department, period, reload }: Scope & { caution: CautionJson }) {
  const [text, setText] = useState(caution.answer ?? "");
  const id = `answer-${cautionKey(caution)}`;
  const send = async () => {
    await tell("HeadlineService/AnswerCaution", {
      workspace: department.id ?? "",
      caution: caution.code ?? "",
      subject: caution.subject ?? "",
      ...(period.from && { from: period.from }),
      ...(period.to && { to: period.to }),
      ...(text.trim() && { text: { clear: text.trim() } }),
    });
    announce({ key: "web/answer-saved" });
    reload();
  };

  return (
    <Form action={t("web/answer-save")} label={cautionSentence(caution, department)} send={send}>
      <Field id={id} label={t("web/answer-label")} hint={t("web/answer-hint")} lines={3} value={text} set={setText} />
    </Form>
  );
}
