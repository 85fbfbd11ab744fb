// The sheets that open over the notebook.
import { deskOf } from "../deciding/desk";
import { NewDecision } from "../deciding/newdecision";
import type { ItemViewJson } from "../gen/tavolo/api/v1/record_pb";
import { prepare } from "../meeting/agenda";
import { Contributions } from "../meeting/contributions";
import { RoundChoices, Thumbs } from "../meeting/forms";
import { current } from "../meeting/here";
import { HandOver } from "../meeting/leading";
import { OwnPresence } from "../meeting/presence";
import { meetingTitle } from "../notetexts";
import { Loaded } from "../parts/loaded";
import { titleOf } from "../parts/summary";
import { PeopleChips } from "../sheets/chips";
import { Dialog } from "../sheets/dialog";
import { type Key, t, withWords } from "../words";
import { setProposer } from "./agenda";
import type { Book } from "./book";
import { Closing } from "./closing";
import { GiveToAnyone } from "./floor";
import { MoveNotes } from "./movenotes";
import { Miscount } from "./miscount";
import { OutcomeSheet } from "./outcomesheets";
import { Presence } from "./presence";
import { openVoteOf } from "./phase";
import { OpenQuestionnaires } from "./sources";
import { QuestionSheet } from "./roomquestion";
import { AnswerSheet, SendSheet } from "./stepsheets";
import { ItemTaskSheet } from "./tasksheet";
import { type OutcomeName, type Tool, type ToolName, closeTool, opens, posing } from "./tool";

const itemForms = () => withWords(import("../preparing/item"), "preparing");
const invite = () => withWords(import("../preparing/invite"), "preparing", "entering");
const leadVote = () => withWords(import("../deciding/lead"), "charter");
const marking = () => import("../meeting/marking");

export const toolTitles: Record<ToolName, Key> = {
  vote: "web/decide-new",
  options: "web/decide-among",
  cancel: "web/console-cancel",
  give: "web/console-give",
  said: "web/console-said",
  round: "web/console-round",
  thumbs: "web/console-thumbs",
  reword: "web/console-reword",
  proposer: "web/item-proposer",
  move: "web/notes-move",
  items: "web/console-agenda",
  presence: "web/late-attendance-correct",
  miscount: "web/miscount",
  people: "web/console-people",
  question: "web/question-again",
  "note-taker": "web/console-note-taker",
  invite: "web/console-invite",
  end: "web/closing",
};

// These sheets send as the facilitator goes, so leaving them cancels nothing.
const sendingAtOnce: ToolName[] = ["said", "items", "people", "invite"];

const outcomeSheets = {
  agreement: OutcomeSheet,
  elsewhere: OutcomeSheet,
  task: ItemTaskSheet,
  send: SendSheet,
  answer: AnswerSheet,
};

const isOutcomeName = (name: Tool["name"]): name is OutcomeName => name in outcomeSheets;

export function ToolSheet({ book, tool }: { book: Book; tool: Tool }) {
  const { name } = tool;
  const item = tool.item ? book.view.items?.find(({ id }) => id === tool.item) : current(book.view);

  if (name === "question") return <QuestionSheet book={book} />;
  if (isOutcomeName(name)) {
    const Sheet = outcomeSheets[name];
    return item ? <Sheet book={book} item={item} tool={tool} /> : null;
  }

  // The sheet that ends a meeting can cancel a vote, so its way out needs another word.
  const goesBack = name === "end" || sendingAtOnce.includes(name);
  return (
    <Dialog
      title={t(toolTitles[name])}
      close={closeTool}
      leave={goesBack ? { label: t("web/console-back"), run: closeTool } : undefined}
    >
      <div class="console-tool">
        <MeetingTool book={book} tool={tool} />
        {item && <ItemTool book={book} item={item} tool={tool} />}
      </div>
    </Dialog>
  );
}

function MeetingTool({ book, tool }: { book: Book; tool: Tool }) {
  switch (tool.name) {
    case "items":
      return <Loaded file={prepare}>{(m) => <m.Prepare workspace={book.workspace} view={book.view} />}</Loaded>;
    case "presence":
      return <Presence book={book} tool={tool} />;
    case "people":
      return <People book={book} />;
    case "note-taker":
      return <HandOver here={book} close={closeTool} asks="web/note-taker-who" means="web/note-taker-what" />;
    case "invite":
      return (
        <Loaded file={invite}>
          {(m) => (
            <m.InviteHere
              {...book}
              title={meetingTitle(book.view.session)}
              inRoom={book.view.session?.phase === "SESSION_PHASE_OPEN"}
            />
          )}
        </Loaded>
      );
    case "end":
      return <Closing book={book} />;
    default:
      return null;
  }
}

function People({ book }: { book: Book }) {
  return (
    <>
      {book.takesPart && book.present && (
        <div class="acts">
          <OwnPresence here={book} />
        </div>
      )}
      <Loaded file={marking}>{(m) => <m.Marking here={book} />}</Loaded>
    </>
  );
}

function ItemTool({ book, item, tool }: { book: Book; item: ItemViewJson; tool: Tool }) {
  const { name, wording, chosen, isSecret = false } = tool;
  const { workspace, view } = book;
  switch (name) {
    case "vote":
    case "options":
      return (
        <>
          <OpenQuestionnaires book={book} item={item} />
          <NewDecision
            workspace={workspace}
            view={view}
            item={wording ? { ...item, title: wording } : item}
            chosen={chosen}
            isSecret={isSecret}
            among={name === "options"}
            toElsewhere={(words) => opens("elsewhere", { item: item.id, wording: words })()}
            posing={(decision) => {
              posing.value = decision;
            }}
            close={closeTool}
          />
        </>
      );
    case "cancel": {
      const vote = openVoteOf(item);
      const desk = vote && deskOf(workspace, vote, view, [], view.sequence ?? "0");
      return desk ? <Loaded file={leadVote}>{(m) => <m.CancelForm desk={desk} close={closeTool} />}</Loaded> : null;
    }
    case "miscount": {
      const vote = item.decisions?.find(({ id }) => id === tool.changes);
      return vote ? <Miscount here={book} d={vote} /> : null;
    }
    case "move":
      return <MoveNotes book={book} item={item} />;
    case "give":
      return <GiveToAnyone here={book} item={item} done={closeTool} />;
    case "said":
      return (
        <>
          <p class="under">{titleOf(item)}</p>
          <Contributions here={book} item={item} write />
        </>
      );
    case "round":
      return <RoundChoices here={book} close={closeTool} />;
    case "thumbs":
      return <Thumbs here={book} close={closeTool} />;
    case "proposer": {
      const choose = (who: string) => {
        setProposer(book, item, who);
        closeTool();
      };
      return <PeopleChips people={book.members} isOn={(who) => who === item.proposedBy} press={choose} />;
    }
    case "reword":
      return <Loaded file={itemForms}>{(m) => <m.ChangeForm table={book} item={item} close={closeTool} />}</Loaded>;
    default:
      return null;
  }
}
