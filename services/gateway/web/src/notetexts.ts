// Translates the notes that replace a withdrawn, erased or lost text (internal/gaptext). Any title or wording can be one,
// so a response is translated as a whole, before it is parsed.
import { has, t } from "./words";

const keys = {
  withdrawn: "web/wording-withdrawn",
  erased: "web/wording-erased",
  "text lost": "web/wording-lost",
} as const;

export const notesInLanguage = (json: string): string =>
  json.replace(/"\[(withdrawn|erased|text lost)\]"/g, (stable, note: keyof typeof keys) => {
    const key = keys[note];
    return has(key) ? JSON.stringify(t(key)) : stable;
  });
