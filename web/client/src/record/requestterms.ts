// Whom a request goes to, and by when the answer is expected.
import type { Message } from "../words";
import { dayLength, inDays } from "./weekday";

export interface RequestTerms {
  // The name of the body that is asked. Undefined: the management.
  body: string | undefined;
  // It ends with "answered", not with yes or no.
  isQuestion: boolean;
  // The last day for the answer if the request is sent today, as yyyy-mm-dd.
  answerBy: string;
}

export const usualDays = 30; // decision.DefaultConfirmDays
const maxDays = 365;
export const maxBody = 200; // characters

export const daysToAnswer = ({ answerBy }: RequestTerms): number =>
  Math.round((Date.parse(answerBy) - Date.parse(inDays(0))) / dayLength);

export const usualTerms = (): RequestTerms => ({ body: undefined, isQuestion: false, answerBy: inDays(usualDays) });

export const hasValidDay = (terms: RequestTerms): boolean => daysToAnswer(terms) >= 1 && daysToAnswer(terms) <= maxDays;

export function termsProblems(id: string, terms: RequestTerms): Record<string, Message> {
  return {
    ...(terms.body?.trim() === "" && { [`${id}-body`]: { key: "web/ask-lacks-body" } }),
    ...(!hasValidDay(terms) && { [`${id}-day`]: { key: "web/ask-lacks-day" } }),
  };
}
