// Follows a ballot into the outbox and out of it. One that had to wait arrives long after its form has closed.
import { useLayoutEffect, useRef } from "preact/hooks";
import type { DecisionViewJson, GetOwnBallotsResponseJson } from "../gen/tavolo/api/v1/record_pb";
import type { ElectorJson } from "../gen/tavolo/event/v1/decision_pb";
import { type Unsent, castBallot, outbox } from "../offline/outbox";
import { named } from "../parts/people";
import { asks } from "../parts/summary";
import { type Chosen, type Standing, aboutChoice, isConsulted, standingOf } from "./ballots";
import { boxed, isInBox } from "./box";
import { type Desk, of, roundOf } from "./desk";

// cast hands a ballot or advice to the outbox, which from then on says where it stands.
export function cast(desk: Desk, elector: ElectorJson, { choice, selection }: Chosen): void {
  const { d, workspace } = desk;
  const participant = elector.participant ?? "";
  const ballot = {
    workspace,
    proxyFor: participant === desk.mine ? undefined : named(desk.all, participant),
    replaces: isInBox(desk.id, participant),
  };
  const send = (name: Unsent["name"], request: object) =>
    castBallot({ name, request: { ...of(desk), ...request }, about: aboutChoice(d, elector), text: asks(d), ballot });

  const chosen = { participant, choice, selection };
  if (isConsulted(elector))
    send("DecisionService/GiveAdvice", { advice: [{ participant, advice: choice, selection }] });
  else if (boxed(d)) send("DecisionService/CastSecretBallot", chosen);
  else send("DecisionService/CastBallots", { ...roundOf(desk), ballots: [chosen] });
}

// useDelivered calls `delivered` when this tab's command is in the log, unless a later one has replaced it meanwhile.
export function useDelivered(delivered: (command: Unsent) => void): void {
  const latest = useRef(delivered);
  latest.current = delivered;

  const box = outbox();
  useLayoutEffect(
    () =>
      box.delivered.subscribe((now) => {
        if (now && box.unsent.peek().some(({ id }) => id === now.unsent.id)) latest.current(now.unsent);
      }),
    [box],
  );
}

export const ownBallot = (own: GetOwnBallotsResponseJson | undefined, d: DecisionViewJson, elector: ElectorJson) =>
  own?.ballots?.find((b) => b.decision === d.id && b.participant === elector.participant);

// standingHere says where an open ballot stands. Without `own` it knows only what this device has sent.
export function standingHere(d: DecisionViewJson, elector: ElectorJson, own?: GetOwnBallotsResponseJson): Standing {
  const about = aboutChoice(d, elector);
  const arrived = outbox().arrivedBallots.value[about];
  const round = (arrived?.unsent.request as { consentRound?: number } | undefined)?.consentRound;

  return standingOf({
    unsent: outbox().unsent.value.find((command) => command.about === about && !command.refused),
    arrived: !round || round === d.consentRound ? arrived : undefined,
    recorded: ownBallot(own, d, elector),
    readAt: own?.sequence,
  });
}
