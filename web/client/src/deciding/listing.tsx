// The voter lists of a decision for its facilitator, updated live: who may vote, who has voted, and who arrived
// later.
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { ask, insist, useAsked } from "../api";
import type { DecisionViewJson, ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { follow } from "../live";
import { may } from "../me";
import type { Json } from "../mergepatch";
import { people } from "../parts/people";
import { Loading } from "../parts/screen";
import { initiativeOf } from "../route";
import type { Desk } from "./desk";

// useLists returns the decision with its voter lists if `wanted` is set and the person here may read them, and
// otherwise unchanged.
export function useLists(workspace: string, d: DecisionViewJson, wanted: boolean): DecisionViewJson {
  const decision =
    wanted && d.turnout && may("GRANT_FACILITATE", workspace, initiativeOf(d.id ?? "")) ? (d.id ?? "") : "";
  const [lists, show] = useState<DecisionViewJson | undefined>(undefined);
  useEffect(() => {
    const stop = new AbortController();
    let end: (() => void) | undefined;
    if (decision)
      insist("DecisionService/GetDecision", { workspace, decision }, stop.signal).then(
        (first) => {
          if (stop.signal.aborted) return;
          show(first);
          end = follow({
            workspace,
            topic: `decision:${decision}`,
            since: first.sequence ?? "0",
            document: first as Json,
            show: (now) => show(now as DecisionViewJson),
          });
        },
        () => {}, // the component is gone
      );
    return () => {
      stop.abort();
      end?.();
    };
  }, [workspace, decision]);
  if (!decision || lists?.phase !== d.phase) return d;
  const { electors = [], plannedElectors = [], ballots = [], advice = [], arrived = [] } = lists ?? {},
    { turnout: _, ...rest } = d;
  return { ...rest, electors, plannedElectors, ballots, advice, arrived };
}

const mostAsked = 200; // above this number a request by name would be too long, and the whole group is loaded

// useStrangers loads the participants whom a decision names but who have no seat in the session, such as an absent
// member who gave a proxy.
export function useStrangers(
  workspace: string,
  d: DecisionViewJson,
  seats: ParticipantViewJson[],
): ParticipantViewJson[] {
  const seated = new Set(seats.map((s) => s.participant)),
    initiative = initiativeOf(d.id ?? "");
  const { rule, precommittedBy, implementer } = d.charter ?? {};
  const people = [
    ...[...(d.electors ?? []), ...(d.plannedElectors ?? [])].map((e) => e.participant),
    ...[rule?.holder, rule?.chair, precommittedBy, implementer, ...(rule?.veto ?? []), ...(rule?.requiresFor ?? [])],
  ].filter((who) => who && !seated.has(who)) as string[];
  const asked = useAsked(people.join(), (signal) =>
    people.length > 0
      ? ask(
          "InitiativeService/GetInitiative",
          { workspace, initiative, people: people.length > mostAsked ? [] : people },
          signal,
        )
      : Promise.resolve(undefined),
  );
  return asked.data?.participants ?? [];
}

// Listed renders its children with the voter lists. If the decision came without them, it loads them first.
export function Listed({ desk, children }: { desk: Desk; children: (desk: Desk) => ComponentChildren }) {
  const d = useLists(desk.workspace, desk.d, true),
    others = useStrangers(desk.workspace, d, desk.seats);
  if (d.turnout) return <Loading />;
  return <>{children({ ...desk, d, all: new Map([...people(others), ...desk.all]) })}</>;
}
