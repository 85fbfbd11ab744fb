// Shows a notice that reaches this browser while no page is open. It keeps no page and answers for none (there is no "fetch" here), so a new version of Tavolo is there
// with the next page.
self.addEventListener("install", () => self.skipWaiting());
self.addEventListener("push", (event) => {
  const said = event.data?.json() ?? {};
  event.waitUntil(self.registration.showNotification(said.title ?? "Tavolo", { body: said.body ?? "", tag: "news", data: said.page }));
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
