// Follows a ballot out of the outbox. One that had to wait arrives long after its form has closed.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { OwnBallotJson } from "../gen/tavolo/api/v1/record_pb";
import { type Unsent, outbox } from "../offline/outbox";
import { type Given, type Sent, type Standing, choiceIn, shownOf, standingOf } from "./ballots";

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

// useStanding covers the time between a ballot's delivery and the next reading of the record. The returned function
// notes a ballot that another tab may have delivered.
export function useStanding(
  about: string,
  own: OwnBallotJson | undefined,
  answers: number,
): [Standing, (choice: Given) => void] {
  const [sent, setSent] = useState<Sent & { about: string }>();
  const before = own?.choice === "CHOICE_UNSPECIFIED" ? undefined : (own?.choice as Given | undefined);
  const noteSent = (choice: Given) => setSent({ about, choice, before, answers });
  useDelivered((command) => {
    const choice = command.about === about && choiceIn(command.request);
    if (choice) noteSent(choice);
  });

  const waiting = outbox().unsent.value.filter((command) => command.about === about);
  return [standingOf(waiting, shownOf(own, sent?.about === about ? sent : undefined, answers)), noteSent];
}
