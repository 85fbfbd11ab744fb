// For a form that is emptied as soon as the outbox has its words, so that the next ones can be typed on a slow line.
import { Refusal } from "../api";

// goOn does not wait for work, which sends through the outbox. A refused command stays there with its words.
export function goOn(work: () => Promise<void>): void {
  work().catch((cause) => cause instanceof Refusal && cause.keep?.());
}
