// What a note-taker's device does beyond a member's: it keeps meetings for a room without a connection, and says what
// waits. Members never load it.
import { signal } from "@preact/signals";
import { withWords } from "../words";

// device is undefined until loadDevice has succeeded.
export const device = signal<typeof import("./start") | undefined>(undefined);

export async function loadDevice(): Promise<typeof import("./start")> {
  const loaded = await withWords(import("./start"), "unsent", "behind");
  device.value = loaded;
  return loaded;
}
