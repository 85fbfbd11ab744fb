// The frame of a private question, which has a screen to itself: its number, its form, and a fold with the rarer risks.
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { type Key, t } from "../words";

interface Props {
  number?: number;
  all?: number;
  fold: [title: Key, text: Key];
  children: ComponentChildren;
}

export function Question({ number = 1, all = 1, fold: [title, text], children }: Props) {
  const position = useRef<HTMLParagraphElement>(null);
  useEffect(() => {
    if (number > 1) position.current?.focus();
  }, [number]);

  return (
    <div class="private-question">
      {all > 1 && (
        <p class="note" ref={position} tabIndex={-1}>
          {t("web/question-of", { number, all })}
        </p>
      )}
      {children}
      <details class="fold" key={title}>
        <summary>{t(title)}</summary>
        <p>{t(text)}</p>
      </details>
    </div>
  );
}
