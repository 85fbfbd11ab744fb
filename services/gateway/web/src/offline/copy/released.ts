// What earlier versions left: a cache and a worker for each meeting, which would bring their client back.
import { outboxOf } from "../outbox";
import { markReleasedNotes } from "../outbox/releasednames";
import { cacheName } from "./cache";

export async function dropReleasedCopies(): Promise<void> {
  for (const worker of await navigator.serviceWorker.getRegistrations()) {
    // This is not awaited, because unregistering queues behind an installation.
    if (new URL(worker.scope).pathname !== "/") worker.unregister().catch(() => {});
  }

  await markReleasedNotes(outboxOf).catch(() => {});
  for (const name of await caches.keys()) if (name !== cacheName) await caches.delete(name);
}
