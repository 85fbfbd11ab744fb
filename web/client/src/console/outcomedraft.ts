// What the sheets of an outcome hold, read from the meeting's view, and the entries that record a change of it.
import type { Command, Commands } from "../api";
import type { ChosenKind } from "../deciding/votekind";
import type { DecisionViewJson, SessionViewJson, TabledPassageJson } from "../gen/tavolo/api/v1/record_pb";
import type { SummaryJson } from "../gen/tavolo/feed/v1/summary_pb";
import { hasNewMarks, textOf } from "../marks/fields";
import { type Task, newTaskFields } from "../parts/task";
import { type Answer, grants, stepOfAnswer } from "../record/answer";
import type { OutsideDecision } from "../sheets/elsewhere";
import { type Hands, type HandsResult, type HandsRoom, handsResult, totalsResult } from "../record/handsresult";
import { type Kind, kindOf, lastWordOf } from "../sheets/kind";
import { hasMatter, matterTerms, recordedAbout } from "../sheets/matter";
import { type RequestTerms, daysToAnswer, usualDays, usualTerms } from "../record/requestterms";
import { inDays } from "../record/weekday";
import { type TaskRef, taskRef } from "../record/openpoints";
import { handsOf, lacksNames, totalsOf } from "../record/showofhands";
import { type TypedTotals, tallyOf, typedTotals } from "../record/totals";

// voted is a vote of the group that does not say who voted.
export type Way = "agreement" | "voted" | "member" | "elsewhere";

// Steps are what the meeting itself writes down about a request.
export interface Steps {
  handedOver: boolean;
  answer: Answer | undefined;
}

export interface OutcomeDraft extends OutsideDecision, Steps {
  way: Way;
  kind: Kind | undefined;
  hands?: Hands | undefined;
  totals: TypedTotals;
  askedBy: string;
  passages: TabledPassageJson[];
  terms: RequestTerms;
  // A task that the sheet adds. Once it is written, it has a row and a sheet of its own.
  task: Task | undefined;
}

export const isRequest = ({ way, kind }: OutcomeDraft): boolean =>
  way === "member" || (way !== "elsewhere" && kind === "asked");

// countOf returns what the hands or the totals of a draft give, or nothing if it has neither.
export function countOf({ way, hands, totals }: OutcomeDraft, room: HandsRoom): HandsResult | undefined {
  const tally = way === "voted" && tallyOf(totals);
  if (tally) return totalsResult(room, tally);
  return way === "agreement" && hands ? handsResult(room, hands) : undefined;
}

export const isOfGroup = ({ way }: OutcomeDraft): boolean => way === "agreement" || way === "voted";

export function newDraft(view: SessionViewJson, way: Way, wording: string): OutcomeDraft {
  const kind = kindOf(view.usualRule?.lastWord);
  return {
    way,
    wording,
    kind,
    totals: typedTotals(undefined),
    askedBy: "",
    passages: [],
    terms: usualTerms(),
    handedOver: false,
    answer: undefined,
    task: undefined,
  };
}

export function stepsOf({ summary }: DecisionViewJson): Steps {
  const { handedOver = false, sendAgain, answer = "", reason = "" } = summary?.request ?? {};
  const step = stepOfAnswer[answer] ?? (reason ? "FOLLOW_UP_STEP_NOT_YET" : undefined);
  return {
    handedOver: handedOver && !sendAgain,
    answer: step && { step, reason, due: (grants(step) && summary?.due) || "" },
  };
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
  const way =
    kind === "outside" ? "elsewhere" : kind === "member_request" ? "member" : lacksNames(d) ? "voted" : "agreement";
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
    totals: typedTotals(totalsOf(d)),
    askedBy: d.askedBy ?? "",
    passages: d.passages ?? [],
  };
}

// An Entry has a command, and the words to show if it is refused.
export type Entry = { [C in Command]: [name: C, request: Commands[C], text: string] }[Command];

type Recording = Commands["DecisionService/RecordAgreement"] &
  Commands["DecisionService/RecordMemberRequest"] &
  Commands["DecisionService/RecordOutsideDecision"];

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
  // The id of that outcome again, if its people count in the new one.
  samePeopleAs?: string | undefined;
}

function outcomeEntry(
  { workspace, decision, item, present, view, inPlaceOf, samePeopleAs }: Target,
  draft: OutcomeDraft,
): [Command, Recording, string] {
  const { wording, terms, hearing, followed } = draft;
  const ticked = isOfGroup(draft) ? draft.passages : [];
  const passages = { texts: ticked.map(({ text: _, ...passage }) => passage) };
  const outcome = { workspace, decision, item, wording: textOf(wording), passages, ...(inPlaceOf && { inPlaceOf }) };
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
  const totals = tallyOf(draft.totals);
  const votes =
    draft.way === "voted"
      ? { voteWithoutTotals: true, ...(totals && { totals }) }
      : draft.hands && { hands: draft.hands };
  const asked = { present, ...(samePeopleAs && { samePeopleAs }), ...votes };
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

function newTaskEntries({ workspace, initiative, session, item, decision }: Target, task: Task | undefined): Entry[] {
  if (!task) return [];

  const text = task.text.trim();
  const fields = newTaskFields({ ...task, text });
  return [["InitiativeService/TakeTask", { workspace, initiative, session, item, decision, ...fields }, text]];
}

export function dropTaskEntries({ workspace, initiative, session, isStandIn }: Target, dropped: TaskRef): Entry[] {
  const task = { workspace, initiative, ...taskRef(dropped) };
  const drop: Entry = ["InitiativeService/EndTask", { ...task, end: "TASK_END_DROPPED", correctsMinutes: true }, ""];
  if (!isStandIn) return [drop];

  // EndTask names no meeting, so a stand-in sends it as a member, who cannot end the task of another.
  return [["InitiativeService/ChangeTask", { ...task, inSession: session, people: {} }, ""], drop];
}

// newEntries records an outcome that the meeting does not have yet.
export function newEntries(target: Target, draft: OutcomeDraft): Entry[] {
  return [
    outcomeEntry(target, draft) as Entry,
    ...(isRequest(draft) ? stepEntries(target, noSteps, draft) : []),
    ...newTaskEntries(target, draft.task),
  ];
}

// correctionEntries records a correction of an outcome whose sheet began with `before`, under the item `itemBefore`.
// What the entry omits stays as it is, also if someone else has corrected it meanwhile.
export function correctionEntries(
  target: Target,
  itemBefore: string,
  before: OutcomeDraft,
  after: OutcomeDraft,
): Entry[] {
  const [name, is, text] = outcomeEntry(target, after);
  const [nameBefore, was] = outcomeEntry({ ...target, item: itemBefore }, before);
  const { present: _, passages, lastWord, confirmWithinDays, matter, hands, totals, voteWithoutTotals, ...stated } = is;
  const { workspace, decision, item } = is;
  const differs = (...fields: (keyof Recording)[]) =>
    name !== nameBefore || fields.some((f) => JSON.stringify(is[f]) !== JSON.stringify(was[f]));

  const isRekinded = differs("lastWord", "otherBody", "openQuestion");
  const isReworded =
    isRekinded ||
    differs("wording", "passages", "confirmWithinDays", "by", "byManagement", "hearing", "followed") ||
    [after.wording, after.terms.body].some(hasNewMarks);
  const words = isReworded
    ? { ...stated, ...(isRekinded && { lastWord }), ...(differs("confirmWithinDays") && { confirmWithinDays }) }
    : { workspace, decision, item };
  const keepsHands = name === "DecisionService/RecordAgreement" && !differs("hands", "totals", "voteWithoutTotals");
  const votes = keepsHands ? { keepsHands } : { hands, totals, voteWithoutTotals };
  const correction = {
    ...words,
    ...votes,
    ...(differs("matter") && { matter }),
    ...(differs("passages") && { passages }),
  };
  const isChanged = isReworded || differs("item", "matter", "hands", "totals", "voteWithoutTotals");

  const asksTheSame = isRequest(before) && (before.terms.body === undefined) === (after.terms.body === undefined);
  return [
    ...(isChanged ? [[name, { ...correction, corrects: true }, text] as Entry] : []),
    ...(isRequest(after) ? stepEntries(target, asksTheSame ? before : noSteps, after) : []),
    ...newTaskEntries(target, after.task),
  ];
}
