// Where an outbox keeps its commands. Each has a key of its own, so that two tabs never overwrite each other's.
import type { Change } from "../store/database";
import { outboxPrefix } from "../store/keys";
import type { Store } from "../store/store";
import type { Unsent } from "./unsent";

type Shelved = [position: number, unsent: Unsent];

// What a browser deletes can stay in its files, so a ballot reaches the disk only if its first try fails or is slow.
const withholdBallotFor = 2_000; // milliseconds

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
      .sort()
      .map((key) => this.store.get<Shelved>(key));
    return shelved
      .filter((one) => one !== undefined)
      .sort(([a], [b]) => a - b)
      .map(([, unsent]) => unsent);
  }

  write(list: Unsent[]): void {
    const { store, prefix } = this;
    const changes = new Map(store.keys(prefix).map((key): Change => [key, null]));
    const ballots = new Set<string>();

    let last = 0;
    for (const unsent of list) {
      const key = prefix + unsent.id;
      const position = store.get<Shelved>(key)?.[0];
      last = position && position > last ? position : Math.max(last + 1, Date.now());
      changes.set(key, JSON.stringify([last, unsent]));

      if (unsent.state === "sending" && unsent.about.startsWith("ballot:")) ballots.add(key);
      if (ballots.has(key) && !position) this.#withhold(key);
    }

    for (const key of changes.keys()) if (!ballots.has(key)) store.withheld.delete(key);
    store.change([...changes]);
  }

  #withhold(key: string): void {
    this.store.withheld.add(key);
    setTimeout(() => this.store.withheld.delete(key) && this.store.save(), withholdBallotFor);
  }
}
