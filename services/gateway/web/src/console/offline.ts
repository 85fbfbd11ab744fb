// A copy of the open meeting's page, which site/public/notebook-worker.js serves after a reload without a connection.
// copyfields.ts lists what it holds, and offlinecopy.ts deletes it.
import { useEffect, useRef, useState } from "preact/hooks";
import type { NotebookViewJson } from "../gen/tavolo/api/v1/notes_pb";
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { me } from "../me";
import type { Here } from "../meeting/here";
import { cacheName, dropCopies } from "../offlinecopy";
import { outbox } from "../outbox";
import { dayLength } from "../parts/weekday";
import { workerAddress } from "../parts/worker";
import { address } from "../route";
import { type Group, groupFields, meFields, notebookFields, roomFields } from "./copyfields";

export interface Documents {
  group: Group | undefined;
  notebook: NotebookViewJson | undefined;
  // Returns the ids of the paragraphs of which the minutes leave something out.
  grey: () => string[];
}

type Copy = Omit<Documents, "grey"> & { grey: string[]; session?: string; account?: string };

const saveDelay = 200; // milliseconds, so that a burst of changes is saved once

// isFromCopy reports whether the room has not been loaded from the server yet. Its votes then have only their rows.
export const isFromCopy = (view: SessionViewJson): boolean => !view.sequence;

// takeCopy returns the documents that came with a copy of the page, once, and only to the person who made the copy.
export function takeCopy(session: string): Copy | undefined {
  const block = document.getElementById("copy");
  block?.remove();
  const copy = JSON.parse(block?.textContent ?? "{}") as Copy;
  return copy.session === session && copy.account === me.value?.account ? copy : undefined;
}

const isAsset = (url: string): boolean => url.startsWith(`${location.origin}/assets/`);

// Browsers have workers and caches only over HTTPS and on localhost. Without them, entries still wait in the outbox.
const canCopy = (): boolean => "caches" in globalThis && "serviceWorker" in navigator;

// useCopy keeps the copy up to date while the notebook is shown. A shared device gets none.
export function useCopy({ workspace, session, view, open }: Here, { group, notebook, grey }: Documents): void {
  const page = address.session(workspace, session);
  const [account] = useState(me.value?.account ?? "");
  const name = cacheName({ account, workspace, session });
  const isWanted = canCopy() && open && !me.value?.shared;
  const assets = useAssets(isWanted);
  const emptyPage = useRef<Response>(undefined);

  useEffect(() => {
    if (!isWanted) return;

    return () => {
      // The notebook has gone although its address stays: the meeting is over, or this person no longer writes.
      if (decodeURIComponent(location.pathname) === decodeURIComponent(page)) dropCopies().catch(() => {});
    };
  }, [page, isWanted]);

  useEffect(() => {
    if (!isWanted || !group || !notebook) return;

    let isCurrent = true;
    const save = async () => {
      const cache = await caches.open(name);
      await dropCopies(name);
      if (!isCurrent) return;

      if (!(await navigator.serviceWorker.getRegistration(page))?.scope.endsWith(page)) {
        await navigator.serviceWorker.register(workerAddress("/notebook-worker.js"), { scope: page });
      }
      emptyPage.current ??= await loadEmptyPage(cache, page);
      const allowed = { group: groupFields(group), notebook: notebookFields(notebook) };
      const copy = await withDocuments(emptyPage.current, view, { ...allowed, grey: grey(), session, account });
      if (isCurrent) await cache.put(page, copy);
    };
    const timer = setTimeout(() => Promise.allSettled([save(), keepAssets(name, assets)]), saveDelay);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [isWanted, assets, view, group, notebook, outbox().unsent.value]);
}

// useAssets returns the addresses of the client's files that the page has loaded.
function useAssets(isWanted: boolean): string[] {
  const [assets, setAssets] = useState<string[]>([]);
  useEffect(() => {
    if (!isWanted) return;

    const seen = new Set<string>();
    const observer = new PerformanceObserver((list) => {
      const before = seen.size;
      for (const { name } of list.getEntries()) if (isAsset(name)) seen.add(name);
      if (seen.size > before) setAssets([...seen]);
    });
    observer.observe({ type: "resource", buffered: true });
    return () => observer.disconnect();
  }, [isWanted]);

  return assets;
}

async function keepAssets(name: string, assets: string[]): Promise<void> {
  const cache = await caches.open(name);
  const cached = new Set((await cache.keys()).map(({ url }) => url));
  await Promise.all(assets.filter((url) => !cached.has(url)).map((url) => cache.add(url)));
}

// loadEmptyPage requests the page as a stranger, who gets it without any data.
async function loadEmptyPage(cache: Cache, page: string): Promise<Response> {
  const key = `${page}?empty`;
  const response = await fetch(page, { credentials: "omit", headers: { Accept: "text/html" } }).catch(() => undefined);
  const isThisClient =
    response?.headers.get("Tavolo-Client") === document.querySelector(entryScript)?.getAttribute("src");
  if (response?.ok && isThisClient) await cache.put(key, response);

  const stored = await caches.match(key, { ignoreVary: true });
  if (!stored) throw new Error("load the empty page");
  return stored;
}

const entryScript = "script[type=module]:not([async])";

async function withDocuments(emptyPage: Response, view: SessionViewJson, documents: Copy): Promise<Response> {
  const answers = {
    "/tavolo.api.v1.AccountService/GetMe": meFields(me.value ?? {}),
    "/tavolo.api.v1.SessionService/GetSession": roomFields(view),
  };

  const html = await emptyPage.clone().text();
  const blocks = dataBlock("answers", answers) + dataBlock("copy", documents);
  const headers = new Headers(emptyPage.headers);
  for (const name of ["Content-Encoding", "Content-Length", "Vary"]) headers.delete(name);
  headers.set("Expires", new Date(Date.now() + dayLength).toUTCString());

  return new Response(
    html.replace("</body>", () => `${blocks}</body>`),
    { headers },
  );
}

// dataBlock escapes "<", so that no typed text can end the block.
const dataBlock = (id: string, data: object): string =>
  `<script type="application/json" id="${id}">${JSON.stringify(data).replaceAll("<", "\\u003c")}</script>`;
