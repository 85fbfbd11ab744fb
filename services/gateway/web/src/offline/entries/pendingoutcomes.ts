// Shows a meeting's new outcomes and their steps before the server does, with the labels of docs/rules/requests.md. Such
// an outcome has no `sequence`.
import type { Commands } from "../../api";
import { now } from "../../clock";
import type { DecisionViewJson, SessionViewJson } from "../../gen/tavolo/api/v1/record_pb";
import type { RequestSummaryJson, SummaryJson } from "../../gen/tavolo/feed/v1/summary_pb";
import { spliced } from "../../record/lists";
import type { People } from "../../record/people";
import type { Unsent } from "../outbox";
import { dayOf } from "../../record/weekday";
import { hasOwnAnswer, stepOfAnswer } from "../../record/answer";
import { inDays, usualDays } from "../../record/requestterms";
import { handsRoom, uncounted } from "../../record/showofhands";

type Asking = Commands["DecisionService/RecordMemberRequest"];
type Recording = Asking & Pick<SummaryJson, "matter">;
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

function asked(view: SessionViewJson, { otherBody, openQuestion = false, confirmWithinDays }: Asking): SummaryJson {
  if (otherBody) return withRequest({ openQuestion, toOtherBody: true, body: otherBody.clear ?? "" });
  return withRequest({ openQuestion, ...(view.management?.participant && sentToday(confirmWithinDays)) });
}

function withOutcome(
  view: SessionViewJson,
  command: Recording,
  summary: SummaryJson = {},
  counts: DecisionViewJson = {},
): SessionViewJson {
  const { decision: id = "", item: itemId = "", wording, confirmWithinDays = usualDays, by = "", matter } = command;
  const outcome: DecisionViewJson = {
    id,
    item: itemId,
    phase: summary.way ? "DECISION_PHASE_CLOSED" : "DECISION_PHASE_ASKED",
    ...counts,
    summary: { ...summary, wording: wording?.clear ?? "", ...(matter && { matter }) },
    charter: { confirmWithinDays },
    askedBy: by,
  };

  const items = (view.items ?? []).map((item) => {
    if (item.id !== itemId) return item;

    const giveWay = (d: DecisionViewJson) => ({ ...d, summary: { ...d.summary, label: "replaced" } });
    const decisions = (item.decisions ?? []).map((d) => (d.id === command.inPlaceOf ? giveWay(d) : d));
    const at = decisions.findIndex((d) => d.id === id);
    return { ...item, decisions: at < 0 ? [...decisions, outcome] : spliced(decisions, at, 1, outcome) };
  });
  return { ...view, items };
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

function withStep(view: SessionViewJson, command: FollowUp): SessionViewJson {
  const change = (d: DecisionViewJson): DecisionViewJson => {
    if (d.id !== command.decision || hasOwnAnswer(d)) return d;

    const { sequence: _, ...unsaved } = d;
    return { ...unsaved, summary: { ...d.summary, ...afterStep(d, command) } };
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
    case "DecisionService/RecordAgreement": {
      const command = request as Commands[typeof name];
      const isAsked = command.lastWord === "LAST_WORD_MANAGEMENT" || command.lastWord === "LAST_WORD_ADVICE";
      const summary = isAsked ? { kind: "request", ...asked(view, command) } : { kind: "decision", label: "decided" };
      if (!command.hands) return withOutcome(view, command, { way: "agreement", ...summary });

      const room = handsRoom(view, command.present ?? [], [...members.values()]);
      const counts = uncounted(room, { against: [], abstaining: [], ...command.hands }, summary);
      return withOutcome(view, command, counts.summary, counts);
    }
    case "DecisionService/RecordMemberRequest":
      return withOutcome(view, request, { kind: "member_request", ...asked(view, request) });
    case "DecisionService/RecordOutsideDecision": {
      const { byManagement = false, hearing, followed = "FOLLOWED_UNSPECIFIED" } = request as Commands[typeof name];
      const outside = { byManagement, heard: hearing === "HEARING_HEARD_FIRST", followed };
      return withOutcome(view, request, { way: "elsewhere", kind: "outside", label: "decided_by_others", outside });
    }
    case "DecisionService/RecordFollowUp":
      return withStep(view, request);
    default:
      return view;
  }
}
