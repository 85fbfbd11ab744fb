// Opens the sheets of src/sheets for an item of the live meeting, and writes their answers as entries.
import { useState } from "preact/hooks";
import type { DecisionViewJson, ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { outbox } from "../outbox";
import { announce } from "../parts/announce";
import { asks } from "../parts/summary";
import { AgreementSheet, type Alternative, type LastWord, lastWordOf } from "../sheets/agreement";
import { ElsewhereSheet, type OutsideDecision } from "../sheets/elsewhere";
import { type Task, TaskSheet } from "../sheets/task";
import { newId } from "../uuid";
import { t, zone } from "../words";
import { postpone, turnTo } from "./agenda";
import { AttendanceChips, Everyone, isMarked, listed } from "./attendance";
import { type Book, presentIn } from "./book";
import { write } from "./entries";
import { notesId } from "./notes";
import { OpenQuestionnaires } from "./sources";
import { type Tool, closeTool, opens } from "./tool";

interface Props {
  book: Book;
  item: ItemViewJson;
  tool: Tool;
}

const fieldsId = ({ tool, item }: Props): string => `${tool.name}-${tool.changes ?? item.id}`;

function finish({ retries }: Tool): void {
  if (retries) outbox().drop(retries);
  closeTool();
}

// decisionSheet returns what the two sheets that record a decision have in common.
function decisionSheet(props: Props) {
  const { book, item, tool } = props;
  const { workspace, session } = book;
  const changed = item.decisions?.find((d) => d.id === tool.changes);
  const decision = changed?.id ?? `${session}:${newId("d")}`;
  const present = presentIn(book);

  const takeBack = () => {
    write(session, "DecisionService/TakeBackOutcome", { workspace, decision });
    announce({ key: "web/sheet-taken-back" });
    closeTool();
  };

  return {
    changed,
    wording: tool.wording ?? (changed ? asks(changed) : ""),
    request: { workspace, decision, item: item.id ?? "", present, replace: changed !== undefined },
    common: { id: fieldsId(props), present: present.length, takeBack: changed && takeBack, close: closeTool },
  };
}

// Prerequisites asks for what changes the roles if it comes after the decision.
function Prerequisites({ book, item }: Omit<Props, "tool">) {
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

function lastWordIn({ charter }: DecisionViewJson): LastWord {
  if (charter?.onlyAdvises) return "LAST_WORD_ADVICE";
  return charter?.ratification === "RATIFICATION_MERIT" ? "LAST_WORD_MANAGEMENT" : "LAST_WORD_GROUP";
}

function alternatives({ book, item }: Props): Alternative[] {
  const talk = () => {
    closeTool();
    requestAnimationFrame(() => document.getElementById(notesId(item.id))?.focus());
  };
  const vote = (wording: string) => {
    turnTo(book, item);
    opens("vote", { item: item.id, wording })();
  };
  const later = () => {
    postpone(book, item);
    closeTool();
  };

  return [
    { icon: "i-pen", label: "web/agree-talk", hint: "web/agree-talk-what", run: talk },
    { icon: "i-vote", label: "web/decide-new", hint: "web/agree-vote-what", run: vote },
    { icon: "i-calendar", label: "web/later", hint: "web/later-what", run: later },
  ];
}

export function Agree(props: Props) {
  const { book, item, tool } = props;
  const { changed, wording, request, common } = decisionSheet(props);

  return (
    <AgreementSheet
      {...common}
      first={{ wording, lastWord: changed ? lastWordIn(changed) : lastWordOf(book.view.usualRule?.lastWord) }}
      alternatives={changed ? [] : alternatives(props)}
      save={({ wording: clear, lastWord }) => {
        const agreement = { ...request, wording: { clear }, ...(lastWord && { lastWord }) };
        write(book.session, "DecisionService/RecordAgreement", agreement, clear);
        finish(tool);
      }}
    >
      <Prerequisites book={book} item={item} />
    </AgreementSheet>
  );
}

const outsideDecisionIn = ({ charter }: DecisionViewJson): Omit<OutsideDecision, "wording"> => ({
  by: charter?.rule?.byManagement ? "management" : "others",
  hearing: charter?.electorate?.standing === "STANDING_CONSULTED" ? "HEARING_HEARD_FIRST" : "HEARING_ONLY_TOLD",
});

export function Elsewhere(props: Props) {
  const { book, item, tool } = props;
  const { changed, wording, request, common } = decisionSheet(props);

  return (
    <ElsewhereSheet
      {...common}
      first={{ wording, ...(changed && outsideDecisionIn(changed)) }}
      save={({ wording: clear, by, hearing }) => {
        const decided = {
          ...request,
          wording: { clear },
          byManagement: by === "management",
          ...(hearing && { hearing }),
        };
        write(book.session, "DecisionService/RecordOutsideDecision", decided, clear);
        finish(tool);
      }}
    >
      <Prerequisites book={book} item={item} />
    </ElsewhereSheet>
  );
}

// Swedish writes a day as yyyy-mm-dd.
const dayOf = (instant: string): string => instant && new Date(instant).toLocaleDateString("sv", { timeZone: zone });

export function Duty(props: Props) {
  const { book, item, tool } = props;
  const { workspace, initiative, session } = book;
  const changed = book.view.tasks?.find((task) => task.number && task.number === tool.changes);
  const number = changed?.number ?? 0;
  const nextMeeting = dayOf(book.nextMeeting?.startsAt ?? "");
  const { text = tool.wording ?? "", participant = "", due = changed ? "" : nextMeeting } = changed ?? {};

  const save = (task: Task) => {
    const request = {
      ...task,
      workspace,
      initiative,
      number,
      session,
      item: item.id ?? "",
      text: { clear: task.text },
    };
    write(session, "InitiativeService/TakeTask", request, task.text);
    finish(tool);
  };
  const drop = () => {
    write(session, "InitiativeService/EndTask", { workspace, initiative, number, end: "TASK_END_DROPPED" });
    closeTool();
  };

  return (
    <TaskSheet
      id={fieldsId(props)}
      first={{ text, participant, due }}
      people={listed(book)}
      nextMeeting={nextMeeting}
      save={save}
      takeBack={changed && drop}
      close={closeTool}
    />
  );
}
