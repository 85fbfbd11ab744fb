// One row of the list "option-bars": a choice, its votes, and a bar that is as long as its share of the most votes.
import type { ComponentChildren } from "preact";
import { number, t } from "../words";

interface Props {
  look: string;
  // An unknown number gets words and no bar, because an empty bar would read as zero.
  votes: number | undefined;
  most: number;
  children: ComponentChildren;
}

export function OptionBar({ look, votes, most, children }: Props) {
  return (
    <li class={look}>
      <span class="what">{children}</span>
      <span class="n">{votes === undefined ? t("web/tally-unknown") : number(votes)}</span>
      {votes !== undefined && (
        <svg viewBox="0 0 100 4" preserveAspectRatio="none" aria-hidden="true" focusable="false">
          <rect x="0" y="0" width={(votes / most) * 100} height="4" />
        </svg>
      )}
    </li>
  );
}
