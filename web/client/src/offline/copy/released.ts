// What earlier versions left: a cache and a worker for each meeting, which would bring their client back.
import { outboxOf } from "../outbox";
import { markReleasedNotes } from "../outbox/releasednames";
import { catchUp, store } from "../store/page";
import { cacheName } from "./cache";

export async function dropReleasedCopies(): Promise<void> {
  for (const worker of await navigator.serviceWorker.getRegistrations()) {
    // This is not awaited, because unregistering queues behind an installation.
    if (new URL(worker.scope).pathname !== "/") worker.unregister().catch(() => {});
  }

  const released = (await caches.keys()).filter((name) => name !== cacheName);
  if (released.length === 0) return;

  await catchUp();
  await markReleasedNotes(outboxOf).catch(() => {});
  await store.save();
  for (const name of released) await caches.delete(name);
}
