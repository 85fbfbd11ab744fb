// Opens the sheets of an outcome for an item of the live meeting, and writes their answers as entries. One draft lasts
// while the note-taker changes between the sheets.
import { useState } from "preact/hooks";
import type { DecisionViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { viewWith, write } from "../offline/entries";
import { gap } from "../record/runs";
import { outbox } from "../offline/outbox";
import { announce } from "../parts/announce";
import { Button, type Problems, Select } from "../parts/form";
import { fieldKey, keep } from "../parts/kept";
import { titleOf } from "../parts/summary";
import { taskOf } from "../parts/task";
import { AgreementSheet } from "../sheets/agreement";
import { answerProblems } from "../sheets/answerfields";
import { ElsewhereSheet } from "../sheets/elsewhere";
import { type Alternative, ShowOfHands, type Voting } from "../sheets/hands";
import { MemberRequestSheet } from "../sheets/member";
import { Optional } from "../sheets/optional";
import { RequestFields } from "../sheets/requestfields";
import { termsProblems } from "../record/requestterms";
import { TaskFields, taskProblems } from "../sheets/task";
import { newId } from "../uuid";
import { type Key, t } from "../words";
import { postpone, turnTo } from "./agenda";
import { AttendanceChips, Everyone, assignable, isMarked, listed } from "./attendance";
import { type Book, isPast, nextMeetingDay, presentIn } from "./book";
import { type Allowed, allowedFor, isLateChange, lossBy, rewordingNote } from "./correctable";
import { notesId } from "./notes";
import { OnePage } from "./onepage";
import {
  type OutcomeDraft,
  type Way,
  correctionEntries,
  countOf,
  draftOf,
  isOfGroup,
  isRequest,
  newDraft,
  newEntries,
} from "./outcomedraft";
import { PassagesField } from "./passages";
import { itemsOf } from "./phase";
import { QuorumNotice, lacksQuorum, quorumProblems } from "./quorum";
import { refusedWith } from "./refused";
import { type ItemSheetProps, fieldsId, targetOf, writeAll } from "./sheetentries";
import { openTasksOf } from "../record/tasks";
import { handsRoom } from "../record/showofhands";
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

function votingIn(book: Book, recorded: DecisionViewJson | undefined): Voting {
  const { people: asked = [] } = recorded?.correctable ?? {};
  const voters = asked.length > 0 ? asked : presentIn(book);
  const people = voters.map((participant) => book.all.get(participant) ?? { participant });
  return { room: handsRoom(book.view, voters, book.members, recorded), people };
}

// withoutSequel leaves out the task and the steps of a vote that fails.
function withoutSequel(draft: OutcomeDraft, { room }: Voting): OutcomeDraft {
  const { outcome = "adopted" } = countOf(draft, room) ?? {};
  return outcome === "adopted" ? draft : { ...draft, task: undefined, handedOver: false, answer: undefined };
}

// withOwnSending changes a draft. A recorded request has not been handed over to the addressee that it gets now.
function withOwnSending(before: OutcomeDraft | undefined, old: OutcomeDraft, changed: Partial<OutcomeDraft>) {
  const draft = { ...old, ...changed };
  const asksAs = ({ terms }: OutcomeDraft) => (terms.body === undefined) === (draft.terms.body === undefined);
  return !before || asksAs(old) ? draft : { ...draft, handedOver: before.handedOver && asksAs(before) };
}

const inNewOutcome: Allowed = { wording: true, kind: true, answerDays: true, people: true, result: true };

export function OutcomeSheet(props: ItemSheetProps) {
  const { book, item, tool } = props;
  const { workspace, session } = book;
  const id = fieldsId(props);
  const [{ before, first }] = useState(() => firstDrafts(props));
  const [draft, setDraft] = useState(first);
  const [itemId, setItem] = useState(item.id ?? "");
  const change = (changed: Partial<OutcomeDraft>) => setDraft((old) => withOwnSending(before, old, changed));
  const recorded = findDecision(book.view, tool.changes);
  const replaced = findDecision(book.view, tool.inPlaceOf);
  const voting = votingIn(book, recorded ?? replaced);
  const allowed = recorded ? allowedFor(book, recorded) : inNewOutcome;
  const hasTasks = Boolean(recorded && openTasksOf(book.view, recorded).length);
  const replaces = Boolean(replaced?.correctable?.inNotebook);
  const read = replaces ? first : before;
  const isLate = isLateChange(book, recorded);
  const keepsWay = Boolean(isLate && read && countOf(read, voting.room));
  const loss = recorded && before && lossBy(recorded, allowed, before, draft);
  const needsQuorum = !recorded && !replaced && isOfGroup(draft);
  const isBelowQuorum = needsQuorum && lacksQuorum(book);

  const tickedOn = (other: string) => (other === item.id ? first.passages : []);
  const offered = [...(itemsOf(book).find((other) => other.id === itemId)?.passages ?? []), ...tickedOn(itemId)];
  const moveTo = (other: string) => {
    setItem(other);
    if (allowed.wording) change({ passages: tickedOn(other) });
  };
  const finish = () => {
    for (const entry of refusedWith(session, tool.retries)) outbox().drop(entry.id);
    keep(fieldKey(`${id}-task-text`), undefined);
    closeTool();
  };
  const save = (answers: Partial<OutcomeDraft>) => {
    const after = withoutSequel({ ...draft, ...answers }, voting);
    const target = { ...targetOf(props, recorded?.id ?? `${session}:${newId("d")}`), item: itemId };
    if (recorded && before) writeAll(session, correctionEntries(target, recorded.item ?? "", before, after));
    else {
      const samePeopleAs = replaced?.showOfHands || replaced?.summary?.way === "agreement" ? replaced.id : undefined;
      const present = voting.room.voters;
      writeAll(session, newEntries({ ...target, present, inPlaceOf: tool.inPlaceOf, samePeopleAs }, after));
    }
    finish();
  };
  const takeBack = () => {
    write(session, "DecisionService/TakeBackOutcome", { workspace, decision: recorded?.id ?? "" });
    announce({ key: "web/sheet-taken-back" });
    finish();
  };
  const checkMore = (): Problems => ({
    ...(needsQuorum && quorumProblems(book)),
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
    takeBack: allowed.removal ? takeBack : undefined,
    hasTasks,
    action: recorded && t("web/save"),
    close: closeTool,
    more: (
      <>
        {isOfGroup(draft) && allowed.wording && (
          <PassagesField id={id} offered={offered} value={draft.passages} set={(passages) => change({ passages })} />
        )}
        {recorded && <ItemField book={book} id={id} value={itemId} set={moveTo} />}
        <Details book={book} id={id} draft={draft} change={change} allowed={allowed} keepsWay={keepsWay} />
        <div role="status">{loss && <p class="notice know">{t(loss)}</p>}</div>
      </>
    ),
  };
  const lateHint = tool.inPlaceOf ? "web/late-replaces" : recorded ? "web/late-changes-it" : "web/late-adds";
  const note = rewordingNote(replaced ? allowedFor(book, replaced) : allowed);
  const preamble = (
    <>
      {needsQuorum && <QuorumNotice book={book} />}
      {isLate && <p class="hint">{t(lateHint)}</p>}
      {note && <p class="notice know">{t(note)}</p>}
      {!book.closed && !recorded && <Prerequisites book={book} item={item} isBelowQuorum={isBelowQuorum} />}
    </>
  );
  const present = voting.room.voters.length;

  if (!allowed.kind || draft.way === "voted" || ((recorded || replaces) && draft.way === "agreement")) {
    return (
      <OnePage
        {...common}
        voting={voting}
        recorded={recorded}
        replaces={replaces}
        allowed={allowed}
        takesTotals={isWrittenUp(book) && !read?.hands}
        keepsCount={keepsWay}
      >
        {preamble}
      </OnePage>
    );
  }
  if (draft.way === "member") {
    return (
      <MemberRequestSheet {...common} people={listed(book)}>
        {(book.closed || recorded) && preamble}
      </MemberRequestSheet>
    );
  }
  if (draft.way === "elsewhere") {
    return (
      <ElsewhereSheet {...common} present={present}>
        {preamble}
      </ElsewhereSheet>
    );
  }

  const withoutTotals: Alternative = {
    label: votedLabel(book),
    run: () => change({ way: "voted", hands: undefined }),
  };
  return (
    <AgreementSheet
      {...common}
      present={present}
      otherBody={draft.terms.body}
      isPast={isPast(book)}
      isBelowQuorum={isBelowQuorum}
      disagreement={(sheet) => (
        <ShowOfHands
          {...sheet}
          {...voting}
          id={id}
          save={save}
          alternatives={[...(isPast(book) ? [] : alternatives(props, draft)), withoutTotals]}
        />
      )}
      toElsewhere={() => change({ way: "elsewhere" })}
    >
      {preamble}
    </AgreementSheet>
  );
}

function ItemField({ book, id, value, set }: { book: Book; id: string; value: string; set: (item: string) => void }) {
  const options = itemsOf(book).map((item) => ({ value: item.id ?? "", label: titleOf(item) }));
  return (
    options.length > 1 && (
      <Select id={`${id}-item`} label={t("web/change-item")} value={value} set={set} options={options} />
    )
  );
}

const isWrittenUp = ({ view }: Book): boolean => Boolean(view.session?.writtenLater);

const votedLabel = (book: Book): Key => (isWrittenUp(book) ? "web/voted-without-names" : "web/voted-without-totals");

const waysIn = (book: Book): [Way, Key][] => [
  ["agreement", "web/way-group"],
  ["voted", votedLabel(book)],
  ["member", "web/way-member"],
  ["elsewhere", "web/elsewhere-title"],
];

interface DetailsProps {
  book: Book;
  id: string;
  draft: OutcomeDraft;
  change: (changed: Partial<OutcomeDraft>) => void;
  allowed: Allowed;
  // It has a count that members may have read.
  keepsWay: boolean;
}

function Details({ book, id, draft, change, allowed, keepsWay }: DetailsProps) {
  const { terms, task } = draft;
  const nextMeeting = nextMeetingDay(book);
  const otherWays = waysIn(book).filter(([way]) => way !== draft.way);

  return (
    <>
      {allowed.kind && allowed.people && !keepsWay && (
        <p class="over-ways">
          <span>{t("web/way-or")}</span>
          {otherWays.map(([way, says]) => (
            <Button key={way} look="small" class="as-text" onClick={() => change({ way })}>
              {t(says)}
            </Button>
          ))}
        </p>
      )}
      {isRequest(draft) && (allowed.kind || allowed.addressee) && (
        <RequestFields
          id={id}
          value={terms}
          set={(terms) => change({ terms })}
          keepsDay={!allowed.answerDays}
          keepsKind={!allowed.kind}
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
        {isRequest(draft) && allowed.wording && (
          <StepFields id={id} value={draft} change={change} isQuestion={terms.isQuestion} />
        )}
      </div>
    </>
  );
}

// Prerequisites asks for what changes the roles if it comes after the decision.
function Prerequisites({ book, item, isBelowQuorum }: Omit<ItemSheetProps, "tool"> & { isBelowQuorum: boolean }) {
  const [asksAttendance] = useState(() => !isMarked(book) || isBelowQuorum);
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
