// A seat is the person's place in one group.
import { signal } from "@preact/signals";
import { ask, useAsked } from "../api";
import { me } from "../me";
import { address } from "../route";

export interface Seat {
  workspace: string;
  initiative: string;
  participant: string;
}

export const ownSeats = (): Seat[] =>
  (me.value?.memberships ?? []).flatMap(({ workspace = "", initiative, participant }) =>
    initiative && participant ? [{ workspace, initiative, participant }] : [],
  );

// lastSaved has, by participant, the log sequence of the last answer that was saved on this page.
export const lastSaved = signal<Record<string, string>>({});

export function useGroup({ workspace, initiative, participant }: Seat) {
  const atLeastSequence = lastSaved.value[participant] ?? "0";
  return useAsked(`${workspace} ${initiative} ${participant} ${atLeastSequence}`, (abort) =>
    ask("InitiativeService/GetInitiative", { workspace, initiative, recent: true, atLeastSequence }, abort),
  );
}

export const profileAddress = (show: string, seat?: Seat): string =>
  `${address.me}?show=${show}${seat ? `&seat=${seat.participant}` : ""}`;
