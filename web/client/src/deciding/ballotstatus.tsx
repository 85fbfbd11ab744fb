// The line that tells a voter where her ballot stands.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Unsent } from "../offline/outbox";
import { useIsSending } from "../parts/sending";
import { speakAloud } from "../parts/voice";
import { t } from "../words";

interface Props {
  class: string;
  // With an unsent ballot, what the voter should know once it waits.
  text: string;
  unsent?: Unsent | undefined;
  // Each increase brings the focus here.
  moves: number;
  sign?: ComponentChildren;
}

// BallotStatus is heard through the voice, which skips a text that lasts only a moment. The focus says only its name:
// Orca reads no text of a focused status, and only one line of a focused paragraph.
export function BallotStatus({ class: look, text, unsent, moves, sign }: Props) {
  const line = useRef<HTMLParagraphElement>(null);
  const isSending = useIsSending(unsent);
  const speech = isSending ? t("web/vote-sending") : unsent ? `${t("web/vote-unsent")}. ${text}` : text;

  const last = useRef({ speech, moves: 0 });
  useLayoutEffect(() => {
    const before = last.current;
    last.current = { speech, moves };
    const hasMoved = moves !== before.moves;
    if (hasMoved) line.current?.focus();
    return speech && (hasMoved || speech !== before.speech) ? speakAloud(speech) : undefined;
  }, [speech, moves]);

  return (
    // biome-ignore lint/a11y/useSemanticElements: the role only gives the line a name, and a fieldset is for controls.
    <p role="group" aria-label={t("web/vote-status")} ref={line} tabIndex={-1} class={look}>
      {sign} {unsent && !isSending && <strong class="state waits">{t("web/vote-unsent")}</strong>}{" "}
      {isSending ? t("web/vote-sending") : text}
    </p>
  );
}
