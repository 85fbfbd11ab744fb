// The group of choices on every ballot. The focus goes straight to the first choice, so the group's name has the
// question too.
import type { ComponentChildren } from "preact";
import type { DecisionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { asks } from "../parts/summary";
import { sentence } from "../parts/voice";
import { own } from "../typed";
import { type Key, type Message, say, t } from "../words";
import { useInPlace } from "./inplace";

interface Props {
  d: DecisionViewJson;
  id: string;
  legend: Key;
  // What is missing, after an attempt to confirm.
  lacks: Message | undefined;
  children: ComponentChildren;
}

export function Choices({ d, id, legend, lacks, children }: Props) {
  return (
    <fieldset class="big-choices" ref={useInPlace()} aria-describedby={lacks ? `${id}-wrong` : undefined}>
      <legend>
        <span class="visually-hidden">{`${own(sentence(asks(d)))} `}</span>
        {t(legend)}
      </legend>
      {lacks && (
        <p class="wrong" id={`${id}-wrong`}>
          {say(lacks)}
        </p>
      )}
      {children}
    </fieldset>
  );
}
