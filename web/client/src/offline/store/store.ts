// A tab's view of the database. Screens read and change it at once, and the changes follow to the disk in order. What a
// full or forbidden storage does not take stays in this tab, and is tried again with the next change.
import type { Change, Database } from "./database";
import { holdsSecret } from "./secrets";

// The longest that a screen or a command waits for the disk.
const patience = 5_000; // milliseconds

export function unlessSlow(work: Promise<unknown>): Promise<unknown> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, patience);
    void work.then(resolve, resolve).then(() => clearTimeout(timer));
  });
}

export function parsed<T>(text: string | null | undefined): T | undefined {
  try {
    return JSON.parse(text ?? "null") ?? undefined;
  } catch {
    return undefined;
  }
}

export class Store {
  // The browser did not take the last words, so they may be lost with this tab.
  isFull = false;
  // The changes that are not on the disk yet, by key.
  readonly unwritten = new Map<string, Change>();
  // The keys that stay off the disk for now.
  readonly withheld = new Set<string>();

  #written = new Map<string, string>();
  // These are never written or handed over. Each hides what an earlier version may have written under its key.
  #secrets = new Map<string, Change>();
  #isRead = false;
  #watchers: ((keys: string[]) => void)[] = [];
  #queue: Promise<void> = Promise.resolve();
  #isWriteQueued = false;

  constructor(
    readonly database: Database,
    readonly tellOtherTabs: (keys: string[]) => void = () => {},
  ) {}

  get<T>(key: string): T | undefined {
    return parsed(this.#text(key));
  }

  keys(prefix: string): string[] {
    const all = new Set([...this.#written.keys(), ...this.unwritten.keys(), ...this.#secrets.keys()]);
    return [...all].filter((key) => key.startsWith(prefix) && this.#text(key));
  }

  // set deletes the key if value is undefined.
  set(key: string, value: unknown): void {
    this.change([[key, JSON.stringify(value) ?? null]]);
  }

  // All changes that a caller makes before it awaits anything reach the disk together, or not at all.
  change(changes: Change[]): void {
    const news = changes.filter(([key, text]) => !this.#isRead || text !== this.#text(key));
    if (news.length === 0) return;

    for (const change of news) {
      this.#secrets.delete(change[0]);
      (holdsSecret(change) ? this.#secrets : this.unwritten).set(change[0], change);
    }
    void this.save();
    this.#notify(news.map(([key]) => key));
  }

  // save reports whether the changes so far have reached the disk. Keys that are typed during a write share the next.
  async save(): Promise<boolean> {
    const keys = [...this.unwritten.keys()];
    if (!this.#isWriteQueued) void this.#enqueue(() => this.#writeAll());
    this.#isWriteQueued = true;
    await this.#queue;
    return !this.isFull || !keys.some((key) => this.unwritten.has(key));
  }

  // refresh takes over what other tabs wrote under these keys, or under any.
  refresh(keys?: string[]): Promise<void> {
    return this.#enqueue(async () => {
      const found = await this.database.read(keys);
      const before = keys ?? [...this.#written.keys()];
      for (const key of before) this.#written.delete(key);
      this.#apply(found);
      this.#isRead ||= !keys;
      this.#notify([...before, ...found.map(([key]) => key)]);
    });
  }

  // watch calls watcher with the keys that may have changed, and with none after a write.
  watch(watcher: (keys: string[]) => void): void {
    this.#watchers.push(watcher);
  }

  #text(key: string): string | null {
    const change = this.#secrets.get(key) ?? this.unwritten.get(key);
    return change ? change[1] : (this.#written.get(key) ?? null);
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#queue = this.#queue.then(work).catch(() => {});
    return this.#queue;
  }

  async #writeAll(): Promise<void> {
    this.#isWriteQueued = false;
    const changes = [...this.unwritten.values()].filter(([key]) => !this.withheld.has(key));
    const deletions = changes.filter(([, text]) => !text);

    const isWritten = await this.#write(changes);
    if (!isWritten) await this.#write(deletions); // a full storage still deletes
    if (changes.length > deletions.length) this.isFull = !isWritten;
    this.#notify([]);
  }

  async #write(changes: Change[]): Promise<boolean> {
    if (changes.length === 0) return true;
    try {
      await this.database.write(changes);
    } catch {
      return false;
    }

    this.#apply(changes);
    for (const change of changes) if (this.unwritten.get(change[0]) === change) this.unwritten.delete(change[0]);
    this.tellOtherTabs(changes.map(([key]) => key));
    return true;
  }

  #apply(changes: Change[]): void {
    for (const [key, text] of changes) text ? this.#written.set(key, text) : this.#written.delete(key);
  }

  #notify(keys: string[]): void {
    for (const watcher of this.#watchers) watcher(keys);
  }
}
