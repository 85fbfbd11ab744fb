// Speaks the news of a meeting or a decision.
import { useEffect, useRef } from "preact/hooks";
import { type Message, say } from "../words";
import { speakAloud } from "./voice";

export interface News extends Message {
  // The screen shows it in its place right below.
  shown?: boolean;
  // The decision whose result this is.
  resultOf?: string;
}

// The decisions whose result was spoken. A person's role arrives later, and the first part that shows it speaks it.
export const rolesToSpeak = new Set<string>();

export function speakNews(news: News[]): void {
  for (const message of news) {
    speakAloud(say(message));
    if (message.resultOf) rolesToSpeak.add(message.resultOf);
  }
}

// useChange calls `changed` for each new state of a live document. The first state is no change.
export function useChange<T>(now: T | undefined, changed: (before: T, after: T) => void): void {
  const last = useRef(now);
  useEffect(() => {
    const before = last.current;
    last.current = now;
    if (before && now && before !== now) changed(before, now);
  }, [now]);
}
