// What never reaches the device's disk. A browser's files keep what it has deleted, so a short stay is too long.
import type { Change } from "./database";
import { outboxPrefix } from "./keys";

interface Command {
  name?: string;
  request?: object;
}

// isSecret reports whether a command of the outbox tells a secret choice. A refused one has lost its request.
export const isSecret = ({ name, request = {} }: Command): boolean =>
  name === "DecisionService/CastSecretBallot" && Object.keys(request).length > 0;

export function holdsSecret([key, text]: Change): boolean {
  try {
    return key.startsWith(outboxPrefix) && isSecret(JSON.parse(text ?? "")[1]);
  } catch {
    return false; // a deletion, or no command
  }
}
