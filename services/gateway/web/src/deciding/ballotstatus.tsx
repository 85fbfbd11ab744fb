// The line that tells a voter where her ballot stands.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Unsent } from "../offline/outbox";
import { speakAloud } from "../parts/voice";
import { t } from "../words";
import { NotYetSent, useIsSending } from "./sending";

interface Props {
  class: string;
  // With an unsent ballot, what the voter should know once it waits.
  text: string;
  unsent?: Unsent | undefined;
  // Each increase brings the focus here.
  moves: number;
  sign?: ComponentChildren;
}

// BallotStatus is heard once: through the focus if that comes here, and otherwise through the voice, which skips a text
// that lasts only a moment. As a live region it would repeat what the focus says.
export function BallotStatus({ class: look, text, unsent, moves, sign }: Props) {
  const line = useRef<HTMLParagraphElement>(null);
  const isSending = useIsSending(unsent);
  const speech = isSending ? t("web/vote-sending") : unsent ? `${t("web/vote-unsent")}. ${text}` : text;

  const last = useRef({ speech, moves: 0 });
  useLayoutEffect(() => {
    const before = last.current;
    last.current = { speech, moves };
    if (moves !== before.moves) return line.current?.focus();
    return speech && speech !== before.speech ? speakAloud(speech) : undefined;
  }, [speech, moves]);

  return (
    <p role="status" aria-live="off" ref={line} tabIndex={-1} class={look}>
      {sign} {unsent ? <NotYetSent ballot={unsent}>{text}</NotYetSent> : text}
    </p>
  );
}
