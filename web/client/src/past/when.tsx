// The day of a past meeting, and what else heads its minutes.
import { Field, Notice } from "../parts/form";
import { A } from "../parts/screen";
import { address } from "../route";
import { type Key, day, t } from "../words";
import { without } from "./asked";
import type { Draft } from "./draft";
import { type Answer, Guess } from "./guess";
import { maxMeetingTitle, maxPlace } from "./meeting";

export function When({ draft }: { draft: Draft }) {
  const { workspace, m, put } = draft;
  const twin = draft.nearby.sameDay;
  const type = (key: "title" | "day" | "from" | "until" | "place") => (value: string) =>
    put({ ...m, [key]: value, lines: without(m.lines, [key]) });
  const offered = (m.day ? [] : (m.offeredDays ?? [])).map((one): Answer => [day(one), () => type("day")(one)]);
  const hours = (key: "from" | "until", all: string[] = []) =>
    (m[key] ? [] : all).map((one): Answer => [one, () => type(key)(one)]);
  const questions: [about: Key, question: Key, answers: Answer[]][] = [
    ["web/past-day", "web/past-offered-days", offered],
    ["web/past-from", "web/past-offered-from", hours("from", m.offeredFrom)],
    ["web/past-until", "web/past-offered-until", hours("until", m.offeredUntil)],
  ];

  return (
    <section aria-labelledby="past-when">
      <h2 id="past-when" tabIndex={-1}>
        {t("web/past-when")}
      </h2>
      <div class="past-fields">
        <Field id="past-day" type="date" label={t("web/past-day")} value={m.day} set={type("day")} />
        <Field id="past-from" type="time" label={t("web/past-from")} value={m.from} set={type("from")} />
        <Field id="past-until" type="time" label={t("web/past-until")} value={m.until} set={type("until")} />
      </div>
      {m.day && "day" in m.lines && (
        <Guess
          isUnseen
          about={day(m.day)}
          next="past-when"
          answers={[[t("web/past-guess-ok"), () => type("day")(m.day)]]}
        >
          <p>
            <b>{day(m.day)}.</b> {t("web/past-if-day")}
          </p>
        </Guess>
      )}
      {questions.map(
        ([about, question, answers]) =>
          answers.length > 0 && (
            <Guess key={about} about={t(about)} next="past-when" answers={answers}>
              <p>{t(question)}</p>
            </Guess>
          ),
      )}
      {twin && (
        <Notice>
          {t("web/past-twin")}{" "}
          <A href={address.session(workspace, twin.id ?? "")}>{twin.title || t("web/past-untitled")}</A>
        </Notice>
      )}
      <div class="past-fields is-wide">
        <Field id="past-title" label={t("web/past-title")} value={m.title} set={type("title")} max={maxMeetingTitle} />
        <Field id="past-place" label={t("web/past-place")} value={m.place} set={type("place")} max={maxPlace} />
      </div>
    </section>
  );
}
