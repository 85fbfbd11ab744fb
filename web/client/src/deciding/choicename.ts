import { type Key, label, t } from "../words";
import type { Given } from "./ballots";
import { type Desk, inRounds } from "./desk";

const namesInRounds: Partial<Record<Given, Key>> = {
  CHOICE_FOR: "web/vote-assent",
  CHOICE_AGAINST: "web/vote-object",
  CHOICE_ABSTAIN: "web/vote-aside",
};

export function choiceName(desk: Desk, choice: string | undefined, advice = false): string {
  const name = inRounds(desk.d.charter?.rule) && !advice && namesInRounds[choice as Given];
  return name ? t(name) : (label("choice", choice) ?? "");
}
