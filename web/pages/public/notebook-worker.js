// Earlier versions registered this worker for one meeting, and a tab of theirs that is still open does so again. It
// replaces their script and removes itself, so that their copy is never served.
self.addEventListener("install", () => self.skipWaiting());
self.addEventListener("activate", (event) => event.waitUntil(self.registration.unregister()));
