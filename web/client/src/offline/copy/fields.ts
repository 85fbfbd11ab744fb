// The fields that the offline copy keeps. A field that is not listed stays off the device, so a new one is safe by
// default. List none that tells a member's side, consent or refusal, or that is computed from them.
// test/fields.test.ts lists all other fields of the contract.
import type { MeViewJson } from "../../gen/tavolo/api/v1/account_pb";
import type { LateChangeJson } from "../../gen/tavolo/api/v1/latechange_pb";
import type { NotebookViewJson } from "../../gen/tavolo/api/v1/notes_pb";
import type {
  ContributionViewJson,
  DecisionViewJson,
  ItemViewJson,
  ParticipantViewJson,
  SessionSummaryJson,
  SessionViewJson,
  TabledPassageJson,
  TaskViewJson,
} from "../../gen/tavolo/api/v1/record_pb";
import type { CorrectablePartsJson } from "../../gen/tavolo/command/v1/agreement_pb";
import type { RuleJson } from "../../gen/tavolo/event/v1/decision_pb";
import type { SummaryJson } from "../../gen/tavolo/feed/v1/summary_pb";
import { countsSides } from "../../record/handsresult";

type Plain = string | number | boolean | string[] | undefined;
type One<T> = NonNullable<T> extends (infer Element)[] ? Element : NonNullable<T>;
type Filter<T> = (value: T) => T;

type PlainField<T> = { [K in keyof T]-?: T[K] extends Plain ? K : never }[keyof T];
type Nested<T> = { [K in keyof T]?: Filter<One<T[K]>> };

// only returns a filter that keeps the listed fields. A field that holds messages needs a filter of its own.
function only<T extends object>(plain: NoInfer<PlainField<T>>[], nested: NoInfer<Nested<T>> = {}): Filter<T> {
  return (message) => {
    const fields = Object.entries(message).flatMap(([name, value]) => {
      const filter = (nested as Record<string, Filter<unknown> | undefined>)[name];
      if (!filter || !value) return (plain as string[]).includes(name) ? [[name, value]] : [];
      return [[name, Array.isArray(value) ? value.map((one) => filter(one)) : filter(value)]];
    });
    return Object.fromEntries(fields) as T;
  };
}

const named = only<ParticipantViewJson>([
  "participant",
  "name",
  "namesake",
  "forgotten",
  "present",
  "offices",
  "body",
  "absent",
  "excused",
  "cameAt",
  "guest",
  "awaitsRoomQuestion",
]);

// A short id such as "u1" can tell the side, so it stays only where it has to stand for a name.
const person: Filter<ParticipantViewJson> = (p) => ({ ...named(p), ...(!p.name && p.ref && { ref: p.ref }) });

const meeting = only<SessionSummaryJson>(
  ["id", "title", "untitled", "kind", "phase", "startsAt", "openedAt", "minutes", "place", "writtenLater"],
  {
    approval: only(["state", "approvedAt", "approvedIn"]),
  },
);

const task = only<TaskViewJson>([
  "number",
  "text",
  "participant",
  "others",
  "due",
  "session",
  "item",
  "decision",
  "end",
  "erased",
]);

const summaryFields = only<SummaryJson>(
  [
    "wording",
    "decidedAt",
    "waitsFor",
    "until",
    "late",
    "way",
    "kind",
    "label",
    "due",
    "dueOfTask",
    "doneAt",
    "doneReported",
    "matter",
    "stage",
    "doubted",
  ],
  {
    request: only([
      "toOtherBody",
      "body",
      "openQuestion",
      "sentAt",
      "answerDue",
      "answer",
      "answeredAt",
      "writtenDown",
      "reason",
      "stoppedAt",
      "dormant",
      "sendAgain",
      "handedOver",
      "passedOnAt",
      "answerWrittenAt",
    ]),
    outside: only(["byManagement", "heard", "followed"]),
  },
);

// The label needs one circumstance. Another one, the veto, can tell a ballot.
const summary: Filter<SummaryJson> = (whole) => ({
  ...summaryFields(whole),
  ...(whole.circumstances?.includes("asked_again") && { circumstances: ["asked_again"] }),
});

const ruleFields = only<RuleJson>(["method", "base", "tie", "minMembersFor"], {
  threshold: only(["votes"], { fraction: only(["numerator", "denominator"]) }),
  quorum: () => ({}),
});

// A show of hands needs to know only that its rule has a quorum, or counts sides.
const rule: Filter<RuleJson> = (usual) => ({
  ...ruleFields(usual),
  ...(countsSides(usual) && { constituencies: [{}] }),
});

const correctableParts = only<CorrectablePartsJson>([
  "wording",
  "kind",
  "answerDays",
  "people",
  "result",
  "removal",
  "replacement",
  "kindRefusal",
  "addressee",
  "wordingWasSent",
  "answerStays",
]);

// A decision keeps what its row shows. Its voters and quorums have sides.
const passage = only<TabledPassageJson>(["jointdocument", "number", "text"]);

const decisionFields = only<DecisionViewJson>(
  [
    "id",
    "item",
    "phase",
    "outcome",
    "sequence",
    "closesAt",
    "stopped",
    "contested",
    "askedBy",
    "showOfHands",
    "fromPastMinutes",
    "repeats",
  ],
  {
    summary,
    passages: passage,
    ballots: only(["participant", "choice"]),
    tally: only(["for", "against", "abstain", "abstainUnknown"]),
    charter: only(["confirmWithinDays", "onSlips"], { rule }),
    correctable: only(["inNotebook", "people", "countsSides", "beforeReopening"], {
      inMeeting: correctableParts,
      afterClose: correctableParts,
    }),
    request: only(["reason", "answerRecordedBy", "sendingRecordedBy"]),
  },
);

// The sheet of a show of hands needs its ballots, which the whole room has seen.
const decision: Filter<DecisionViewJson> = ({ ballots = [], ...rest }) =>
  decisionFields({ ...rest, ...(rest.showOfHands && { ballots }) });

const contribution = only<ContributionViewJson>(["number", "by", "kind", "text", "sequence", "beforehand"]);

const itemFields = only<ItemViewJson>(
  ["id", "title", "proposedBy", "phase", "purpose", "minutes", "postponed", "reachedAt", "miscounts"],
  {
    decisions: decision,
    postponedIn: meeting,
    contributions: contribution,
    fromCalledOff: contribution,
    passages: passage,
    sources: only(["questionnaire", "title", "open", "session", "answered", "focusGroup"]),
  },
);

// A contribution without its words would tell that its author refuses to be quoted.
const item: Filter<ItemViewJson> = ({ contributions = [], fromCalledOff = [], ...rest }) =>
  itemFields({
    ...rest,
    contributions: contributions.filter((c) => c.beforehand && c.text),
    fromCalledOff: fromCalledOff.filter((c) => c.text),
  });

const lateChange = only<LateChangeJson>(
  ["session", "kind", "at", "by", "item", "itemTitle", "decision", "task", "wording"],
  {
    before: summary,
    change: only([
      "kindBefore",
      "matter",
      "matterBefore",
      "result",
      "outcomeBefore",
      "followedBefore",
      "count",
      "wording",
    ]),
  },
);

// The room has no sequence, so the server sends all of it again when the connection returns.
export const roomFields = only<SessionViewJson>(
  ["currentItem", "paused", "lastEntryAt", "earlierEndAt", "peopleNeeded"],
  {
    session: meeting,
    seats: person,
    guests: person,
    items: item,
    tasks: task,
    lateChanges: lateChange,
    changesToApprove: lateChange,
    laterNotes: only(["session", "openedAt"], {
      paragraphs: only(["id"], {
        parts: only(["text", "gap", "bold"]),
        layout: only(["kind", "depth", "firstNumber", "numbering"]),
      }),
    }),
    lead: only(["participant"]),
    forms: only(["kind", "item", "at", "up", "between", "down"]),
    usualRule: only(["lastWord"], { rule }),
    previousMinutes: meeting,
    earlierMinutes: meeting,
    previousAgreements: only(["decision", "wording", "item", "itemTitle", "couldBeDenied"], {
      summary,
      answers: only(["anyDenied"]),
    }),
    openPoints: only(["kind", "decision", "late"], {
      summary,
      task,
      steps: only(["step", "reason", "due", "corrected", "decisionDone"]),
    }),
    // The notebook needs to know only that a member answers for the management.
    management: ({ participant }) => (participant ? { participant: "someone" } : {}),
  },
);

export const meFields = only<MeViewJson>(["account", "name", "administers", "language", "forgottenAt"], {
  memberships: only(["workspace", "initiative", "participant", "grant"]),
});

export interface Group {
  members: ParticipantViewJson[];
  // The guests of any meeting. Those of this one are in its view.
  guests?: ParticipantViewJson[];
  roomIsTold?: boolean;
  isPublic?: boolean;
  sequence?: string;
  // Absent: no later meeting has a day.
  nextMeeting?: { id: string; startsAt: string } | undefined;
}

export const groupFields = only<Group>(["roomIsTold", "isPublic"], {
  members: person,
  guests: person,
  nextMeeting: only(["id", "startsAt"]),
});

export const notebookFields = only<NotebookViewJson>(["sequence"], {
  paragraphs: only(["id", "item", "version", "text", "copyOf"], {
    runs: only(["text", "notAName", "bold", "link", "keptOut"], { name: only(["participants", "nickname"]) }),
    layout: only(["kind", "depth", "blankLines", "firstNumber", "numbering", "keptOut"]),
  }),
  nicknames: only(["text", "participants", "needsCapital"]),
  names: only(["text", "participants", "needsCapital"]),
  markedTexts: only(["of"], { runs: only(["text", "notAName"], { name: only(["participants", "nickname"]) }) }),
});
