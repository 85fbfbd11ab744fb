// Each person's own entries in the voter lists. For a large session the server sends totals (DecisionView.turnout)
// with each ballot instead of lists. Each device then requests the entries of its user and of those who gave them a
// proxy. The facilitator's screen loads the whole lists (listing.tsx).
import { useMemo } from "preact/hooks";
import { type Answers, type Asks, type Question, Refusal, ask, recordedIn, useAsked, useSlowly } from "../api";
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { seat } from "../me";
import { initiativeOf } from "../route";

// useOwnLines returns the session with one's own entries in its open votes. Until they are loaded, these votes have
// no entries (listed).
export function useOwnLines(workspace: string, view: SessionViewJson | undefined): SessionViewJson | undefined {
  const session = view?.session?.id ?? "",
    participant = seat(workspace, initiativeOf(session)),
    there = view?.seats?.find((s) => s.participant === participant)?.present,
    votes = (view?.items ?? [])
      .flatMap((i) => i.decisions ?? [])
      .filter((d) => d.turnout && d.phase === "DECISION_PHASE_OPEN"),
    sent = recordedIn(workspace),
    later = useSlowly(view?.sequence),
    // In a blind vote, a request with the cookie must not happen to stand beside the ballot.
    slow = votes.every((d) => d.box?.blind) || later;
  // These events can change one's own entries: a vote or a consent round began, a ballot was entered or cast, or a
  // person arrived or left.
  const begun = votes.map((d) => [d.id, d.consentRound, d.turnout?.entered, d.turnout?.proxies]),
    wanted = participant && votes.length > 0;
  const own = useAsked(wanted ? JSON.stringify([participant, there, begun, sent, slow]) : "", async (signal) =>
    wanted
      ? insist(
          "DecisionService/GetOwnBallots",
          { workspace, session, participant, atLeastSequence: String(Math.max(Number(view?.sequence), sent)) },
          signal,
        )
      : undefined,
  ).data;
  return useMemo(() => {
    if (!view || !own) return view;
    const items = (view.items ?? []).map((i) => ({
      ...i,
      decisions: (i.decisions ?? []).map((d) => {
        const lines = d.turnout && own.lines?.find((l) => l.decision === d.id);
        return lines ? { ...d, ...lines, shortened: false } : d;
      }),
    }));
    return { ...view, items };
  }, [view, own]);
}

const again = 2000; // milliseconds before the next attempt

// insist repeats a request until it succeeds or is refused for good, because without the response the person could
// not vote.
export async function insist<Q extends Question>(
  question: Q,
  request: Asks<Q>,
  signal: AbortSignal,
): Promise<Answers<Q>> {
  for (;;) {
    try {
      return await ask(question, request, signal);
    } catch (cause) {
      if (signal.aborted || !(cause instanceof Refusal && cause.passes)) throw cause;
      await new Promise((wake) => setTimeout(wake, again));
    }
  }
}
