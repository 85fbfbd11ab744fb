// A part of a sheet that one tap adds, and one removes.
import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";
import { Button } from "../parts/form";

interface Props {
  adds: string;
  removes: string;
  isThere: boolean;
  toggle: () => void;
  children: ComponentChildren;
}

export function Optional({ adds, removes, isThere, toggle, children }: Props) {
  const part = useRef<HTMLDivElement>(null);
  const press = () => {
    toggle();
    requestAnimationFrame(() => part.current?.querySelector<HTMLElement>(".pill, input, button")?.focus());
  };

  return (
    <div ref={part} class={isThere ? "over-part" : "over-adds"}>
      {children}
      {/* A new button for each meaning: one whose words change would ignore taps for a moment. */}
      <Button key={String(isThere)} look="small" class="as-text" onClick={press}>
        {!isThere && <span aria-hidden="true">+ </span>}
        {isThere ? removes : adds}
      </Button>
    </div>
  );
}
