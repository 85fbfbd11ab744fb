// Keeps an element under the finger: while others vote, names above it appear and disappear, and a tap would miss it.
import { useCallback, useRef } from "preact/hooks";

// useInPlace returns a ref. Its element stays at the same height on the screen while the page around it changes.
export function useInPlace(): (element: HTMLElement | null) => void {
  const stop = useRef<(() => void) | undefined>(undefined);
  return useCallback((element) => {
    stop.current?.();
    stop.current = undefined;
    if (!element) return;
    const top = () => element.getBoundingClientRect().top,
      seen = () => was > 0 && was < innerHeight; // an element outside the screen must not move what people read
    let was = top();
    const scrolled = () => {
      was = top();
    };
    const changed = new ResizeObserver(() => {
      const moved = top() - was;
      if (moved !== 0 && seen()) scrollBy({ top: moved, behavior: "instant" });
      was = top();
    });
    changed.observe(document.body);
    addEventListener("scroll", scrolled, { passive: true });
    stop.current = () => {
      changed.disconnect();
      removeEventListener("scroll", scrolled);
    };
  }, []);
}
