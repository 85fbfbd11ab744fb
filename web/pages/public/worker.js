// The site's only service worker. It shows notices while no page is open, and gives a note-taker the copy of her meetings
// (web/client/src/offline/copy) when Tavolo does not answer. The server always comes first, so a new version is never held back.
const cacheName = "notebook-3";
const patience = 4_000; // milliseconds

self.addEventListener("install", () => self.skipWaiting());
self.addEventListener("activate", (event) => {
  event.waitUntil(Promise.all([self.registration.navigationPreload?.enable(), self.clients.claim()]));
});

self.addEventListener("fetch", (event) => {
  const { request } = event;
  const { origin, pathname } = new URL(request.url);
  if (request.method !== "GET" || origin !== self.location.origin) return;

  if (request.mode === "navigate") {
    // The browser's own request tells the server which site sent it. One that the worker repeats may not.
    const page = Promise.resolve(event.preloadResponse).then((response) => response ?? fetch(request));
    // The projector never turns into the notebook, which shows names that the wall hides.
    event.respondWith(pathname.endsWith("/projector") ? page : pageOrCopy(page, pathname));
  } else if (pathname.startsWith("/assets/")) {
    event.respondWith(kept(request).then((file) => file ?? fetch(request)));
  }
});

const kept = (key) => caches.match(key, { cacheName, ignoreVary: true }).catch(() => undefined);

const after = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds));

// A proxy or the login page of a Wi-Fi network can respond instead of Tavolo.
const isFromTavolo = (response) => response?.type === "opaqueredirect" || response?.headers.has("Tavolo-Correlation");

async function pageOrCopy(page, pathname) {
  page.catch(() => {});
  const copy = await validCopy();
  if (!copy) return page;

  const response = await Promise.race([page, silence(page)]).catch(() => undefined);
  const client = response?.headers.get("Tavolo-Client");
  if (client && client !== copy.headers.get("Tavolo-Client")) {
    // After an upgrade the old client must never come back. The new page keeps its own.
    await (await caches.open(cacheName)).delete("/copy/page");
    return response;
  }

  // The notebook works although Tavolo fails. Any other page says what is wrong.
  const isMeeting = /^\/w\/[^/]+\/s\/[^/]+$/.test(pathname);
  return isFromTavolo(response) && !(isMeeting && response.status >= 500) ? response : copy;
}

// silence resolves to undefined if the network swallows requests. A page that is only slow is waited for.
async function silence(page) {
  const isAnswered = await Promise.race([page.then(() => true), after(patience / 2)]);
  if (isAnswered) return page;

  const alive = await Promise.race([fetch("/livez", { cache: "no-store" }), after(patience)]);
  await alive?.body?.cancel();
  return isFromTavolo(alive) ? page : undefined;
}

async function validCopy() {
  const meetings = await kept("/copy/meetings");
  if (!meetings) return undefined;
  if (Date.now() < Date.parse(meetings.headers.get("Expires"))) return kept("/copy/page");

  await caches.delete(cacheName);
}

self.addEventListener("push", (event) => {
  const said = event.data?.json() ?? {};
  // It has no tag, because a notice replaces another with the same tag, and makes no sound.
  event.waitUntil(self.registration.showNotification(said.title ?? "Tavolo", { body: said.body ?? "", data: said.page }));
});
self.addEventListener("notificationclick", (event) => {
  event.notification.close();
  event.waitUntil(self.clients.openWindow(event.notification.data ?? "/"));
});

// A browser may replace its subscription at any time. Without the new one, this person would get no notice any more.
self.addEventListener("pushsubscriptionchange", (event) => event.waitUntil(renew(event.oldSubscription, event.newSubscription)));

async function renew(before, given) {
  // Firefox names no earlier subscription, so the page put an id into the address of this script.
  const renews = new URL(self.location.href).searchParams.get("id") ?? before?.endpoint;
  if (!renews) return;
  const now = given ?? (await self.registration.pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: (await ask("GetNews", {})).pushKey }));
  const { endpoint, keys } = now.toJSON();
  await ask("AskForNews", { browser: { endpoint, p256dh: keys.p256dh, auth: keys.auth, worker: renews }, renews });
}

async function ask(method, request) {
  const answer = await fetch(`/tavolo.api.v1.AccountService/${method}`, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(request) });
  if (!answer.ok) throw new Error(`${method} answered ${answer.status}`);
  return answer.json();
}
