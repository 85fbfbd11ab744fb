// Opens the sheets of an outcome for an item of the live meeting, and writes their answers as entries. One draft lasts
// while the note-taker changes between the three sheets.
import { useState } from "preact/hooks";
import type { DecisionViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { viewWith, write } from "../offline/entries";
import { gap } from "../record/runs";
import { outbox } from "../offline/outbox";
import { announce } from "../parts/announce";
import { Button, type Problems } from "../parts/form";
import { fieldKey, keep } from "../parts/kept";
import { taskOf } from "../parts/task";
import { AgreementSheet } from "../sheets/agreement";
import { answerProblems } from "../sheets/answerfields";
import { ElsewhereSheet } from "../sheets/elsewhere";
import { type Alternative, ShowOfHands, type Voting } from "../sheets/hands";
import { handsResult } from "../record/handsresult";
import { MemberRequestSheet } from "../sheets/member";
import { Optional } from "../sheets/optional";
import { RequestFields } from "../sheets/requestfields";
import { termsProblems } from "../record/requestterms";
import { TaskFields, taskProblems } from "../sheets/task";
import { newId } from "../uuid";
import { type Key, t } from "../words";
import { postpone, turnTo } from "./agenda";
import { AttendanceChips, Everyone, assignable, hasLeft, isMarked, listed } from "./attendance";
import { type Book, nextMeetingDay, presentIn } from "./book";
import { notesId } from "./notes";
import {
  type OutcomeDraft,
  type Way,
  changeEntries,
  draftOf,
  isRequest,
  newDraft,
  newEntries,
  openTasksOf,
} from "./outcomedraft";
import { refusedWith } from "./refused";
import { type ItemSheetProps, fieldsId, targetOf, writeAll } from "./sheetentries";
import { handsRoom, votersOf } from "../record/showofhands";
import { OpenQuestionnaires } from "./sources";
import { StepFields } from "./stepsheets";
import { closeTool, opens } from "./tool";

const findDecision = (view: SessionViewJson, id: unknown) =>
  view.items?.flatMap((item) => item.decisions ?? []).find((d) => d.id === id);

// firstDrafts returns what the meeting has, and what the sheet begins with. They differ after a refusal.
function firstDrafts({ book, tool }: ItemSheetProps) {
  const recorded = findDecision(book.view, tool.changes);
  const wished = viewWith(book.view, refusedWith(book.session, tool.retries), book.all);
  const shown = findDecision(wished, tool.changes);
  const fixed = findDecision(book.view, tool.inPlaceOf);
  if (fixed) return { first: { ...draftOf(book.view, fixed), handedOver: false, answer: undefined } };

  const way = tool.name === "elsewhere" ? "elsewhere" : "agreement";
  const refusedTask = shown && openTasksOf(wished, shown)[openTasksOf(book.view, shown).length];

  return {
    before: recorded && draftOf(book.view, recorded),
    first: shown
      ? { ...draftOf(wished, shown), task: refusedTask && taskOf(refusedTask) }
      : { ...newDraft(book.view, way, tool.wording ?? ""), ...tool.chosen },
  };
}

function votingIn(book: Book, changed: DecisionViewJson | undefined): Voting {
  const voters = votersOf(changed) ?? presentIn(book);
  const people = voters.map((participant) => book.all.get(participant) ?? { participant });
  return { room: handsRoom(book.view, voters, book.members), people };
}

// withoutSequel leaves out the task and the steps of a show of hands that fails.
function withoutSequel(draft: OutcomeDraft, { room }: Voting): OutcomeDraft {
  if (draft.way !== "agreement" || !draft.hands) return { ...draft, hands: undefined };

  const { outcome = "adopted" } = handsResult(room, draft.hands);
  return outcome === "adopted" ? draft : { ...draft, task: undefined, handedOver: false, answer: undefined };
}

export function OutcomeSheet(props: ItemSheetProps) {
  const { book, item, tool } = props;
  const { workspace, session } = book;
  const id = fieldsId(props);
  const [{ before, first }] = useState(() => firstDrafts(props));
  const [draft, setDraft] = useState(first);
  const change = (changed: Partial<OutcomeDraft>) => setDraft((old) => ({ ...old, ...changed }));
  const changed = findDecision(book.view, tool.changes);
  const replaced = findDecision(book.view, tool.inPlaceOf);
  const voting = votingIn(book, changed ?? replaced);
  const samePeopleAs = replaced?.showOfHands || replaced?.summary?.way === "agreement" ? replaced.id : undefined;

  const finish = () => {
    for (const entry of refusedWith(session, tool.retries)) outbox().drop(entry.id);
    keep(fieldKey(`${id}-task-text`), undefined);
    closeTool();
  };
  const save = (answers: Partial<OutcomeDraft>) => {
    const after = withoutSequel({ ...draft, ...answers }, voting);
    const unused = `${session}:${newId("d")}`;
    const target = (id: string) => ({ ...targetOf(props, id), ...(after.hands && { present: voting.room.voters }) });
    const entries =
      changed && before
        ? changeEntries(target(changed.id ?? ""), changed, before, after, unused)
        : newEntries({ ...target(unused), inPlaceOf: tool.inPlaceOf, samePeopleAs }, after);
    writeAll(session, entries);
    finish();
  };
  const takeBack = () => {
    write(session, "DecisionService/TakeBackOutcome", { workspace, decision: changed?.id ?? "" });
    announce({ key: "web/sheet-taken-back" });
    finish();
  };
  const checkMore = (): Problems => ({
    ...(isRequest(draft) && termsProblems(id, draft.terms)),
    ...taskProblems(`${id}-task`, draft.task),
    ...(isRequest(draft) && answerProblems(`${id}-answer`, draft.answer, draft.terms.isQuestion)),
  });

  const common = {
    id,
    first: draft,
    onChange: change,
    save,
    checkMore,
    takeBack: changed && takeBack,
    close: closeTool,
    more: <Details book={book} id={id} draft={draft} change={change} />,
  };
  if (draft.way === "member") return <MemberRequestSheet {...common} people={listed(book)} />;

  const isEdited = changed && !changed.showOfHands;
  const prerequisites = book.closed ? (
    <p class="hint">{t(tool.inPlaceOf ? "web/late-replaces" : isEdited ? "web/late-changes-it" : "web/late-adds")}</p>
  ) : (
    <>
      <Prerequisites book={book} item={item} />
      {changed?.summary?.way && <SomeoneLeftHint book={book} />}
    </>
  );
  const present = presentIn(book).length;
  return draft.way === "elsewhere" ? (
    <ElsewhereSheet {...common} present={present} asksFollowed>
      {prerequisites}
    </ElsewhereSheet>
  ) : (
    <AgreementSheet
      {...common}
      present={present}
      otherBody={draft.terms.body}
      isPast={book.closed}
      disagreement={(sheet) => (
        <ShowOfHands
          {...sheet}
          {...voting}
          id={id}
          save={save}
          alternatives={changed || book.closed ? [] : alternatives(props, draft)}
        />
      )}
      toElsewhere={() => change({ way: "elsewhere" })}
    >
      {prerequisites}
      {replaced && !samePeopleAs && <p class="notice know">{t("web/late-no-ballots")}</p>}
    </AgreementSheet>
  );
}

// SomeoneLeftHint names no one, because an outcome that is not sent yet does not list its people.
function SomeoneLeftHint({ book }: { book: Book }) {
  if (!book.view.seats?.some(hasLeft)) return null;
  return <p class="notice know">{t("web/agree-someone-left")}</p>;
}

const ways: [Way, Key][] = [
  ["agreement", "web/way-group"],
  ["member", "web/way-member"],
  ["elsewhere", "web/elsewhere-title"],
];

interface DetailsProps {
  book: Book;
  id: string;
  draft: OutcomeDraft;
  change: (changed: Partial<OutcomeDraft>) => void;
}

function Details({ book, id, draft, change }: DetailsProps) {
  const { terms, task } = draft;
  const nextMeeting = nextMeetingDay(book);
  const otherWays = ways.filter(([way]) => way !== draft.way);

  return (
    <>
      <p class="over-ways">
        <span>{t("web/way-or")}</span>
        {otherWays.map(([way, says]) => (
          <Button key={way} look="small" class="as-text" onClick={() => change({ way })}>
            {t(says)}
          </Button>
        ))}
      </p>
      {isRequest(draft) && (
        <RequestFields
          id={id}
          value={terms}
          set={(terms) => change({ terms })}
          reachesManagement={Boolean(book.view.management?.participant)}
        />
      )}
      <div class="over-options">
        {(draft.way !== "elsewhere" || task) && (
          <Optional
            adds={t("web/duty-add")}
            removes={t("web/duty-remove")}
            isThere={task !== undefined}
            toggle={() => change({ task: task ? undefined : { text: "", people: [], due: nextMeeting } })}
          >
            {task && (
              <TaskFields
                id={`${id}-task`}
                value={task}
                change={(changed) => change({ task: { ...task, ...changed } })}
                people={assignable(book)}
                nextMeeting={nextMeeting}
              />
            )}
          </Optional>
        )}
        {isRequest(draft) && <StepFields id={id} value={draft} change={change} isQuestion={terms.isQuestion} />}
      </div>
    </>
  );
}

// Prerequisites asks for what changes the roles if it comes after the decision.
function Prerequisites({ book, item }: Omit<ItemSheetProps, "tool">) {
  const [asksAttendance] = useState(() => !isMarked(book));
  return (
    <>
      {asksAttendance && (
        <fieldset class="ask" id="sheet-present" tabIndex={-1}>
          <legend>{t("web/sheet-who-is-here")}</legend>
          <AttendanceChips book={book} />
          <Everyone book={book} isMain={false} />
        </fieldset>
      )}
      <OpenQuestionnaires book={book} item={item} />
    </>
  );
}

function alternatives({ book, item }: ItemSheetProps, { kind, terms, matter, isFinal }: OutcomeDraft): Alternative[] {
  const talk = () => {
    closeTool();
    requestAnimationFrame(() => document.getElementById(notesId(item.id))?.focus());
  };
  const vote = (isSecret: boolean) => (wording: string) => {
    turnTo(book, item);
    // The body of a vote keeps no hidden name, so it is asked again.
    const asked = terms.body?.includes(gap) ? { ...terms, body: "" } : terms;
    opens("vote", { item: item.id, wording, isSecret, chosen: { kind, terms: asked, matter, isFinal } })();
  };
  const later = () => {
    postpone(book, item);
    closeTool();
  };

  return [
    { label: "web/agree-talk", run: talk },
    { label: "web/hands-secret", run: vote(true) },
    { label: "web/decide-new", run: vote(false) },
    { label: "web/later", run: later },
  ];
}
