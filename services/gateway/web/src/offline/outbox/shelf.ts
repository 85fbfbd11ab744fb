// Where an outbox keeps its commands: in the browser's storage, which all tabs share. What a full or forbidden storage
// does not take stays in this tab's memory, and is sent all the same.
import { type Unsent, fromStored, serialise } from "./unsent";

export type Store = Pick<Storage, "getItem" | "setItem" | "removeItem">;

const has = (list: Unsent[], { id }: Unsent): boolean => list.some((other) => other.id === id);

export class Shelf {
  // The last write of a command failed.
  isFull = false;
  // After a failed write: the list that it should have stored, and the list that the storage had instead.
  #failed: { wanted: Unsent[]; stored: Unsent[] } | undefined;

  // store is a function, because a browser that forbids storage throws at the mere mention of localStorage.
  constructor(
    readonly key: string,
    readonly store: () => Store,
  ) {}

  read(): Unsent[] {
    const now = this.#stored();
    if (!this.#failed) return now;

    const { wanted, stored } = this.#failed;
    const notSentByOtherTabs = wanted.filter((unsent) => has(now, unsent) || !has(stored, unsent));
    const addedByOtherTabs = now.filter((unsent) => !has(stored, unsent) && !has(wanted, unsent));
    return [...notSentByOtherTabs, ...addedByOtherTabs];
  }

  write(list: Unsent[]): void {
    const isStored = this.#put(list);
    if (list.length > 0) this.isFull = !isStored;

    // A shorter list usually fits, and spares the next page the commands that were sent.
    if (!isStored) this.#put(this.#stored().filter((unsent) => has(list, unsent)));
    this.#failed = isStored ? undefined : { wanted: list, stored: this.#stored() };
  }

  #put(list: Unsent[]): boolean {
    try {
      if (list.length > 0) this.store().setItem(this.key, serialise(list));
      else this.store().removeItem(this.key);
      return true;
    } catch {
      return false;
    }
  }

  #stored(): Unsent[] {
    try {
      return JSON.parse(this.store().getItem(this.key) ?? "[]").map(fromStored);
    } catch {
      return [];
    }
  }
}
