// Translates the notes that replace a withdrawn or erased text (internal/gaptext). Any title or wording can be one, so
// a response is translated as a whole, before it is parsed.
import { has, t } from "./words";

export const notesInLanguage = (json: string): string =>
  json.replace(/"\[(withdrawn|erased)\]"/g, (stable, note: string) => {
    const key = note === "erased" ? "web/wording-erased" : "web/wording-withdrawn";
    return has(key) ? JSON.stringify(t(key)) : stable;
  });
