// Finding a day for a session: the facilitator proposes days, sends a link, reads who can come when, and chooses one.
// People respond on a page that needs no JavaScript and no seat (web/pages/meeting).
import { useState } from "preact/hooks";
import { tell } from "../api";
import type { DatesAnswerViewJson, DatesViewJson, DateViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { abroad, dayAndHour, momentOf } from "../hours";
import { runs } from "../me";
import { announce } from "../parts/announce";
import { copy } from "../parts/copy";
import { Button, Check, Field, Form, type Problems, Refused, useSending } from "../parts/form";
import { own } from "../typed";
import { t, weekdayAndTime } from "../words";
import { Fold } from "./fold";

interface Of {
  workspace: string;
  session: string;
}

const most = 20,
  fewest = 2;

export function Dates({
  workspace,
  initiative,
  view,
  isNext = false,
}: {
  workspace: string;
  initiative: string;
  view: SessionViewJson;
  // Finding a day is the next step on the page.
  isNext?: boolean;
}) {
  const { dates } = view,
    of = { workspace, session: view.session?.id ?? "" },
    prepares = runs(workspace, initiative);
  if (view.session?.phase !== "SESSION_PHASE_PREPARED" || (!dates && !prepares)) return null;
  if (!dates)
    return (
      <Fold id="find-day" look={isNext ? "main" : "plain"} label={t("web/dates-find")}>
        {(close) => <Ask of={of} close={close} />}
      </Fold>
    );
  const link = `/when/${workspace}/${of.session}/${dates.link}`;
  return (
    <section class="part" aria-labelledby="dates">
      <h2 id="dates">{t("web/dates")}</h2>
      {dates.open && (
        <p>
          <a class="btn btn-primary" href={link}>
            {t("web/dates-answer")}
          </a>
        </p>
      )}
      {dates.open && prepares && <Link link={location.origin + link} />}
      <p>{t("web/dates-answered", { n: dates.answered ?? 0 })}</p>
      <Days of={of} dates={dates} prepares={prepares} />
      {prepares && (
        <>
          <Answers of={of} dates={dates} />
          <Fold id="dates-change" label={t("web/dates-change")}>
            {(close) => <Ask of={of} dates={dates} close={close} />}
          </Fold>
          <Fold id="dates-end" look="away" label={t("web/dates-end")}>
            {(close) => (
              <Form
                send={() => tell("SessionService/EndDates", of)}
                action={t("web/dates-end-yes")}
                cancel={close}
                label={t("web/dates-end")}
              >
                <p>{t("web/dates-end-what")}</p>
              </Form>
            )}
          </Fold>
        </>
      )}
    </section>
  );
}

// Days shows how many people can come on each day, and marks the best day by colour and by text.
function Days({ of, dates, prepares }: { of: Of; dates: DatesViewJson; prepares: boolean }) {
  const all = dates.dates ?? [],
    sending = useSending(),
    best = Math.max(1, ...all.map((d) => d.can ?? 0));
  const unanswered = (d: DateViewJson) => (dates.answered ?? 0) - (d.asked ?? 0);
  const canBeOvertaken = (d: DateViewJson) =>
    all.some((other) => other !== d && (other.can ?? 0) + unanswered(other) > best);
  const choose = (d: DateViewJson) =>
    void sending.send(async () => {
      await tell("SessionService/ChooseDate", { ...of, startsAt: d.startsAt ?? "" });
      announce({ key: "web/dates-chosen", with: { when: weekdayAndTime(d.startsAt ?? "") } });
    });
  return (
    <>
      <ul class="option-bars">
        {all.map((d) => {
          const when = weekdayAndTime(d.startsAt ?? ""),
            chosen = d.startsAt === dates.chosen,
            can = d.can ?? 0;
          return (
            <li key={d.startsAt} class={chosen ? "won" : ""}>
              <span class="what">
                {when}
                {chosen ? (
                  <strong> – {t("web/dates-this")}</strong>
                ) : (
                  can === best && !canBeOvertaken(d) && <strong> – {t("web/dates-best")}</strong>
                )}
                {dates.open && unanswered(d) > 0 && (
                  <span class="note d-block">{t("web/dates-unanswered", { count: unanswered(d) })}</span>
                )}
              </span>
              <span class="n">{d.asked ? t("web/dates-can", { n: can, of: d.asked }) : ""}</span>
              <svg viewBox="0 0 100 4" preserveAspectRatio="none" aria-hidden="true" focusable="false">
                <rect x="0" y="0" width={(can / Math.max(1, dates.answered ?? 0)) * 100} height="4" />
              </svg>
              {prepares && !chosen && (
                <Button
                  look="plain"
                  busy={sending.busy}
                  name={t("web/dates-choose-of", { when })}
                  onClick={() => choose(d)}
                >
                  {t("web/dates-choose")}
                </Button>
              )}
            </li>
          );
        })}
      </ul>
      <Refused sending={sending} />
    </>
  );
}

function Link({ link }: { link: string }) {
  return (
    <div class="ask">
      <label for="dates-link">{t("web/link")}</label>
      <p class="hint" id="dates-link-hint">
        {t("web/dates-link-hint")}
      </p>
      <input
        id="dates-link"
        class="form-control"
        readOnly
        value={link}
        aria-describedby="dates-link-hint"
        onFocus={(e) => e.currentTarget.select()}
      />
      <p class="buttons">
        <Button look="plain" onClick={() => void copy("dates-link", "web/copied", "web/copy-yourself")}>
          {t("web/copy")}
        </Button>
      </p>
    </div>
  );
}

// Answers lists the responses for the facilitator, who can remove one that was sent by mistake.
function Answers({ of, dates }: { of: Of; dates: DatesViewJson }) {
  const all = dates.answers ?? [],
    sending = useSending();
  if (all.length === 0) return null;
  const merge = (answer = "", into = "") =>
    void sending.send(() => tell("SessionService/MergeDatesAnswers", { ...of, answer, into }));
  const hasTwins = all.some((a) => !a.mergedInto && first(all, a));
  const away = (answer = "") => void sending.send(() => tell("SessionService/TakeBackDatesAnswer", { ...of, answer }));
  return (
    <details class="more" open={hasTwins || all.some((a) => a.mergedInto && !a.bySeat) || undefined}>
      <summary>{t("web/dates-who")}</summary>
      {hasTwins && <p class="notice">{t("web/dates-twice")}</p>}
      <ul class="lines">
        {all.map((a) => (
          <li key={a.answer} class="with-button">
            <div>
              <strong>{own(a.name ?? "")}</strong>
              <span class="under d-block">
                {(a.can ?? []).map(weekdayAndTime).join(" · ") || (!a.unanswered?.length && t("web/dates-never"))}
              </span>
              {!!a.unanswered?.length && <span class="note d-block">{t("web/dates-not-seen")}</span>}
              {a.mergedInto && <span class="note d-block">{t("web/dates-once")}</span>}
            </div>
            {a.mergedInto && !a.bySeat && (
              <Button look="plain" busy={sending.busy} onClick={() => merge(a.answer)}>
                {t("web/dates-two")}
              </Button>
            )}
            {!a.mergedInto && first(all, a) && (
              <Button look="plain" busy={sending.busy} onClick={() => merge(a.answer, first(all, a))}>
                {t("web/dates-same")}
              </Button>
            )}
            <Button
              look="away"
              busy={sending.busy}
              name={t("web/dates-away-of", { who: a.name ?? "" })}
              onClick={() => away(a.answer)}
            >
              {t("web/dates-away")}
            </Button>
          </li>
        ))}
      </ul>
      <Refused sending={sending} />
    </details>
  );
}

// first returns an earlier response under a similar name that is not itself merged with another one.
const first = (all: DatesAnswerViewJson[], a: DatesAnswerViewJson): string | undefined =>
  all.slice(0, all.indexOf(a)).find((other) => !other.mergedInto && a.alike?.includes(other.answer ?? ""))?.answer;

// Ask is the form that proposes or changes the days, one line a day. A new line begins with the hour of the line
// above.
function Ask({ of, dates, close }: { of: Of; dates?: DatesViewJson; close: () => void }) {
  const before = (dates?.dates ?? []).map((d) => dayAndHour(d.startsAt)),
    [lines, set] = useState<[day: string, hour: string][]>(
      before.length > 0
        ? before
        : [
            ["", ""],
            ["", ""],
            ["", ""],
          ],
    ),
    [newLink, setNewLink] = useState(false);
  const change = (at: number, day: string, hour: string) =>
    set(
      lines.map((line, i) => (i === at ? [day, hour] : i > at && line[0] === "" && line[1] === "" ? ["", hour] : line)),
    );
  const filled = lines.filter(([day]) => day);
  const hasNewDay = filled.some((line) => !before.some((old) => old.join() === line.join()));
  const check = (): Problems => {
    const wrong: Problems = {};
    lines.forEach(([day, hour], i) => {
      if (day && !hour) wrong[`date-hour-${i}`] = { key: "web/hour-missing" };
      else if (day && !momentOf(day, hour)) wrong[`date-day-${i}`] = { key: "web/day-wrong" };
    });
    if (filled.length < fewest) wrong["date-day-0"] = { key: "web/dates-lacks" };
    return wrong;
  };
  const send = async () => {
    await tell("SessionService/AskDates", {
      ...of,
      startsAt: filled.map(([day, hour]) => momentOf(day, hour) ?? ""),
      newLink,
    });
    close();
  };
  return (
    <Form
      check={check}
      send={send}
      action={t(dates ? "web/save" : "web/dates-make")}
      cancel={close}
      label={t("web/dates-find")}
    >
      <p class="hint">
        {t("web/dates-what")} {abroad() && t("web/hour-of-italy")}
      </p>
      {lines.map(([day, hour], i) => (
        <div class="side" key={i}>
          <Field
            id={`date-day-${i}`}
            type="date"
            label={t("web/dates-day-n", { n: i + 1 })}
            value={day}
            set={(to) => change(i, to, hour)}
          />
          <Field
            id={`date-hour-${i}`}
            type="time"
            label={t("web/hour")}
            value={hour}
            set={(to) => change(i, day, to)}
          />
        </div>
      ))}
      {lines.length < most && (
        <p class="buttons">
          <Button look="plain" onClick={() => set([...lines, ["", lines.at(-1)?.[1] ?? ""]])}>
            {t("web/dates-more")}
          </Button>
        </p>
      )}
      <div role="status">{hasNewDay && !!dates?.answered && <p class="notice">{t("web/dates-ask-again")}</p>}</div>
      {dates?.open && <Check id="dates-new-link" label={t("web/dates-new-link")} value={newLink} set={setNewLink} />}
    </Form>
  );
}
