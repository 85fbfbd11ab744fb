// A list that opens below a button, and closes on Escape, a choice, or anything outside it.
import { useEffect, useRef, useState } from "preact/hooks";

export function usePopup(buttonId: string) {
  const [open, setOpen] = useState(false);
  const box = useRef<HTMLDivElement>(null);
  const close = () => {
    setOpen(false);
    document.getElementById(buttonId)?.focus();
  };

  useEffect(() => {
    if (!open) return;

    const stop = new AbortController();
    const closeOutside = (event: Event) => box.current?.contains(event.target as Node) || setOpen(false);
    addEventListener("keydown", (event) => event.key === "Escape" && close(), stop);
    addEventListener("pointerdown", closeOutside, stop);
    addEventListener("focusin", closeOutside, stop);
    return () => stop.abort();
  }, [open]);

  const choose = (run: (() => unknown) | undefined) => () => {
    close();
    run?.();
  };
  return { box, open, toggle: () => setOpen(!open), choose };
}
