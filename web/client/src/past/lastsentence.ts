import { sentenceBreaks } from "../record/sentences";

// lastSentence returns the end of some notes, with which the sheet of a decision starts.
export function lastSentence(notes: string): string {
  const line = (notes.trim().split("\n").at(-1) ?? "").trim().replace(/^[-*•–]\s+/, "");
  return line.slice(sentenceBreaks(line).at(-1));
}
