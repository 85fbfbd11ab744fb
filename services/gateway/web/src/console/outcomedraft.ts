// What the sheets of an outcome hold, read from the meeting's view, and the entries that record a change of it.
import type { Command, Commands } from "../api";
import type { ChosenKind } from "../deciding/votekind";
import type { DecisionViewJson, SessionViewJson, TaskViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { SummaryJson } from "../gen/tavolo/feed/v1/summary_pb";
import { hasNewMarks, textOf } from "../marks/fields";
import { type Assignment, changedFields, newTaskFields, taskOf } from "../parts/task";
import { type Answer, grants, stepOfAnswer } from "../record/answer";
import type { OutsideDecision } from "../sheets/elsewhere";
import type { Hands } from "../record/handsresult";
import { type Kind, kindOf, lastWordOf } from "../sheets/kind";
import { hasMatter, matterTerms, recordedAbout } from "../sheets/matter";
import { type RequestTerms, daysToAnswer, inDays, usualDays, usualTerms } from "../record/requestterms";
import { type TaskRef, taskRef } from "../record/openpoints";
import { isShownAs } from "../record/names";
import { handsOf } from "../record/showofhands";

export type Way = "agreement" | "member" | "elsewhere";

// Steps are what the meeting itself writes down about a request.
export interface Steps {
  handedOver: boolean;
  answer: Answer | undefined;
}

export interface OutcomeDraft extends OutsideDecision, Steps {
  way: Way;
  kind: Kind | undefined;
  hands?: Hands | undefined;
  askedBy: string;
  terms: RequestTerms;
  // The task whose text is the wording.
  task: Assignment | undefined;
}

export const isRequest = ({ way, kind }: OutcomeDraft): boolean =>
  way === "member" || (way === "agreement" && kind === "asked");

export function newDraft(view: SessionViewJson, way: Way, wording: string): OutcomeDraft {
  const kind = kindOf(view.usualRule?.lastWord);
  return {
    way,
    wording,
    kind,
    askedBy: "",
    terms: usualTerms(),
    handedOver: false,
    answer: undefined,
    task: undefined,
  };
}

const tasksOf = (view: SessionViewJson, { id }: DecisionViewJson): TaskViewJson[] =>
  (view.tasks ?? []).filter((task) => task.decision === id && task.end !== "TASK_END_DROPPED");

// ownTask returns the task that an outcome's sheet holds. The outcome's other tasks have rows of their own.
export function ownTask(view: SessionViewJson, d: DecisionViewJson): TaskViewJson | undefined {
  const wording = d.summary?.wording;
  return tasksOf(view, d).find(({ text }) => isShownAs(text, wording) || isShownAs(wording, text));
}

export function stepsOf({ summary }: DecisionViewJson): Steps {
  const { handedOver = false, answer = "", reason = "" } = summary?.request ?? {};
  const step = stepOfAnswer[answer] ?? (reason ? "FOLLOW_UP_STEP_NOT_YET" : undefined);
  return { handedOver, answer: step && { step, reason, due: (grants(step) && summary?.due) || "" } };
}

// chosenIn returns the kind, the matter and the addressee of a recorded agreement.
export function chosenIn({ kind: recordedKind, matter, request }: SummaryJson = {}, days = 0): ChosenKind {
  const kind = recordedKind === "request" ? "asked" : recordedKind === "decision" ? "decided" : undefined;
  const terms = {
    body: request?.toOtherBody ? (request.body ?? "") : undefined,
    isQuestion: request?.openQuestion ?? false,
    answerBy: inDays(days || usualDays),
  };
  return { kind, terms, ...recordedAbout(kind, matter) };
}

export function draftOf(view: SessionViewJson, d: DecisionViewJson): OutcomeDraft {
  const { kind, wording = "", outside } = d.summary ?? {};
  const task = ownTask(view, d);
  const way = kind === "outside" ? "elsewhere" : kind === "member_request" ? "member" : "agreement";
  const usual = newDraft(view, way, wording);
  const chosen = chosenIn(d.summary, d.charter?.confirmWithinDays);

  return {
    ...usual,
    ...chosen,
    kind: chosen.kind ?? usual.kind,
    ...(outside && {
      by: outside.byManagement ? "management" : "others",
      hearing: outside.heard ? "HEARING_HEARD_FIRST" : "HEARING_ONLY_TOLD",
      ...(outside.heard && { followed: outside.followed ?? "FOLLOWED_UNSPECIFIED" }),
    }),
    ...stepsOf(d),
    hands: handsOf(d),
    askedBy: d.askedBy ?? "",
    task: task && taskOf(task),
  };
}

// An Entry has a command, and the words to show if it is refused.
export type Entry = { [C in Command]: [name: C, request: Commands[C], text: string] }[Command];

// Target says where an outcome is recorded.
export interface Target {
  workspace: string;
  initiative: string;
  session: string;
  item: string;
  decision: string;
  present: string[];
  view: SessionViewJson;
  isStandIn: boolean;
  // The id of the outcome whose place a new one takes.
  inPlaceOf?: string | undefined;
}

function outcomeEntry(
  { workspace, decision, item, present, view, inPlaceOf }: Target,
  draft: OutcomeDraft,
  replace = false,
): Entry {
  const { wording, terms, hearing, followed } = draft;
  const outcome = { workspace, decision, item, wording: textOf(wording), replace, ...(inPlaceOf && { inPlaceOf }) };
  const request = isRequest(draft) && {
    ...(terms.body !== undefined && { otherBody: textOf(terms.body.trim()) }),
    openQuestion: terms.isQuestion,
    confirmWithinDays: daysToAnswer(terms),
  };

  if (draft.way === "member") {
    return ["DecisionService/RecordMemberRequest", { ...outcome, ...request, by: draft.askedBy }, wording];
  }
  if (draft.way === "elsewhere") {
    const heard = hearing === "HEARING_HEARD_FIRST" && followed && { followed };
    const how = { byManagement: draft.by === "management", ...(hearing && { hearing }), ...heard };
    const matter = matterTerms({ matter: draft.matter });
    return ["DecisionService/RecordOutsideDecision", { ...outcome, present, ...how, ...matter }, wording];
  }

  const lastWord = draft.kind && { lastWord: lastWordOf(draft.kind, view.usualRule?.lastWord) };
  const matter = hasMatter(draft) && matterTerms(draft);
  const asked = { present, ...(draft.hands && { hands: draft.hands }) };
  return ["DecisionService/RecordAgreement", { ...outcome, ...asked, ...request, ...lastWord, ...matter }, wording];
}

const noSteps: Steps = { handedOver: false, answer: undefined };

function answerFields({ step, reason, due }: Answer): Commands["DecisionService/RecordFollowUp"] {
  return {
    ...(step && { step }),
    ...(reason.trim() && { reason: textOf(reason.trim()) }),
    ...(grants(step) && due && { due }),
  };
}

export function stepEntries({ workspace, decision, session }: Target, before: Steps, after: Steps): Entry[] {
  const entries: Entry[] = [];
  const add = (fields: Commands["DecisionService/RecordFollowUp"]) => {
    const request = { workspace, decision, inSession: session, ...fields };
    entries.push(["DecisionService/RecordFollowUp", request, fields.reason?.clear ?? ""]);
  };
  const [was, is] = [before, after].map(({ answer }) => answer && answerFields(answer));
  const isAnswerChanged = JSON.stringify(was) !== JSON.stringify(is) || hasNewMarks(after.answer?.reason);

  // Those who say "not yet" have the request. The sending comes first, because it would replace their news.
  const handedOver = after.handedOver || (isAnswerChanged && is?.step === "FOLLOW_UP_STEP_NOT_YET");
  if (handedOver !== before.handedOver) add({ step: "FOLLOW_UP_STEP_SENT", undo: !handedOver });

  if (isAnswerChanged && is) add(is);
  else if (isAnswerChanged && was?.step) add({ step: was.step, undo: true });
  return entries;
}

function newTaskEntry(target: Target, text: string, assignment: Assignment): Entry {
  const { workspace, initiative, session, item, decision } = target;
  const fields = newTaskFields({ ...assignment, text });
  return ["InitiativeService/TakeTask", { workspace, initiative, session, item, decision, ...fields }, text];
}

export function dropTaskEntries({ workspace, initiative, session, isStandIn }: Target, dropped: TaskRef): Entry[] {
  const task = { workspace, initiative, ...taskRef(dropped) };
  const drop: Entry = ["InitiativeService/EndTask", { ...task, end: "TASK_END_DROPPED", correctsMinutes: true }, ""];
  if (!isStandIn) return [drop];

  // EndTask names no meeting, so a stand-in sends it as a member, who cannot end the task of another.
  return [["InitiativeService/ChangeTask", { ...task, inSession: session, people: {} }, ""], drop];
}

function taskEntries(target: Target, before: OutcomeDraft, after: OutcomeDraft, own: TaskRef = {}): Entry[] {
  const task = { workspace: target.workspace, initiative: target.initiative, ...taskRef(own) };
  if (!before.task) return after.task ? [newTaskEntry(target, after.wording, after.task)] : [];
  if (!after.task) return dropTaskEntries(target, own);

  const fields = changedFields({ ...before.task, text: before.wording }, { ...after.task, text: after.wording });
  if (!fields) return [];
  return [["InitiativeService/ChangeTask", { ...task, inSession: target.session, ...fields }, after.wording]];
}

// newEntries records an outcome that the meeting does not have yet.
export function newEntries(target: Target, draft: OutcomeDraft): Entry[] {
  return [
    outcomeEntry(target, draft),
    ...(isRequest(draft) ? stepEntries(target, noSteps, draft) : []),
    ...(draft.task ? [newTaskEntry(target, draft.wording, draft.task)] : []),
  ];
}

// changeEntries records a change of the outcome `d`, whose sheet began with `before`. `spareId` is an unused id.
export function changeEntries(
  target: Target,
  d: DecisionViewJson,
  before: OutcomeDraft,
  after: OutcomeDraft,
  spareId: string,
): Entry[] {
  const task = ownTask(target.view, d);
  const tasks = taskEntries(target, before, after, task);
  const isSame = JSON.stringify(outcomeEntry(target, before)) === JSON.stringify(outcomeEntry(target, after));
  const isLate = target.view.session?.phase === "SESSION_PHASE_CLOSED";
  const isUnchanged = isSame && ![after.wording, after.terms.body].some(hasNewMarks);

  // After the close, a show of hands is never edited. Taking it back drops its tasks.
  if (isLate && d.showOfHands && !isUnchanged) {
    const anew = { ...target, decision: spareId };
    const others = tasksOf(target.view, d).filter((other) => other !== task && !other.end);
    return [
      ["DecisionService/TakeBackOutcome", { workspace: target.workspace, decision: target.decision }, ""],
      ...newEntries(anew, after),
      ...others.map(taskOf).map((other) => newTaskEntry(anew, other.text, other)),
    ];
  }

  // Replacing an outcome says that the room was asked again, which a new answer or task alone does not mean.
  const stepsFrom = (steps: Steps) => (isRequest(after) ? stepEntries(target, steps, after) : []);
  const additions = [...stepsFrom(before), ...tasks];
  if (isUnchanged && (isLate || additions.length > 0)) return additions;

  // After the close the steps stay, as long as the same people are asked.
  const asked = (draft: OutcomeDraft) => `${draft.way} ${draft.kind} ${draft.terms.body === undefined}`;
  const keptSteps = isLate && asked(before) === asked(after) ? before : noSteps;
  return [outcomeEntry(target, after, true), ...stepsFrom(keptSteps), ...tasks];
}
