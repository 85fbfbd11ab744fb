// What was read from a document, or is still unknown, with the answers that settle it in one tap.
import type { ComponentChildren } from "preact";
import { Button } from "../parts/form";

export type Answer = [label: string, run: () => void];

interface Props {
  // The subject, for screen readers that read a button alone.
  about: string;
  answers: Answer[];
  // The rare answers, as text below the others.
  others?: Answer[] | undefined;
  // The id of the element that gets the focus when the pressed button is gone.
  next?: string;
  // The draft cannot be recorded before a person has answered.
  isUnseen?: boolean;
  children: ComponentChildren;
}

export function Guess({ about, answers, others = [], next, isUnseen, children }: Props) {
  const press = (run: () => void) => () => {
    document.getElementById(next ?? "")?.focus({ preventScroll: true });
    run();
  };
  const buttons = (some: Answer[], look: "plain" | "small") =>
    some.map(([label, run]) => (
      <Button key={label} look={look} name={`${label}: ${about}`} onClick={press(run)}>
        {label}
      </Button>
    ));

  return (
    <div class={isUnseen ? "guess is-unseen" : "guess"}>
      {children}
      <p class="guess-answers">{buttons(answers, "plain")}</p>
      {others.length > 0 && <p class="past-acts">{buttons(others, "small")}</p>}
    </div>
  );
}
