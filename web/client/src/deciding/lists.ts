// Each person's own entries in the voter lists. For a large session the server sends totals (DecisionView.turnout)
// with each ballot instead of lists. Each device then requests the entries of its user and of those who gave them a
// proxy. The facilitator's screen loads the whole lists (listing.tsx).
import { useMemo } from "preact/hooks";
import { insist, recordedIn, useAsked, useSlowly } from "../api";
import type { DecisionViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { seat } from "../me";
import { initiativeOf } from "../route";

// Every phone in the room asks again when a count moves, so each waits the longer the more of them there are.
const waitPerVoter = 30; // milliseconds

// useCounts returns a key that changes soon after a count of these votes has. The ballot behind it may be one's own,
// from another device.
export function useCounts(votes: DecisionViewJson[], countsOf: (d: DecisionViewJson) => unknown): string | undefined {
  const voters = Math.max(0, ...votes.map((d) => d.turnout?.voters ?? d.electors?.length ?? 0));
  return useSlowly(JSON.stringify(votes.map(countsOf)), voters * waitPerVoter);
}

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
    inTheOpen = votes.filter((d) => !d.box),
    voted = useCounts(inTheOpen, (d) => [d.turnout?.voted, d.turnout?.advised]),
    // In a blind vote, a request with the cookie must not happen to stand beside the ballot.
    slow = votes.every((d) => d.box?.blind) || later;
  // These events can change one's own entries: a vote or a consent round began, a ballot was entered or cast, or a
  // person arrived or left.
  const begun = votes.map((d) => [d.id, d.consentRound, d.turnout?.entered, d.turnout?.proxies]),
    wanted = participant && votes.length > 0;
  const own = useAsked(wanted ? JSON.stringify([participant, there, begun, sent, slow, voted]) : "", async (signal) =>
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
