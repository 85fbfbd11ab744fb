// The sheet that closes the meeting: what it came to, what stays open, and when the group meets again.
import { useState } from "preact/hooks";
import { ask, recordedIn, roomOf, tell } from "../api";
import { now } from "../clock";
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { dayAndHour, momentOf } from "../hours";
import { runs } from "../me";
import { closingMeeting } from "../meeting/closing";
import { agendaOf } from "../meeting/here";
import { meetingTitle } from "../notetexts";
import { isFromCopy } from "../offline/copy";
import { unsentEntries, write, type writeUndated } from "../offline/entries";
import { outbox } from "../offline/outbox";
import { Field, Form, type Problems, Select, SendButton } from "../parts/form";
import { isAdopted } from "../parts/outcomelabel";
import { isOutcome, titleOf } from "../parts/summary";
import { isMeeting } from "../record/sessionkind";
import { dayLength } from "../record/weekday";
import { address } from "../route";
import { newId } from "../uuid";
import { list, quoted, t, weekdayAndTime, zone } from "../words";
import { SidesOfRoom } from "./attendance";
import { type Book, presentIn } from "./book";
import { useEndTime } from "./endtime";
import { useOpenVotes } from "./openvotes";
import { decisionsOf, hasRecord, isUnfinished, tasksOn } from "./phase";
import { refusedEntries } from "./refused";
import { closeTool } from "./tool";

const weeksAhead = [1, 2, 3, 4, 5];
const week = 7 * dayLength;
const anotherDay = "another";
const quarterHour = 15 * 60_000; // milliseconds

const stayingOpen = (book: Book): ItemViewJson[] => agendaOf(book.view).filter((item) => isUnfinished(book, item));

// nextStarts offers the meeting's weekday and hour in the coming weeks, also across a change to summer time.
function nextStarts({ view: { session } }: Book): string[] {
  const start = Math.round(Date.parse(session?.startsAt ?? session?.openedAt ?? "") / quarterHour) * quarterHour;
  const inItaly = (at: number) => new Date(at).toLocaleString("sv", { timeZone: zone });
  const hour = inItaly(start).slice(11, 16);
  const noonOf = (at: number) => Date.parse(`${inItaly(at).slice(0, 10)}T12:00Z`);
  const held = noonOf(Date.parse(session?.openedAt ?? "") || now());
  const weeksSince = Math.floor((noonOf(now()) - held) / week);
  return weeksAhead.flatMap((weeks) => momentOf(inItaly(held + (weeksSince + weeks) * week).slice(0, 10), hour) ?? []);
}

// planNext announces the next meeting if a day was chosen, and puts the items that stay open on its agenda. It returns
// the id of that meeting.
export function planNext(book: Book, startsAt: string, enter: typeof writeUndated = write): string | undefined {
  const { workspace, initiative, session, view } = book;
  let next = book.nextMeeting?.id;

  if (!next && startsAt) {
    next = `${initiative}:${newId("s")}`;
    const { kind, minutes = 0, place } = isMeeting(view.session) ? (view.session ?? {}) : {};
    const details = { startsAt, minutes, ...(kind && { kind }), ...(place && { place: { clear: place } }) };
    const prepared = { workspace, session: next, ...details };
    enter(session, "SessionService/PrepareSession", prepared, meetingTitle({ startsAt }));
  }

  const items = stayingOpen(book).map((item) => item.id ?? "");
  if (next && items.length > 0) {
    enter(session, "SessionService/SetAgenda", { workspace, session: next, items, append: true });
  }
  return next;
}

// showMinutes waits until the views have the close, because the server's page does not update itself. Going back
// from there must not show the notebook again.
async function showMinutes(book: Book): Promise<void> {
  const { workspace, session } = book;
  const closed = { ...roomOf(workspace, session), atLeastSequence: String(recordedIn(workspace)) };
  await ask("SessionService/GetSession", closed).catch(() => {});
  addEventListener("pageshow", () => location.reload(), { once: true });
  location.assign(`${address.session(workspace, session)}/minutes`);
}

// outcomeTotals counts a proposal that did not pass among the group's decisions, whatever it would have been.
function outcomeTotals({ view }: Book): string[] {
  const outcomes = (view.items ?? []).flatMap(decisionsOf).filter(isOutcome);
  const count = (...kinds: string[]) =>
    outcomes.filter(({ summary }) => isAdopted(summary) && kinds.includes(summary?.kind ?? "")).length;
  const requests = count("request", "member_request");
  const outside = count("outside");

  return [
    t("web/closing-decisions", { n: outcomes.length - requests - outside }),
    ...(requests > 0 ? [t("web/closing-requests", { n: requests })] : []),
    ...(outside > 0 ? [t("web/closing-outside", { n: outside })] : []),
  ];
}

// isEmpty is false on the device's copy, because only the server can take an opening back.
const isEmpty = (book: Book): boolean =>
  !isFromCopy(book.view) &&
  ![...book.notes.values()].some((paragraphs) => paragraphs.length > 0) &&
  !book.view.items?.some((item) => hasRecord(book, item) || decisionsOf(item).length > 0 || item.miscounts) &&
  tasksOn(book.view).length === 0;

function NotBegun({ book: { workspace, session } }: { book: Book }) {
  const takeBack = async () => {
    await outbox().flush();
    await tell("SessionService/TakeBackOpening", { workspace, session });
    closeTool();
  };

  return (
    <div class="over-panel">
      <p>{t("web/closing-empty")}</p>
      <SendButton send={takeBack}>{t("web/not-begun")}</SendButton>
    </div>
  );
}

export function Closing({ book }: { book: Book }) {
  const { workspace, initiative, session, view, nextMeeting } = book;
  const [choice, setChoice] = useState("");
  const [day, setDay] = useState("");
  const [hour, setHour] = useState(() => dayAndHour(nextStarts(book)[0])[1]);
  const asksDay = choice === anotherDay && !nextMeeting;
  const startsAt = asksDay ? (momentOf(day, hour) ?? "") : choice;
  const votes = useOpenVotes(book);
  const end = useEndTime(book);
  const mayPlan = runs(workspace, initiative);
  const open = stayingOpen(book);

  const check = (): Problems => ({
    ...end.check(),
    ...votes.check(),
    ...(asksDay && !(Date.parse(startsAt) > now()) && { "closing-day": { key: "web/closing-next-wrong" } }),
  });

  // Without a connection the close waits with the other entries, so that the meeting keeps its true end.
  const close = async () => {
    await votes.end();
    if (mayPlan) planNext(book, startsAt);
    closingMeeting.value = session;
    write(session, "SessionService/CloseSession", { workspace, session, ...(end.endedAt && { endedAt: end.endedAt }) });

    await outbox().flush();
    if (unsentEntries(session).length === 0) return showMinutes(book);

    closingMeeting.value = "";
    closeTool();
  };

  const totals = [
    t("web/closing-present", { n: presentIn(book).length }),
    ...outcomeTotals(book),
    t("web/closing-tasks", { n: tasksOn(view).length }),
  ];

  return (
    <Form action={t("web/closing-close")} check={check} send={close}>
      <div class="over-panel">
        <p>
          <b>{totals.join(", ")}.</b>
        </p>
        {open.length > 0 && (
          <p>{t("web/closing-open", { n: open.length, titles: list(open.map((item) => quoted(titleOf(item)))) })}</p>
        )}
        {view.floor?.speaking && <p>{t("web/closing-speaks")}</p>}
        {refusedEntries(session).length > 0 && <p class="wrong">{t("web/closing-refused")}</p>}
      </div>
      {end.question}
      <SidesOfRoom book={book} />
      {votes.questions}
      {nextMeeting && <p>{t("web/closing-next-is", { when: weekdayAndTime(nextMeeting.startsAt) })}</p>}
      {!nextMeeting && mayPlan && (
        <Select
          id="closing-next"
          label={t("web/closing-next")}
          value={choice}
          set={setChoice}
          options={[
            { value: "", label: t("web/closing-next-unknown") },
            ...nextStarts(book).map((value) => ({ value, label: weekdayAndTime(value) })),
            { value: anotherDay, label: t("web/closing-next-other") },
          ]}
        />
      )}
      {asksDay && (
        <div class="when-and-where">
          <Field id="closing-day" type="date" label={t("web/closing-next-day")} value={day} set={setDay} />
          <Field id="closing-hour" type="time" label={t("web/closing-next-hour")} value={hour} set={setHour} />
        </div>
      )}
      <p>{t("web/closing-what")}</p>
      {isEmpty(book) && <NotBegun book={book} />}
    </Form>
  );
}
