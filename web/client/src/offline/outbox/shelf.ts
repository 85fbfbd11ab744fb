// Where an outbox keeps its commands. Each has a key of its own, so that two tabs never overwrite each other's.
import type { Change } from "../store/database";
import { outboxPrefix } from "../store/keys";
import { isSecret } from "../store/secrets";
import type { Store } from "../store/store";
import { type Unsent, toLost } from "./unsent";

type Shelved = [position: number, unsent: Unsent];

// What a browser deletes can stay in its files, so an open ballot or a member's words reach the disk only if their first
// try fails or is slow. An entry of the notebook cannot wait, because it replaces its draft at once.
const withholdFor = 2_000; // milliseconds
const mayWithhold = ({ state, about }: Unsent): boolean => state === "sending" && !about.startsWith("entry:");

// The store keeps a secret ballot in memory. Under its key and this suffix, the disk gets what a later page must know:
// that a ballot was unsent. A phone can end a page without telling it.
const trace = ".lost";

// An entry can wait through any upgrade. Up to 1.8.0 an opening had a field that is gone, and up to 1.2.0 a meeting's
// tick also finished the task's decision without saying so.
function upgraded(unsent: Unsent): Unsent {
  if (unsent.name === "SessionService/OpenSession") {
    const { withoutWithdrawn: _, ...request } = unsent.request as { withoutWithdrawn?: boolean };
    return { ...unsent, request };
  }

  const isTick =
    unsent.name === "InitiativeService/ReviewTask" &&
    (unsent.request as { step?: string }).step === "FOLLOW_UP_STEP_DONE";
  return isTick ? { ...unsent, request: { decisionDone: true, ...unsent.request } } : unsent;
}

export class Shelf {
  readonly prefix: string;

  constructor(
    readonly store: Store,
    account: string,
  ) {
    this.prefix = `${outboxPrefix}${account}:`;
  }

  read(): Unsent[] {
    const shelved = this.store
      .keys(this.prefix)
      .filter((key) => !key.endsWith(trace) || !this.store.get(key.slice(0, -trace.length)))
      .sort()
      .map((key) => this.store.get<Shelved>(key));
    return shelved
      .filter((one) => one !== undefined)
      .sort(([a], [b]) => a - b)
      .map(([, unsent]) => upgraded(unsent));
  }

  write(list: Unsent[]): void {
    const { store, prefix } = this;
    const changes = new Map(store.keys(prefix).map((key): Change => [key, null]));
    const firstTries = new Set<string>();

    let last = 0;
    for (const unsent of list) {
      const key = prefix + unsent.id;
      const position = store.get<Shelved>(key)?.[0];
      last = position && position > last ? position : Math.max(last + 1, Date.now());

      const copies = new Map([[key, unsent]]);
      if (isSecret(unsent) && unsent.chosen) copies.set(key + trace, toLost(unsent));
      for (const [copyKey, copy] of copies) {
        changes.set(copyKey, JSON.stringify([last, copy]));
        if (mayWithhold(unsent)) firstTries.add(copyKey);
        if (mayWithhold(unsent) && !position) this.#withhold(copyKey);
      }
    }

    for (const key of changes.keys()) if (!firstTries.has(key)) store.withheld.delete(key);
    store.change([...changes]);
  }

  #withhold(key: string): void {
    this.store.withheld.add(key);
    setTimeout(() => this.store.withheld.delete(key) && this.store.save(), withholdFor);
  }
}
