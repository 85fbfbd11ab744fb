// Words an outcome, also without a connection. It is the twin of pkg/wording/outcometext, with the same texts, and both
// must pass that package's testdata/cases.json.
import type { SummaryJson } from "../gen/tavolo/feed/v1/summary_pb";
import { type Key, day, label, quoted, t } from "../words";
import { type OutcomeLabel, isAdopted, labelCode, outcomeLabel } from "./outcomelabel";

// Names are the people in an outcome. Without them, the words say "one member" or "the group".
interface Names {
  askedBy?: string | undefined;
  // Wrote down the answer or, while there is none, that the request was handed over.
  recordedBy?: string | undefined;
}

// OutcomeWords are plain text. A part that does not apply is empty.
export interface OutcomeWords extends OutcomeLabel {
  // Who decided, or who asked whom.
  whose: string;
  // How far a request has come, and who wrote that down.
  course: string;
  // The reason of the answer or the latest news, as it was typed.
  reason: string;
  // By when it is to be done, or when it was.
  result: string;
}

export function outcomeWords(summary: SummaryJson | undefined, names: Names = {}): OutcomeWords {
  const words = { ...outcomeLabel(summary), whose: "", course: "", reason: "", result: "" };
  if (!summary || !isAdopted(summary)) return words;

  const reason = summary.request?.reason ?? "";
  const { passedOnAt, body } = summary.request ?? {};
  const passingOn = dated("web/outcome-passed-on", passedOnAt, { body: body || t("web/outcome-other-body") });
  const sendAgain = summary.request?.sendAgain ? t("web/outcome-send-again") : "";
  const wholeCourse = join(sendAgain, passingOn, course(summary, names));
  return { ...words, whose: whose(summary, names), course: wholeCourse, reason, result: result(summary) };
}

// wordsInList leaves out what the label says, and that the group asked the management, which most rows would repeat.
export function wordsInList(summary: SummaryJson | undefined): OutcomeWords {
  const words = outcomeWords(summary);
  if ((summary?.kind === "request" && !summary.request?.toOtherBody) || summary?.label === "decided") words.whose = "";
  return { ...words, course: join(partAccepted(summary), words.course) };
}

// A label such as "Done" would by itself claim the whole request.
export const partAccepted = (summary: SummaryJson | undefined): string =>
  summary?.request?.answer === "in_part" && summary.label !== "accepted_in_part" ? t("web/outcome-step-in-part") : "";

// sentences returns everything but the label.
export const sentences = ({ whose, course, reason, result }: OutcomeWords): string =>
  join(whose, course, reason && quoted(reason), result);

const join = (...parts: (string | undefined)[]): string => parts.filter(Boolean).join(" ");

const dated = (key: Key, at: string | undefined, more = {}): string => (at ? t(key, { day: day(at), ...more }) : "");

// Once a request is passed on, `body` names those who have it now.
export const addressee = ({ request: { toOtherBody, passedOnAt, body } = {} }: SummaryJson): string =>
  toOtherBody ? (!passedOnAt && body) || t("web/outcome-other-body") : t("web/outcome-management");

function whose(summary: SummaryJson, { askedBy }: Names = {}): string {
  const isQuestion = summary.request?.openQuestion;
  const people = { name: askedBy || t("web/outcome-one-member"), to: addressee(summary) };

  switch (summary.kind) {
    case "decision":
      return t("web/outcome-group-decided");
    case "outside":
      return outside(summary);
    case "request":
      if (isQuestion) return t("web/outcome-group-question", people);
      return t(summary.request?.passedOnAt ? "web/outcome-group-request" : "web/outcome-group-spoke", people);
    case "member_request":
      return t(isQuestion ? "web/outcome-member-question" : "web/outcome-member-request", people);
    default:
      return "";
  }
}

function outside({ way, outside: { byManagement, heard, followed } = {} }: SummaryJson): string {
  const isElsewhere = way === "elsewhere";
  const others = isElsewhere ? "web/outcome-others-decided" : "web/outcome-one-decided";
  const who = t(byManagement ? "web/outcome-management-decided" : others);
  if (!heard) return isElsewhere ? join(who, t("web/outcome-only-told")) : who;

  const effect = label("followed", followed);
  return join(who, t("web/outcome-heard"), effect && `${effect}.`);
}

// An answer that the group writes down after the passing on is the other body's.
function answerer(summary: SummaryJson): string {
  const { passedOnAt, writtenDown, body } = summary.request ?? {};
  return passedOnAt && writtenDown ? body || t("web/outcome-other-body") : addressee(summary);
}

function course(summary: SummaryJson, { recordedBy }: Names): string {
  const { answer, answeredAt, writtenDown, stoppedAt, handedOver, sentAt, answerDue } = summary.request ?? {};
  const people = { name: recordedBy || t("web/outcome-the-group"), to: answerer(summary) };

  if (summary.request?.answerWrittenAt) return dated("web/outcome-answer-reported", answeredAt, people);
  if (answer) return dated(writtenDown ? "web/outcome-answer-written" : "web/outcome-answer-given", answeredAt, people);
  if (stoppedAt) return dated("web/outcome-stopped", stoppedAt);
  if (labelCode(summary) !== "waiting") return "";

  const sending = dated(handedOver ? "web/outcome-handed-over" : "web/outcome-sent", sentAt, people);
  const due = dated("web/outcome-answer-due", answerDue);
  if (!summary.late && summary.waitsFor === "management" && !handedOver) return due || sending;

  // A summary does not say whether the answer to an opinion is late, so its due day may have passed.
  return sending || due;
}

const canBeOverdue = ["in_progress", "accepted_in_part", "accepted", "decided_by_others", "decided"];

function result(summary: SummaryJson): string {
  const code = labelCode(summary);
  const done = dated(summary.doneReported ? "web/outcome-done-reported" : "web/outcome-done", summary.doneAt);
  if (summary.doubted) return join(done, t("web/outcome-doubted"));
  if (code === "done") return done;

  const { due, dueOfTask } = summary;
  if (code === "overdue") return dated(dueOfTask ? "web/outcome-task-overdue" : "web/outcome-overdue", due);
  return canBeOverdue.includes(code) ? dated(dueOfTask ? "web/outcome-task-due" : "web/outcome-due", due) : "";
}
