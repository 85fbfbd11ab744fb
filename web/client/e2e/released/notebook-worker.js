// Serves the note-taker's copy of an open meeting (web/src/console/offline.ts) when the server does not respond. Its
// scope is the address of that meeting. The server always comes first, so a new version of Tavolo is never held back.
const patience = 5_000; // milliseconds

self.addEventListener("install", () => self.skipWaiting());

self.addEventListener("fetch", (event) => {
  const { request } = event;
  const { origin, pathname } = new URL(request.url);
  if (request.mode === "navigate" && origin + pathname === self.registration.scope) {
    event.respondWith(pageOrCopy(request));
  } else if (pathname.startsWith("/assets/")) {
    event.respondWith(caches.match(request, { ignoreVary: true }).then((kept) => kept ?? fetch(request)));
  }
});

async function pageOrCopy(request) {
  const page = fetch(request);
  const late = new Promise((resolve) => setTimeout(resolve, patience));
  const response = await Promise.race([page, late]).catch(() => undefined);

  // A proxy or the login page of a Wi-Fi network can respond instead of Tavolo.
  if (response?.headers.has("Tavolo-Correlation") && response.status < 500) return response;
  return (await recentCopy()) ?? page;
}

async function recentCopy() {
  const copy = await caches.match(self.registration.scope);
  return copy && Date.now() < Date.parse(copy.headers.get("Expires")) ? copy : undefined;
}
