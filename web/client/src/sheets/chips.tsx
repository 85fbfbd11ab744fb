// Chips choose one person or one day with one tap.
import type { ComponentChildren } from "preact";
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Many } from "../parts/many";
import { called } from "../parts/people";
import "./sheets.css";

const firstNames = 24;

export function Chip({ on, press, children }: { on: boolean; press: () => void; children: ComponentChildren }) {
  return (
    <button type="button" class={on ? "pill i-check" : "pill"} aria-pressed={on} onClick={press}>
      {children}
    </button>
  );
}

interface Props {
  people: ParticipantViewJson[];
  isOn: (participant: string) => boolean;
  press: (participant: string) => void;
  // Returns a few words that follow the name.
  note?: (person: ParticipantViewJson) => string;
}

export function PeopleChips({ people, isOn, press, note }: Props) {
  const sorted = [...people].sort(
    (a, b) => Number(!!a.guest) - Number(!!b.guest) || called(a).localeCompare(called(b)),
  );
  return (
    <Many all={sorted} name={called} first={firstNames}>
      {(some) => (
        <div class="pills">
          {some.map((person) => (
            <Chip
              key={person.participant}
              on={isOn(person.participant ?? "")}
              press={() => press(person.participant ?? "")}
            >
              {called(person)}
              {note?.(person) && <small class={person.guest ? "of-guest" : ""}> {note(person)}</small>}
            </Chip>
          ))}
        </div>
      )}
    </Many>
  );
}
