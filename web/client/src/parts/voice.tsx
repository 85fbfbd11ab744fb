// Speaks to screen readers. They say nothing of a live region that is inserted together with its text, so all
// sentences go into one that the page has from the start (index.html).
import { useEffect } from "preact/hooks";
import { isFocusDue } from "./focus";

// A screen reader drops what it was about to say when the focus moves, and the focus often follows a change.
const focusRests = 400; // milliseconds
const longestLoading = 5_000; // milliseconds
const staysFor = 10_000; // milliseconds

const queue = new Set<Text>();
let timer: ReturnType<typeof setTimeout> | undefined;
let queuedAt = 0;
let gap = " ";

export const sentence = (text: string): string => (/[.!?…]$/.test(text) ? text : `${text}.`);

// speakAloud returns the function that takes the text back, for when it is no longer true.
export function speakAloud(text: string): () => void {
  const node = document.createTextNode(sentence(text.trim()));
  if (queue.size === 0) {
    queuedAt = performance.now();
    waitForFocus();
  }
  queue.add(node);
  return () => {
    queue.delete(node);
    node.remove();
  };
}

function waitForFocus(): void {
  clearTimeout(timer);
  timer = setTimeout(flush, focusRests);
  addEventListener("focusin", waitForFocus);
}

function flush(): void {
  if (isFocusDue() && performance.now() - queuedAt < longestLoading) {
    waitForFocus();
    return;
  }

  removeEventListener("focusin", waitForFocus);
  const region = [...document.querySelectorAll("dialog[open] .voice")].at(-1) ?? document.querySelector(".voice");

  gap = gap === " " ? "\u00a0" : " "; // Orca skips a text that equals the one before
  const once = new Map([...queue].map((node) => [node.data, node])); // two parts of a screen can have the same notice
  for (const node of once.values()) {
    node.data += gap;
    region?.append(node);
    setTimeout(() => node.remove(), staysFor);
  }
  queue.clear();
}

// DialogVoice is the region of a modal dialog, which silences everything outside it.
export const DialogVoice = () => <div class="voice visually-hidden" aria-live="polite" />;

// useSpoken speaks a text when it appears, and whenever it changes.
export function useSpoken(text: string | false | undefined): void {
  useEffect(() => (text ? speakAloud(text) : undefined), [text]);
}

// Spoken shows a text, and speaks it too.
export function Spoken({ children: text }: { children: string }) {
  useSpoken(text);
  return <>{text}</>;
}
