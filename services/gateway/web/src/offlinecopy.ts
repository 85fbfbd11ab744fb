// Where the notebook's copy of a meeting lies (console/offline.ts), and when it goes. The client and the server's pages
// both load this file, so it imports nothing.

export interface Owner {
  account: string;
  workspace: string;
  session: string;
}

interface Person {
  account?: string;
  shared?: boolean;
}

// A cache with another name was written by an earlier version, which kept members' refusals.
const format = "notebook-2";

export const cacheName = ({ account, workspace, session }: Owner): string =>
  [format, account, workspace, session].join(" ");

// dropCopies deletes every copy and its worker, except the copy of this name.
export async function dropCopies(except = ""): Promise<void> {
  const [, , workspace, session] = except.split(" ");
  for (const worker of (await navigator.serviceWorker?.getRegistrations()) ?? []) {
    const scope = decodeURIComponent(new URL(worker.scope).pathname);
    if (scope.startsWith("/w/") && scope !== `/w/${workspace}/s/${session}`) worker.unregister().catch(() => {});
  }

  // The caches go last, because only a cache makes the next page finish this if the person leaves meanwhile.
  // They do not wait for the workers, because unregistering queues behind an installation.
  for (const name of (await globalThis.caches?.keys()) ?? []) if (name !== except) await caches.delete(name);
}

// query returns undefined if Tavolo refuses, and throws if it did not answer.
async function query<T>(method: string, request: object): Promise<T | undefined> {
  const response = await fetch(`/tavolo.api.v1.${method}`, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify(request),
  });
  const body = (await response.json()) as T;

  const isRefused = [401, 403, 404].includes(response.status);
  if (!response.headers.has("Tavolo-Correlation") || !(response.ok || isRefused)) throw new Error(method);
  return isRefused ? undefined : body;
}

async function hasExpired(name: string, { workspace, session }: Owner): Promise<boolean> {
  const page = await caches.match(`/w/${workspace}/s/${session}`, { cacheName: name });
  return Date.parse(page?.headers.get("Expires") ?? "") < Date.now();
}

async function isNeeded(name: string, known: Person | undefined): Promise<boolean> {
  const [version, account = "", workspace = "", session = ""] = name.split(" ");
  if (version !== format || (await hasExpired(name, { account, workspace, session }))) return false;

  const person = known ?? (await query<Person>("AccountService/GetMe", {}));
  if (person?.account !== account || person.shared) return false;

  const request = { workspace, session, withoutLists: true, fewSeats: true };
  const meeting = await query<{ session?: { phase?: string } }>("SessionService/GetSession", request);
  if (meeting?.session?.phase !== "SESSION_PHASE_OPEN") return false;

  return (await query("SessionService/GetNotebook", { workspace, session })) !== undefined;
}

// reviewCopies deletes a copy unless its owner has this device to herself and still takes the notes of that open
// meeting. The copy stays while Tavolo does not answer.
export async function reviewCopies(person?: Person): Promise<void> {
  const names = (await globalThis.caches?.keys().catch(() => [])) ?? [];
  const needed = await Promise.all(names.map((name) => isNeeded(name, person).catch(() => true)));
  if (!needed.includes(false)) return;

  // The notebook may have begun a copy meanwhile.
  const unneeded = names.filter((_, i) => !needed[i]);
  await dropCopies((await caches.keys()).findLast((name) => !unneeded.includes(name)));
}

addEventListener("online", () => reviewCopies());
addEventListener("pageshow", (event) => event.persisted && reviewCopies());
addEventListener("visibilitychange", () => document.hidden || reviewCopies());
