// Shows a meeting's new and corrected outcomes, and their steps, before the server does, with the labels of
// docs/rules/requests.md. Such an outcome has no `sequence`.
import type { Commands } from "../../api";
import { now } from "../../clock";
import type { DecisionViewJson, SessionViewJson } from "../../gen/tavolo/api/v1/record_pb";
import type { CorrectableJson } from "../../gen/tavolo/command/v1/agreement_pb";
import type { PresenceByOutcomeJson } from "../../gen/tavolo/command/v1/attendance_pb";
import type { RequestSummaryJson, SummaryJson } from "../../gen/tavolo/feed/v1/summary_pb";
import { hasOwnAnswer, stepOfAnswer } from "../../record/answer";
import type { Hands } from "../../record/handsresult";
import { spliced } from "../../record/lists";
import { isOpenTask } from "../../record/tasks";
import type { People } from "../../record/people";
import { usualDays } from "../../record/requestterms";
import {
  handsOf,
  handsRoom,
  lacksNames,
  peopleWith,
  totalsOf,
  withChoice,
  withHands,
  withTotals,
} from "../../record/showofhands";
import { dayOf, inDays } from "../../record/weekday";
import type { Unsent } from "../outbox";

// Recording has the fields of all three commands that record an outcome.
type Recording = Commands["DecisionService/RecordAgreement"] &
  Commands["DecisionService/RecordMemberRequest"] &
  Commands["DecisionService/RecordOutsideDecision"];
type FollowUp = Commands["DecisionService/RecordFollowUp"];

const answerLabels: Record<string, string> = {
  yes: "accepted",
  in_part: "accepted_in_part",
  no: "refused",
  answered: "answered",
};

const withRequest = (request: RequestSummaryJson): SummaryJson => ({
  request,
  label: answerLabels[request.answer ?? ""] ?? (request.sentAt ? "waiting" : "unsent"),
});

const sentToday = (days = usualDays): RequestSummaryJson => ({ sentAt: dayOf(now()), answerDue: inDays(days) });

function asked(view: SessionViewJson, { otherBody, openQuestion = false, confirmWithinDays }: Recording): SummaryJson {
  if (otherBody) return withRequest({ openQuestion, toOtherBody: true, body: otherBody.clear ?? "" });
  return withRequest({ openQuestion, ...(view.management?.participant && sentToday(confirmWithinDays)) });
}

// kindIn returns what a command says about whose outcome it is. `was` is the outcome that it corrects.
function kindIn(view: SessionViewJson, name: Unsent["name"], command: Recording, was?: SummaryJson): SummaryJson {
  if (name === "DecisionService/RecordMemberRequest") return { kind: "member_request", ...asked(view, command) };
  if (name === "DecisionService/RecordOutsideDecision") {
    const { byManagement = false, hearing, followed = "FOLLOWED_UNSPECIFIED" } = command;
    const outside = { byManagement, heard: hearing === "HEARING_HEARD_FIRST", followed };
    return { way: "elsewhere", kind: "outside", label: "decided_by_others", outside };
  }

  const isAsked = command.lastWord ? command.lastWord !== "LAST_WORD_GROUP" : was?.request;
  return isAsked ? { kind: "request", ...asked(view, command) } : { kind: "decision", label: "decided" };
}

const failures = ["rejected", "no_decision", "voting"];
const hasFailed = ({ summary }: DecisionViewJson): boolean => failures.includes(summary?.label ?? "");

// asPassed returns the summary that an outcome has if it passes.
function asPassed(d: DecisionViewJson): SummaryJson {
  const { summary = {} } = d;
  if (!hasFailed(d)) return summary;
  return { ...summary, ...(summary.kind === "request" ? withRequest(summary.request ?? {}) : { label: "decided" }) };
}

// correctedSummary keeps the course of an outcome that still goes to the same people.
function correctedSummary(was: SummaryJson, stated: SummaryJson): SummaryJson {
  const { request, label: _, ...kind } = stated;
  if (request && was.request && !request.toOtherBody === !was.request.toOtherBody) {
    const { body = "", openQuestion = false } = request;
    return { ...was, ...kind, request: { ...was.request, body, openQuestion } };
  }
  return was.kind === stated.kind && !request ? { ...was, ...kind } : stated;
}

// Until the server says otherwise, everything can be corrected in an outcome that it does not have yet.
function correctableAtFirst(command: Recording): CorrectableJson {
  const parts = { wording: true, kind: true, answerDays: true, people: true, result: true, removal: true };
  return { inNotebook: true, inMeeting: parts, afterClose: parts, people: command.present ?? [] };
}

const presentIn = ({ seats = [] }: SessionViewJson): string[] =>
  seats.filter((seat) => seat.present).map((seat) => seat.participant ?? "");

interface Votes {
  hands: Partial<Hands> | undefined;
  totals: Recording["totals"];
}

function counted(
  view: SessionViewJson,
  d: DecisionViewJson,
  { hands, totals }: Votes,
  members: People,
): DecisionViewJson {
  const room = handsRoom(view, d.correctable?.people ?? [], [...members.values()], d);
  const passed = { ...d, summary: asPassed(d) };
  if (hands) return withHands(passed, room, { against: [], abstaining: [], ...hands });
  return totals ? withTotals(passed, room, totals) : d;
}

function passagesIn(view: SessionViewJson, { item, passages }: Recording, old: DecisionViewJson | undefined) {
  if (!passages) return old?.passages ?? [];

  const known = [...(view.items?.find(({ id }) => id === item)?.passages ?? []), ...(old?.passages ?? [])];
  return (passages.texts ?? []).flatMap(
    ({ jointdocument, number }) => known.find((p) => p.jointdocument === jointdocument && p.number === number) ?? [],
  );
}

function outcomeOf(view: SessionViewJson, name: Unsent["name"], command: Recording, members: People): DecisionViewJson {
  const { decision: id = "", item = "", wording, by = "" } = command;
  const old = command.corrects ? view.items?.flatMap((i) => i.decisions ?? []).find((d) => d.id === id) : undefined;
  const {
    hands,
    totals,
    voteWithoutTotals = false,
  } = old && command.keepsHands
    ? { hands: handsOf(old), totals: totalsOf(old), voteWithoutTotals: lacksNames(old) }
    : command;
  const stated = kindIn(view, name, command, old?.summary);
  const kind = !old ? stated : wording ? correctedSummary(asPassed(old), stated) : asPassed(old);
  const isMembers = kind.kind === "member_request";
  const way = isMembers || voteWithoutTotals ? "" : kind.kind === "outside" ? "elsewhere" : "agreement";
  const matter = command.matter ?? old?.summary?.matter;
  const correctable = old?.correctable ?? correctableAtFirst(command);
  const people = correctable.people?.length ? correctable.people : presentIn(view);

  const outcome: DecisionViewJson = {
    id,
    item,
    phase: isMembers ? "DECISION_PHASE_ASKED" : "DECISION_PHASE_CLOSED",
    summary: { ...kind, way, wording: wording?.clear ?? old?.summary?.wording ?? "", ...(matter && { matter }) },
    charter: {
      ...old?.charter,
      confirmWithinDays: command.confirmWithinDays ?? old?.charter?.confirmWithinDays ?? usualDays,
    },
    passages: passagesIn(view, command, old),
    askedBy: wording ? by : (old?.askedBy ?? ""),
    showOfHands: hands || totals ? Boolean(old?.showOfHands) : voteWithoutTotals,
    correctable: { ...correctable, people: isMembers ? [] : people },
  };
  return counted(view, outcome, { hands, totals }, members);
}

// withOutcome puts an outcome under its item. Its tasks move with it, and the open ones go if it failed.
// Only the server can bring back those that it has dropped.
function withOutcome(view: SessionViewJson, outcome: DecisionViewJson, inPlaceOf?: string): SessionViewJson {
  const giveWay = (d: DecisionViewJson): DecisionViewJson =>
    d.id === inPlaceOf ? { ...d, summary: { ...d.summary, label: "replaced" }, correctable: {} } : d;
  const items = (view.items ?? []).map((item) => {
    const decisions = (item.decisions ?? []).map(giveWay);
    const at = decisions.findIndex((d) => d.id === outcome.id);
    const own = item.id === outcome.item ? [outcome] : [];
    return { ...item, decisions: at < 0 ? [...decisions, ...own] : spliced(decisions, at, 1, ...own) };
  });

  const isRejected = hasFailed(outcome) && outcome.summary?.label !== "voting";
  const tasks = (view.tasks ?? []).flatMap((task) => {
    if (task.decision !== outcome.id) return [task];
    return isRejected && isOpenTask(task) ? [] : [{ ...task, item: outcome.item ?? "" }];
  });
  return { ...view, items, tasks };
}

// withPresence corrects the outcomes for one person. isAbsent: she was not at the meeting.
export function withPresence(
  view: SessionViewJson,
  { participant = "", outcomes = [] }: PresenceByOutcomeJson,
  isAbsent: boolean,
  members: People,
): SessionViewJson {
  return (view.items ?? [])
    .flatMap((item) => item.decisions ?? [])
    .reduce((before, { sequence: _, ...d }) => {
      const stated = outcomes.find(({ decision }) => decision === d.id);
      if (!stated && !(isAbsent && d.correctable?.people?.includes(participant))) return before;

      const people = peopleWith(d, participant, Boolean(stated?.present));
      const changed = { ...d, correctable: { ...d.correctable, people } };
      const hands = handsOf(d);
      const choice = stated?.present ? stated.choice : undefined;
      const votes = { hands: hands && withChoice(hands, participant, choice), totals: totalsOf(d) };
      return withOutcome(before, counted(view, changed, votes, members));
    }, view);
}

function afterStep(d: DecisionViewJson, { step, undo, reason, due = "" }: FollowUp): SummaryJson {
  const { request = {} } = d.summary ?? {};
  if (step === "FOLLOW_UP_STEP_SENT" && undo) {
    return withRequest({ ...request, ...(request.handedOver && { handedOver: false, sentAt: "", answerDue: "" }) });
  }
  if (step === "FOLLOW_UP_STEP_SENT") {
    const sending = !request.sentAt && { handedOver: true, ...sentToday(d.charter?.confirmWithinDays) };
    return withRequest({ ...request, ...sending });
  }

  const answer = Object.keys(stepOfAnswer).find((code) => !undo && stepOfAnswer[code] === step) ?? "";
  const written = { answer, answeredAt: dayOf(now()), writtenDown: true, reason: reason?.clear ?? "" };
  return { ...withRequest({ ...request, ...written }), due };
}

// A step fixes the result of its outcome, so the notebook must not promise to change it.
function withStep(view: SessionViewJson, command: FollowUp): SessionViewJson {
  const change = (d: DecisionViewJson): DecisionViewJson => {
    if (d.id !== command.decision || hasOwnAnswer(d)) return d;

    const { sequence: _, correctable = {}, ...unsaved } = d;
    const summary = { ...d.summary, ...afterStep(d, command) };
    const result = !summary.request?.handedOver && !summary.request?.answer;
    const parts = {
      inMeeting: { ...correctable.inMeeting, result },
      afterClose: { ...correctable.afterClose, result },
    };
    return { ...unsaved, summary, correctable: { ...correctable, ...parts } };
  };

  const items = (view.items ?? []).map((item) => ({ ...item, decisions: (item.decisions ?? []).map(change) }));
  return { ...view, items };
}

// withOutcomeEntry returns the view unchanged for an entry about anything else.
export function withOutcomeEntry(
  view: SessionViewJson,
  { name, request }: Pick<Unsent, "name" | "request">,
  members: People,
) {
  switch (name) {
    case "DecisionService/RecordAgreement":
    case "DecisionService/RecordMemberRequest":
    case "DecisionService/RecordOutsideDecision": {
      const command: Recording = request;
      return withOutcome(view, outcomeOf(view, name, command, members), command.inPlaceOf);
    }
    case "DecisionService/RecordFollowUp":
      return withStep(view, request);
    default:
      return view;
  }
}
