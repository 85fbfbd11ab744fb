// Tells screen readers that the connection is lost, and that it is back. Each screen shows this in its own place.
import { effect } from "@preact/signals";
import { type State, state } from "../live";
import { type Key, t } from "../words";
import { speakAloud } from "./voice";

export const connectionWords: Record<State, Key> = {
  joining: "web/live-joining",
  live: "web/live-on",
  broken: "web/live-broken",
  behind: "web/live-behind",
};

// The connection is made again when a phone wakes or a person's rights change. Such a break is no news.
const shortestBreak = 2_000; // milliseconds

export function speakConnection(): void {
  let spoken: State = "live";
  effect(() => {
    const now = state.value;
    if (now === spoken || now === "joining") return undefined;

    const speak = () => {
      spoken = now;
      speakAloud(t(connectionWords[now]));
    };
    const timer = setTimeout(speak, now === "live" ? 0 : shortestBreak);
    return () => clearTimeout(timer);
  });
}
