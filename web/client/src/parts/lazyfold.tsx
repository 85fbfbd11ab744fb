import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";

// LazyFold renders its content only while it is open, so that a closed one loads nothing.
export function LazyFold({ title, children }: { title: string | undefined; children: ComponentChildren }) {
  const [open, setOpen] = useState(false);
  return (
    <details class="fold" onToggle={(e) => setOpen(e.currentTarget.open)}>
      <summary>{title}</summary>
      {open && children}
    </details>
  );
}
