// Translates what readers outside a group get in place of a text that waits, or of a candidate's name. This is the twin
// of pkg/text/placeholder.
import { t } from "./words";

export const wordingInLanguage = (text = ""): string =>
  text === "[after the meeting]" ? t("web/wording-waits") : text;

export const optionInLanguage = (title = ""): string =>
  wordingInLanguage(title).replace(/\bcandidate (\d\d?)\b/, (_, n: string) => t("web/candidate", { n }));
