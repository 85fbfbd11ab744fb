// The words of entries that arrived after the approval, as the paragraphs of a later note (docs/rules/offline.md).
import type { ParagraphEditJson } from "../gen/tavolo/command/v1/notes_pb";
import type { TextJson } from "../gen/tavolo/command/v1/text_pb";
import type { Unsent } from "../offline/outbox";

type LaterParagraph = Pick<ParagraphEditJson, "layout"> & { text: TextJson };

interface Request {
  edits?: ParagraphEditJson[];
  decision?: string;
  corrects?: boolean;
  keepsHands?: boolean;
  wording?: TextJson;
  text?: TextJson;
  title?: TextJson;
  present?: string[];
  hands?: { against?: string[]; abstaining?: string[] };
}

type TallyWords = (counts: Record<"for" | "against" | "abstain", number>) => string;

// Without its counts, a proposal that failed would read as decided.
function withCounts(wording: TextJson, { present = [], hands }: Request, say: TallyWords): TextJson {
  if (!hands || present.length === 0) return wording;

  const [against, abstain] = [hands.against?.length ?? 0, hands.abstaining?.length ?? 0];
  const text = ` ${say({ for: present.length - against - abstain, against, abstain })}`;
  return { clear: `${wording.clear ?? ""}${text}`, ...(wording.runs && { runs: [...wording.runs, { text }] }) };
}

export const wordsOf = ({ text }: LaterParagraph): string =>
  text.runs?.map((run) => run.text || "[…]").join("") ?? text.clear ?? "";

// laterParagraphs has the last wording of each paragraph and outcome, with its marks, so that what the writer kept out
// of the minutes stays out.
export function laterParagraphs(
  entries: Pick<Unsent, "id" | "name" | "request" | "text">[],
  say: TallyWords,
): LaterParagraph[] {
  const latest = new Map<string, LaterParagraph>();
  // A correction omits the wording and the people that stay.
  const outcomes = new Map<string, Request>();
  for (const { id, name, request, text: shown } of entries) {
    const { corrects, keepsHands, decision = id } = request as Request;
    const { hands, ...kept } = (corrects && outcomes.get(decision)) || {};
    const whole = { ...kept, ...(keepsHands && hands && { hands }), ...request };
    const { edits, wording, text, title }: Request = whole;
    if (wording) outcomes.set(decision, whole);
    for (const { paragraph = "", text, layout = latest.get(paragraph)?.layout } of edits ?? []) {
      if (text) latest.set(paragraph, { text, ...(layout && { layout }) });
      else latest.delete(paragraph);
    }

    if (name === "DecisionService/TakeBackOutcome") latest.delete(decision);
    else if (wording) latest.set(decision, { text: withCounts(wording, whole, say) });
    else if (!edits) latest.set(id, { text: text ?? title ?? { clear: shown } });
  }

  // An item is several commands with the same words, and an outcome often repeats a paragraph.
  const said = new Set([""]);
  return [...latest.values()].filter((paragraph) => {
    const isNew = !said.has(wordsOf(paragraph));
    said.add(wordsOf(paragraph));
    return isNew || paragraph.layout;
  });
}
