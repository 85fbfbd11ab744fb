// Keeps the client's own files and the site's worker, which together show the copy without a connection.
import { workerAddress } from "../../worker";
import { type Language, chosen, spoken } from "../../words";
import { alone, cacheName, documentKey, isCopyFull, noteIfFull, pageKey } from "./cache";

// build.mjs writes this beside the client's entry script.
interface Files {
  page: string;
  files: string[];
  words: Record<Language, string[]>;
}

// keepClient keeps the client that the server has now, which need not be the one that runs this.
export async function keepClient(): Promise<void> {
  const alive = await fetch("/livez", { cache: "no-store" });
  await alive.text();
  const client = alive.headers.get("Tavolo-Client");
  if (!client) throw new Error("ask Tavolo for its client");

  const languages = [chosen(), spoken.peek().language];
  const version = `${client} ${languages}`;
  await alone(async () => {
    if (!(await caches.match(documentKey, { cacheName }))) return;

    const cache = await caches.open(cacheName);
    const kept = await cache.match(pageKey);
    if (kept?.headers.get("Tavolo-Client") !== client) await cache.delete(pageKey);
    if (kept?.headers.get("Tavolo-Kept") !== version) await keepFiles(cache, client, languages, version);
    await registerWorker();
    isCopyFull.value = false;
  });
}

// The page comes last, so that the worker never serves one whose files are missing.
async function keepFiles(cache: Cache, client: string, languages: Language[], version: string): Promise<void> {
  const response = await fetch(client.replace(/\.js$/, ".json"), { cache: "no-cache" });
  const { page, files, words } = (await response.json()) as Files;
  const wanted = new Set([...files, ...languages.flatMap((language) => words[language])]);

  for (const { url } of await cache.keys()) {
    const { pathname } = new URL(url);
    if (!wanted.delete(pathname) && pathname.startsWith("/assets/")) await cache.delete(url);
  }
  await noteIfFull(cache.addAll([...wanted]));

  // The list came with the security headers that every page has.
  const headers = new Headers(response.headers);
  for (const name of ["Content-Encoding", "Content-Length", "Vary"]) headers.delete(name);
  headers.set("Content-Type", "text/html; charset=utf-8");
  headers.set("Cache-Control", "no-store");
  headers.set("Tavolo-Kept", version);
  await cache.put(pageKey, new Response(page, { headers }));
}

// A worker that was registered for notices keeps its address, which has the id of their subscription.
async function registerWorker(): Promise<void> {
  if (!(await navigator.serviceWorker.getRegistration("/"))) {
    await navigator.serviceWorker.register(workerAddress("/worker.js"));
  }
}

// dropClient leaves the worker only if notices need it.
export async function dropClient(): Promise<void> {
  await alone(async () => {
    if (!(await caches.has(cacheName))) return;

    const cache = await caches.open(cacheName);
    for (const { url } of await cache.keys()) if (!url.endsWith(documentKey)) await cache.delete(url);
  });

  const worker = await navigator.serviceWorker.getRegistration("/");
  const script = (worker?.installing ?? worker?.waiting ?? worker?.active)?.scriptURL ?? "";
  if (script.includes("?id=") || (await worker?.pushManager?.getSubscription().catch(() => null))) return;
  await worker?.unregister();
}
