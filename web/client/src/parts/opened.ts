// Remembers on this device which folds of the live session are open, also after a reload and in the next session.
import { useState } from "preact/hooks";

const place = "tavolo-open";

function names(): string[] {
  try {
    const list: unknown = JSON.parse(localStorage.getItem(place) ?? "[]");
    return Array.isArray(list) ? list.map(String) : [];
  } catch {
    return []; // no storage, or an invalid value
  }
}

// useOpened returns whether a fold is open, and a function that opens or closes it.
export function useOpened(name: string): [boolean, (open: boolean) => void] {
  const [open, set] = useState(() => names().includes(name));
  const turn = (now: boolean) => {
    set(now);
    try {
      localStorage.setItem(place, JSON.stringify([...names().filter((n) => n !== name), ...(now ? [name] : [])]));
    } catch {
      // Without storage the state lasts until the page is closed.
    }
  };
  return [open, turn];
}
