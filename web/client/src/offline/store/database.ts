// The one IndexedDB store, which has a JSON text for each key.
import { type IDBPDatabase, openDB } from "idb";

// A text of null deletes the key.
export type Change = [key: string, text: string | null];

export interface Database {
  // Without keys, read returns everything.
  read: (keys?: string[]) => Promise<Change[]>;
  // write makes all the changes or none, and resolves when they are on the disk.
  write: (changes: Change[]) => Promise<unknown>;
}

const name = "tavolo";
const storeName = "unsent";

let connection: Promise<IDBPDatabase> | undefined;

function disconnect(): void {
  connection?.then((db) => db.close()).catch(() => {});
  connection = undefined;
}

// connected tries twice, because Safari drops the connection of a page that was in the background.
function connected<T>(work: (db: IDBPDatabase) => Promise<T>): Promise<T> {
  const attempt = async () => {
    connection ??= openDB(name, 1, { upgrade: (db) => db.createObjectStore(storeName), blocking: disconnect });
    return work(await connection);
  };
  return attempt().catch(() => {
    disconnect();
    return attempt();
  });
}

// Opening would create the database, which is slow, and which a person who only reads does not need.
const isAbsent = async (): Promise<boolean> =>
  !connection && Boolean((await indexedDB.databases?.())?.every((db) => db.name !== name));

export const database: Database = {
  async read(keys) {
    if (await isAbsent()) return [];

    return connected(async (db) => {
      const { store, done } = db.transaction(storeName);
      const reading = keys ? Promise.all(keys.map((key) => store.get(key))) : store.getAll();
      const [found, texts] = await Promise.all([keys ?? store.getAllKeys(), reading, done]);
      return found.map((key, n): Change => [`${key}`, texts[n] ?? null]);
    });
  },

  write: (changes) =>
    connected((db) => {
      const { store, done } = db.transaction(storeName, "readwrite", { durability: "strict" });
      return Promise.all([done, ...changes.map(([key, text]) => (text ? store.put(text, key) : store.delete(key)))]);
    }),
};
