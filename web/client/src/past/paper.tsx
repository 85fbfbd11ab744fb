// The document beside the notebook. Two taps make any sentence a decision, an item or a list of people.
import { useMemo, useRef, useState } from "preact/hooks";
import { announce } from "../parts/announce";
import { Button, Notice, Refused, useSending } from "../parts/form";
import { own } from "../typed";
import { type Key, t } from "../words";
import type { Draft } from "./draft";
import { type Meeting, decisionsOf, isRequest } from "./meeting";
import { type Sentence, passageAt, withItem } from "./sentence";
import { presences, takeDecision, takePeople } from "./take";
import { overlaps, partsOf } from "./wording";

export function Paper({ draft }: { draft: Draft }) {
  const { m } = draft;
  const lines = useMemo(() => m.text.split("\n").map((text) => ({ text, sentences: partsOf(text) })), [m.text]);
  const lists = new Set(m.people.map((p) => p.line));

  return (
    <>
      {m.text.includes("\ufffd") && <Notice>{t("web/past-text-missing")}</Notice>}
      <p class="hint">{t("web/past-choose")}</p>
      <div class="past-lines">
        {lines.map(({ text, sentences }, i) => {
          const line = i + 1;
          // Running text has too many other numbers and names to point them out.
          const isList = text.includes("\t") || lists.has(line);
          const unused = isList ? m.unused.filter((u) => u.line === line && !u.as) : [];
          return (
            sentences[0] && (
              <div key={line} id={`past-line-${line}`} class={text.includes("\t") ? "past-cells" : undefined}>
                {sentences.map((words, k) => (
                  <Choosable key={k} draft={draft} sentence={{ line, words }} />
                ))}
                {unused.map(({ words }) => (
                  <p key={words} class="hint">
                    {t("web/past-unused")} <q>{own(words)}</q>
                  </p>
                ))}
              </div>
            )
          );
        })}
      </div>
    </>
  );
}

function usedAs(m: Meeting, { line, words }: Sentence): Key | undefined {
  const isSame = (piece: Sentence) => piece.line === line && overlaps(piece.words, words);
  const outcome = decisionsOf(m).find((d) => (d.pieces ?? [{ line: d.source, words: d.words }]).some(isSame));
  if (outcome) return isRequest(outcome) ? "web/past-state-asked" : "web/past-decided";
  if (m.people.some((p) => p.line === line)) return "web/past-there";
  return m.points.some((p) => p.line === line && overlaps(p.title, words)) ? "web/past-item" : undefined;
}

function Choosable({ draft, sentence }: { draft: Draft; sentence: Sentence }) {
  const [isOpen, setOpen] = useState(false);
  const sending = useSending();
  const button = useRef<HTMLButtonElement>(null);
  const use = usedAs(draft.m, sentence);
  const isOutcome = use === "web/past-decided" || use === "web/past-state-asked";

  const choice = (label: Key, take: () => unknown) => {
    const choose = async () => {
      await take();
      setOpen(false);
      announce({ key: "web/past-found" });
      button.current?.focus();
    };
    return (
      <Button look="plain" busy={sending.busy} onClick={() => void sending.send(choose)}>
        {t(label)}
      </Button>
    );
  };

  return (
    <div class={use ? "past-sentence is-used" : "past-sentence"}>
      <button ref={button} type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {own(sentence.words)}
      </button>
      {use && <span class="small">{t(use)}</span>}
      {isOpen && (
        <p class="guess-answers">
          {!isOutcome && choice("web/past-use-decision", () => takeDecision(draft, passageAt(draft.m, sentence)))}
          {choice("web/past-use-item", () => draft.update((m) => withItem(m, sentence)))}
          {presences.map(([presence, says]) =>
            choice(says, () => takePeople(draft, [{ ...sentence, as: "people" }], presence)),
          )}
        </p>
      )}
      {sending.refused && <Refused sending={sending} />}
    </div>
  );
}
