// Finds out when Tavolo answers again. The socket cannot tell: it outlasts a short break, and some screens have none.
import { effect, untracked } from "@preact/signals";
import { type Refusal, recorded } from "../api";
import { state } from "../live";

// Also the time that a person has to read about a single lost request.
const probeEvery = 4_000; // milliseconds

// isOutage reports whether a failure says only that Tavolo could not be reached, or was not ready.
export const isOutage = (failure: Refusal | undefined): boolean =>
  failure?.passes === true && /^($|bus\/(timeout|unavailable)|gateway\/stopping)/.test(failure.code);

// whenReachable returns the function that stops waiting.
export function whenReachable(then: () => void): () => void {
  const stop = new AbortController();
  const probe = () =>
    fetch("/livez", { method: "HEAD", cache: "no-store", credentials: "omit", signal: stop.signal }).then(
      (response) => response.ok && response.headers.has("Tavolo-Correlation") && then(),
      () => {},
    );
  const timer = setInterval(probe, probeEvery);
  addEventListener("online", probe, { signal: stop.signal });

  const before = recorded.peek();
  let wasBroken = false;
  const stopWatching = effect(() => {
    wasBroken ||= state.value === "broken";
    if ((wasBroken && state.value === "live") || recorded.value !== before) untracked(then);
  });

  return () => {
    stop.abort();
    clearInterval(timer);
    stopWatching();
  };
}
