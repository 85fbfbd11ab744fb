import type { Change, Database } from "../src/offline/store/database";

// Disk stands for a browser's database, which its tabs share and which outlives them.
export class Disk implements Database {
  readonly texts = new Map<string, string>();
  readonly writes: Change[][] = [];
  isFull = false;

  async read(keys = [...this.texts.keys()]): Promise<Change[]> {
    return keys.map((key) => [key, this.texts.get(key) ?? null]);
  }

  async write(changes: Change[]): Promise<void> {
    await new Promise(setImmediate);
    if (this.isFull && changes.some(([, text]) => text)) throw new Error("no room");

    this.writes.push(changes);
    for (const [key, text] of changes) text ? this.texts.set(key, text) : this.texts.delete(key);
  }
}
