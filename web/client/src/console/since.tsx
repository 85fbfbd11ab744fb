// The controls of "Since last time". One tap writes an entry, and a second tap on the same chip takes it back.
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { now } from "../clock";
import type { PreviousAgreementJson } from "../gen/tavolo/api/v1/agreement_pb";
import type { OpenPointJson, SessionSummaryJson } from "../gen/tavolo/api/v1/record_pb";
import type { ReviewTaskJson } from "../gen/tavolo/command/v1/request_pb";
import { FieldNames, textOf } from "../marks/fields";
import { runs } from "../me";
import { versionRead } from "../offline/copy";
import { entriesAfter, pendingChanges, replacedEntries, unsentEntries, withReports, write } from "../offline/entries";
import { outbox } from "../offline/outbox";
import { Field } from "../parts/form";
import { fieldKey, keep } from "../parts/kept";
import { Spoken } from "../parts/voice";
import { address } from "../route";
import { grants } from "../record/answer";
import { Chip } from "../sheets/chips";
import { SinceLastTime, stepNames, titleId } from "../since/block";
import * as rows from "../record/openpoints";
import { over, own } from "../typed";
import { day, quoted, t } from "../words";
import type { Book } from "./book";
import { chosenIn } from "./outcomedraft";
import { decisionsOf, hasOutcome } from "./phase";
import { opens, tool } from "./tool";

const maxReason = 500; // characters

interface Of {
  book: Book;
  row: rows.Row;
}

export function Since({ book: recorded }: { book: Book }) {
  const entries = entriesAfter(recorded.session, recorded.view.sequence);
  const { previousMinutes, earlierMinutes = [], changesToApprove = [] } = recorded.view;
  const unsent = [...earlierMinutes, previousMinutes ?? {}].flatMap(({ id = "" }) =>
    pendingChanges(
      id,
      unsentEntries(id).filter(({ refused }) => !refused),
      now(),
    ),
  );
  const view = { ...withReports(recorded.view, entries), changesToApprove: [...changesToApprove, ...unsent] };
  const book = { ...recorded, view };
  return <SinceLastTime here={book} controls={(row) => <Controls book={book} row={row} />} />;
}

function Controls({ book, row }: Of) {
  const { minutes, denied, point } = row;
  const isOpen = point && rows.choicesOf(point).length > 0 && !rows.hasStep(point, rows.askedAgain);
  return (
    <>
      {minutes && <Approval book={book} row={row} minutes={minutes} />}
      {denied && <Denial book={book} row={row} denied={denied} />}
      {isOpen && point.task && <TaskReview book={book} row={row} point={point} />}
      {isOpen && !point.task && <FollowUp book={book} row={row} point={point} />}
    </>
  );
}

const stepName = (step: rows.Step): string =>
  t(step === rows.askedAgain ? "web/since-replace" : (stepNames[step] ?? "web/since-done"));

// describe words an entry for the case that it is refused, when its row may be gone.
function describe(title: string | undefined, choice: string, undo: boolean, reason = ""): string {
  const step = t(undo ? "web/since-entry-undone" : "web/since-entry", { choice });
  return `${own(title || t("web/text-gone"))}\n${step}${reason && ` ${quoted(reason)}`}`;
}

function Chips({ row, children }: { row: rows.Row; children: ComponentChildren }) {
  return (
    // biome-ignore lint/a11y/useSemanticElements: a fieldset would need a legend, and the row has its title already.
    <div class="pills" role="group" aria-labelledby={titleId(row)}>
      {children}
    </div>
  );
}

function Choices({ row, point, press }: { row: rows.Row; point: OpenPointJson; press: (step: rows.Step) => void }) {
  return (
    <Chips row={row}>
      {rows.choicesOf(point).map((step) => (
        <Chip key={step} on={rows.hasStep(point, step)} press={() => press(step)}>
          {stepName(step)}
        </Chip>
      ))}
    </Chips>
  );
}

function Approval({ book, row, minutes: { id = "", openedAt = "", approval } }: Of & { minutes: SessionSummaryJson }) {
  const { workspace, initiative, session } = book;
  if (approval?.state === "MINUTES_STATE_CONTESTED" || (book.closed && approval?.approvedAt)) return null;

  const undo = approval?.approvedIn === session;
  const text = describe(t("web/since-minutes", { day: day(openedAt) }), t("web/since-approve"), undo);
  const press = () => {
    const choice = undo ? { undo } : { read: versionRead(workspace, book.view, id) };
    write(session, "SessionService/AdoptMinutes", { workspace, session: id, inSession: session, ...choice }, text);
  };
  return (
    <Chips row={row}>
      {!undo && runs(workspace, initiative) && (
        <a href={`${address.session(workspace, id)}?notes=${encodeURIComponent(session)}`}>{t("web/since-correct")}</a>
      )}
      <Chip on={undo} press={press}>
        {t("web/since-approve")}
      </Chip>
    </Chips>
  );
}

// Each decision's task that was ticked last, in whose row its question appears.
const lastTicked = new Map<string | undefined, string>();

function TaskReview({ book: { workspace, initiative, session, view }, row, point }: Of & { point: OpenPointJson }) {
  const send = (choice: ReviewTaskJson, text: string) => {
    const review = { workspace, initiative, ...rows.taskRef(point.task), inSession: session, ...choice };
    write(session, "InitiativeService/ReviewTask", review, text);
  };
  const press = (step: rows.Step) => {
    const undo = rows.hasStep(point, step);
    lastTicked.set(point.decision, rows.taskKey(point.task ?? {}));
    send(undo ? {} : { step, decisionDone: false }, describe(point.task?.text, stepName(step), undo));
  };

  const finished = rows.finishedTasks(view, point);
  const asking = finished.find(({ task = {} }) => rows.taskKey(task) === lastTicked.get(point.decision)) ?? finished[0];
  const isDone = rows.saysDecisionDone(point);
  const wording = point.summary?.wording;
  const answer = () => send({ step: rows.done, decisionDone: !isDone }, describe(wording, stepName(rows.done), isDone));

  return (
    <>
      <Choices row={row} point={point} press={press} />
      {asking === point && (
        <div class="since-words">
          <p>
            <Spoken>{t("web/since-decision", { decision: wording || t("web/text-gone") })}</Spoken>
          </p>
          <Chip on={isDone} press={answer}>
            {t("web/since-decision-done")}
          </Chip>
        </div>
      )}
    </>
  );
}

function report({ book: { workspace, session }, row }: Of, step: rows.Step, { undo = false, reason = "" }): void {
  const followUp = { workspace, decision: row.id, inSession: session, step, undo };
  const waiting = unsentEntries(session).filter((entry) => entry.state === "waiting");
  const replaced = replacedEntries(waiting, followUp);

  write(
    session,
    "DecisionService/RecordFollowUp",
    reason ? { ...followUp, reason: textOf(reason) } : followUp,
    describe(row.denied?.wording ?? row.point?.summary?.wording, stepName(step), undo, reason),
  );
  for (const { id } of replaced) outbox().drop(id);
}

const takesWords = (step: rows.Step | undefined): boolean => step !== rows.sent && step !== rows.done;

function FollowUp({ point, ...of }: Of & { point: OpenPointJson }) {
  const id = `${titleId(of.row)}-words`;
  const { step: current, reason: recorded = "" } = rows.stepsOf(point).find(({ step }) => takesWords(step)) ?? {};

  // unsaved holds words that no step has: while they are typed, and after their step was taken back.
  const [unsaved, setUnsaved] = useState<string>();
  const words = unsaved ?? recorded;
  const isTooLong = over(words, maxReason) > 0;

  const save = (step: rows.Step) => {
    report(of, step, { reason: isTooLong ? recorded : words.trim() });
    if (isTooLong) return;
    keep(fieldKey(id), undefined);
    setUnsaved(undefined);
  };
  const finishTyping = () => {
    if (current && unsaved !== undefined && unsaved.trim() !== recorded && !isTooLong) save(current);
  };
  const press = (step: rows.Step) => {
    const undo = rows.hasStep(point, step);
    if (!undo && takesWords(step)) return save(step);
    if (words) setUnsaved(words);
    report(of, step, { undo });
  };

  // After a reload, the field restores words that were still being typed.
  useEffect(() => {
    if (document.activeElement?.id !== id) finishTyping();
  }, [unsaved]);

  const next = grants(current) ? rows.done : !rows.isAnswer(current) && rows.stopped;
  const submit = (event: Event) => {
    event.preventDefault();
    finishTyping();
  };
  // Saving hides a name that its owner refuses, so it waits while the writer goes to the line of names.
  const leave = ({ currentTarget, relatedTarget }: FocusEvent) => {
    if (!(currentTarget as HTMLElement).contains(relatedTarget as Node | null)) finishTyping();
  };

  return (
    <>
      <Choices row={of.row} point={point} press={press} />
      {current && (
        <div class="since-words">
          <form onSubmit={submit} onFocusOut={leave}>
            <Field
              id={id}
              label={t(rows.isAnswer(current) ? "web/since-reason" : "web/since-news")}
              hint={t("web/since-outsiders")}
              value={words}
              set={setUnsaved}
              max={maxReason}
            />
            <FieldNames field={id} text={words} corrected={() => save(current)} />
          </form>
          {next && rows.awaitsAnswer(point) && (
            <Chip on={rows.hasStep(point, next)} press={() => press(next)}>
              {t(next === rows.done ? "web/since-already-done" : "web/since-stop")}
            </Chip>
          )}
        </div>
      )}
    </>
  );
}

// Denial brings the agreement's item back. Only a new agreement on it can replace the denied one.
function Denial({ denied, ...of }: Of & { denied: PreviousAgreementJson }) {
  const { book, row } = of;
  const { workspace, session, view } = book;
  const { item: itemId = "", itemTitle = "", wording } = denied;
  const item = view.items?.find(({ id }) => id === itemId);
  const agreements = decisionsOf(item).filter((d) => d.summary?.way === "agreement").length;
  const isReplaced = rows.hasStep(row.point, rows.askedAgain);

  // The number of agreements before the sheet opened, while it is open.
  const [agreementsBefore, setAgreementsBefore] = useState<number>();
  useEffect(() => {
    if (agreementsBefore === undefined || tool.value) return;
    if (agreements > agreementsBefore) report(of, rows.askedAgain, {});
    setAgreementsBefore(undefined);
  }, [tool.value, agreementsBefore]);
  useEffect(() => {
    if (isReplaced && agreements === 0) report(of, rows.askedAgain, { undo: true });
  }, [isReplaced, agreements]);

  const addItem = () =>
    write(session, "SessionService/SetAgenda", { workspace, session, items: [itemId], append: true }, itemTitle);
  const removeItem = () => {
    const items = (view.items ?? []).map(({ id = "" }) => id).filter((id) => id !== itemId);
    write(session, "SessionService/SetAgenda", { workspace, session, items });
  };
  const askAgain = () => {
    if (!item) addItem();
    opens("agreement", { item: itemId, wording, chosen: chosenIn(denied.summary) })();
    setAgreementsBefore(agreements);
  };
  const hasBegun =
    item && (hasOutcome(view, item) || item.decisions?.length || item.contributions?.length || book.notes.has(itemId));

  return (
    <Chips row={row}>
      {!isReplaced && (
        <button type="button" class="pill" onClick={askAgain}>
          {t("web/since-again")}
        </button>
      )}
      {agreements > 0 ? (
        <Chip on={isReplaced} press={() => report(of, rows.askedAgain, { undo: isReplaced })}>
          {t("web/since-replace")}
        </Chip>
      ) : hasBegun ? (
        t("web/since-on-agenda")
      ) : (
        <Chip on={Boolean(item)} press={item ? removeItem : addItem}>
          {t("web/since-talk")}
        </Chip>
      )}
    </Chips>
  );
}
