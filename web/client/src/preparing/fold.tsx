// A form that is there when it is wanted: a button that opens it, and takes the focus back when it is done with.
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Button } from "../parts/form";

// focusFirst waits for a form that is still being fetched, unless the person moves on meanwhile. It returns a function
// that ends the wait.
function focusFirst(within: HTMLElement): () => void {
  const origin = document.activeElement;
  const observer = new MutationObserver(() => attempt());
  const attempt = () => {
    const first = within.querySelector<HTMLElement>("input, select, textarea, button");
    if (!first) return;
    observer.disconnect();
    if (document.activeElement === origin) first.focus();
  };

  observer.observe(within, { childList: true, subtree: true });
  attempt();
  return () => observer.disconnect();
}

// Fold gives its content a way to close it. `name` says what the button opens, where its words alone do not.
export function Fold({ id, label, name, look = "plain", opened = false, children }: {
  id: string;
  label: string;
  name?: string | undefined;
  look?: "main" | "plain" | "away";
  // The form is open from the start.
  opened?: boolean;
  children: (close: () => void) => ComponentChildren;
}) {
  const [open, set] = useState(opened), inside = useRef<HTMLDivElement>(null), was = useRef(false);
  useEffect(() => {
    if (!open && was.current) document.getElementById(id)?.focus();
    was.current = open;
    return inside.current ? focusFirst(inside.current) : undefined;
  }, [open]);
  return (
    <div class="fold-in">
      <Button id={id} look={open && look === "main" ? "plain" : look} name={name} expanded={open} onClick={() => set(!open)}>{label}</Button>
      {open && <div ref={inside} class="fold-of">{children(() => set(false))}</div>}
    </div>
  );
}
