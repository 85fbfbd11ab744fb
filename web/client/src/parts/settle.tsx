// Protects against taps that were meant for what a button did a moment before.
import { type ComponentChildren, createContext } from "preact";
import { useContext, useEffect, useRef, useState } from "preact/hooks";

const reaction = 700; // milliseconds that a person needs to notice the change and to stop

// useChanged reports whether the meaning of a control has just changed. It is false when the control first appears.
function useChanged(meaning: string): boolean {
  const last = useRef({ meaning, at: Number.NEGATIVE_INFINITY }),
    [, draw] = useState(0);
  if (last.current.meaning !== meaning) last.current = { meaning, at: performance.now() };
  const changed = performance.now() - last.current.at < reaction;
  useEffect(() => {
    const later = changed && setTimeout(() => draw((n) => n + 1), reaction);
    return () => {
      if (later) clearTimeout(later);
    };
  }, [meaning]);
  return changed;
}

const Around = createContext(false);

// Settle wraps an area in which one button can replace another in the same position. `by` identifies its present
// content.
export function Settle({ by, children }: { by: string | number | undefined; children: ComponentChildren }) {
  const changed = useChanged(String(by));
  return <Around.Provider value={useContext(Around) || changed}>{children}</Around.Provider>;
}

// useSettling reports whether a button has to ignore taps because its text or its area has just changed.
export function useSettling(words: ComponentChildren): boolean {
  const said = [words].flat().filter((w) => typeof w === "string"),
    changed = useChanged(said.join(""));
  return useContext(Around) || changed;
}
