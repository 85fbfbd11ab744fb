import { useLayoutEffect } from "preact/hooks";
import { ask, useAsked } from "../api";
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { leading } from "../me";
import { initiativeOf } from "../route";
import { type Here, hereOf } from "./here";

// useHere also loads the names of people who have no seat in the session but proposed an item, wrote on one, have a
// task or added a document.
export function useHere(workspace: string, view: SessionViewJson): Here {
  const seated = new Set((view.seats ?? []).map((s) => s.participant)),
    initiative = initiativeOf(view.session?.id ?? "");
  const { items = [], tasks = [], documents = [] } = view;
  const spokenOf = [
    ...items.map((i) => i.proposedBy),
    ...tasks.flatMap((t) => [t.participant, ...(t.others ?? [])]),
    ...[...documents, ...items.flatMap((i) => i.contributions ?? [])].map((d) => d.by),
  ];
  const people = [...new Set(spokenOf)].filter((p): p is string => !view.seatsOmitted && Boolean(p) && !seated.has(p));
  const asked = useAsked(people.join(), (signal) =>
    people.length > 0
      ? ask("InitiativeService/GetInitiative", { workspace, initiative, people }, signal)
      : Promise.resolve(undefined),
  );
  const here = hereOf(workspace, view, [...(asked.data?.participants ?? []), ...(asked.data?.guests ?? [])]),
    lead = view.lead?.participant,
    leads = lead !== undefined && lead !== "" && lead === here.mine;
  useLayoutEffect(() => {
    leading.value = leads ? `${workspace} ${here.session}` : "";
  }, [leads, workspace, here.session]);
  return here;
}
